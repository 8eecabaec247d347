import { LabError } from '../../../shared/errors.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { isCutFrom } from '../../../shared/model/replica.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { formatNodeList } from '../../../shared/text/link-summary.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { isCutOffAlone } from '../../../shared/verdict/promotion-forecast.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import type { Step } from '../steps/step.ts';
import { procedureStep } from './commands.ts';
import { findReplica } from './manual-promotion.ts';

export { listNodesBeyondCut } from '../../../shared/verdict/beyond-cut.ts';

// Checks that keep actions from working across a cut link. The container engine can run commands in every node,
// whatever the state of the links, but an administrator on one side of a partition could not (docs/headline.md).

/**
 * Creates the error that refuses a change because a link is cut.
 * @param message the reason, without a full stop
 * @param alternativeAdvice a sentence that offers another option than ending the cut
 */
export const createCutLinkError = (lab: string, message: string, alternativeAdvice = ''): LabError =>
  new LabError('input/invalid', `${message}. Nothing was changed.`, {
    field: 'node',
    fix: `End the cut first: ${quoteRemedy(lab, { do: 'heal' })}${alternativeAdvice === '' ? '' : `. ${alternativeAdvice}`}`,
  });

/**
 * Returns the first database with voting whose quorum this node cannot use because of a cut link, so that cluster
 * commands would hang on the node. The cut has either cost the database its quorum, separated the node from the leader,
 * or cost the node its vote.
 */
export function findUnreachableQuorum(view: LabView | null, node: string): DatabaseView | undefined {
  return view?.databases.filter(hasElections).find((database) => {
    const replica = findReplica(database, node);
    const responds = (other: string) => findReplica(database, other)?.answers === true;
    // A cut only matters if the server at its other end responds.
    const isCutFromRespondingServer = replica?.cutFrom?.some(responds) === true;
    if (!isCutFromRespondingServer) return false;
    const { state, leader, members, voting } = getTally(database);
    const worksWithoutQuorum = database.withoutQuorum !== undefined;
    if (state === 'lost') return !worksWithoutQuorum;
    const isCutFromLeader = leader !== null && isCutFrom(replica, leader);
    const hasLostVote = replica.answers && members.includes(node) && !voting.includes(node);
    return isCutFromLeader || hasLostVote;
  });
}

/**
 * Sorts nodes by connectivity, otherwise keeping their order: first those without cut links, then those cut from some
 * other node, and last those cut from a quorum.
 */
export function sortByConnectivity(view: LabView | null, nodes: readonly string[]): readonly string[] {
  const hasCutLink = (node: string) =>
    view?.databases.some((one) => findReplica(one, node)?.cutFrom !== undefined) === true;
  const rank = (node: string) => {
    if (!hasCutLink(node)) return 0;
    return findUnreachableQuorum(view, node) === undefined ? 1 : 2;
  };
  return nodes.toSorted((a, b) => rank(a) - rank(b));
}

/** @throws LabError 'input/invalid' if a cut link keeps the server on `node` from replicating from `source` */
export function refuseCutSource(lab: string, database: DatabaseView | undefined, node: string, source: string): void {
  if (isCutFrom(findReplica(database, node), source))
    throw createCutLinkError(lab, `${node} cannot replicate from ${source}, because their link is cut`);
}

/**
 * @throws LabError 'input/invalid' if the replica that is to be promoted is cut off on its own, while the other
 *   replicas still work together
 */
export function refuseIsolatedCandidate(lab: string, database: DatabaseView | undefined, node: string): void {
  if (database === undefined || !isCutOffAlone(database, node)) return;
  const splitBrainCommand = quoteRemedy(lab, { do: 'action', action: 'promote', node, settings: { others: false } });
  throw createCutLinkError(
    lab,
    `${node} is cut off, so no other server could follow it`,
    `To cause split brain: ${splitBrainCommand}`,
  );
}

/**
 * Plans a step that changes nothing, and only reports which servers are beyond a cut and so keep their roles when
 * `node` is promoted. There is no step if all nodes are reachable.
 */
export function unreachableNodesSteps(
  node: string,
  unreachableNodes: readonly string[],
  unreachablePrimaries: readonly string[],
): readonly Step[] {
  if (unreachableNodes.length === 0) return [];
  const cause = `An operator on the side of ${node} cannot reach ${formatNodeList(unreachableNodes)}.`;
  const effect = `${formatNodeList(unreachablePrimaries)} ${plural(unreachablePrimaries.length, 'keeps its role', 'keep their roles')}, so the promotion causes split brain.`;
  const message = unreachablePrimaries.length === 0 ? cause : `${cause} ${effect}`;
  return [
    procedureStep('beyond-cut', `Leave ${formatNodeList(unreachableNodes)} beyond the cut`, () =>
      Promise.resolve(message),
    ),
  ];
}
