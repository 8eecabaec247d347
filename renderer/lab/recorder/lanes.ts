import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { labWords } from '../words.ts';
import { listSnapshotRuns } from './snapshot-runs.ts';

const words = labWords.recorder;

/** How long the servers may take to respond again after a snapshot. The headline waits equally long. */
const snapshotResumeMs = 15_000;

/**
 * A period in a lane of the flight recorder. `lead`: a database had the same leader, or an address stayed on the same
 * node. `gap`: it had none, or several. `held`: a gap caused only by a snapshot. `fault`: the same links were faulty.
 */
export interface LaneBar {
  readonly kind: 'lead' | 'gap' | 'held' | 'fault';
  /** The start, in milliseconds since 1970 by the backend's clock. */
  readonly from: number;
  /** The end, or null while the period continues. */
  readonly to: number | null;
  /** The text on the bar, e.g. `node-1 · term 3` or `no leader`. */
  readonly label: string;
}

/**
 * What a lane of the flight recorder tracks: a database, an address or gateway that moves between nodes, or the links.
 */
export interface LaneSubject {
  /** The `actor_id` of its events. */
  readonly id: string;
  readonly title: string;
  /** For a database with a primary and standbys, the label while no replica accepts writes, e.g. `no primary`. */
  readonly none?: string;
}

/** A lane of the flight recorder with its bars, oldest first. */
export interface RecorderLane extends LaneSubject {
  readonly bars: readonly LaneBar[];
}

/**
 * Lists what gets a lane: the lab's databases, its virtual IP addresses, its gateways and, once a link has been faulty,
 * its links.
 */
export function listLaneSubjects(
  view: Pick<LabView, 'databases' | 'entities' | 'logical'>,
  events: readonly LabEvent[],
): readonly LaneSubject[] {
  const { databases, entities, logical } = view;
  const addresses = (entities?.entities ?? []).filter(({ kind }) => kind === 'address');
  return [
    ...databases.map(({ id, title, traits }) => ({ id, title, none: getRolePhrases({ traits }).none })),
    ...addresses.map(({ kind, name }) => ({ id: `${kind} ${name}`, title: name })),
    ...listGatewaySubjects(logical, events),
    ...(hasLinkLane(events) ? [{ id: 'links', title: labWords.links.lane }] : []),
  ];
}

/** Whether any link has had a fault, so that the links get a lane. */
export const hasLinkLane = (events: readonly LabEvent[]): boolean => events.some(({ type }) => type === 'link');

/** The maximum number of gateways that get a lane. More lanes would take space from the canvas. */
export const maxGatewayLanes = 3;

/** Lists the gateways that get a lane. If there are too many, those that moved most recently are chosen. */
function listGatewaySubjects(
  { gateways = [], ports, routers }: LabView['logical'],
  events: readonly LabEvent[],
): readonly LaneSubject[] {
  if (gateways.length === 0) return [];
  // The gateways of a cloud all lead to the same network, so name them after their routers.
  const aliases = new Map(routers.map(({ name, alias }) => [name, alias]));
  const owners = new Map(ports.map(({ name, parent }) => [name, aliases.get(parent)]));
  const subjects = gateways.map(({ port }) => ({
    id: `gateway ${port}`,
    title: words.gateway(owners.get(port) ?? port),
  }));
  const moves = events.filter(({ action, attributes }) => action === 'on' && attributes['was'] !== '');
  const getLastMoveIndex = ({ id }: LaneSubject) => moves.findLastIndex(({ actor_id }) => actor_id === id);
  const chosen = subjects.toSorted((a, b) => getLastMoveIndex(b) - getLastMoveIndex(a)).slice(0, maxGatewayLanes);
  return subjects.filter((one) => chosen.includes(one));
}

/**
 * Builds the bars of each lane from the events. A lane is empty until the first event of its subject. Every bar ends
 * when the recorder stops or starts, because nothing is observed in between.
 * @param isSaving whether the servers have yet to respond again after a snapshot paused them
 */
export function buildRecorderLanes(
  events: readonly LabEvent[],
  subjects: readonly LaneSubject[],
  isSaving = false,
): readonly RecorderLane[] {
  const snapshots = listSnapshotRuns(events);
  const isSnapshotGap = (bar: LaneBar) =>
    bar.kind === 'gap' &&
    snapshots.some(
      ({ from, to }) =>
        bar.from >= from && bar.from <= to && (bar.to ?? (isSaving ? to : Infinity)) <= to + snapshotResumeMs,
    );
  return subjects.map(({ id, title, none }) => {
    const bars: LaneBar[] = [];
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
      const next = findStartedBar(
        isReelected ? { ...event, action: 'leader', attributes: { ...event.attributes, node: leader } } : event,
        none,
      );
      if (next === null || (last?.to === null && last.kind === next.kind && last.label === next.label)) continue;
      close(next.from);
      bars.push(next);
    }
    return {
      id,
      title,
      bars: bars.map((bar) => (isSnapshotGap(bar) ? { ...bar, kind: 'held', label: words.held } : bar)),
    };
  });
}

/**
 * Returns the bar that an event starts. Null for events that do not change who leads, where an address is, or which
 * links are faulty.
 */
function findStartedBar(event: LabEvent, none: string | undefined): LaneBar | null {
  const { type, action, attributes } = event;
  const bar = (kind: LaneBar['kind'], label: string): LaneBar => ({
    kind,
    from: Date.parse(event.timestamp),
    to: null,
    label,
  });
  if (type === 'link') return action === 'heal' ? null : bar('fault', event.actor_name);
  if (type === 'entity') {
    // Only the action `on` has the nodes in `is`. When an entity is added, `is` holds its state.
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
