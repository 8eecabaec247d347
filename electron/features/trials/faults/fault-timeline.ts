import { isDeepStrictEqual } from 'node:util';
import type { FaultSpan } from '../../../../shared/model/experiment.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { LabLink, LinksChanged } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';

/** What is done to a node. `bad` makes its disk slow, full or failing, and `wipe` erases the disk. */
type NodeOperation = NodeAction | 'bad' | 'wipe';

/** The faults that each operation on a node ends. */
const faultsEndedBy: Readonly<Partial<Record<NodeOperation, readonly NodeAction[]>>> = {
  start: ['kill', 'stop', 'pause'],
  restart: ['kill', 'stop'],
  resume: ['pause'],
  kill: ['pause'],
  stop: ['pause'],
  reconnect: ['cut'],
};

/**
 * Records when each fault and action of an experiment began and ended, for the chart in its report. Each is a span with
 * three times: `from` when its injection began, `inPlace` when it had taken effect, and `to` when it ended.
 */
export class FaultTimeline {
  /**
   * Each span with its `cause`. For a node fault, the cause is what was done to the node. For a link fault, it is the
   * faulty links that were added. For an action of the recipe, it is null.
   */
  readonly #entries: { readonly span: FaultSpan; readonly cause: NodeOperation | readonly LabLink[] | null }[] = [];
  /** When Quorate checked data or planned an action. These periods do not overlap. */
  readonly #checks: { readonly from: Millis; to: Millis }[] = [];

  /** Returns the recorded spans. @param originAt the time to which their times are relative */
  listSpans(originAt: Millis): readonly FaultSpan[] {
    const toRelative = (time: Millis | null) => (time === null ? null : time - originAt);
    return this.#entries.map(({ span }) => ({
      ...span,
      from: span.from - originAt,
      inPlace: toRelative(span.inPlace),
      ...(span.ending !== undefined && { ending: span.ending - originAt }),
      to: toRelative(span.to),
    }));
  }

  /**
   * Records a completed operation on a node. It ends the faults that the operation undoes, and starts a span if the
   * operation is itself a new fault.
   */
  recordNodeAction(node: string, operation: NodeOperation, title: string, startedAt: Millis): void {
    const now = Date.now();
    const ongoingFaults = this.#entries.filter(
      ({ span }) => span.kind === 'node' && span.to === null && span.nodes[0] === node,
    );
    for (const { span, cause } of ongoingFaults) {
      const isEndedByOperation = faultsEndedBy[operation]?.some((fault) => fault === cause);
      if (isEndedByOperation) endSpan(span, startedAt, now);
    }
    const isRepair = ['start', 'resume', 'reconnect'].includes(operation);
    const isAlreadyInPlace = ongoingFaults.some(({ cause }) => cause === operation);
    if (isRepair || isAlreadyInPlace) return;
    // A restart is over as soon as it completes. Every other fault lasts until another operation ends it.
    const to = operation === 'restart' ? now : null;
    this.#entries.push({
      span: { kind: 'node', title, nodes: [node], from: startedAt, inPlace: now, to },
      cause: operation,
    });
  }

  /** Records the end of a disk fault. */
  recordDiskFaultEnd(node: string, fault: 'bad' | 'wipe', startedAt: Millis): void {
    for (const { span, cause } of this.#entries)
      if (cause === fault && span.nodes[0] === node) endSpan(span, startedAt, Date.now());
  }

  /**
   * Records a change of the link faults: ends the spans whose links are all gone or replaced, and starts a span for the
   * new fault.
   * @param newFault absent if links were only healed
   */
  recordLinkChange(
    { links: faultyLinks, startedAt, endedAt }: LinksChanged,
    newFault?: { title: string; previousFaultyLinks: readonly LabLink[] },
  ): void {
    const containsLink = (list: readonly LabLink[], link: LabLink) =>
      list.some((other) => isDeepStrictEqual(other, link));
    for (const { span, cause: addedLinks } of this.#entries) {
      const isLinkSpan = typeof addedLinks === 'object' && addedLinks !== null;
      if (isLinkSpan && !addedLinks.some((link) => containsLink(faultyLinks, link))) endSpan(span, startedAt, endedAt);
    }
    if (newFault === undefined) return;
    const newLinks = faultyLinks.filter((link) => !containsLink(newFault.previousFaultyLinks, link));
    if (newLinks.length === 0) return;
    const nodes = [...new Set(newLinks.flatMap(({ from, to }) => [from, to]))].toSorted();
    const span = { kind: 'links', title: newFault.title, nodes, from: startedAt, inPlace: endedAt, to: null } as const;
    this.#entries.push({ span: { ...span }, cause: newLinks });
  }

  /** Runs work of Quorate's own that an administrator would not do, such as a comparison, and records its time. */
  async recordCheck<T>(work: () => Promise<T>): Promise<T> {
    const check = { from: Date.now(), to: Infinity };
    this.#checks.push(check);
    return work().finally(() => (check.to = Date.now()));
  }

  /** Returns how much of a period was spent in {@link recordCheck}. */
  measureChecksMs(from: Millis, to: Millis): number {
    return this.#checks.reduce(
      (sum, check) => sum + Math.max(0, Math.min(to, check.to) - Math.max(from, check.from)),
      0,
    );
  }

  /** Runs an action of the recipe, and records its span. */
  async recordAction(title: string, node: string | null, work: () => Promise<void>): Promise<void> {
    const nodes = node === null ? [] : [node];
    const span: FaultSpan = { kind: 'action', title, nodes, from: Date.now(), inPlace: null, to: null };
    this.#entries.push({ span, cause: null });
    try {
      await work();
      span.inPlace = Date.now();
    } catch (error) {
      span.title = `${title} (failed)`;
      throw error;
    } finally {
      span.to = Date.now();
    }
  }
}

/** Only the first end of a fault counts. */
function endSpan(span: FaultSpan, ending: Millis, to: Millis): void {
  if (span.to === null) Object.assign(span, { ending, to });
}
