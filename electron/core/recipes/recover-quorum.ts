import { LabError } from '../../../shared/errors.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { withoutImpairments, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { recoverQuorumId, type ActionInfo } from '../../../shared/model/recipe.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { getQuorum, getTally } from '../../../shared/verdict/quorum.ts';
import { isCheckStep, type Step } from '../steps/step.ts';
import type { GuardedChange } from './guard/changes.ts';
import type { ReplicaComparer } from './guard/replica-comparer.ts';
import { buildGuardSteps } from './guard/guard.ts';
import { requireView } from './lab-objects.ts';
import { getActionConsent, forceParameter } from './losses.ts';
import { findReplica } from './manual-promotion.ts';
import type { NodeActionRequest } from './lab.ts';
import { nodeAction, type RecipeAction } from './recipe.ts';

/** The product-specific part of recovering from the permanent loss of a quorum, by making one node the only voter. */
export interface QuorumRecovery {
  /** Ids of the databases whose replicas can be compared by their files, even on stopped nodes. */
  readonly databasesComparedByFiles: readonly string[];
  /** Ids of the databases that only hold data that the product recreates, e.g. locks. */
  readonly disposableDatabaseIds: readonly string[];
  createComparer(request: NodeActionRequest): ReplicaComparer;
  /**
   * Returns the steps that make the survivor (`request.node`) the only voter. Steps that are checks run first. The
   * other steps run once the lost members are turned off, and run again after an interruption.
   * @throws LabError 'input/invalid' if this node cannot be the survivor
   */
  planSteps(request: NodeActionRequest, lostMembers: readonly string[]): readonly Step[];
}

/** The action's title and help, which all recipes share. */
export const recoveryInfo = {
  id: recoverQuorumId,
  title: 'Recover the quorum with NODE',
  help: 'Use this only if a majority of the voters is lost for good. Makes this node the only voter, and removes the lost members.',
  group: 'Recovery',
  whichNode: 'The surviving voter that keeps its replica of the database.',
} as const satisfies Partial<ActionInfo>;

/**
 * Builds the action that recovers a lost quorum. The survivor (`request.node`) becomes the only voter, and all other
 * members count as lost. The steps are:
 * 1. Check that the survivor has every write of the lost members.
 * 2. Turn the lost members off, so that they cannot form a second cluster.
 * 3. Run the product's own recovery on the survivor, and wait until the survivor works alone.
 * 4. Delete the lost members.
 */
export const recoverQuorumAction = (recovery: QuorumRecovery): RecipeAction =>
  nodeAction({
    info: {
      ...recoveryInfo,
      parameters: [forceParameter],
      loses: 'The other members. Writes that may not have reached this node are only given up with Force.',
    },
    listDeletedNodes: listLostMembers,
    caution: (request) => {
      const lostMembers = listLostMembers(request);
      const [are, their] = lostMembers.length === 1 ? ['is', 'its'] : ['are', 'their'];
      return `${formatList(lostMembers)} ${are} deleted with ${their} data once ${request.node} works alone, so that no second cluster can form. Only what ${request.node} has is kept.`;
    },
    plan: (request) => {
      const lostMembers = listLostMembers(request);
      const lostWithContainer = lostMembers.filter((one) => request.resources.nodes.some(({ node }) => node === one));
      // `abandonedNodes` is only set if an earlier attempt was interrupted after it had passed the checks.
      const isResumed = request.abandonedNodes !== undefined;
      if (!isResumed) assertRecoveryApplies(request);
      assertNoOtherPrimary(requireView(request), request.node);
      const productSteps = recovery.planSteps(request, lostMembers);
      return [
        // An interrupted recovery has already passed the checks, and may have rewritten the survivor's log, which can
        // then no longer be compared.
        ...(isResumed
          ? []
          : [...productSteps.filter(isCheckStep), ...compareSteps(recovery, request, lostWithContainer)]),
        ...turnOffSteps(request, lostWithContainer),
        ...productSteps.filter((step) => !isCheckStep(step)),
        waitUntilAloneStep(request.node, lostMembers),
        ...deleteSteps(lostWithContainer),
      ];
    },
  });

/**
 * Lists the members that the recovery abandons: all other nodes that vote or have a replica. A resumed recovery reuses
 * the list of its first attempt (`abandonedNodes`).
 */
function listLostMembers(request: NodeActionRequest): readonly string[] {
  if (request.abandonedNodes !== undefined) return request.abandonedNodes;
  const listReplicaNodes = ({ replicas }: DatabaseView) =>
    replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
  const members = requireView(request).databases.flatMap((database) =>
    hasElections(database) ? getQuorum(database).members : listReplicaNodes(database),
  );
  return [...new Set(members)].filter((node) => node !== request.node).toSorted(compareNames);
}

/** Builds the guard step that checks that the survivor has every write of these nodes. */
function compareSteps(recovery: QuorumRecovery, request: NodeActionRequest, nodes: readonly string[]): readonly Step[] {
  const { node: survivor } = request;
  const listChanges = (database: DatabaseView, node: string): readonly GuardedChange[] => {
    if (recovery.disposableDatabaseIds.includes(database.id)) return [];
    // If the node's replica can be compared, the guard treats it as replaced by the survivor's, and checks that nothing
    // is lost. Otherwise it treats the replica as erased.
    const canCompare = hasElections(database) || recovery.databasesComparedByFiles.includes(database.id);
    return canCompare ? [{ kind: 'replace', database, source: node, survivor }] : [{ kind: 'erase', database, node }];
  };
  const guardRequest = {
    changes: requireView(request).databases.flatMap((database) => nodes.flatMap((node) => listChanges(database, node))),
    comparer: recovery.createComparer(request),
    consent: getActionConsent(recoverQuorumId, request),
    advice: 'Start the other nodes if they can still run, or recover with the one that has the most recent replica.',
  };
  return buildGuardSteps('compare', guardRequest, `Check that ${survivor} has every write`);
}

const turnOffSteps = ({ resources }: NodeActionRequest, lostMembers: readonly string[]): readonly Step[] =>
  resources.nodes
    .filter(({ node, state }) => lostMembers.includes(node) && (state === 'running' || state === 'paused'))
    .map(({ node }) => ({
      kind: 'node',
      id: `kill:${node}`,
      title: `Turn off ${node}`,
      timeout: 60_000,
      node,
      action: 'kill',
      // The step only uses addresses to display its commands, and the command for a kill has none.
      addresses: [],
    }));

function deleteSteps(nodes: readonly string[]): readonly Step[] {
  if (nodes.length === 0) return [];
  const title = `Delete ${formatList(nodes)}, so that ${plural(nodes.length, 'it', 'they')} cannot come back`;
  return [{ kind: 'remove-nodes', id: 'lost', title, timeout: 60_000, nodes }];
}

/**
 * Checks that a recovery is needed, and that this node can be the survivor.
 * @throws LabError 'input/invalid' if the node is not running, if a database still has a majority or may have one, or
 *   if the node has no replica of this cluster's database
 */
export function assertRecoveryApplies({ resources, view, node }: NodeActionRequest): void {
  if (resources.nodes.find((one) => one.node === node)?.state !== 'running')
    throw createRefusal(`${node} is not running.`, 'Choose a running node.');
  const quorumDatabases = view?.databases.filter(hasElections) ?? [];
  for (const database of quorumDatabases) assertNoMajority(database);
  // No database shows a majority, but its servers may just not have responded yet. The loss is only certain if a
  // database reports it, or if at most half of the nodes run.
  const isAnyQuorumLost = quorumDatabases.some((database) => getQuorum(database).state === 'lost');
  const runningCount = resources.nodes.filter(({ state }) => state === 'running').length;
  const areMostNodesRunning = runningCount * 2 > resources.nodes.length;
  if (!isAnyQuorumLost && areMostNodesRunning)
    throw createRefusal('It is not known yet whether there is a majority.', 'Wait for the response of the nodes.');
  for (const database of view?.databases ?? []) assertHasReplica(database, node);
}

/**
 * Refuses if a database still has a majority. A voter that is blocked, lagging or out of disk space still has its data
 * and can be repaired, so it counts towards the majority here.
 */
function assertNoMajority(database: DatabaseView): void {
  const quorumIfRepaired = getQuorum(withoutImpairments(database, ['cannot-write', 'blocked', 'behind']));
  const hasMajority = quorumIfRepaired.state === 'quorum' || quorumIfRepaired.state === 'no-leader';
  if (!hasMajority) return;
  const { answering: respondingCount, voters: voterCount, needed: quorumSize } = quorumIfRepaired;
  // If the quorum is only lost because of an impairment, advise repairing that impairment.
  const actualQuorum = getQuorum(database);
  const [impairment] = actualQuorum.state === 'lost' ? actualQuorum.impaired : [];
  throw createRefusal(
    `There is still a majority (${respondingCount} of ${voterCount} voters respond, ${quorumSize} are needed).`,
    impairment === undefined
      ? 'To practise this, kill voters until there is none.'
      : `Repair that first: ${impairment}.`,
  );
}

/** Refuses if the node has no data of this database, or only that of another cluster. */
function assertHasReplica(database: DatabaseView, node: string): void {
  const replica = findReplica(database, node);
  const hasNoData = replica?.kind === 'spare' || replica?.kind === 'none';
  const isFromOtherCluster = replica?.foreign === true;
  if (hasNoData || isFromOtherCluster)
    throw createRefusal(`${node} has no replica of the database.`, 'Choose a running voter or stand-by.');
}

/**
 * Refuses if another node is the primary of a database without votes. That primary accepts writes without the quorum,
 * so a comparison with it would be out of date at once.
 */
function assertNoOtherPrimary({ databases }: LabView, node: string): void {
  for (const database of databases.filter((one) => !hasElections(one))) {
    const primary = getTally(database).leaders.find((one) => one !== node);
    if (primary !== undefined)
      throw createRefusal(
        `${primary} is still ${getRolePhrases(database).thePrimary} of ${database.short}.`,
        `Choose ${primary}.`,
      );
  }
}

const createRefusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

/** Builds the step that waits until the survivor leads every database without the lost members. */
function waitUntilAloneStep(node: string, lostMembers: readonly string[]): Step {
  const describeUnmet = (database: DatabaseView): string | null => {
    const { state, members, leaders } = getQuorum(database);
    if (!hasElections(database)) return leaders.includes(node) ? null : `${node} does not lead ${database.short} yet`;
    const stillListed = members.filter((one) => lostMembers.includes(one));
    if (stillListed.length > 0) return `${database.short} still counts ${formatList(stillListed)}`;
    return state === 'quorum' ? null : `${database.short} has no quorum yet`;
  };
  return {
    kind: 'wait',
    id: 'alone',
    title: `Wait until ${node} works without the others`,
    node,
    timeout: 120_000,
    unmet: ({ databases }) => databases.map(describeUnmet).find((unmet) => unmet !== null) ?? null,
    // No shell commands stand for this wait in an exported script.
    exportedCommands: [],
  };
}
