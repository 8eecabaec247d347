import { LabError } from '../../../shared/errors.ts';
import type { IncusApi } from './api.ts';
import { instancePath } from './instance.ts';

/** Part of `InstanceState` of Incus (shared/api/instance_state.go). */
interface StateAnswer {
  readonly status: string;
  /** In nanoseconds since the start. */
  readonly cpu: { readonly usage: number };
  /** In bytes. */
  readonly memory: { readonly usage: number };
}

/**
 * Reads CPU and memory usage. CPU usage is measured since the last call for the same node, or the first time over one
 * second.
 */
export class ClusterUsage {
  readonly #last = new Map<string, { readonly at: number; readonly nanos: number }>();

  constructor(private readonly api: IncusApi) {}

  /** `cpuPercent` is relative to one core. `memoryMiB` includes the page cache. @throws LabError 'node/not-running' */
  async read(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }> {
    let before = this.#last.get(id);
    if (before === undefined) {
      before = { at: performance.now(), nanos: (await this.#ask(id)).cpu.usage };
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
    const { cpu, memory } = await this.#ask(id);
    const now = { at: performance.now(), nanos: cpu.usage };
    this.#last.set(id, now);
    const elapsed = (now.at - before.at) * 1e6;
    return {
      cpuPercent: (Math.max(0, now.nanos - before.nanos) / elapsed) * 100,
      memoryMiB: Math.max(0, memory.usage) / (1024 * 1024),
    };
  }

  async #ask(id: string): Promise<StateAnswer> {
    const path = `${instancePath(id)}/state`;
    const state = await this.api.json<StateAnswer>({ method: 'GET', path, what: 'read the usage of the node' });
    if (state.status === 'Running' || state.status === 'Frozen') return state;
    throw new LabError('node/not-running', 'The node is not running.');
  }
}
