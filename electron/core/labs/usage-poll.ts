import type { NodeUsage } from '../../../shared/model/node.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { Poller } from '../../lib/poller.ts';
import { tryRead } from '../../lib/try-read.ts';

const pollIntervalMs = 4000;
const firstPollDelayMs = 500;
/**
 * The number of concurrent measurements. An engine needs a second or two for each, and a low number leaves the engine
 * time for other requests.
 */
const concurrency = 3;

/** Measures the processor and memory usage of running nodes every few seconds, until it is closed. */
export class UsagePoll {
  readonly #usageByNodeId = new Map<string, NodeUsage>();
  #runningNodeIds: readonly string[] = [];
  readonly #poller: Poller;

  constructor(
    private readonly options: {
      readonly engine: NodeAccess;
      readonly now: () => Millis;
      readonly onChange: () => void;
    },
  ) {
    this.#poller = new Poller((signal) => this.#measureAll(signal), options.onChange);
    this.#poller.schedule(firstPollDelayMs);
  }

  /** The latest usage, by the engine's id of the node. */
  get usage(): ReadonlyMap<string, NodeUsage> {
    return this.#usageByNodeId;
  }

  /** Sets the lab's current nodes. Only those that are running are measured. */
  setNodes(nodes: readonly FoundNode[]): void {
    this.#runningNodeIds = nodes.filter((node) => node.state === 'running').map((node) => node.id);
  }

  close(): void {
    this.#poller.close();
  }

  async #measureAll(signal: AbortSignal): Promise<number> {
    const queue = [...this.#runningNodeIds];
    const worker = async () => {
      for (let id = queue.shift(); id !== undefined && !signal.aborted; id = queue.shift()) await this.#measure(id);
    };
    await Promise.all(Array.from({ length: concurrency }, worker));
    return pollIntervalMs;
  }

  async #measure(id: string): Promise<void> {
    // A node that has just stopped cannot be measured.
    const stats = await tryRead(this.options.engine.stats(id));
    if (stats === undefined) return void this.#usageByNodeId.delete(id);
    const { cpuPercent, memoryMiB } = stats;
    this.#usageByNodeId.set(id, { cpuPercent, memoryMiB, observedAt: this.options.now() });
  }
}
