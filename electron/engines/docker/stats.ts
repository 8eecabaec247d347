import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';

/**
 * The part of dockerode's `ContainerStats` that is read, as engines really send it. Times in nanoseconds, memory in
 * bytes.
 */
interface StatsAnswer {
  /** If the node is not running, this is in the year 1 (Docker), or all figures are missing (Podman). */
  readonly read?: string;
  readonly cpu_stats?: { readonly cpu_usage: { readonly total_usage: number } };
  readonly memory_stats?: { readonly usage?: number; readonly stats?: Readonly<Record<string, number>> };
}

interface Sample {
  readonly at: number;
  readonly nanos: number;
}

/**
 * Reads CPU and memory usage. CPU usage is measured since the last call for the same node, or the first time over one
 * second.
 */
export class Stats {
  private readonly last = new Map<string, Sample>();

  constructor(private readonly api: DockerApi) {}

  /**
   * `cpuPercent` is relative to one core. `memoryMiB` excludes inactive page cache.
   * @throws LabError 'node/not-running'
   */
  async read(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }> {
    const before = this.last.get(id) ?? sample(await this.ask(id));
    if (!this.last.has(id)) await new Promise((resolve) => setTimeout(resolve, 1000));
    const answer = await this.ask(id);
    const now = sample(answer);
    this.last.set(id, now);
    const elapsed = (now.at - before.at) * 1e6;
    const memory = answer.memory_stats;
    const cache = memory?.stats?.['total_inactive_file'] ?? memory?.stats?.['inactive_file'] ?? 0;
    return {
      cpuPercent: elapsed <= 0 ? 0 : (Math.max(0, now.nanos - before.nanos) / elapsed) * 100,
      memoryMiB: Math.max(0, (memory?.usage ?? 0) - cache) / (1024 * 1024),
    };
  }

  private ask(id: string): Promise<StatsAnswer> {
    return this.api.ask({ what: 'read the usage of the node' }, (docker) =>
      docker.getContainer(id).stats({ stream: false, 'one-shot': true }),
    );
  }
}

function sample(answer: StatsAnswer): Sample {
  const at = Date.parse(answer.read ?? '');
  if (answer.cpu_stats === undefined || !(at > 0)) throw new LabError('node/not-running', 'The node is not running.');
  return { at, nanos: answer.cpu_stats.cpu_usage.total_usage };
}
