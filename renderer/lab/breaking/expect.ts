import { hasVotes, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { followers } from '../../../shared/verdict/activity.ts';
import { needsOf } from '../../../shared/verdict/can-write.ts';
import { losesLeader, votersLeft } from '../../../shared/verdict/link-needs.ts';
import { obstaclesOf, type Cause, type Obstacle } from '../../../shared/verdict/needs.ts';
import { afterJoining, afterLeaving } from '../../../shared/verdict/resizing.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { nodeLimits } from '../../../shared/model/request.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { labWords } from '../words.ts';
import type { Harm } from './harm.ts';

const words = labWords.break;

/** The actions that are possible in the node's state, in the order shown. */
export function actionsFor(node: NodeView): readonly NodeAction[] {
  switch (node.state) {
    case 'running':
      return [
        ...(node.cut ? (['reconnect'] as const) : []),
        'stop',
        'restart',
        'kill',
        'pause',
        ...(node.cut ? [] : (['cut'] as const)),
      ];
    case 'paused':
      return ['resume', 'stop', 'kill', ...(node.cut ? (['reconnect'] as const) : [])];
    case 'created':
    case 'stopped':
      return ['start', ...(node.cut ? (['reconnect'] as const) : [])];
    case 'gone':
    case 'unreachable':
      return [];
  }
}

/** The ways to break a node, in the order shown. */
export const breaking = ['kill', 'stop', 'pause', 'cut'] as const;

/** Whether an action needs a confirmation. The others repair a node. */
export function isHarm(action: NodeAction): action is Exclude<Harm, 'process'> {
  return action === 'restart' || breaking.some((one) => one === action);
}

/** The leader of each database, or the node with its active copy. */
export function leadersOf(
  view: LabView,
): readonly (Pick<DatabaseView, 'short' | 'traits'> & { readonly node: string | null })[] {
  return view.databases.map((one) => ({ short: one.short, traits: one.traits, node: quorumOf(one).leader }));
}

/** What a node leads, e.g. `leads OVN NB`, `primary`. Null if it leads nothing. */
export function leaderNote(view: LabView, name: string): string | null {
  const own = leadersOf(view).filter(({ node }) => node === name);
  const named = own.find((one) => !hasVotes(one) && one.traits.words.leaders !== undefined);
  return own.length === 0 ? null : (named?.traits.words.leader ?? words.leading(own.map(({ short }) => short)));
}

/**
 * What happens if these nodes stop responding, according to `canWrite`: sentences without a full stop, each for all
 * databases it applies to, e.g. `OVN NB and OVN SB keep quorum (2 of 3)`, and then the reasons that these do not give.
 * Empty if nothing changes.
 * @param isDrill a drill promotes a copy where otherwise the user has to
 */
export function forecast(view: LabView, nodes: readonly string[], isDrill = false): readonly string[] {
  if (view.nodes.some(({ name, entry }) => entry === true && nodes.includes(name))) return [words.noClient];
  const needs = needsOf(view);
  const obstacles = obstaclesOf(needs, nodes);
  const outcomes = view.databases.flatMap((database) => {
    const own = obstacles.filter((one) => one.database === database.id);
    const outcome = hasVotes(database) ? voteOutcome(database, nodes, own) : copyOutcome(database, nodes, own, isDrill);
    return outcome === null ? [] : [{ short: database.short, outcome }];
  });
  const different = [...new Set(outcomes.map(({ outcome }) => outcome(1)))];
  const sentences = different.map((singular) => {
    const alike = outcomes.filter(({ outcome }) => outcome(1) === singular);
    return `${listed(alike.map(({ short }) => short))} ${alike[0]?.outcome(alike.length) ?? singular}`;
  });
  const already = obstaclesOf(needs, []).map(({ why }) => why);
  const reasons = obstacles
    .filter(({ cause, why }) => (explained.includes(cause) || cause === 'outage') && !already.includes(why))
    .map(({ cause, why }) => (cause === 'part' ? words.noEffect(why) : why));
  return [...sentences, ...new Set(reasons)];
}

/** The sentence without its subject. The verb depends on the number of databases. */
type Outcome = (databases: number) => string;

/** The causes that the numbers of votes and copies do not show. */
const explained: readonly Cause[] = ['predicted', 'bad-successor', 'no-promotion', 'unconfirmed', 'part'];

/** Null if the nodes have no vote in the database. */
function voteOutcome(database: DatabaseView, nodes: readonly string[], obstacles: readonly Obstacle[]): Outcome | null {
  const quorum = quorumOf(database);
  const { state, voters, needed, voting } = quorum;
  const left = votersLeft(database, quorum, nodes).length;
  if (!voting.some((node) => nodes.includes(node)) || state === 'unknown') return null;
  if (left < needed && obstacles.some(({ cause }) => cause === 'no-quorum'))
    return (databases) => words.loses(databases, left, voters, needed);
  if (obstacles.some(({ cause, maybe }) => cause === 'no-quorum' && maybe === true))
    return (databases) => words.stops(databases, true);
  if (left < needed) return (databases) => words.losesOnlyQuorum(databases, left, voters, database.traits.manager);
  return (databases) => words.keeps(databases, left, voters, losesLeader(quorum, nodes));
}

/** Null if the nodes have no copy that works. */
function copyOutcome(
  database: DatabaseView,
  nodes: readonly string[],
  obstacles: readonly Obstacle[],
  isDrill: boolean,
): Outcome | null {
  const { state, voting, leader } = quorumOf(database);
  if (state !== 'quorum') return null;
  const stops = obstacles.filter(
    ({ cause }) =>
      (cause !== 'part' && explained.includes(cause)) || (cause === 'outage' && database.outage === undefined),
  );
  const leads = leader !== null && nodes.includes(leader);
  const backups = followers(database).filter((node) => !nodes.includes(node)).length;
  if (stops.length > 0 && (!leads || backups > 0))
    return (databases) =>
      words.stops(
        databases,
        stops.every(({ maybe }) => maybe === true),
      );
  if (!voting.some((node) => nodes.includes(node))) return null;
  const copy = copyWords(database);
  if (!leads) return (databases) => words.keepsActive(databases, backups, copy);
  const by = database.promotedBy ?? (isDrill ? words.theDrill : null);
  return (databases) => words.losesActive(databases, by, backups, copy);
}

/** Why writes fail before any further fault, in a sentence. Null if they work, and while that is not certain. */
export function alreadyFailing(view: LabView): string | null {
  const obstacle = obstaclesOf(needsOf(view), []).find(({ cause }) => cause !== 'unknown' && cause !== 'electing');
  if (obstacle === undefined) return null;
  // Writes are still accepted then.
  return obstacle.cause === 'split' || obstacle.cause === 'part' ? `${obstacle.why}.` : words.already(obstacle.why);
}

/** The databases a node leads, and what happens without it, for the confirmation. */
export function consequences(view: LabView, node: string, isDrill = false): string {
  const sentences = forecast(view, [node], isDrill).map((sentence) => `${sentence}.`);
  const already = alreadyFailing(view);
  if (sentences.length === 0) return already ?? `${words.noVote}.`;
  const own = leadersOf(view).filter((leader) => leader.node === node);
  const leads = own.filter(hasVotes).map(({ short }) => short);
  const active = own.find((one) => !hasVotes(one));
  return [
    ...(already === null ? [] : [already]),
    ...(leads.length === 0 ? [] : [words.leads(node, leads)]),
    ...(active === undefined ? [] : [words.isActive(node, copyWords(active))]),
    ...sentences,
  ].join(' ');
}

/** What another node does to the databases, e.g. `OVN NB and OVN SB grow from 3 voters to 4 and can then lose 1.` */
export function addition(view: LabView): string {
  const { databases, members, recipeTitle } = view;
  // If some members have no vote or no copy, the product or the recipe decides who gets one.
  const hasRoles = databases.some(({ traits }) => traits.assignsVotes === true);
  if (hasRoles) return `${words.adds} ${words.mayVote(recipeTitle)}`;
  const copied = databases.filter((one) => !hasVotes(one));
  const hasHosts = members.length > 0 && copied.length === databases.length;
  const isLarge = view.nodes.length >= nodeLimits.usual && copied.length === 0;
  if (hasHosts || isLarge) return `${words.adds} ${words.noCopy}`;
  const voting = databases.filter(hasVotes);
  const votes = voting[0] === undefined ? null : quorumOf(voting[0]);
  const shorts = (some: readonly DatabaseView[]) => some.map(({ short }) => short);
  return [
    words.adds,
    ...(votes === null || votes.voters === 0
      ? []
      : [words.grows(shorts(voting), votes.voters, afterJoining(votes).canLose)]),
    ...(copied[0] === undefined ? [] : [words.copies(shorts(copied), copyWords(copied[0]).backup)]),
  ].join(' ');
}

/**
 * What removing a member does to the votes, e.g. `OVN NB and OVN SB shrink from 3 voters to 2 and can then lose 0.`
 * Voters that do not respond count as lost.
 */
export function removal(view: LabView, node: string): string {
  const touched = view.databases.flatMap((database) => {
    const quorum = quorumOf(database);
    const { state, members, voters, votes } = quorum;
    // Before there is a cluster, every node responds and none votes.
    const isSilent = state === 'unknown' && database.replicas.some(({ answers }) => !answers);
    if (!votes || (!members.includes(node) && !isSilent)) return [];
    const after = afterLeaving(quorum, node);
    return [
      { short: database.short, alike: [voters, after.voters, after.hasQuorum, after.canLose].join(' '), voters, after },
    ];
  });
  if (touched.length === 0) return words.notCounted;
  return [...new Map(touched.map((one) => [one.alike, one])).values()]
    .map(({ alike, voters, after }) => {
      const names = touched.filter((one) => one.alike === alike).map((one) => one.short);
      if (voters === 0) return words.noAnswer(names);
      if (after.voters === 0) return words.onlyVoter(node, names);
      return after.hasQuorum ? words.shrinks(names, voters, after.voters, after.canLose) : words.endsQuorum(names);
    })
    .join(' ');
}
