import { LabError } from '../../../shared/errors.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import {
  canFormSecondCluster,
  describeStaleServers,
  listStaleServers,
  type StaleServer,
} from '../../../shared/verdict/stale-membership.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readRequestOrGuess } from '../labs/lab-view.ts';
import { findLabRecipe } from '../recipes/catalogue.ts';
import { requireConsentForLosses } from '../recipes/guard/accept.ts';
import type { LossConsent } from '../recipes/losses.ts';
import { withStoredMemberships } from '../recipes/stored-membership.ts';
import { inspectTimeoutMs, type GuardDeps } from './guard-direct-change.ts';

/**
 * Compares what the servers of returning nodes have stored about their cluster with what the other servers have.
 * @throws LabError 'input/invalid' if one of them could form a second cluster
 */
export async function refuseStaleMembership(
  deps: GuardDeps,
  lab: string,
  resources: FoundResources,
  returningNodes: readonly string[],
): Promise<void> {
  const servers = await listServersOfOtherCluster(deps, lab, resources, returningNodes);
  const first = servers.find(({ isLeftBehind }) => isLeftBehind) ?? servers[0];
  if (first === undefined) return;
  const { node, ownQuorum, otherQuorum, isOtherRunning } = first;
  const sameNode = servers.filter((server) => server !== first && server.node === node);
  const advice = isOtherRunning
    ? `To keep the running cluster, replace or remove ${node}, with \`--force\`. To return to the other one instead, stop ${formatList(otherQuorum)}, and bring back only ${formatList(ownQuorum)}, with \`--force\` in a shell.`
    : 'Start only the nodes whose data you want to keep, each with `--force` in a shell, and replace the others.';
  throw new LabError('input/invalid', `${describeStaleServers([first, ...sameNode])}.`, {
    reason: 'loses-data',
    fix: advice,
  });
}

/**
 * Checks that a node that is about to be erased does not hold a cluster of its own, e.g. one that was recovered by
 * hand.
 * @throws LabError 'input/invalid' if it does, and the user has not accepted the loss
 */
export async function refuseErasingOtherCluster(
  deps: GuardDeps,
  lab: string,
  resources: FoundResources,
  node: string,
  consent: LossConsent,
): Promise<void> {
  const servers = consent.force ? [] : await listServersOfOtherCluster(deps, lab, resources, [node]);
  const losses = servers.map(({ database, otherQuorum }) => ({
    description: `${node} is in another cluster of ${database.short} than ${formatList(otherQuorum)}, and may have writes that the other cluster lacks`,
    advice: 'Compare their data first.',
  }));
  requireConsentForLosses(losses, consent, null);
}

/** Lists the servers of these nodes that are away, and could form a second cluster. */
async function listServersOfOtherCluster(
  deps: GuardDeps,
  lab: string,
  resources: FoundResources,
  nodes: readonly string[],
): Promise<readonly StaleServer[]> {
  const recipe = findLabRecipe(deps.recipes, readRequestOrGuess(lab, resources), resources);
  const read = recipe?.info.databases.some(hasElections) === true ? recipe.readStoredMembership : undefined;
  if (read === undefined || nodes.length === 0 || resources.nodes.length < 2) return [];
  const view = await deps.labs.inspect(lab, { timeoutMs: inspectTimeoutMs, measuresUsage: false });
  const databases = await withStoredMemberships(deps.engine, read, resources.nodes, view.databases);
  return listStaleServers({ databases }).filter(
    (server) => nodes.includes(server.node) && canFormSecondCluster(server),
  );
}
