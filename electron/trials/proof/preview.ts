import { LabError } from '../../../shared/errors.ts';
import type { ProofAsked, ProofPreview } from '../../../shared/model/proof.ts';
import { unknownNode } from '../../lib/unknown.ts';
import { plainOperator } from '../../steps/plain-operator.ts';
import type { RunsDeps } from '../../runs/deps.ts';
import { inspectTimeout, readLab, type LabWithRecipe } from '../../runs/read-lab.ts';
import { refuseDuringProof } from '../../runs/snapshots/of-proofs.ts';
import { refuseUnsaveable } from '../../runs/snapshots/take.ts';
import { chooseNodes } from './choose-nodes.ts';
import { heldDaemons, heldWords } from './held-daemons.ts';
import { headlineOf } from './prediction.ts';
import { refuseUnreplicated } from './proof-guard.ts';
import type { WritableLab } from './writer.ts';

/** A lab with a fresh view. @throws LabError 'input/invalid' if its recipe has no test client */
export async function readWritable(deps: RunsDeps, name: string): Promise<WritableLab & LabWithRecipe> {
  const view = await deps.labs.inspect(name, { timeout: inspectTimeout, warnings: true });
  const lab = await readLab(deps, name);
  const { canary, info } = lab.recipe;
  if (canary === undefined)
    throw new LabError('input/invalid', `${info.title} has no test client, so it cannot be proved.`, { field: 'lab' });
  return { ...lab, canary, view: lab.view ?? view };
}

/**
 * What a proof would do. Changes nothing.
 * @throws LabError 'input/*' | 'engine/refused' if it is not possible
 */
export async function previewProof(
  deps: RunsDeps,
  name: string,
  { nodes: asked, force = false }: Omit<ProofAsked, 'limit'>,
): Promise<ProofPreview> {
  const { nodes: all } = await deps.labs.find(name);
  const unknown = asked.find((one) => !all.some(({ node }) => node === one));
  if (unknown !== undefined) throw unknownNode(name, unknown, all);
  await refuseDuringProof(deps.engine, name);
  refuseUnsaveable(deps.engine, name, all);
  const lab = await readWritable(deps, name);
  const { view, canary, found, recipe } = lab;
  if (!force) await refuseUnreplicated(plainOperator(deps.engine, found), lab);
  const held = await heldDaemons(deps.engine, found);
  const { nodes, skipped } = chooseNodes(view, canary.database, { asked, troubled: held.map(({ node }) => node) });
  if (nodes.length === 0)
    throw new LabError('input/invalid', `${name} has no node that a proof could kill.`, {
      field: 'lab',
      detail: skipped.map(({ node, why }) => `${node}: ${why}`).join('\n'),
    });
  const database = recipe.info.databases.find(({ id }) => id === canary.database)?.title ?? canary.database;
  return { lab: name, headline: headlineOf(view).text, database, nodes, skipped, held: held.map(heldWords) };
}
