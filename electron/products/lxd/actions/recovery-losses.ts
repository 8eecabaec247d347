import { LabError } from '../../../../shared/errors.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { parseRaftHost, getLabelledAddresses } from '../../../engines/nodes/addresses.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import type { GuardedChange } from '../../../core/recipes/guard/changes.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { runGuard } from '../../../core/recipes/guard/guard.ts';
import { getActionConsent } from '../../../core/recipes/losses.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import type { Operator, Step } from '../../../core/steps/step.ts';
import {
  compareDqliteReplicas,
  describeMemberLocalData,
  type DqliteComparison,
  type DqliteReplica,
} from '../replicas/compare.ts';
import { readRaftLog } from '../replicas/raft-log.ts';
import type { LxdDialect } from '../dialect.ts';
import { findDqliteDatabase } from './action-helpers.ts';

/**
 * Returns the first step of a quorum recovery, which makes `actionRequest.node` (the survivor) the only voter. The step
 * compares the dqlite replicas on the nodes' disks. Without `force`, it fails if the recovery would discard
 * acknowledged writes, or the instances and volumes of `lostNodes`.
 */
export function checkRecoveryLossesStep(
  dialect: LxdDialect,
  actionRequest: NodeActionRequest,
  lostNodes: readonly string[],
): Step {
  const { node } = actionRequest;
  // `consent` says whether the user has given `force`, and which command would give it. That command must repeat the
  // user's choice to keep the containers of the lost nodes.
  const keepsLostContainers = actionRequest.settings.containers === false;
  const consent = getActionConsent('recover-quorum', actionRequest, keepsLostContainers ? { containers: false } : {});
  const database = findDqliteDatabase(actionRequest.view);
  if (database === undefined) throw new LabError('source/silent', 'The members of the database are unknown.');
  const labNodes = actionRequest.resources.nodes.map((container) => container.node);
  const otherNodes = new Set([...lostNodes, ...labNodes.filter((name) => name !== node)]);
  // The recovery discards the replica of every other node in favour of the survivor's, and removes the lost nodes.
  const changes = [
    ...[...otherNodes].map((source): GuardedChange => ({ kind: 'replace', database, source, survivor: node })),
    ...lostNodes.map((lostNode): GuardedChange => ({ kind: 'remove', node: lostNode })),
  ];
  return procedureStep('compare', 'Compare the replicas of the database', async (operator) => {
    const comparison = await compareReplicas(operator, dialect, actionRequest);
    // Advise recovering from another node if one that is not lost has writes which the survivor lacks. If the replicas
    // could not be compared, `comparison` is only a sentence with the reason.
    const betterSurvivor =
      typeof comparison === 'string' ? undefined : comparison.nodesAhead.find((name) => !lostNodes.includes(name));
    const advice =
      betterSurvivor === undefined
        ? 'To keep everything, bring back enough members for a majority.'
        : `${betterSurvivor} has these writes: ${quoteRemedy(actionRequest.request.name, actionRemedy('recover-quorum', betterSurvivor))}.`;
    const acceptedLosses = await runGuard(operator, {
      changes,
      comparer: createComparer(comparison, actionRequest),
      consent,
      advice,
    });
    // The step's note lists the losses that `force` has accepted, or says that there are none.
    return acceptedLosses ?? `No other node has an acknowledged write that ${node} lacks`;
  });
}

/**
 * Adapts a finished comparison to the two questions that the guard asks about each node:
 * - `findMissingWrites`: does the node (`source`) have acknowledged writes that the survivor lacks? Only all Raft logs
 *   together show which writes were acknowledged, so the answer covers all nodes at once.
 * - `findNodeLocalData`: does it have the only copy of instances or volumes? The database's `tables` list those.
 * @param comparison the result, or the reason why the replicas cannot be compared, which the guard treats as a possible
 *   loss
 */
function createComparer(comparison: DqliteComparison | string, actionRequest: NodeActionRequest): ReplicaComparer {
  if (typeof comparison === 'string') return { findMissingWrites: () => Promise.resolve(comparison) };
  const { nodesAhead, missingWritesDescription, unreadableNodesMaybeAhead, tables } = comparison;
  return {
    findMissingWrites: async (_operator, { source, survivor }) => {
      if (unreadableNodesMaybeAhead.includes(source))
        return `The database of ${formatList(unreadableNodesMaybeAhead)} cannot be read, and can have writes that ${survivor} lacks`;
      if (missingWritesDescription === null) return null;
      return `${formatList(nodesAhead)} ${plural(nodesAhead.length, 'has', 'have')} acknowledged writes that ${survivor} lacks: ${missingWritesDescription}`;
    },
    findNodeLocalData: async (_operator, node) => {
      const localDataDescription = describeMemberLocalData(
        tables,
        ({ name, address }) => (findNodeByAddress(actionRequest, address ?? '') ?? name) === node,
      );
      return localDataDescription === null
        ? null
        : { description: `${node} has the only copy of ${localDataDescription}`, advice: `Bring ${node} back.` };
    },
  };
}

/**
 * Reads the Raft log of every node and compares the others with that of the survivor.
 * @returns the comparison, or a sentence with the reason if the replicas cannot be compared. That is not thrown as an
 *   error, so that `force` can override it
 */
async function compareReplicas(
  operator: Operator,
  { dataFolder }: LxdDialect,
  actionRequest: NodeActionRequest,
): Promise<DqliteComparison | string> {
  const replicas: DqliteReplica[] = [];
  const unreadableNodes: string[] = [];
  for (const { node } of actionRequest.resources.nodes) {
    try {
      const log = readRaftLog((await operator.readFolder(node, `${dataFolder}/database/global`)) ?? new Map());
      // Skip an empty log: its folder may have been erased, so it proves nothing about what its server had.
      const hasEntries = log.lastIndex > 0;
      if (hasEntries) replicas.push({ node, log });
    } catch (error) {
      if (!(error instanceof LabError || error instanceof RangeError)) throw error;
      unreadableNodes.push(node);
    }
  }
  const survivor = replicas.find(({ node }) => node === actionRequest.node);
  const notKnownSentence = `It is not known which writes ${actionRequest.node} lacks`;
  if (survivor === undefined) return `${notKnownSentence}, because its database cannot be read`;
  try {
    const others = replicas.filter((replica) => replica !== survivor);
    return compareDqliteReplicas({
      survivor,
      otherReplicas: others,
      unreadableNodes,
      findNodeByAddress: (address) => findNodeByAddress(actionRequest, address),
    });
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return `${notKnownSentence}, because a copy is damaged (${error.message})`;
  }
}

/** Finds the node with this Raft address, by what the replicas report or else by the labels of the containers. */
function findNodeByAddress({ view, resources }: NodeActionRequest, address: string): string | null {
  const reportingReplica = findDqliteDatabase(view)?.replicas.find((replica) => replica.address === address);
  if (reportingReplica !== undefined) return reportingReplica.node;
  const labelledContainer = resources.nodes.find((container) =>
    [...getLabelledAddresses(container).values()].includes(parseRaftHost(address)),
  );
  return labelledContainer?.node ?? null;
}
