import { inSync } from '../../../shared/activity.ts';
import type { DatabaseView } from '../../../shared/database.ts';
import { LabError } from '../../../shared/errors.ts';
import { quorumOf } from '../../../shared/quorum.ts';
import type { Step } from '../../flows/step.ts';
import { procedureStep } from '../commands.ts';
import { nodesStep } from '../lab-objects.ts';
import { acceptLosses, consentToRemove, lossStep } from '../losses.ts';
import type { Lab } from '../recipe.ts';
import { lossOf, readCopy } from './copies/compare.ts';
import { askServer } from './copies/read-copy.ts';
import { copyStep, forms, nodeKind, passwordStep } from './deploy.ts';
import { healthStep } from './health.ts';
import { databaseOf, placeAt, primaryOf, replicaOn, responds } from './present.ts';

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
  if (leaders.length === 1 && leaders[0] === node)
    throw refuse(`${node} is the primary.`, 'Promote a standby first (`promote`).');
  if (database.commitsNeed?.includes(node) === true)
    throw refuse(
      `Commits wait for ${node}, so clients could no longer write.`,
      'Add another standby, or turn off synchronous replication first (`synchronous`).',
    );
  return [
    ...keepWrites(lab, database),
    { kind: 'remove-nodes', id: `remove:${node}`, title: `Remove ${node}`, timeout: 60_000, nodes: [node] },
  ];
}

/** Makes sure that another node has every commit of this one. @throws LabError 'input/invalid' if that cannot be checked, without `force` */
function keepWrites(lab: Removal, database: DatabaseView): readonly Step[] {
  const { node, request, found, force } = lab;
  const own = replicaOn(database, node);
  const state = found.nodes.find((one) => one.node === node)?.state;
  if (!forms(request) && !database.replicas.some(({ leads }) => leads !== null)) return [];
  if (state === 'created' || own?.kind === 'none' || inSync(database).some((one) => one.node === node)) return [];
  const consent = consentToRemove(request.name, node, force);
  const [keeper] = database.replicas
    .filter((one) => one.node !== node && responds(database, one.node))
    .toSorted((a, b) => Number(b.leads) - Number(a.leads));
  if (keeper !== undefined && state === 'running')
    return [
      procedureStep('compare', `Check what only ${node} has`, async (operator) => {
        const copy = await readCopy(operator, database, node);
        const loss = await lossOf(operator, node, copy, await askServer(operator, keeper.node));
        const lost = acceptLosses([loss], consent, `Save them first, e.g. with \`pg_dump\` on ${node}.`);
        return lost ?? `${keeper.node} has every commit of ${node}.`;
      }),
    ];
  // Without a promotion, every other node only has what this primary has sent.
  if (keeper?.leads === true && keeper.term === 1) return [];
  const unknown =
    keeper === undefined
      ? `No other server responds, so ${node} may have the only copy of the database`
      : `${node} is not running, so it is unknown whether it has transactions that ${keeper.node} lacks`;
  const lost = acceptLosses(
    [unknown],
    consent,
    `Start ${keeper === undefined ? 'another server' : node}, so that Quorate can compare them.`,
  );
  return [lossStep('compare', node, lost ?? '')];
}
