import type { Cib } from './cib.ts';
import type { CrmMon } from './crm-mon.ts';
import { parseScoreValue, type PlacementScores } from './scores.ts';

/**
 * Explains in one sentence why Pacemaker runs a resource on a node, from its scores, constraints and earlier failures.
 * Returns null if there is no score for it.
 * @param hostNode the node on which it runs, or is promoted if it is promotable
 */
export function explainResourcePlacement(
  resource: string,
  hostNode: string,
  { cib, scores, mon }: { readonly cib: Cib; readonly scores: PlacementScores; readonly mon: CrmMon },
): string | null {
  const clone = cib.resources.find(({ id }) => id === resource)?.clone ?? resource;
  const promotionScores = scores.promotion.filter((one) => one.resource === resource);
  const relevantScores =
    promotionScores.length > 0 ? promotionScores : scores.allocation.filter((one) => one.resource === resource);
  const hostScore = relevantScores.find(({ node }) => node === hostNode);
  if (hostScore === undefined) return null;
  const others = relevantScores.filter(({ node }) => node !== hostNode);
  const scoreName = promotionScores.length > 0 ? 'promotion score' : 'score';
  const isBest = others.every(({ score }) => parseScoreValue(score) < parseScoreValue(hostScore.score));
  const otherScores = others.map(({ node, score }) => `${node} ${score}`).join(', ');
  const reasons = [
    `${hostNode} has the ${isBest ? 'highest ' : ''}${scoreName}, ${hostScore.score}${otherScores === '' ? '' : ` (${otherScores})`}`,
    ...cib.constraints
      .filter(({ resources }) => resources[0] === resource || resources[0] === clone)
      // Constraints on the resource itself, and those left by a move or ban, whose ids start with `cli-`.
      .filter(({ id, text }) => text.startsWith(resource) || /^cli-/.test(id))
      .map(({ text }) => text),
    ...mon.nodes
      .filter(({ status }) => /standby|maintenance|OFFLINE|UNCLEAN/.test(status))
      .map(({ name, status }) => `${name} is ${status}`),
    ...mon.history
      .filter((one) => one.resource === resource && one.failCount > 0)
      .map(({ node, failCount, blocked }) =>
        blocked
          ? `blocked on ${node} after a failure`
          : `it failed ${failCount} ${failCount === 1 ? 'time' : 'times'} on ${node}`,
      ),
  ];
  return `${reasons.join('; ')}.`;
}
