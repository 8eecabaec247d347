import { toWireError } from '../../../shared/errors.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { Poller } from '../../lib/poller.ts';
import type { EvidencePart, ReadEvidence } from './evidence-source.ts';
import type { Pace } from '../../lib/pace.ts';

/** One kind of evidence. */
export interface EvidenceSource {
  /** What it reads, e.g. `logs`. */
  readonly subject: string;
  readonly read: ReadEvidence;
  /** The pause between two reads of a running node. */
  readonly intervalMs: number;
}

/** How long a first read holds up a single inspection of the lab. */
export const patienceMs = 5000;

/** The pause after the first read that finds only gaps, e.g. just before a deploy records its baseline. It doubles. */
const firstRetryMs = 2000;

interface Reading {
  /** Identifies the node's container and state. */
  readonly stateKey: string;
  readonly poller: Poller;
  readonly patienceTimer: NodeJS.Timeout;
  /** Null until the first read has ended, or has taken too long. */
  part: EvidencePart | null;
}

/** Reads one kind of evidence from some nodes, again and again. A node that is not running is read once. */
export class EvidencePoll {
  readonly #readingByNode = new Map<string, Reading>();

  constructor(
    private readonly source: EvidenceSource,
    private readonly onChange: () => void,
    private readonly pace?: Pace,
  ) {}

  /** True while the first read of a node is awaited. */
  get isPending(): boolean {
    return [...this.#readingByNode.values()].some(({ part }) => part === null);
  }

  /** Returns the result of a node's last read. */
  get(node: string): EvidencePart {
    return this.#readingByNode.get(node)?.part ?? {};
  }

  /** Starts reading these nodes, and forgets all others. */
  setNodes(nodes: readonly FoundNode[]): void {
    for (const [name, { stateKey, poller, patienceTimer }] of this.#readingByNode) {
      if (nodes.some((node) => node.node === name && getStateKey(node) === stateKey)) continue;
      poller.close();
      clearTimeout(patienceTimer);
      this.#readingByNode.delete(name);
    }
    for (const node of nodes) if (!this.#readingByNode.has(node.node)) this.#start(node);
  }

  close(): void {
    this.setNodes([]);
  }

  #start(node: FoundNode): void {
    const { subject, read, intervalMs } = this.source;
    const publish = (part: EvidencePart) => {
      const hasChanged = JSON.stringify(part) !== JSON.stringify(reading.part);
      reading.part = part;
      if (hasChanged) this.onChange();
    };
    const reportDelay = () => publish({ gaps: [`The ${subject} of ${node.node} have not been read yet.`] });
    let retryMs = firstRetryMs;
    const poll = async (signal: AbortSignal) => {
      let isFinal = node.state !== 'running';
      const part = await read(node, signal).catch((thrown: unknown): EvidencePart => {
        isFinal = false;
        return { gaps: [`Cannot read the ${subject} of ${node.node}: ${toWireError(thrown).message}`] };
      });
      clearTimeout(patienceTimer);
      if (!signal.aborted) publish(part);
      if (isFinal) return null;
      if ((part.gaps ?? []).length === 0 || (part.changes ?? []).length > 0) return intervalMs;
      const pauseMs = Math.min(retryMs, intervalMs);
      retryMs = 2 * pauseMs;
      return pauseMs;
    };
    const poller = new Poller(poll, undefined, this.pace);
    const patienceTimer = setTimeout(reportDelay, patienceMs * (node.timeoutFactor ?? 1)).unref();
    const reading: Reading = { stateKey: getStateKey(node), poller, patienceTimer, part: null };
    this.#readingByNode.set(node.node, reading);
    poller.request();
  }
}

const getStateKey = ({ id, state, since }: FoundNode): string => `${id} ${state} ${since}`;
