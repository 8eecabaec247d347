import { waitingWords } from './activity-words.ts';
import { followers } from './activity.ts';
import { copyWords } from './copy-words.ts';
import { databaseNeeds, voteNeed } from './database-needs.ts';
import type { Judged } from './judged.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import { impossible, obstaclesOf, type Need, type Obstacle } from './needs.ts';
import { tallyOf } from './quorum.ts';
import { listed, plural } from '../text/sentences.ts';

/** Whether clients can write, and the first reason if they cannot. */
export type Writability = { readonly can: true } | ({ readonly can: false } & Obstacle);

/**
 * Whether clients can write to every database if these nodes fail at once, and nobody helps. A pause for an election or
 * an automatic promotion does not count. The headline, the margins and all forecasts come from this (docs/headline.md).
 */
export const canWrite = (lab: Judged, lost: readonly string[]): Writability => judgeNeeds(needsOf(lab), lost);

/** {@link canWrite} for one database, whatever happens to the rest of its lab. */
export const canWriteTo = (database: DatabaseView, lost: readonly string[]): Writability =>
  canWrite({ state: 'complete', nodes: [], databases: [database] }, lost);

/** {@link canWrite} for many sets of nodes, which share the result of {@link needsOf}. */
export function judgeNeeds(needs: readonly Need[], lost: readonly string[]): Writability {
  const [first] = obstaclesOf(needs, lost);
  return first === undefined ? { can: true } : { can: false, ...first };
}

interface Counted {
  readonly database: DatabaseView;
  readonly tally: Tally;
}

/** All that writes depend on now. */
export function needsOf(lab: Judged): readonly Need[] {
  const all = lab.databases.map((database) => ({ database, tally: tallyOf(database) }));
  return [
    ...entryNeeds(lab),
    ...all.flatMap((one) =>
      [...ownNeeds(one), ...stateNeeds(one), ...managerNeeds(one, all), ...sideNeeds(one, all), ...partNeeds(one)].map(
        (need) => ({
          ...need,
          database: one.database.id,
        }),
      ),
    ),
    ...(all.length === 0 ? [{ cause: 'unknown', why: 'No database was observed yet', ...impossible } as const] : []),
  ];
}

function ownNeeds({ database, tally }: Counted): readonly Need[] {
  const needs = databaseNeeds(database, tally);
  const others = needs.filter(({ cause }) => cause !== 'no-quorum');
  if (tally.state === 'unknown' || database.withoutQuorum === 'freezes') return others;
  if (database.withoutQuorum === undefined) return needs;
  return [{ cause: 'no-quorum', why: `${database.short} needs one member`, among: tally.voting, count: 1 }, ...others];
}

function stateNeeds({ database, tally }: Counted): readonly Need[] {
  const { state, votes, leaders, asking } = tally;
  const { short } = database;
  const now = (cause: Need['cause'], why: string): readonly Need[] => [{ cause, why, ...impossible }];
  if (state === 'split')
    return now('split', `${short} is split: ${waitingWords(tally) ?? `${listed(leaders)} take writes`}`);
  if (state === 'no-leader' && !votes) return now('no-active', `${short} has no ${copyWords(database).missing}`);
  const away = awayFromClients(database);
  if (away !== null) return now('outage', away);
  if (state === 'unknown' || asking) return now('unknown', `The state of ${short} is not known`);
  return state === 'no-leader' ? now('electing', `${short} has no leader`) : [];
}

/**
 * The outage is certain without any server's word if the engine has taken the only copy from clients that still run.
 */
function awayFromClients({ replicas }: DatabaseView): string | null {
  const [copy, other] = replicas.filter(({ kind }) => kind !== 'none');
  if (copy === undefined || other !== undefined || !replicas.some(({ kind, answers }) => kind === 'none' && answers))
    return null;
  const how = copy.kind === 'gone' ? 'not running' : copy.kind === 'frozen' ? 'paused' : copy.cut && 'disconnected';
  return how === undefined ? null : `${copy.node} has the only copy, and is ${how}`;
}

const managersOf = ({ promotionNeeds }: DatabaseView, all: readonly Counted[]): readonly Counted[] =>
  all.filter(({ database }) => promotionNeeds?.includes(database.id) !== false);

/** A manager that freezes without its quorum keeps the active copy running, but cannot replace it. */
function managerNeeds({ database, tally: { leader } }: Counted, all: readonly Counted[]): readonly Need[] {
  if (database.promotedBy === undefined || leader === null) return [];
  return managersOf(database, all)
    .filter((manager) => manager.database.withoutQuorum === 'freezes' && manager.tally.state !== 'unknown')
    .map((manager) => {
      const votes = voteNeed(manager.database.short, manager.tally);
      return { ...votes, cause: 'no-promotion', why: `${votes.why} to promote a copy`, when: [leader] };
    });
}

/** Where links are cut, a manager only runs servers on the side that has its quorum. */
function sideNeeds({ database, tally: { leader } }: Counted, all: readonly Counted[]): readonly Need[] {
  const manager = managersOf(database, all).find((one) => one.database.traits.manager !== undefined);
  if (database.promotedBy === undefined || leader === null || manager === undefined) return [];
  const { replicas, withoutQuorum, short, traits } = manager.database;
  const { state, voting } = manager.tally;
  if (state === 'unknown' || withoutQuorum === 'continues' || replicas.every(({ cutFrom }) => cutFrom === undefined))
    return [];
  const cutFrom = (node: string) => replicas.find((one) => one.node === node)?.cutFrom;
  // Unless the voters are the manager itself, it can use any of them.
  const hasQuorum = (node: string) =>
    voting.includes(node) ||
    (traits.needsAllLinks !== true && voting.some((voter) => cutFrom(node)?.includes(voter) !== true));
  const isOut = !hasQuorum(leader) && cutFrom(leader) !== undefined;
  if (isOut && withoutQuorum === undefined)
    return [{ cause: 'outage', why: `${leader} is cut off from the quorum of ${short}`, ...impossible }];
  const why = `No ${copyWords(database).backup} of ${database.short} is in the quorum of ${short}`;
  const among = followers(database).filter(hasQuorum);
  return [{ cause: 'no-successor', why, among, count: 1, when: [leader] }];
}

function partNeeds({ database: { parts = [], replicas }, tally: { leader } }: Counted): readonly Need[] {
  const { reachedBy } = replicas.find(({ node }) => node === leader) ?? {};
  return parts.map(({ name, nodes: all, why, asking }): Need => {
    const nodes = all.filter((node) => node === leader || reachedBy?.includes(node) !== false);
    if (asking === true) return { cause: 'unknown', why: `The state of ${name} is not known`, ...impossible };
    const where = `${name} works ${nodes.length === 0 ? 'on no node' : `${plural(nodes.length, 'only ', '')}on ${listed(nodes)}`}`;
    return { cause: 'part', why: nodes.length === 0 ? (why ?? where) : where, among: nodes, count: 1 };
  });
}

/** The nodes through which all clients connect. In a lab that is at rest, they are not what is missing. */
function entryNeeds({ nodes, state }: Judged): readonly Need[] {
  if (nodes.every((node) => node.state !== 'running')) return [];
  return nodes
    .filter(({ entry }) => entry === true)
    .map((node): Need => {
      const how = whyAway(node, state === 'forming');
      if (how !== null) return { cause: 'entry', why: `${node.name} ${how}`, ...impossible };
      return { cause: 'entry', why: `All clients connect through ${node.name}`, among: [node.name], count: 1 };
    });
}

function whyAway({ state, cut, answers }: Judged['nodes'][number], isForming: boolean): string | null {
  if (state === 'unreachable') return null;
  if (state === 'paused') return 'is paused';
  if (state !== 'running') return 'is not running';
  if (cut === true) return 'is disconnected';
  // Before the lab has formed, it has no configuration and cannot respond.
  return !isForming && answers?.answers === false && answers.asking !== true ? 'does not respond' : null;
}
