import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';

/**
 * The fields that Quorate reads from dockerode's `ContainerStats`, typed as engines really send them. CPU time is in
 * nanoseconds, memory in bytes.
 */
interface StatsResponse {
  /**
   * The time of the sample. For a node that is not running, Docker sends a date in the year 1, and Podman omits all
   * figures.
   */
  readonly read?: string;
  readonly cpu_stats?: { readonly cpu_usage: { readonly total_usage: number } };
  readonly memory_stats?: { readonly usage?: number; readonly stats?: Readonly<Record<string, number>> };
}

interface CpuSample {
  readonly atMs: number;
  readonly cpuNanos: number;
}

/**
 * Reads the CPU and memory usage of containers. CPU usage is averaged since the previous call for the same node or, on
 * the first call, over one second.
 */
export class ContainerStatsReader {
  private readonly lastSamples = new Map<string, CpuSample>();

  constructor(private readonly api: DockerApi) {}

  /**
   * Returns a node's current usage. `cpuPercent` is relative to one core, and `memoryMiB` excludes inactive page cache.
   * @throws LabError 'node/not-running'
   */
  async read(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }> {
    const previous = this.lastSamples.get(id) ?? toCpuSample(await this.fetchStats(id));
    if (!this.lastSamples.has(id)) await new Promise((resolve) => setTimeout(resolve, 1000));
    const response = await this.fetchStats(id);
    const current = toCpuSample(response);
    this.lastSamples.set(id, current);
    const elapsedNanos = (current.atMs - previous.atMs) * 1e6;
    const memory = response.memory_stats;
    // The first key is that of cgroup v1, the second that of cgroup v2.
    const cacheBytes = memory?.stats?.['total_inactive_file'] ?? memory?.stats?.['inactive_file'] ?? 0;
    return {
      cpuPercent: elapsedNanos <= 0 ? 0 : (Math.max(0, current.cpuNanos - previous.cpuNanos) / elapsedNanos) * 100,
      memoryMiB: Math.max(0, (memory?.usage ?? 0) - cacheBytes) / (1024 * 1024),
    };
  }

  private fetchStats(id: string): Promise<StatsResponse> {
    return this.api.withClient({ purpose: 'read the usage of the node' }, (docker) =>
      docker.getContainer(id).stats({ stream: false, 'one-shot': true }),
    );
  }
}

function toCpuSample(response: StatsResponse): CpuSample {
  const atMs = Date.parse(response.read ?? '');
  // False for the year 1, and for NaN if the time is missing.
  const hasSampleTime = atMs > 0;
  if (response.cpu_stats === undefined || !hasSampleTime)
    throw new LabError('node/not-running', 'The node is not running.');
  return { atMs, cpuNanos: response.cpu_stats.cpu_usage.total_usage };
}
