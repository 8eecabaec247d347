import { setTimeout as delay } from 'node:timers/promises';
import type Docker from 'dockerode';

/** The usage of a node so far, from its control group. */
interface NodeUsage {
  /** Milliseconds since the epoch, by the engine's clock. */
  readonly at: number;
  /** Processor time in nanoseconds. */
  readonly nanos: number;
  /** MiB, calculated like `docker stats`: without the part of the page cache that the kernel can drop. */
  readonly memory: number;
}

async function nodeUsage(docker: Docker, id: string): Promise<NodeUsage> {
  const stats = await docker.getContainer(id).stats({ stream: false, 'one-shot': true });
  const detail = stats.memory_stats.stats as unknown as Readonly<Record<string, number>> | undefined;
  const cache = detail?.['total_inactive_file'] ?? detail?.['inactive_file'] ?? 0;
  return {
    at: Date.parse(stats.read),
    nanos: stats.cpu_stats.cpu_usage.total_usage,
    memory: (stats.memory_stats.usage - cache) / 1024 / 1024,
  };
}

/** What was used during a measurement. Processor time is in percent of a core. */
export interface UsageOver {
  readonly eachNode: readonly number[];
  readonly allNodes: number;
  readonly thisProcess: number;
  /** MiB of each node at the end. */
  readonly memory: readonly number[];
}

/** Measures the CPU and memory use of these containers over `ms` milliseconds. */
export async function usageOver(docker: Docker, ids: readonly string[], ms: number): Promise<UsageOver> {
  const read = () => Promise.all(ids.map((id) => nodeUsage(docker, id)));
  const [initialCpuUsage, begun] = [process.cpuUsage(), performance.now()];
  const before = await read();
  await delay(ms);
  const after = await read();
  const { user, system } = process.cpuUsage(initialCpuUsage);
  const eachNode = after.map((one, index) => {
    const { at, nanos } = before[index] ?? one;
    return (one.nanos - nanos) / 1e4 / (one.at - at);
  });
  return {
    eachNode,
    allNodes: eachNode.reduce((sum, one) => sum + one, 0),
    thisProcess: (user + system) / 10 / (performance.now() - begun),
    memory: after.map(({ memory }) => memory),
  };
}
