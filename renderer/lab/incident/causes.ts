import { isDuringAct, isTrialKind, type UserAct } from '../../../shared/incident/acts.ts';
import { compareByTime } from '../../../shared/incident/faults.ts';
import { formatNodesOrZones, listWholeZones } from '../../../shared/incident/node-names.ts';
import { changeSettleMs, getEventTime } from '../../../shared/incident/onset.ts';
import type { StoryFault } from '../../../shared/incident/story-faults.ts';
import { formatLeadingRoles } from '../../../shared/incident/takeovers.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { findFencer } from '../../../shared/model/fencing.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import type { RecorderMark } from '../recorder/axis.ts';
import { buildRecorderMarks, eventBurstMs } from '../recorder/marks.ts';
import { labWords } from '../words.ts';
import { findLeaderAt } from './leadership.ts';
import type { StoryInput } from './story-input.ts';

const words = labWords.incident;

/** Something that was done to the lab during an incident: a fault, or a step such as a repair or a promotion. */
export interface Cause {
  readonly text: string;
  /** Further sentences, e.g. the roles that a killed node had. */
  readonly details: readonly string[];
  readonly at: Millis | null;
  /** From when the cluster can have reacted to it, which is a little before it was observed. */
  readonly actsFrom: Millis;
  readonly fault?: StoryFault;
}

/** The number of causes that are shown besides the faults. The flight recorder has all of them. */
const maxOtherCauses = 3;

const returnActions = ['start', 'unpause', 'restore', 'destroy'];
const nodeActions = ['kill', 'stop', 'die', 'pause', 'cut', 'fenced', ...returnActions];

/** Lists the faults, and what else was done to the lab since a time, oldest first. */
export function listCauses(input: StoryInput, since: Millis): readonly Cause[] {
  const others = [...listOtherActs(input, since), ...listOtherEvents(input, since)].toSorted(compareByTime);
  const faults = input.faults.map((fault) => describeFault(fault, input, since));
  return [...others.slice(-maxOtherCauses), ...faults].toSorted(compareByTime);
}

function describeFault(fault: StoryFault, input: StoryInput, since: Millis): Cause {
  const { lab } = input;
  const { act, kind, eventText, stateText } = fault;
  // A fault that has ended needs a time, so that it stands above its repair.
  const at = fault.at ?? (fault.endedAt === undefined ? null : (fault.seenAt ?? null));
  const isByUser = act !== undefined && !isTrialKind(act.verb);
  const actsFrom = isByUser ? act.at : (at ?? Infinity) - eventBurstMs;
  const [side, otherSide] = fault.sides ?? [];
  const nodes = side ?? fault.nodes;
  const name = (names: readonly string[]) => formatNodesOrZones(names, lab.nodes);
  const details = [
    ...(listWholeZones(nodes, lab.nodes).length > 0 ? [words.zoneMembers(formatNodeList(nodes))] : []),
    ...(at === null ? [] : describeFormerRoles(nodes, fault, actsFrom, input)),
  ];
  const cause = { fault, at, actsFrom, details };
  if (act === undefined) return { ...cause, text: eventText };
  if (isTrialKind(act.verb)) return { ...cause, text: words.inTrial(eventText, act.verb) };
  if (otherSide !== undefined) return { ...cause, text: words.youCutOff(name(nodes), name(otherSide)) };
  const isInTitle = input.faults.length === 1 && eventText === stateText && fault.endedAt === undefined;
  // The state of the links also has the faults of earlier commands, which have rows of their own.
  const followsOtherLinkFault = input.acts.some((one) => one.verb === 'degrade' && one.at >= since && one.at < act.at);
  const linkDetails = followsOtherLinkFault ? [act.title] : [`${eventText}.`];
  return {
    ...cause,
    text: describeAct(act, name(nodes)),
    details: kind === 'links' && !isInTitle ? linkDetails : details,
  };
}

function describeAct({ verb, title }: UserAct, nodeNames: string): string {
  return verb === 'other' || isTrialKind(verb) ? words.youRan(title) : `${words.acts[verb]} ${nodeNames}`.trim();
}

/** Says what each of these nodes led at a time, of the databases that a fault affects. */
function describeFormerRoles(
  nodes: readonly string[],
  { kind, warnings }: StoryFault,
  time: Millis,
  { lab, events }: StoryInput,
): readonly string[] {
  const isAffected = (id: string) => kind !== 'warning' || warnings.some(({ database = id }) => database === id);
  const leaders = lab.databases.map((database) => findLeaderAt(database, events, time));
  return nodes.flatMap((node) => {
    const led = lab.databases.filter(({ id }, index) => leaders[index] === node && isAffected(id));
    return led.length === 0
      ? []
      : [words.formerRole(nodes.length === 1 ? null : node, formatLeadingRoles(led, lab.databases))];
  });
}

/** Lists the acts that no fault stands for. The same action on several nodes in a row is one act. */
function listOtherActs({ lab, faults, acts }: StoryInput, since: Millis): readonly Cause[] {
  const isPartOfFault = (act: UserAct) =>
    faults.some(
      ({ act: first, nodes, endedAt = Infinity }) =>
        first?.verb === act.verb &&
        (act.at === first.at ||
          (act.at > first.at && act.at < endedAt && act.nodes.some((node) => nodes.includes(node)))),
    );
  const merged: UserAct[] = [];
  for (const act of acts.filter((one) => one.endedAt >= since && !isPartOfFault(one))) {
    const last = merged.at(-1);
    if (last?.verb !== act.verb || act.verb === 'other' || !isDuringAct(last, act.at)) merged.push(act);
    else merged.splice(-1, 1, { ...last, nodes: [...new Set([...last.nodes, ...act.nodes])], endedAt: act.endedAt });
  }
  return merged.map((act) => ({
    text: describeAct(act, formatNodesOrZones(act.nodes, lab.nodes)),
    details: act.verb === 'partition' || act.verb === 'degrade' ? [act.title] : [],
    at: act.at,
    actsFrom: act.at,
  }));
}

/** Lists the events of nodes and links that belong to neither an act nor a fault. */
function listOtherEvents({ lab, faults, acts, events }: StoryInput, since: Millis): readonly Cause[] {
  const nodeEvents = events.filter(({ type, action }) => type === 'node' && nodeActions.includes(action));
  const faultyNodes = faults.flatMap(({ kind, nodes, endedAt }) =>
    kind === 'node' && endedAt === undefined ? nodes : [],
  );
  const lastReturnByNode = new Map(
    nodeEvents.flatMap(({ action, actor_name }, index) =>
      returnActions.includes(action) ? [[actor_name, index]] : [],
    ),
  );
  const isCurrent = (node: string, index: number) =>
    (faultyNodes.includes(node) || findFencer(lab, node) !== undefined) && index > (lastReturnByNode.get(node) ?? -1);
  const isDuring = ({ at, seenAt, endedAt = Infinity }: StoryFault, time: Millis, endSlackMs: number) =>
    time >= (at ?? seenAt ?? 0) - changeSettleMs && time < endedAt - endSlackMs;
  const isPartOfEndedFault = (event: LabEvent) =>
    !returnActions.includes(event.action) &&
    faults.some(
      (one) =>
        one.kind === 'node' &&
        one.endedAt !== undefined &&
        one.nodes.includes(event.actor_name) &&
        isDuring(one, getEventTime(event), 0),
    );
  // While links are faulty, their further changes are mostly those of nodes that stop or start.
  const isPartOfLinkFault = ({ at, isDanger }: RecorderMark) =>
    faults.some((one) => one.kind === 'links' && isDuring(one, at, isDanger ? 0 : changeSettleMs));
  return [
    ...buildRecorderMarks(
      nodeEvents.filter((event, index) => !isCurrent(event.actor_name, index) && !isPartOfEndedFault(event)),
    ),
    ...buildRecorderMarks(events.filter(({ type }) => type === 'link')).filter((mark) => !isPartOfLinkFault(mark)),
  ]
    .filter(({ at }) => at >= since && !acts.some((act) => isDuringAct(act, at)))
    .map(({ label, at }) => ({ text: label, details: [], at, actsFrom: at }));
}
