import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { labWords } from '../words.ts';
import { snapshotRuns } from './snapshot-runs.ts';

const words = labWords.recorder;

/** Milliseconds after a snapshot in which its servers respond again. The headline waits just as long. */
const resuming = 15_000;

/**
 * A time during which a database had the same leader, or an address the same node. `gap`: it had none, or several.
 * `held`: only because of a snapshot. `fault`: the same links were bad.
 */
export interface Bar {
  readonly kind: 'lead' | 'gap' | 'held' | 'fault';
  /** Milliseconds since 1970 by the backend's clock. */
  readonly from: number;
  /** Null while it lasts. */
  readonly to: number | null;
  /** `node-1 · term 3`, `no leader`. */
  readonly label: string;
}

/** What a lane is about: a database, an address or gateway that moves between nodes, or the links. */
export interface Subject {
  /** The `actor_id` of its events. */
  readonly id: string;
  readonly title: string;
  /** What a database without votes says while no copy takes writes, e.g. `no primary`. */
  readonly none?: string;
}

export interface Lane extends Subject {
  readonly bars: readonly Bar[];
}

/** The databases of a lab, then its moving addresses and its gateways, and its links once one was bad. */
export function subjectsOf(
  view: Pick<LabView, 'databases' | 'entities' | 'logical'>,
  events: readonly LabEvent[],
): readonly Subject[] {
  const { databases, entities, logical } = view;
  const addresses = (entities?.entities ?? []).filter(({ kind }) => kind === 'address');
  return [
    ...databases.map(({ id, title, traits }) => ({ id, title, none: copyWords({ traits }).none })),
    ...addresses.map(({ kind, name }) => ({ id: `${kind} ${name}`, title: name })),
    ...gatewaysOf(logical, events),
    ...(hasLinkLane(events) ? [{ id: 'links', title: labWords.links.lane }] : []),
  ];
}

/** Whether a link has been bad. */
export const hasLinkLane = (events: readonly LabEvent[]): boolean => events.some(({ type }) => type === 'link');

/** More lanes would take the room of the canvas. */
export const mostGateways = 3;

/** If there are too many, those that have moved last. */
function gatewaysOf(
  { gateways = [], ports, routers }: LabView['logical'],
  events: readonly LabEvent[],
): readonly Subject[] {
  if (gateways.length === 0) return [];
  // The gateways of a cloud all lead to the same network, so their routers tell them apart.
  const aliases = new Map(routers.map(({ name, alias }) => [name, alias]));
  const owners = new Map(ports.map(({ name, parent }) => [name, aliases.get(parent)]));
  const all = gateways.map(({ port }) => ({ id: `gateway ${port}`, title: words.gateway(owners.get(port) ?? port) }));
  const moves = events.filter(({ action, attributes }) => action === 'on' && attributes['was'] !== '');
  const movedAt = ({ id }: Subject) => moves.findLastIndex(({ actor_id }) => actor_id === id);
  const chosen = all.toSorted((a, b) => movedAt(b) - movedAt(a)).slice(0, mostGateways);
  return all.filter((one) => chosen.includes(one));
}

/**
 * A lane is empty until the first event of its subject. Every bar ends when the recorder stops or starts, because
 * nothing is observed in between.
 * @param isSaving the servers have not responded again since a snapshot paused them
 */
export function lanesOf(events: readonly LabEvent[], subjects: readonly Subject[], isSaving = false): readonly Lane[] {
  const snapshots = snapshotRuns(events);
  const isHeld = (bar: Bar) =>
    bar.kind === 'gap' &&
    snapshots.some(
      ({ from, to }) => bar.from >= from && bar.from <= to && (bar.to ?? (isSaving ? to : Infinity)) <= to + resuming,
    );
  return subjects.map(({ id, title, none }) => {
    const bars: Bar[] = [];
    const close = (at: number): void => {
      const last = bars.at(-1);
      if (last?.to === null) bars[bars.length - 1] = { ...last, to: at };
    };
    let leader = '';
    for (const event of events) {
      if (event.type === 'recorder') close(Date.parse(event.timestamp));
      if (event.actor_id !== id) continue;
      if (event.action === 'heal') close(Date.parse(event.timestamp));
      const last = bars.at(-1);
      if (event.action === 'leader' || event.action === 'active') leader = event.attributes['node'] ?? '';
      const isReelected = event.action === 'term' && last?.to === null && last.kind === 'lead' && leader !== '';
      const next = barOf(
        isReelected ? { ...event, action: 'leader', attributes: { ...event.attributes, node: leader } } : event,
        none,
      );
      if (next === null || (last?.to === null && last.kind === next.kind && last.label === next.label)) continue;
      close(next.from);
      bars.push(next);
    }
    return { id, title, bars: bars.map((bar) => (isHeld(bar) ? { ...bar, kind: 'held', label: words.held } : bar)) };
  });
}

/** Null for events that do not change who leads, where an address is, or which links are bad. */
function barOf(event: LabEvent, none: string | undefined): Bar | null {
  const { type, action, attributes } = event;
  const bar = (kind: Bar['kind'], label: string): Bar => ({ kind, from: Date.parse(event.timestamp), to: null, label });
  if (type === 'link') return action === 'heal' ? null : bar('fault', event.actor_name);
  if (type === 'entity') {
    // When it is added, `is` is its state.
    const nodes = action === 'on' ? attributes['is'] : action === 'removed' ? '' : attributes['on'];
    if (nodes === undefined) return null;
    return nodes === '' ? bar('gap', words.onNoNode) : bar(nodes.includes(',') ? 'gap' : 'lead', nodes);
  }
  if (type !== 'database') return null;
  if (action === 'leader' || action === 'active') {
    const term = attributes['term'] ?? '';
    const node = attributes['node'] ?? '';
    return bar('lead', term === '' ? node : words.inTerm(node, term));
  }
  if (action === 'quorum') return bar('lead', words.quorum);
  if (action === 'split') return bar('gap', words.split(attributes['nodes'] ?? ''));
  const label = (action === 'none-active' ? none : undefined) ?? words.nobody[action];
  return label === undefined ? null : bar('gap', label);
}
