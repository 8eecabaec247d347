import { LabError } from '../../../shared/errors.ts';
import { hasVotes, withoutImpairments, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { recoverQuorumId, type ActionInfo } from '../../../shared/model/recipe.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { getQuorum, getTally } from '../../../shared/verdict/quorum.ts';
import { isCheckStep, type Step } from '../steps/step.ts';
import type { GuardedChange } from './guard/changes.ts';
import type { ReplicaComparer } from './guard/replica-comparer.ts';
import { guardSteps } from './guard/guard.ts';
import { requireView } from './lab-objects.ts';
import { getActionConsent, forceParameter } from './losses.ts';
import { findReplica } from './manual-promotion.ts';
import type { NodeActionRequest } from './lab.ts';
import { nodeAction, type RecipeAction } from './recipe.ts';

/** The product-specific part of recovering from the permanent loss of a quorum, by making one node the only voter. */
export interface QuorumRecovery {
  /**
   * Ids of the databases whose replicas can be compared by their files, even on stopped nodes. `createComparer` returns
   * the object that compares them.
   */
  readonly comparedByFiles: readonly string[];
  /** Ids of the databases that only hold data that the product recreates, e.g. locks. */
  readonly disposableDatabases: readonly string[];
  createComparer(request: NodeActionRequest): ReplicaComparer;
  /**
   * Returns the steps that make the survivor (`request.node`) the only voter. Steps that are checks run first. The
   * other steps run once the lost members are turned off, and run again after an interruption.
   * @throws LabError 'input/invalid' if this node cannot be the survivor
   */
  steps(request: NodeActionRequest, lost: readonly string[]): readonly Step[];
}

/** The action's title and help, which all recipes share. */
export const recoveryInfo = {
  id: recoverQuorumId,
  title: 'Recover the quorum with NODE',
  help: 'Use this only if a majority of the voters is lost for good. Makes this node the only voter, and removes the lost members.',
  group: 'Recovery',
  whichNode: 'The surviving voter that keeps its copy of the database.',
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
      const lost = listLostMembers(request);
      const [are, their] = lost.length === 1 ? ['is', 'its'] : ['are', 'their'];
      return `${formatList(lost)} ${are} deleted with ${their} data once ${request.node} works alone, so that no second cluster can form. Only what ${request.node} has is kept.`;
    },
    plan: (request) => {
      const lost = listLostMembers(request);
      const lostWithContainer = lost.filter((one) => request.found.nodes.some(({ node }) => node === one));
      // `gaveUp` holds the lost members of an earlier attempt that was interrupted.
      const isResumed = request.gaveUp !== undefined;
      if (!isResumed) refuseRecovery(request);
      refuseOtherPrimary(requireView(request), request.node);
      const steps = recovery.steps(request, lost);
      return [
        // An interrupted recovery has already passed the checks, and may have rewritten the survivor's log, which can
        // then no longer be compared.
        ...(isResumed ? [] : [...steps.filter(isCheckStep), ...compareSteps(recovery, request, lostWithContainer)]),
        ...turnOffSteps(request, lostWithContainer),
        ...steps.filter((step) => !isCheckStep(step)),
        waitUntilAloneStep(request.node, lost),
        ...deleteSteps(lostWithContainer),
      ];
    },
  });

/**
 * Lists the members that the recovery gives up: all other nodes that vote or have a replica. A resumed recovery reuses
 * the list of its first attempt (`gaveUp`).
 */
function listLostMembers(request: NodeActionRequest): readonly string[] {
  if (request.gaveUp !== undefined) return request.gaveUp;
  const listReplicaNodes = ({ replicas }: DatabaseView) =>
    replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
  const members = requireView(request).databases.flatMap((database) =>
    hasVotes(database) ? getQuorum(database).members : listReplicaNodes(database),
  );
  return [...new Set(members)].filter((node) => node !== request.node).toSorted(compareNames);
}

/** Builds the guard step that checks that the survivor has every write of these nodes. */
function compareSteps(recovery: QuorumRecovery, request: NodeActionRequest, nodes: readonly string[]): readonly Step[] {
  const { node: survivor } = request;
  const listChanges = (database: DatabaseView, node: string): readonly GuardedChange[] => {
    if (recovery.disposableDatabases.includes(database.id)) return [];
    // For `replace`, the guard compares the node's replica with the survivor's. A replica that cannot be compared
    // counts as simply erased.
    const canCompare = hasVotes(database) || recovery.comparedByFiles.includes(database.id);
    return canCompare ? [{ does: 'replace', database, source: node, survivor }] : [{ does: 'erase', database, node }];
  };
  const guardRequest = {
    changes: requireView(request).databases.flatMap((database) => nodes.flatMap((node) => listChanges(database, node))),
    comparer: recovery.createComparer(request),
    consent: getActionConsent(recoverQuorumId, request),
    advice: 'Start the other nodes if they can still run, or recover with the one that has the newest copy.',
  };
  return guardSteps('compare', guardRequest, `Check that ${survivor} has every write`);
}

const turnOffSteps = ({ found }: NodeActionRequest, lost: readonly string[]): readonly Step[] =>
  found.nodes
    .filter(({ node, state }) => lost.includes(node) && (state === 'running' || state === 'paused'))
    .map(({ node }) => ({
      kind: 'node',
      id: `kill:${node}`,
      title: `Turn off ${node}`,
      timeout: 60_000,
      node,
      action: 'kill',
      // The addresses only serve the displayed commands, and a kill needs none.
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
export function refuseRecovery({ found, view, node }: NodeActionRequest): void {
  if (found.nodes.find((one) => one.node === node)?.state !== 'running')
    throw refusal(`${node} is not running.`, 'Choose a running node.');
  const runningCount = found.nodes.filter(({ state }) => state === 'running').length;
  const quorumDatabases = view?.databases.filter(hasVotes) ?? [];
  for (const database of quorumDatabases) {
    // A voter that is blocked, lagging or out of disk space still has its data and can be repaired, so it counts here.
    const databaseIfRepaired = withoutImpairments(database, ['cannot-write', 'blocked', 'behind']);
    const { state, answering, voters, needed } = getQuorum(databaseIfRepaired);
    const hasMajority = state === 'quorum' || state === 'no-leader';
    if (!hasMajority) continue;
    const voterSummary = `${answering} of ${voters} voters respond, ${needed} are needed`;
    const practiceAdvice = 'To practise this, kill voters until there is none.';
    // If the quorum is only lost because of an impairment, advise repairing that impairment.
    const actualQuorum = getQuorum(database);
    const [impairment] = actualQuorum.state === 'lost' ? actualQuorum.impaired : [];
    throw refusal(
      `There is still a majority (${voterSummary}).`,
      impairment === undefined ? practiceAdvice : `Repair that first: ${impairment}.`,
    );
  }
  const isAnyQuorumLost = quorumDatabases.some((database) => getQuorum(database).state === 'lost');
  const areMostNodesRunning = runningCount * 2 > found.nodes.length;
  if (!isAnyQuorumLost && areMostNodesRunning)
    throw refusal('It is not known yet whether there is a majority.', 'Wait for the response of the nodes.');
  for (const database of view?.databases ?? []) {
    const replica = findReplica(database, node);
    if (replica?.kind === 'spare' || replica?.kind === 'none' || replica?.foreign === true)
      throw refusal(`${node} has no copy of the database.`, 'Choose a running voter or stand-by.');
  }
}

/**
 * Refuses if another node is the primary of a database without votes. That primary accepts writes without the quorum,
 * so a comparison with it would be out of date at once.
 */
function refuseOtherPrimary({ databases }: LabView, node: string): void {
  for (const database of databases.filter((one) => !hasVotes(one))) {
    const primary = getTally(database).leaders.find((one) => one !== node);
    if (primary !== undefined)
      throw refusal(
        `${primary} is still ${getRolePhrases(database).theActive} of ${database.short}.`,
        `Choose ${primary}.`,
      );
  }
}

const refusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

/** Builds the step that waits until the survivor leads every database without the lost members. */
function waitUntilAloneStep(node: string, lost: readonly string[]): Step {
  const checkDatabase = (database: DatabaseView): string | null => {
    const { state, members, leaders } = getQuorum(database);
    if (!hasVotes(database)) return leaders.includes(node) ? null : `${node} does not lead ${database.short} yet`;
    const stillListed = members.filter((one) => lost.includes(one));
    if (stillListed.length > 0) return `${database.short} still counts ${formatList(stillListed)}`;
    return state === 'quorum' ? null : `${database.short} has no quorum yet`;
  };
  return {
    kind: 'wait',
    id: 'alone',
    title: `Wait until ${node} works without the others`,
    node,
    timeout: 120_000,
    unmet: ({ databases }) => databases.map(checkDatabase).find((missing) => missing !== null) ?? null,
    // No shell commands stand for this wait in an exported script.
    script: [],
  };
}
