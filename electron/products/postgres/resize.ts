import { inSync } from '../../../shared/verdict/activity.ts';
import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { LabError } from '../../../shared/errors.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { Operator, Step } from '../../steps/step.ts';
import { procedureStep } from '../../recipes/commands.ts';
import { nodesStep } from '../../recipes/lab-objects.ts';
import { acceptLosses, consentToRemove, fileIfReadable } from '../../recipes/losses.ts';
import type { Lab } from '../../recipes/recipe.ts';
import { replicaOn, responds } from '../../recipes/promote-by-hand.ts';
import { dataFolder } from './commands.ts';
import { lossOf, readCopy } from './copies/compare.ts';
import { askServer } from './copies/read-copy.ts';
import { copyStep, nodeKind, passwordStep } from './deploy.ts';
import { healthStep } from './health-step.ts';
import { databaseOf, placeAt, primaryOf } from './server-state.ts';
import { unloggedLoss } from './unlogged.ts';

/** A new node becomes another standby. */
export function addSteps(lab: Lab & { readonly node: string }): readonly Step[] {
  const { request, image, node } = lab;
  const primary = primaryOf(databaseOf(lab));
  return [
    nodesStep(request, [placeAt(lab, node)], nodeKind(image)),
    passwordStep(primary),
    copyStep(lab, primary, [node]),
    healthStep([node]),
  ];
}

type Removal = Lab & { readonly node: string; readonly force: boolean };

/**
 * Nothing has to be changed on the others, because no server has a list of standbys.
 * @throws LabError 'input/invalid' with field `node` for the last node, the only primary, and a standby that commits wait for
 */
export function removeSteps(lab: Removal): readonly Step[] {
  const { node, request, found } = lab;
  const refuse = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });
  if (found.nodes.length <= 1) throw refuse(`${node} is the only node.`, `Destroy ${request.name} instead.`);
  const database = databaseOf(lab);
  const { leaders } = quorumOf(database);
  if (leaders.length === 1 && leaders[0] === node) throw refuse(`${node} is the primary.`, 'Promote a standby first.');
  if (database.commitsNeed?.includes(node) === true)
    throw refuse(
      `Commits wait for ${node}, so clients could no longer write.`,
      'Add another standby, or turn off synchronous replication first.',
    );
  return [
    ...keepWrites(lab, database),
    { kind: 'remove-nodes', id: `remove:${node}`, title: `Remove ${node}`, timeout: 60_000, nodes: [node] },
  ];
}

/** Makes sure that another node has every commit of this one. */
function keepWrites(lab: Removal, database: DatabaseView): readonly Step[] {
  const { node, request, found, force } = lab;
  const state = found.nodes.find((one) => one.node === node)?.state;
  const isEmpty = state === 'created' || replicaOn(database, node)?.kind === 'none';
  if (isEmpty || inSync(database).some((one) => one.node === node)) return [];
  const keepers = database.replicas
    .filter((one) => one.node !== node && responds(database, one.node))
    .toSorted((a, b) => Number(b.leads) - Number(a.leads));
  const isCompared = state === 'running' && keepers.length > 0;
  return [
    procedureStep('compare', `Check what only ${node} has`, async (operator) => {
      const loss = await (isCompared
        ? lossByComparing(operator, database, node, keepers)
        : lossByFiles(operator, node, keepers[0]));
      const unlogged = replicaOn(database, node)?.kind === 'active' ? await unloggedLoss(operator, node) : null;
      const instead = isCompared
        ? `Save them first, e.g. with \`pg_dump\` on ${node}.`
        : `Start ${keepers.length === 0 ? 'another server' : node}, so that Quorate can compare them.`;
      return (
        acceptLosses([loss, unlogged], consentToRemove(request.name, node, force), instead) ??
        `${node} has no commit of its own.`
      );
    }),
  ];
}

/** Null if one of the keepers has everything. */
async function lossByComparing(
  operator: Operator,
  database: DatabaseView,
  node: string,
  keepers: readonly Replica[],
): Promise<string | null> {
  const copy = await readCopy(operator, database, node);
  const losses: string[] = [];
  for (const keeper of keepers) {
    const loss = await lossOf(operator, node, copy, await askServer(operator, keeper.node));
    if (loss === null) return null;
    losses.push(loss);
  }
  return losses[0] ?? null;
}

/** For a node that is not running, or has nothing to be compared with. */
async function lossByFiles(operator: Operator, node: string, keeper: Replica | undefined): Promise<string | null> {
  const has = (name: string) => fileIfReadable(operator, node, `${dataFolder}/${name}`);
  if ((await has('PG_VERSION')) === null) return null;
  if (keeper === undefined) return `No other server responds, so ${node} may have the only copy of the database`;
  // A standby only has what a primary has sent, and on timeline 1 that is still the same one.
  if (keeper.leads === true && keeper.term === 1 && typeof (await has('standby.signal')) === 'string') return null;
  return `${node} is not running, so it is unknown whether it has transactions that ${keeper.node} lacks`;
}
