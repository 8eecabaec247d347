import type { DatabaseView } from '../model/database.ts';
import { isUnobserved, type Observed } from '../model/observed.ts';
import type { Tally } from '../model/quorum.ts';
import type { Replica } from '../model/replica.ts';
import { hasElections } from '../model/replication.ts';
import { omitKeys } from '../omit-keys.ts';
import { getMajority } from './votes.ts';

// A silent node may work, or may have failed. Whatever depends on it is calculated for both cases, and Quorate only
// claims what holds in both (docs/contributing/diagnosis.md).

/** The parts of a lab that can be unobserved. */
interface ObservedLab {
  readonly nodes: readonly { readonly name: string; readonly answers?: Partial<Observed> | undefined }[];
  readonly databases: readonly DatabaseView[];
}

/** Whether the node of a replica is silent. */
export const isOnSilentNode = ({ silentSince }: Pick<Replica, 'silentSince'>): boolean => silentSince !== undefined;

/** Lists the silent nodes of a lab, in its order. */
export const listSilentNodes = ({ nodes, databases }: ObservedLab): readonly string[] =>
  nodes.flatMap(({ name, answers = {} }) =>
    isOnSilentNode(answers) ||
    databases.some(({ replicas }) => replicas.some((one) => one.node === name && isOnSilentNode(one)))
      ? [name]
      : [],
  );

/** Returns a lab as it would be if all its silent nodes worked, or if all had failed. */
export function assumeCase<Lab extends ObservedLab>(lab: Lab, outcome: 'best' | 'worst'): Lab {
  const answers = outcome === 'best';
  return {
    ...lab,
    nodes: lab.nodes.map((node) => (isOnSilentNode(node.answers ?? {}) ? { ...node, answers: { answers } } : node)),
    databases: lab.databases.map(answers ? assumeSilentWork : assumeSilentFailed),
  };
}

/**
 * Tallies a database that has silent replicas. It lacks a quorum or a leader only if it does in the best case too. It
 * has both only if the responding servers make a quorum, and one of them leads or names the leader.
 * @param count tallies a database without silent replicas
 */
export function tallyWithSilence(database: DatabaseView, count: (database: DatabaseView) => Tally): Tally {
  const best = count(assumeSilentWork(database));
  const silentNodes = database.replicas.filter(isOnSilentNode).map(({ node }) => node);
  const voting = best.voting.filter((node) => !silentNodes.includes(node));
  const namedLeaders = listNamedLeaders(database);
  const leaders = best.leaders.filter((node) => !silentNodes.includes(node) || namedLeaders.includes(node));
  const hasLeader = leaders.length > 0 || database.traits.leaderless === true;
  // The best case knows nothing of a server whose first response is outstanding, so it may be too bad.
  const isAwaited = database.replicas.some((one) => isUnobserved(one) && !isOnSilentNode(one));
  const isInDoubt =
    best.state === 'quorum' ? !(hasLeader && voting.length >= best.needed) : isAwaited && best.state !== 'split';
  return {
    ...best,
    state: isInDoubt ? 'unknown' : best.state,
    answering: voting.length,
    voting,
    leader: leaders.find((node) => node === best.leader) ?? null,
    leaders,
    asking: true,
    silent: best.members.filter((node) => silentNodes.includes(node)),
  };
}

const assumeSilentFailed = (database: DatabaseView): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one) => (isOnSilentNode(one) ? omitKeys(one, 'asking', 'silentSince') : one)),
});

const listResponding = ({ replicas }: DatabaseView) => replicas.filter(({ answers, foreign }) => answers && !foreign);

/** Lists the nodes that the responding servers follow. */
const listNamedLeaders = (database: DatabaseView): readonly (string | null)[] =>
  listResponding(database).map(({ leader, sync, connected }) => {
    if (sync !== undefined) return sync.connected === true ? sync.node : null;
    return connected === false ? null : leader;
  });

/** Gives each silent replica the best role that the responding ones do not contradict, and all of their data. */
function assumeSilentWork(database: DatabaseView): DatabaseView {
  const responding = listResponding(database);
  const leader = findBestLeader(database);
  const getHighest = (field: 'term' | 'index') => {
    const values = database.replicas.flatMap((one) => (one.foreign ? [] : (one[field] ?? [])));
    return values.length === 0 ? null : Math.max(...values);
  };
  const assumeWorks = (lastKnown: Replica): Replica => {
    const { sync, ...replica } = omitKeys(lastKnown, 'asking', 'silentSince', 'peers');
    if (replica.kind !== 'unknown' || replica.foreign) return { ...replica, answers: true };
    const listed = responding.flatMap(({ servers }) => servers).find(({ node }) => node === replica.node);
    const leads = replica.node === leader;
    const working = { ...replica, answers: true, leads, term: getHighest('term'), index: getHighest('index') };
    if (!hasElections(database)) {
      const inSync = { from: '', exclude: [], ...sync, node: leader, connected: true, behind: 0 };
      const lag = { bytes: 0, seconds: null };
      return leads ? { ...working, kind: 'active' } : { ...working, kind: 'standby', sync: { ...inSync, lag } };
    }
    const votes = listed === undefined ? replica.votes !== false : (listed.role ?? 'voter') === 'voter';
    const kind = leads ? 'leader' : votes ? 'voter' : 'standby';
    const serverId = replica.serverId ?? listed?.id ?? null;
    return { ...working, kind, role: null, votes, serverId, leader, connected: true };
  };
  return { ...database, replicas: database.replicas.map((one) => (isOnSilentNode(one) ? assumeWorks(one) : one)) };
}

/** Returns the node that leads in the best case, which can be a silent one. Null if none can. */
function findBestLeader(database: DatabaseView): string | null {
  const responding = listResponding(database);
  const silent = database.replicas.filter((one) => isOnSilentNode(one) && one.kind === 'unknown' && !one.foreign);
  const namedLeaders = listNamedLeaders(database);
  const named = silent.find(({ node }) => namedLeaders.includes(node));
  const lastKnown = silent.find(({ leads }) => leads === true);
  const claimant = responding.find(({ leads }) => leads === true);
  if (claimant !== undefined || database.traits.leaderless === true) return claimant?.node ?? null;
  // With cascading replication, a standby can name another standby.
  if (!hasElections(database)) return (lastKnown ?? named ?? silent[0])?.node ?? null;
  if (named !== undefined) return named.node;
  // Unless the silent voters make a quorum by themselves, a leader among them would be followed by another voter.
  const voterCount = database.replicas.filter(({ votes, kind }) => votes ?? kind !== 'none').length;
  const needsOthers = silent.length < (database.needed ?? getMajority(voterCount));
  const voters = responding.filter(({ votes }) => votes === true);
  const followsNobodySilent = ({ kind, connected, leader }: Replica) =>
    kind === 'candidate' || connected === false || leader !== null;
  if (needsOthers && voters.every(followsNobodySilent)) return null;
  return (lastKnown ?? silent.find(({ votes }) => votes !== false))?.node ?? null;
}
