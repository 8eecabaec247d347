import { LabError } from '../../../shared/errors.ts';
import type { IncusApi } from './api.ts';
import { getInstancePath } from './instance.ts';

/** Part of `InstanceState` of Incus (shared/api/instance_state.go). */
interface StateResponse {
  readonly status: string;
  /** `usage` is the CPU time in nanoseconds since the node started. */
  readonly cpu: { readonly usage: number };
  /** `usage` is in bytes. */
  readonly memory: { readonly usage: number };
}

/**
 * Reads the CPU and memory usage of Incus nodes. CPU usage is averaged since the previous call for the same node or, on
 * the first call, over one second.
 */
export class ClusterUsage {
  readonly #lastSamples = new Map<string, { readonly takenAtMs: number; readonly cpuNanos: number }>();

  constructor(private readonly api: IncusApi) {}

  /**
   * Returns a node's current usage. `cpuPercent` is relative to one core, and `memoryMiB` includes the page cache.
   * @throws LabError 'node/not-running'
   */
  async read(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }> {
    let previous = this.#lastSamples.get(id);
    if (previous === undefined) {
      previous = { takenAtMs: performance.now(), cpuNanos: (await this.#fetchState(id)).cpu.usage };
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
    const { cpu, memory } = await this.#fetchState(id);
    const current = { takenAtMs: performance.now(), cpuNanos: cpu.usage };
    this.#lastSamples.set(id, current);
    const elapsedNanos = (current.takenAtMs - previous.takenAtMs) * 1e6;
    return {
      cpuPercent: (Math.max(0, current.cpuNanos - previous.cpuNanos) / elapsedNanos) * 100,
      memoryMiB: Math.max(0, memory.usage) / (1024 * 1024),
    };
  }

  async #fetchState(id: string): Promise<StateResponse> {
    const path = `${getInstancePath(id)}/state`;
    const state = await this.api.requestJson<StateResponse>({
      method: 'GET',
      path,
      purpose: 'read the usage of the node',
    });
    if (state.status === 'Running' || state.status === 'Frozen') return state;
    throw new LabError('node/not-running', 'The node is not running.');
  }
}
