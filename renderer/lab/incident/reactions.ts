import { findLongestOutage } from '../../../shared/incident/client-outcome.ts';
import { changeSettleMs, getEventTime } from '../../../shared/incident/onset.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { findFencer } from '../../../shared/model/fencing.ts';
import { measureUnobservedMs, minShownGapMs } from '../../../shared/model/gap.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { labWords } from '../words.ts';
import { listLeaderChanges, listSecondPrimaries } from './leader-changes.ts';
import type { Reaction } from './reaction.ts';
import type { StoryInput } from './story-input.ts';

const words = labWords.incident.reactions;

/** Lists the reactions since a time, oldest first. */
export function listReactions(input: StoryInput, since: Millis): readonly Reaction[] {
  const details = input.events
    .filter((event) => getEventTime(event) >= since)
    .flatMap((event) => describeEvent(event, input) ?? [])
    // A server that keeps crashing would fill the card.
    .filter(({ text }, index, all) => all.findIndex((one) => one.text === text) === index);
  return [
    ...listWriteChanges(input, since),
    ...describeGaps(input),
    ...listFencings(input),
    ...listLeaderChanges(input, since),
    ...listSecondPrimaries(input, since),
    ...listMoves(input),
    ...details,
  ]
    .filter(({ at }) => at >= since)
    .toSorted((a, b) => a.at - b.at);
}

/** Tells the longest outage that has ended, and one that still lasts. */
function listWriteChanges({ lab, writePauses }: StoryInput, since: Millis): readonly Reaction[] {
  const longest = findLongestOutage(
    writePauses.filter(({ to }) => to !== null),
    lab.at,
  );
  return writePauses
    .filter((outage) => outage === longest || outage.to === null)
    .flatMap((outage): Reaction[] => {
      const { from, to } = outage;
      // An outage counts from the last acknowledged write, which was just before the fault.
      const stop: Reaction = {
        kind: 'writes',
        text: words.writesStopped,
        at: Math.max(from, since),
        icon: 'danger',
        outage,
      };
      const hasEarlierCause = from < since - changeSettleMs;
      const text = words.writesResumed;
      const resumption: Reaction[] = to === null ? [] : [{ kind: 'writes', text, at: to, icon: 'ok', outage }];
      return hasEarlierCause ? resumption : [stop, ...resumption];
    });
}

/** Tells all gaps in one row, since those of a busy computer would fill the card. */
function describeGaps({ lab, gaps = [] }: StoryInput): readonly Reaction[] {
  const [first] = gaps;
  const ms = measureUnobservedMs(gaps, 0, Math.max(lab.at, ...gaps.map(({ to }) => to ?? 0)));
  if (first === undefined || ms < minShownGapMs) return [];
  return [{ kind: 'gap', text: words.notObserved(ms, gaps.length), at: first.from, icon: 'dot' }];
}

function listFencings({ lab, faults }: StoryInput): readonly Reaction[] {
  return lab.nodes.flatMap(({ name, since }) => {
    const fencer = findFencer(lab, name);
    const isToldAsFault = faults.some(({ nodes, act }) => nodes.includes(name) && act?.verb !== 'cut');
    if (fencer === undefined || since === null || isToldAsFault) return [];
    return [{ kind: 'fencing', text: words.fenced(fencer, name), at: since, icon: 'dot' }];
  });
}

/** Describes any other event that is a reaction. Returns null for the rest. */
function describeEvent(event: LabEvent, { lab, faults }: StoryInput): Reaction | null {
  const { type, action, actor_id: id, actor_name: name } = event;
  const { node = '', is = '', was = '' } = event.attributes;
  const build = (kind: Reaction['kind'], text: string): Reaction => ({
    kind,
    text,
    at: getEventTime(event),
    icon: 'dot',
  });
  // The list of members lags behind a takeover, so its news about the old and the new leader is none.
  const isLeaderNow = isLeading(name, lab);
  if (type === 'member' && action === 'status' && !isLeaderNow) return build('detail', words.memberStatus(name, is));
  const wasLeader = lab.databases.some(({ traits }) => was.includes(traits.words.leader));
  if (type === 'member' && action === 'role' && is !== '' && !isLeaderNow && !wasLeader)
    return build('detail', words.memberRole(name, is));
  const database = type === 'database' ? lab.databases.find((one) => one.id === id) : undefined;
  if (database === undefined) return null;
  if (action === 'no-quorum') return build('loss', words.lostQuorum(database.short));
  const isFaulty = faults.some(({ nodes }) => nodes.includes(node));
  return action === 'server' && is === 'stopped' && !isFaulty
    ? build('loss', words.serverStopped(database.short, node))
    : null;
}

/** The new role of a leader is already told as a takeover. */
const isLeading = (name: string, { databases }: StoryInput['lab']) =>
  databases.some(({ replicas }) => replicas.some(({ node, leads }) => node === name && leads === true));

/** Lists the moves of virtual addresses and gateways. The first report of a recording only says where each one is. */
function listMoves({ events }: StoryInput): readonly Reaction[] {
  const holderByEntity = new Map<string, string>();
  return events.flatMap((event): readonly Reaction[] => {
    const {
      type,
      action,
      actor_name: name,
      attributes: { is: holder = '', title = name },
    } = event;
    if (type === 'recorder') holderByEntity.clear();
    if (type !== 'entity' || action !== 'on' || holder === '' || !/^(address|gateway) /.test(name)) return [];
    const previous = holderByEntity.get(name) ?? holder;
    holderByEntity.set(name, holder);
    return previous === holder
      ? []
      : [{ kind: 'move', text: words.moved(title, holder), at: getEventTime(event), icon: 'dot' }];
  });
}
