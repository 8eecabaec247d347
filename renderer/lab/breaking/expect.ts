import { hasVotes, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView, NodeView } from '../../../shared/model/lab.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { followers } from '../../../shared/verdict/activity.ts';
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
        ...(node.cut ? (['restore'] as const) : []),
        'stop',
        'restart',
        'kill',
        'pause',
        ...(node.cut ? [] : (['cut'] as const)),
      ];
    case 'paused':
      return ['resume', 'stop', 'kill', ...(node.cut ? (['restore'] as const) : [])];
    case 'created':
    case 'stopped':
      return ['start', ...(node.cut ? (['restore'] as const) : [])];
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

/**
 * What happens to the databases if these nodes stop responding, calculated from the current votes: sentences without a full stop, each for all
 * databases it applies to, e.g. `OVN NB and OVN SB keep quorum (2 of 3)`. Empty if no database loses a vote.
 * @param isDrill a drill promotes a copy where otherwise the user has to
 */
export function forecast(view: LabView, nodes: readonly string[], isDrill = false): readonly string[] {
  if (isOnlyWay(view, nodes)) return [words.noClient];
  const outcomes = view.databases.flatMap((database) => {
    const outcome = outcomeOf(database, nodes, isDrill);
    return outcome === null ? [] : [{ short: database.short, outcome }];
  });
  const different = [...new Set(outcomes.map(({ outcome }) => outcome(1)))];
  return different.map((singular) => {
    const alike = outcomes.filter(({ outcome }) => outcome(1) === singular);
    return `${listed(alike.map(({ short }) => short))} ${alike[0]?.outcome(alike.length) ?? singular}`;
  });
}

/** The sentence without its subject. The verb depends on the number of databases. */
type Outcome = (databases: number) => string;

/** Whether all clients connect through one of these nodes. */
const isOnlyWay = ({ nodes }: LabView, names: readonly string[]): boolean =>
  nodes.some(({ name, entry }) => entry === true && names.includes(name));

/** Null if the nodes have no vote in the database. */
function outcomeOf(database: DatabaseView, nodes: readonly string[], isDrill: boolean): Outcome | null {
  const { state, voters, needed, answering, voting, leader } = quorumOf(database);
  const lost = voting.filter((node) => nodes.includes(node)).length;
  if (lost === 0) return null;
  const leads = leader !== null && nodes.includes(leader);
  if (hasVotes(database)) {
    const left = answering - lost;
    if (state === 'unknown') return null;
    if (left < needed) return (databases) => words.loses(databases, left, voters, needed);
    return (databases) => words.keeps(databases, left, voters, leads);
  }
  // Without votes, writes fail until another copy is promoted.
  if (state !== 'quorum') return null;
  const backups = followers(database).filter((node) => !nodes.includes(node)).length;
  const copy = copyWords(database);
  if (!leads) return (databases) => words.keepsActive(databases, backups, copy);
  const by = database.promotedBy ?? (isDrill ? words.theDrill : null);
  return (databases) => words.losesActive(databases, by, backups, copy);
}

/** The databases a node leads, and what happens without it, for the confirmation. */
export function consequences(view: LabView, node: string, isDrill = false): string {
  const sentences = forecast(view, [node], isDrill).map((sentence) => `${sentence}.`);
  if (sentences.length === 0) return `${words.noVote}.`;
  const own = leadersOf(view).filter((leader) => leader.node === node);
  const leads = own.filter(hasVotes).map(({ short }) => short);
  const active = own.find((one) => !hasVotes(one));
  return [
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
  const { voters = 0, answering = 0 } = voting[0] === undefined ? {} : quorumOf(voting[0]);
  const lose = Math.max(0, answering + 1 - (Math.floor((voters + 1) / 2) + 1));
  const shorts = (some: readonly DatabaseView[]) => some.map(({ short }) => short);
  return [
    words.adds,
    ...(voters === 0 ? [] : [words.grows(shorts(voting), voters, lose)]),
    ...(copied[0] === undefined ? [] : [words.copies(shorts(copied), copyWords(copied[0]).backup)]),
  ].join(' ');
}

/**
 * What removing a member does to the votes, e.g. `OVN NB and OVN SB shrink from 3 voters to 2 and can then lose 0.` Voters that do not respond
 * count as lost.
 */
export function removal(view: LabView, node: string): string {
  const touched = view.databases.flatMap((database) => {
    const { state, members, voters, votes, voting } = quorumOf(database);
    const own = members.filter((name) => name === node).length;
    // Before there is a cluster, every node responds and none votes.
    const isSilent = state === 'unknown' && database.replicas.some(({ answers }) => !answers);
    if (!votes || (own === 0 && !isSilent)) return [];
    const after = voters - own;
    const spare = voting.filter((name) => name !== node).length - (Math.floor(after / 2) + 1);
    return [{ short: database.short, alike: [voters, after, spare].join(' '), voters, after, spare }];
  });
  if (touched.length === 0) return words.notCounted;
  return [...new Map(touched.map((one) => [one.alike, one])).values()]
    .map(({ alike, voters, after, spare }) => {
      const names = touched.filter((one) => one.alike === alike).map((one) => one.short);
      if (voters === 0) return words.noAnswer(names);
      if (after === 0) return words.onlyVoter(node, names);
      return spare < 0 ? words.endsQuorum(names) : words.shrinks(names, voters, after, spare);
    })
    .join(' ');
}
