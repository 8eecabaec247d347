import { LabError } from '../../../shared/errors.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import {
  canFormSecondCluster,
  describeStaleServers,
  listStaleServers,
} from '../../../shared/verdict/stale-membership.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { readRequestOrGuess } from '../labs/lab-view.ts';
import { findLabRecipe } from '../recipes/catalogue.ts';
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
  howToForce: string,
): Promise<void> {
  const recipe = findLabRecipe(deps.recipes, readRequestOrGuess(lab, resources), resources);
  const read = recipe?.info.databases.some(hasElections) === true ? recipe.readStoredMembership : undefined;
  if (read === undefined || returningNodes.length === 0 || resources.nodes.length < 2) return;
  const view = await deps.labs.inspect(lab, { timeoutMs: inspectTimeoutMs, measuresUsage: false });
  const databases = await withStoredMemberships(deps.engine, read, resources.nodes, view.databases);
  const dangerous = listStaleServers({ databases }).filter(
    (server) => returningNodes.includes(server.node) && canFormSecondCluster(server),
  );
  const first = dangerous.find(({ isLeftBehind }) => isLeftBehind) ?? dangerous[0];
  if (first === undefined) return;
  const sameNode = dangerous.filter((server) => server !== first && server.node === first.node);
  const others = formatList(first.otherQuorum);
  const advice = first.isOtherRunning
    ? `To keep the running cluster, let ${first.node} join it anew, or remove it. To return to the cluster of ${first.node} instead, stop ${others} first, and then run ${howToForce}.`
    : `Start only the nodes whose data you want to keep, each with \`--force\` in a shell, and let the others join anew.`;
  throw new LabError('input/invalid', `${describeStaleServers([first, ...sameNode])}.`, {
    reason: 'loses-data',
    fix: advice,
  });
}
