import { isDeepStrictEqual } from 'node:util';
import type { FaultSpan } from '../../../../shared/model/experiment.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { LabLink, LinksChanged } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';

/** What is done to a node. `bad` and `wipe` are faults of its disk. */
type Cause = NodeAction | 'bad' | 'wipe';

/** The faults that each action on a node ends. */
const ends: Readonly<Partial<Record<Cause, readonly NodeAction[]>>> = {
  start: ['kill', 'stop', 'pause'],
  restart: ['kill', 'stop'],
  resume: ['pause'],
  kill: ['pause'],
  stop: ['pause'],
  reconnect: ['cut'],
};

/** When the faults and actions of an experiment began and ended. */
export class Timeline {
  readonly #entries: { readonly span: FaultSpan; readonly cause: Cause | readonly LabLink[] | null }[] = [];

  /** @param origin the moment from which the times count */
  spans(origin: Millis): readonly FaultSpan[] {
    const since = (time: Millis | null) => (time === null ? null : time - origin);
    return this.#entries.map(({ span }) => ({
      ...span,
      from: span.from - origin,
      inPlace: since(span.inPlace),
      to: since(span.to),
    }));
  }

  /** An action on a node has returned. @param from when it was started */
  onNode(node: string, action: Cause, title: string, from: Millis): void {
    const now = Date.now();
    const open = this.#entries.filter(({ span }) => span.kind === 'node' && span.to === null && span.nodes[0] === node);
    for (const { span, cause } of open) if (ends[action]?.some((ended) => ended === cause)) span.to = now;
    if (['start', 'resume', 'reconnect'].includes(action) || open.some(({ cause }) => cause === action)) return;
    const to = action === 'restart' ? now : null;
    this.#entries.push({ span: { kind: 'node', title, nodes: [node], from, inPlace: now, to }, cause: action });
  }

  /** A fault of a disk is over. */
  ended(node: string, fault: 'bad' | 'wipe'): void {
    for (const { span, cause } of this.#entries) if (cause === fault && span.nodes[0] === node) span.to ??= Date.now();
  }

  /**
   * Links were changed. A fault lasts as long as one of its links does, since a later one can replace it.
   * @param added the fault, unless links were only repaired
   */
  onLinks({ links, startedAt, endedAt }: LinksChanged, added?: { title: string; before: readonly LabLink[] }): void {
    const isAmong = (all: readonly LabLink[]) => (link: LabLink) => all.some((one) => isDeepStrictEqual(one, link));
    for (const { span, cause } of this.#entries)
      if (typeof cause === 'object' && cause?.some(isAmong(links)) === false) span.to ??= endedAt;
    const cause = added === undefined ? [] : links.filter((link) => !isAmong(added.before)(link));
    if (added === undefined || cause.length === 0) return;
    const nodes = [...new Set(cause.flatMap(({ from, to }) => [from, to]))].toSorted();
    const span = { kind: 'links', title: added.title, nodes, from: startedAt, inPlace: endedAt, to: null } as const;
    this.#entries.push({ span: { ...span }, cause });
  }

  /** Records the time that an action of the recipe takes. */
  async during(title: string, node: string | null, work: () => Promise<void>): Promise<void> {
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
