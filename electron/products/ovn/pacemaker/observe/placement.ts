import type { Cib } from './cib.ts';
import type { CrmMon } from './crm-mon.ts';
import { parseScoreValue, type PlacementScores } from './scores.ts';

/**
 * Explains in one sentence why Pacemaker runs a resource on a node, from its scores, constraints and earlier failures.
 * Returns null if the resource has no score on that node.
 * @param hostNode the node on which the resource runs or, for a promotable resource, on which it is promoted
 */
export function explainResourcePlacement(
  resource: string,
  hostNode: string,
  { cib, scores, status: mon }: { readonly cib: Cib; readonly scores: PlacementScores; readonly status: CrmMon },
): string | null {
  // Pacemaker wraps a resource that runs on several nodes in a clone, which constraints can name instead.
  const cloneId = cib.resources.find(({ id }) => id === resource)?.clone ?? resource;
  const promotionScores = scores.promotion.filter((one) => one.resource === resource);
  const relevantScores =
    promotionScores.length > 0 ? promotionScores : scores.allocation.filter((one) => one.resource === resource);
  const hostScore = relevantScores.find(({ node }) => node === hostNode);
  if (hostScore === undefined) return null;
  const otherNodeScores = relevantScores.filter(({ node }) => node !== hostNode);
  const scoreName = promotionScores.length > 0 ? 'promotion score' : 'score';
  const hasHighestScore = otherNodeScores.every(
    ({ score }) => parseScoreValue(score) < parseScoreValue(hostScore.score),
  );
  const otherScoresText = otherNodeScores.map(({ node, score }) => `${node} ${score}`).join(', ');
  const ownConstraints = cib.constraints.filter(
    ({ resources: [subject] }) => subject === resource || subject === cloneId,
  );
  const isFromMoveOrBan = (constraintId: string) => /^cli-/.test(constraintId);
  const reasons = [
    `${hostNode} has the ${hasHighestScore ? 'highest ' : ''}${scoreName}, ${hostScore.score}${otherScoresText === '' ? '' : ` (${otherScoresText})`}`,
    ...ownConstraints
      .filter(({ id, text }) => text.startsWith(resource) || isFromMoveOrBan(id))
      .map(({ text }) => text),
    ...mon.nodes
      .filter(({ status }) => /standby|maintenance|OFFLINE|UNCLEAN/.test(status))
      .map(({ name, status }) => `${name} is ${status}`),
    ...mon.failureHistories
      .filter((one) => one.resource === resource && one.failCount > 0)
      .map(({ node, failCount, hasReachedThreshold }) =>
        hasReachedThreshold
          ? `blocked on ${node} after a failure`
          : `it failed ${failCount} ${failCount === 1 ? 'time' : 'times'} on ${node}`,
      ),
  ];
  return `${reasons.join('; ')}.`;
}
