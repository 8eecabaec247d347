import { hasElections } from '../../../shared/model/replication.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { describeCuts, formatNodeList } from '../../../shared/text/link-summary.ts';
import { listRemainingVoters } from '../../../shared/verdict/link-requirements.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import { getQuorumAfterLeave } from '../../../shared/verdict/resizing.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { buildKnownLinks } from '../labs/found-links.ts';
import { listNodesBeyondCut, createCutLinkError, findUnreachableQuorum } from '../recipes/across-cuts.ts';
import { listStepNodes, type Step } from '../steps/step.ts';
import type { RemovalRequest } from '../recipes/lab.ts';

/**
 * Returns `steps` unchanged if they can be carried out despite the lab's cut links. Every node involved must reach the
 * quorum of each database, and all of them must be on one side of the partition.
 * @param view null if the lab has not been observed; nothing is checked then
 * @param subjectNode a node that counts as involved even if no step runs on it, or null
 * @param alternativeFix a sentence that offers an alternative to healing the links
 * @throws LabError 'input/invalid' otherwise
 */
export function checkStepsAgainstCuts(
  view: LabView | null,
  steps: readonly Step[],
  subjectNode: string | null,
  alternativeFix?: string,
): readonly Step[] {
  const involvedNodes = [...new Set([...(subjectNode === null ? [] : [subjectNode]), ...steps.flatMap(listStepNodes)])];
  const [firstNode] = involvedNodes;
  if (view === null || firstNode === undefined) return steps;
  for (const node of involvedNodes) {
    const database = findUnreachableQuorum(view, node);
    if (database !== undefined)
      throw createCutLinkError(
        view.name,
        `This needs ${node}, but cut links keep it from a quorum of ${database.short}`,
        alternativeFix,
      );
  }
  const unreachableNodes = listNodesBeyondCut(view, firstNode).filter((node) => involvedNodes.includes(node));
  if (unreachableNodes.length === 0) return steps;
  throw createCutLinkError(
    view.name,
    `This needs ${firstNode} and ${formatNodeList(unreachableNodes)}, which are on different sides of a cut`,
    alternativeFix,
  );
}

/**
 * Like {@link checkStepsAgainstCuts}, for the removal of a node. With `force`, the other nodes remove the node without
 * contacting it, so the node may be on the other side of a cut.
 * @throws LabError 'input/invalid' if the nodes involved cannot reach each other or a quorum, or if too few of the
 *   remaining voters could reach each other
 */
export function checkRemovalAgainstCuts(
  view: LabView | null,
  steps: readonly Step[],
  { node, force }: RemovalRequest,
): readonly Step[] {
  if (view === null) return steps;
  refuseQuorumLossAfterRemoval(view, node);
  const isLeavingNodeContacted = !force && view.nodes.some(({ name, state }) => name === node && state === 'running');
  if (!isLeavingNodeContacted) return checkStepsAgainstCuts(view, steps, /* subjectNode */ null);
  const forceAdvice = `Or remove it without its help: ${quoteRemedy(view.name, { do: 'remove-member', node, force: true })}`;
  // Force only helps if the leaving node is the one that is cut off from a quorum.
  const wouldForceHelp = findUnreachableQuorum(view, node) !== undefined;
  return checkStepsAgainstCuts(view, steps, node, wouldForceHelp ? forceAdvice : undefined);
}

/**
 * Refuses to remove a voter if the others could not form a quorum because of cut links. For example, node-1 must stay
 * while node-2 and node-3, the only other voters, are cut from each other.
 */
function refuseQuorumLossAfterRemoval(view: LabView, leavingNode: string): void {
  for (const database of view.databases.filter(hasElections)) {
    // `cutFrom` lists the nodes to which a replica's link is cut, and is missing if there are none.
    const hasCuts = database.replicas.some(({ cutFrom }) => cutFrom !== undefined);
    if (!hasCuts) continue;
    const tally = getTally(database);
    if (!tally.members.includes(leavingNode)) continue;
    const largestConnectedGroup = listRemainingVoters(database, tally, [leavingNode]);
    if (largestConnectedGroup.length < getQuorumAfterLeave(tally, leavingNode).needed)
      throw createCutLinkError(
        view.name,
        `Without ${leavingNode}, too few voters of ${database.short} would reach each other`,
      );
  }
}

/**
 * Refuses a change that needs all members, if any link is cut. Adding a node is such a change, because the new node
 * would reach both sides of the partition, and so alter the fault.
 * @param messageStart e.g. `A node cannot be added`
 * @throws LabError 'input/invalid' if a link is cut
 */
export function refuseAnyCut(lab: string, resources: FoundResources, messageStart: string): void {
  const cuts = buildKnownLinks(resources).faults.filter(({ loss: lossPercent }) => lossPercent === 100);
  if (cuts.length > 0) throw createCutLinkError(lab, `${messageStart} while links are cut. ${describeCuts(cuts)}`);
}
