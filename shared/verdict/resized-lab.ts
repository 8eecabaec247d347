import type { DatabaseView } from '../model/database.ts';
import { createReplica, type Replica } from '../model/replica.ts';
import { hasElections } from '../model/replication.ts';
import type { MemberRole } from '../model/resize-forecast.ts';
import { listFailoverReadyNodes } from './activity.ts';
import { getTally } from './quorum.ts';
import type { Remedy } from './remedy.ts';
import type { VerdictInput } from './verdict-types.ts';
import { getMajority } from './votes.ts';

/**
 * How a product gives out the roles in one database. Without a rule, a new node becomes a voter, or else a standby of
 * the primary, and a removed node takes its vote with it.
 */
export interface RoleRule {
  /** Whether a new node gets a server, given the present number of voters. By default it does. */
  getsServer?(node: string, voterCount: number): boolean;
  /** For a product that assigns the votes: how many voters and stand-bys it keeps among this many members. */
  countRoles?(memberCount: number): { readonly voters: number; readonly standbys: number };
  /** The size of the quorum, if it is not always a majority. */
  getQuorumSize?(voterCount: number): number;
  /** Returns the commands that give these members a vote, so that the database has `voterCount` voters. */
  giveVotes?(nodes: readonly string[], voterCount: number): readonly Remedy[];
}

/** The {@link RoleRule} of each database that has one, by its id. */
export type RoleRules = Readonly<Record<string, RoleRule>>;

/** A node that joins or leaves, with the zone of a new one. */
export type Resize = { readonly kind: 'add' | 'remove'; readonly node: string; readonly zone?: string | undefined };

/**
 * How much of a predicted state is known.
 * - `exact`: all that the headline depends on.
 * - `margin`: the margin, but not which nodes get the roles.
 * - `roles`: only the numbers of voters, and the role of the new node.
 * - `nothing`: not even those.
 */
export type Certainty = (typeof certainties)[number];
const certainties = ['nothing', 'roles', 'margin', 'exact'] as const;

/** The predicted state of one database. */
export interface ResizedDatabase {
  readonly before: DatabaseView;
  readonly after: DatabaseView;
  readonly certainty: Certainty;
  /** The role of a new node. Missing if it is not known. */
  readonly role?: MemberRole;
  /** The number of voters afterwards. Missing in a database without elections. */
  readonly voters?: number;
  /** The existing members that gain a vote. */
  readonly promoted: readonly string[];
}

/** The predicted state of a lab, from which `computeVerdict` derives the headline after the change. */
export interface ResizedLab {
  readonly lab: VerdictInput;
  readonly databases: readonly ResizedDatabase[];
  readonly certainty: Certainty;
}

type LabNode = VerdictInput['nodes'][number];

/** Predicts the state in which a lab settles after a node has joined or left. All its databases must work now. */
export function resizeLab(lab: VerdictInput, rules: RoleRules, resize: Resize): ResizedLab {
  const { kind, node, zone } = resize;
  const assignsVotes = lab.databases.some(({ traits }) => traits.assignsVotes === true);
  const newNode = { name: node, state: 'running', ...(zone !== undefined && { zone }) } as const;
  const nodes = [...lab.nodes.filter(({ name }) => name !== node), ...(kind === 'add' ? [newNode] : [])]
    .map((one) => {
      const copy: { -readonly [Key in keyof LabNode]: LabNode[Key] } = { ...one };
      // The host of a new node is not known, and a product that assigns the votes may move them between zones.
      delete copy.host;
      if (assignsVotes) delete copy.zone;
      return copy;
    })
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const members = listMemberNames({ nodes });
  const databases = lab.databases.map((database) =>
    hasElections(database)
      ? resizeVoters(database, rules[database.id] ?? {}, resize, members)
      : resizeStandbys(database, rules[database.id] ?? {}, resize),
  );
  return {
    lab: { state: 'complete', nodes, databases: databases.map(({ after }) => after) },
    databases,
    certainty: pickLowest(...databases.map(({ certainty }) => certainty)),
  };
}

/**
 * Predicts a lab's state after working members got votes, until each database has `voterCount` voters. Only databases
 * with the rule `giveVotes` change.
 */
export function raiseVoterCount(
  lab: VerdictInput,
  rules: RoleRules,
  voterCount: number,
): { readonly lab: VerdictInput; readonly remedies: readonly Remedy[] } {
  const results = lab.databases.map((database) => {
    const rule = rules[database.id];
    const { members: voters } = getTally(database);
    const candidates = listMemberNames(lab).filter((node) => !voters.includes(node) && isWorking(database, node));
    const promoted = candidates.slice(0, Math.max(0, voterCount - voters.length));
    if (rule?.giveVotes === undefined || promoted.length === 0) return { database, remedies: [] };
    return {
      database: withVoters(database, rule, [...voters, ...promoted]),
      remedies: rule.giveVotes(promoted, voterCount),
    };
  });
  return {
    lab: { ...lab, databases: results.map(({ database }) => database) },
    remedies: results.flatMap(({ remedies }) => remedies),
  };
}

/** Lists the nodes of a lab that belong to its cluster. */
export const listMemberNames = ({ nodes }: Pick<VerdictInput, 'nodes'>): readonly string[] =>
  nodes.filter(({ auxiliary, outside }) => auxiliary === undefined && outside !== true).map(({ name }) => name);

const pickLowest = (...levels: readonly Certainty[]): Certainty =>
  certainties.find((level) => levels.includes(level)) ?? 'exact';

/** Whether a node works, or could run a server. The kinds `spare` and `none` have no server that could respond. */
function isWorking({ replicas }: DatabaseView, node: string): boolean {
  const { kind, answers, impaired, cut, foreign } = replicas.find((one) => one.node === node) ?? {};
  const isUp = answers === true || kind === 'spare' || kind === 'none';
  return isUp && impaired === undefined && cut !== true && foreign !== true;
}

const buildReplica = (node: string, fields: Pick<Replica, 'kind'> & Partial<Replica>): Replica =>
  createReplica({ node, source: 'forecast', observedAt: 0, answers: true, leads: false, votes: false, ...fields });

/**
 * Whether a database's margin depends on more than its roles: on links, on the configuration of servers and clients, or
 * on the choices of a failover manager. Such facts cannot be carried over to another set of nodes.
 */
const dependsOnObservations = ({ replicas, predictions = [], ...database }: DatabaseView): boolean =>
  database.restrictedClients !== undefined ||
  (database.successorsNeeded ?? 1) > 1 ||
  predictions.some(({ fails, without }) => fails !== undefined && without.length === 1) ||
  replicas.some((one) => (one.passedOver ?? one.refusesClients ?? one.cutFrom ?? one.farFrom) !== undefined);

function resizeVoters(
  before: DatabaseView,
  rule: RoleRule,
  { kind, node }: Resize,
  members: readonly string[],
): ResizedDatabase {
  const tally = getTally(before);
  const isAdded = kind === 'add';
  const keptVoters = tally.members.filter((name) => name !== node);
  // Old servers, and servers outside the lab, count as voters. A removal may or may not clear them away.
  const strayVoterCount = tally.voters - tally.members.length + keptVoters.length - new Set(keptVoters).size;
  const others = before.replicas.filter((one) => one.node !== node);
  const database = { ...before, replicas: isAdded ? [...others, buildReplica(node, { kind: 'none' })] : others };
  const counts = rule.countRoles?.(members.length);
  const getsServer = isAdded && (rule.getsServer?.(node, new Set(keptVoters).size) ?? true);
  const { voters, role, certainty } =
    counts === undefined
      ? ({
          voters: getsServer ? [...keptVoters, node] : keptVoters,
          role: getsServer ? 'voter' : 'none',
          certainty: 'exact',
        } as const)
      : assignRoles(database, { members, keptVoters, node, leader: tally.leader }, counts);
  // Members without a vote show that the product has a rule which Quorate does not know.
  const hasUnknownRule =
    counts === undefined &&
    (before.traits.assignsVotes === true || others.some((one) => one.kind === 'standby' || one.kind === 'spare'));
  if (hasUnknownRule) return { before, after: database, certainty: 'nothing', promoted: [] };
  const hasUnknownQuorum = rule.getQuorumSize === undefined && tally.needed !== getMajority(tally.voters);
  const isMarginUnknown = hasUnknownQuorum || strayVoterCount > 0 || dependsOnObservations(before);
  return {
    before,
    after: withVoters(database, rule, voters, role === undefined || !isAdded ? undefined : { node, role }),
    certainty: isMarginUnknown ? 'roles' : certainty,
    ...(isAdded && role !== undefined && { role }),
    voters: voters.length + (counts === undefined ? tally.voters - tally.members.length : 0),
    promoted: voters.filter((name) => name !== node && !keptVoters.includes(name)),
  };
}

/**
 * Assigns the roles as go-dqlite does (`app/roles.go`): the leader keeps its vote, working members come before others,
 * and then voters before stand-bys before the rest. `role` is that of `node`, if it is a member.
 */
function assignRoles(
  database: DatabaseView,
  cluster: { members: readonly string[]; keptVoters: readonly string[]; node: string; leader: string | null },
  counts: { readonly voters: number; readonly standbys: number },
): { readonly voters: readonly string[]; readonly role: MemberRole | undefined; readonly certainty: Certainty } {
  const { members, keptVoters, node, leader } = cluster;
  const isStandby = (name: string) => database.replicas.some((one) => one.node === name && one.kind === 'standby');
  const rank = (name: string) =>
    [name === leader, isWorking(database, name), keptVoters.includes(name), isStandby(name)].reduce(
      (sum, isMet) => sum * 2 + Number(isMet),
      0,
    );
  const ranked = members.toSorted((a, b) => rank(b) - rank(a));
  const [voters, rest] = [ranked.slice(0, counts.voters), ranked.slice(counts.voters)];
  const [lastVoter, runnerUp] = [voters.at(-1), rest[0]];
  const isTie = lastVoter !== undefined && runnerUp !== undefined && rank(lastVoter) === rank(runnerUp);
  const findRole = (): MemberRole | undefined => {
    if (isTie && rank(node) === rank(runnerUp)) return undefined;
    if (voters.includes(node)) return 'voter';
    const rivals = rest.filter((name) => name !== node && isWorking(database, name));
    if (rivals.filter(isStandby).length >= counts.standbys) return 'spare';
    return rivals.length < counts.standbys ? 'stand-by' : undefined;
  };
  return { voters, role: findRole(), certainty: isTie ? 'margin' : 'exact' };
}

/** Returns a database in which exactly these nodes vote. A new voter works, and one that has failed stays so. */
function withVoters(
  database: DatabaseView,
  rule: RoleRule,
  voters: readonly string[],
  joined?: { readonly node: string; readonly role: MemberRole },
): DatabaseView {
  const oldLeader = database.replicas.find(({ leads, answers }) => leads === true && answers)?.node;
  const servers = voters.map((node) => ({ id: node, address: node, node }));
  const hasFailed = (node: string) => {
    const { kind, votes } = database.replicas.find((one) => one.node === node) ?? {};
    return !isWorking(database, node) || (votes === true && kind !== 'leader' && kind !== 'voter');
  };
  const workingVoters = voters.filter((node) => !hasFailed(node));
  const leader = workingVoters.find((node) => node === oldLeader) ?? workingVoters[0];
  const replicas = database.replicas.map(({ node, kind, answers }) => {
    const leads = node === leader && database.traits.leaderless !== true;
    if (workingVoters.includes(node))
      return buildReplica(node, { kind: leads ? 'leader' : 'voter', votes: true, leads, serverId: node, servers });
    if (voters.includes(node)) return buildReplica(node, { kind: 'gone', votes: true, answers: false, serverId: node });
    if (node === joined?.node && joined.role !== 'none')
      return buildReplica(node, { kind: joined.role === 'stand-by' ? 'standby' : 'spare' });
    return buildReplica(node, { kind: kind === 'leader' || kind === 'voter' ? 'spare' : kind, answers });
  });
  const oldVoters = database.replicas.filter(({ node, votes }) => votes === true && !hasFailed(node));
  return {
    ...database,
    needed: rule.getQuorumSize?.(voters.length) ?? getMajority(voters.length),
    ...resizeParts(
      database,
      oldVoters.map(({ node }) => node),
      workingVoters,
      replicas,
    ),
    predictions: [],
    replicas,
  };
}

/**
 * Predicts where the programs run that writes depend on, such as northd. One that works beside every working server
 * also runs beside a new one.
 */
function resizeParts(
  { parts }: DatabaseView,
  oldServers: readonly string[],
  newServers: readonly string[],
  replicas: readonly Replica[],
): Pick<DatabaseView, 'parts'> {
  const resized = parts?.map((part) => {
    const isBesideEach = oldServers.every((node) => part.nodes.includes(node));
    const kept = part.nodes.filter((name) => replicas.some(({ node }) => node === name));
    const added = isBesideEach ? newServers.filter((node) => !kept.includes(node)) : [];
    return { ...part, nodes: [...kept, ...added] };
  });
  return resized === undefined ? {} : { parts: resized };
}

function resizeStandbys(before: DatabaseView, rule: RoleRule, { kind, node }: Resize): ResizedDatabase {
  const { leader: oldPrimary } = getTally(before);
  const readyStandbys = listFailoverReadyNodes(before);
  // A primary is only removed after a switchover, whose target is chosen later.
  const primary = oldPrimary === node ? readyStandbys[0] : (oldPrimary ?? undefined);
  if (primary === undefined) return { before, after: before, certainty: 'nothing', promoted: [] };
  const sync = { from: primary, node: primary, connected: true, behind: 0, exclude: [] };
  const replicas = before.replicas
    .filter((one) => one.node !== node)
    .map((one) => {
      if (one.node === primary) return buildReplica(primary, { kind: 'active', leads: true });
      return oldPrimary === node && readyStandbys.includes(one.node) ? { ...one, sync } : one;
    });
  const getsServer = rule.getsServer?.(node, /* voters */ 0) ?? true;
  if (kind === 'add') replicas.push(buildReplica(node, getsServer ? { kind: 'standby', sync } : { kind: 'none' }));
  const { needsFollowers } = before;
  const keep = (names: readonly string[]) => names.filter((name) => name !== node);
  const after = {
    ...before,
    ...(needsFollowers?.among && { needsFollowers: { ...needsFollowers, among: keep(needsFollowers.among) } }),
    ...resizeParts(before, getTally(before).voting, kind === 'add' && getsServer ? [node] : [], replicas),
    predictions: [],
    replicas,
  };
  // Whether a new standby confirms commits depends on the primary's configuration.
  const dependsOnNewNode = kind === 'add' && getsServer && needsFollowers?.among !== undefined;
  // Without a failover manager, the primary can never be lost, so the margin is 0 in any case.
  const isMarginUnknown = before.promotedBy !== undefined && (dependsOnNewNode || dependsOnObservations(before));
  const isHeadlineUnknown = oldPrimary === node || dependsOnNewNode || dependsOnObservations(before);
  return {
    before,
    after,
    certainty: pickLowest(isMarginUnknown ? 'roles' : 'exact', isHeadlineUnknown ? 'margin' : 'exact'),
    ...(kind === 'add' && { role: getsServer ? 'follower' : 'none' }),
    promoted: [],
  };
}
