import { LabError } from '../../../shared/errors.ts';
import type { NodeUsage } from '../../../shared/model/node.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';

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
  #timer: NodeJS.Timeout | null = null;
  #isClosed = false;

  constructor(
    private readonly options: {
      readonly engine: NodeAccess;
      readonly now: () => Millis;
      readonly onChange: () => void;
    },
  ) {
    this.#timer = setTimeout(() => void this.#measureAll(), firstPollDelayMs);
    this.#timer.unref();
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
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  async #measureAll(): Promise<void> {
    const queue = [...this.#runningNodeIds];
    const worker = async () => {
      for (let id = queue.shift(); id !== undefined && !this.#isClosed; id = queue.shift()) await this.#measure(id);
    };
    await Promise.all(Array.from({ length: concurrency }, worker));
    if (this.#isClosed) return;
    this.options.onChange();
    this.#timer = setTimeout(() => void this.#measureAll(), pollIntervalMs);
    this.#timer.unref();
  }

  async #measure(id: string): Promise<void> {
    try {
      const { cpuPercent, memoryMiB } = await this.options.engine.stats(id);
      this.#usageByNodeId.set(id, { cpuPercent, memoryMiB, observedAt: this.options.now() });
    } catch (error) {
      // A LabError means that the node cannot be measured, e.g. because it has just stopped.
      if (!(error instanceof LabError)) throw error;
      this.#usageByNodeId.delete(id);
    }
  }
}
