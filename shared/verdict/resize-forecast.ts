import type { LabView } from '../model/lab.ts';
import { hasElections } from '../model/replication.ts';
import { emptyResizeForecast, type ResizeForecast } from '../model/resize-forecast.ts';
import { formatList, plural } from '../text/sentences.ts';
import { getTally } from './quorum.ts';
import { quoteRemedy } from './remedy.ts';
import {
  listMemberNames,
  raiseVoterCount,
  resizeLab,
  type Resize,
  type ResizedDatabase,
  type ResizedLab,
  type RoleRules,
} from './resized-lab.ts';
import { getRolePhrases } from './role-phrases.ts';
import { adviseBringingBack } from './unavailable-nodes.ts';
import { computeVerdict } from './verdict.ts';
import type { VerdictInput } from './verdict-types.ts';
import { getMajority } from './votes.ts';
import { describeWorkloadRemoval } from './workload-forecast.ts';

/** What a recipe contributes to the forecast of a resize. */
export interface ResizeRules {
  readonly roles: RoleRules;
  /** The largest number of members. */
  readonly maxNodes: number;
}

/** Two more voters always raise a quorum's margin, so more new nodes than that are never advised. */
const maxAdvisedNodes = 2;

/**
 * Forecasts what adding or removing a node changes: the roles in each database, the margin afterwards, and how to raise
 * it. The margin is that of the headline, for the predicted lab. Says nothing about the databases unless all of them
 * work now. A removal also says what becomes of the node's instances and gateways.
 */
export function forecastResize(
  lab: VerdictInput & Pick<LabView, 'name'>,
  rules: ResizeRules,
  resize: Resize,
): ResizeForecast {
  const { node } = resize;
  const isWorking = lab.databases.length > 0 && lab.databases.every((one) => getTally(one).state === 'quorum');
  const workloadEffects = resize.kind === 'add' ? [] : describeWorkloadRemoval(lab.workloads, node);
  if (!isWorking) return { ...emptyResizeForecast, node, effects: workloadEffects };
  const resized = resizeLab(lab, rules.roles, resize);
  const roles = {
    node,
    databases: resized.databases.map(({ before: { id }, role, voters }) => ({
      id,
      ...(role !== undefined && { role }),
      ...(voters !== undefined && { voters }),
    })),
    effects: [...workloadEffects, ...describeEffects(resized, resize)],
  };
  if (resized.certainty !== 'exact' && resized.certainty !== 'margin') return roles;
  const { margin, clause: predictedClause } = computeVerdict(resized.lab, /* now */ 0);
  const clause = resized.certainty === 'exact' ? predictedClause : undefined;
  const advice = adviseOnMargin(lab.name, resized.lab, rules, margin);
  return {
    ...roles,
    margin,
    ...(clause !== undefined && { clause }),
    outcome: describeOutcome(lab, resized, rules.roles, { margin, clause }),
    ...(advice !== null && { advice }),
  };
}

const formatAnyNodes = (count: number) => `any ${count} ${plural(count, 'node', 'nodes')}`;
const formatVoters = (count: number) => `${count} ${plural(count, 'voter', 'voters')}`;

function describeOutcome(
  lab: VerdictInput,
  { databases }: ResizedLab,
  rules: RoleRules,
  { margin, clause }: { readonly margin: number; readonly clause: string | undefined },
): string {
  const outcome = clause ?? (margin > 0 ? `can lose ${formatAnyNodes(margin)}` : undefined);
  if (outcome === undefined) return 'Afterwards, the loss of one node can stop writes.';
  // A product that reports its quorum may have a configured minimum, which only shows once the majority is smaller.
  const reportedQuorums = databases
    .filter(({ before, voters = 0 }) => before.needed !== undefined && getMajority(voters) < before.needed)
    .filter(({ before }) => rules[before.id]?.getQuorumSize === undefined)
    .map(({ before }) => before.short);
  if (margin > 0 && reportedQuorums.length > 0)
    return `Afterwards, the lab ${outcome}, unless ${formatList(reportedQuorums)} is set to need more than a majority.`;
  const isUnchanged = outcome === computeVerdict(lab, /* now */ 0).clause;
  return `Afterwards, the lab ${outcome}${isUnchanged ? ', as before' : ''}.`;
}

/** Returns one sentence for each distinct effect, which names all databases that share it. */
function describeEffects({ databases }: ResizedLab, resize: Resize): readonly string[] {
  const describe = resize.kind === 'add' ? describeJoin : describeLeave;
  const getKey = (database: ResizedDatabase) => describe(database, resize.node, ['']);
  return [...new Set(databases.map(getKey))].flatMap((key) => {
    const group = databases.filter((database) => getKey(database) === key);
    const names = group.map(({ before }) => before.short);
    return group.slice(0, 1).flatMap((first) => describe(first, resize.node, names) ?? []);
  });
}

/** Describes the number of voters as a predicate, e.g. `grow from 3 voters to 4`. */
function describeVoterCount({ before, voters = 0 }: ResizedDatabase, { length }: readonly string[]): string {
  const oldVoters = getTally(before).voters;
  if (voters === oldVoters) return `${plural(length, 'keeps', 'keep')} ${formatVoters(voters)}`;
  const verb = voters > oldVoters ? plural(length, 'grows', 'grow') : plural(length, 'shrinks', 'shrink');
  return `${verb} from ${formatVoters(oldVoters)} to ${voters}`;
}

function describeJoin(database: ResizedDatabase, node: string, names: readonly string[]): string {
  const { before, role, voters, promoted, certainty } = database;
  const votes = voters === undefined ? '' : `, which ${describeVoterCount(database, names)}`;
  if (role === undefined) return `The role of ${node} in ${formatList(names)} is not known in advance.`;
  if (role === 'none') return `${node} gets no replica of ${formatList(names, 'or')}${votes}.`;
  const noun = role === 'follower' ? getRolePhrases(before).backupNoun : role;
  const others =
    promoted.length > 0 && certainty === 'exact'
      ? ` ${formatList(promoted)} also ${plural(promoted.length, 'gets', 'get')} a vote.`
      : '';
  return `${node} becomes a ${noun} of ${formatList(names)}${votes}.${others}`;
}

function describeLeave(database: ResizedDatabase, node: string, names: readonly string[]): string | null {
  const { before, after, promoted, certainty } = database;
  if (certainty === 'nothing') return null;
  const subject = formatList(names);
  if (!hasElections(before)) {
    const { thePrimary, formatBackupCount } = getRolePhrases(before);
    const { members, leader } = getTally(before);
    if (!members.includes(node)) return `${node} has no replica of ${formatList(names, 'or')}.`;
    const standbys = formatBackupCount(getTally(after).members.length - 1).replace(/^0 /, 'no ');
    const rest = `${plural(names.length, 'is', 'are')} left with ${standbys}`;
    return leader === node ? `Another node becomes ${thePrimary} of ${subject}, which ${rest}.` : `${subject} ${rest}.`;
  }
  const successor = certainty === 'exact' ? formatList(promoted) : 'another member';
  const takeover = promoted.length > 0 && getTally(before).members.includes(node);
  return `${subject} ${describeVoterCount(database, names)}${takeover ? `: ${successor} takes over the vote of ${node}` : ''}.`;
}

/**
 * Finds the fewest changes that raise a lab's margin by one: more votes for its members, more nodes, or both. Each is
 * tried on the predicted lab. While a voter is away, the advice is to bring it back. Null if nothing helps.
 */
function adviseOnMargin(name: string, lab: VerdictInput, rules: ResizeRules, margin: number): string | null {
  const members = listMemberNames(lab);
  const absentVoters = lab.databases.filter(hasElections).flatMap((database) => {
    const { members: voters, voting } = getTally(database);
    return voters.filter((node) => !voting.includes(node));
  });
  if (absentVoters.length > 0) return adviseBringingBack(name, lab.nodes, absentVoters, ' to regain a vote');
  const goal = margin + 1;
  let grown = lab;
  for (let added = 0; added <= Math.min(maxAdvisedNodes, rules.maxNodes - members.length); added++) {
    if (added > 0) {
      const next = resizeLab(grown, rules.roles, { kind: 'add', node: findFreeNodeName(grown.nodes) });
      if (next.certainty !== 'exact' && next.certainty !== 'margin') return null;
      grown = next.lab;
    }
    const reachesGoal = (option: { readonly lab: VerdictInput }) => computeVerdict(option.lab, 0).margin >= goal;
    const option = [{ lab: grown, remedies: [] }, raiseVoterCount(grown, rules.roles, 2 * goal + 1)].find(reachesGoal);
    if (option === undefined) continue;
    const commands = [...new Set(option.remedies.map((remedy) => quoteRemedy(name, remedy)))];
    const steps = [
      ...(added > 0 ? [`add ${added} more ${plural(added, 'node', 'nodes')} with ${quoteRemedy(name, addition)}`] : []),
      ...(commands.length > 0 ? [`run ${formatList(commands)}`] : []),
    ];
    return `To survive the loss of ${formatAnyNodes(goal)} after that, ${steps.join(', and ')}.`;
  }
  return null;
}

const addition = { do: 'add-member' } as const;

/** Returns the lowest name `node-<number>` that none of these nodes has. */
export function findFreeNodeName(nodes: readonly { readonly name: string }[]): string {
  let number = 1;
  while (nodes.some(({ name }) => name === `node-${number}`)) number++;
  return `node-${number}`;
}
