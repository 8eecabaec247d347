import * as v from 'valibot';
import { getLabelledZone } from '../../engines/labels.ts';
import { readNewestNodeRecord } from '../../engines/nodes/node-records.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import type { ObservedLab, ObserverPart } from './observed-lab.ts';

const recordPath = '/var/lib/quorate/zones.json';

/** `seq` is the time of the observation, since several processes can observe a lab. */
const recordSchema = v.object({ seq: v.number(), zones: v.record(v.string(), v.string()) });

/** How long an inspection waits for the record to be read or written. */
const transferTimeoutMs = 3000;

interface ZoneMemoryDependencies extends Pick<ObservedLab, 'now' | 'reportChange'> {
  readonly engine: Pick<NodeAccess, 'copyFrom' | 'copyInto'>;
  readonly nodes: { readonly all: readonly FoundNode[] };
}

/**
 * Remembers the zones that a product has reported. A cluster that has lost its quorum cannot list them, which is just
 * when users need them to start a zone again. Labels cannot be changed, so once a zone differs from its node's label,
 * the zones are stored in a file on every node, where later processes find them.
 */
export class ZoneMemory implements ObserverPart {
  #stored: ReadonlyMap<string, string> | null = null;
  #reported: ReadonlyMap<string, string> = new Map();
  #isTransferring = false;
  /** Set while inspections wait for a transfer. */
  #cancelTimeout: (() => void) | null = null;
  #isClosed = false;

  constructor(private readonly lab: ZoneMemoryDependencies) {}

  get settled(): boolean {
    return this.#cancelTimeout === null;
  }

  /** The last known zone of each member, by node. */
  get zones(): ReadonlyMap<string, string> {
    return this.#reported.size > 0 ? this.#reported : (this.#stored ?? this.#reported);
  }

  follow(): void {
    this.#synchronise();
  }

  /** Takes the zones of all members from the product's current list. */
  report(zonesByNode: ReadonlyMap<string, string>): void {
    this.#reported = zonesByNode;
    this.#synchronise();
  }

  close(): void {
    this.#isClosed = true;
    this.#stopWaiting();
  }

  #synchronise(): void {
    const nodes = this.lab.nodes.all.filter(({ state }) => ['running', 'paused', 'stopped'].includes(state));
    if (this.#isTransferring || this.#isClosed || nodes.length === 0) return;
    const isOutdated = ({ node, labels }: FoundNode) =>
      this.#reported.has(node) && this.#reported.get(node) !== (this.#stored?.get(node) ?? getLabelledZone(labels));
    if (this.#stored === null) void this.#awaitTransfer(this.#read(nodes));
    else if (nodes.some(isOutdated)) void this.#awaitTransfer(this.#write(nodes));
  }

  async #read(nodes: readonly FoundNode[]): Promise<void> {
    // Some engines are slow to read from a node that does not run.
    const runningNodes = nodes.filter(({ state }) => state === 'running');
    const sources = { nodes: runningNodes.length > 0 ? runningNodes : nodes };
    const record = await readNewestNodeRecord(this.lab.engine, sources, recordPath, recordSchema);
    this.#stored = new Map(Object.entries(record?.zones ?? {}));
  }

  async #write(nodes: readonly FoundNode[]): Promise<void> {
    this.#stored = this.#reported;
    const content = JSON.stringify({ seq: this.lab.now(), zones: Object.fromEntries(this.#reported) });
    // A failure on one node does no harm, since the others have the record too.
    await Promise.allSettled(
      nodes.map(({ id }) => this.lab.engine.copyInto(id, [{ path: recordPath, content, mode: 0o600 }])),
    );
  }

  async #awaitTransfer(transfer: Promise<void>): Promise<void> {
    this.#isTransferring = true;
    this.#cancelTimeout = nodeTimers.after(transferTimeoutMs, () => {
      this.#stopWaiting();
      this.lab.reportChange();
    });
    await transfer;
    this.#isTransferring = false;
    this.#stopWaiting();
    this.#synchronise();
    if (!this.#isClosed) this.lab.reportChange();
  }

  #stopWaiting(): void {
    this.#cancelTimeout?.();
    this.#cancelTimeout = null;
  }
}
