import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import { quoted } from '../../../shared/verdict/remedy.ts';
import { refuseJoin, whyCannotLeave, whyNoJoin, whyStillNeeded } from '../recipes/guard/membership.ts';
import { isCheck, nodesOf, type Step } from '../steps/step.ts';
import type { RunsDeps } from './deps.ts';
import { imageForNewNode, imagesOf, imageStep, keptImage } from './node-images.ts';
import { inspectTimeout, readLab, type LabWithRecipe } from './read-lab.ts';
import { refuseDuringRecovery } from './recovery/retained-nodes.ts';
import { refuseAnyCut } from './refuse-cuts.ts';

const formsCluster = ({ recipe, request }: LabWithRecipe) => recipe.formsCluster?.(request) ?? true;

/**
 * Reads a lab that a node is to join. An election is waited for, since it ends by itself.
 * @param isSettling a member has just left, so any other obstacle is waited for, too
 */
export async function readForJoin(deps: RunsDeps, name: string, isSettling = false): Promise<LabWithRecipe> {
  const lab = await readLab(deps, name);
  const isElecting = ({ databases }: LabView) =>
    databases.map(tallyOf).some(({ state, votes }) => votes && state === 'no-leader');
  const unmet = (view: LabView) => (isSettling || isElecting(view) ? whyNoJoin(view) : null);
  if (lab.view === null || !formsCluster(lab) || unmet(lab.view) === null) return lab;
  try {
    await deps.labs.waitFor(name, unmet, { timeout: inspectTimeout, signal: new AbortController().signal });
  } catch (error) {
    // The guard names what is still wrong.
    if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
  }
  return readLab(deps, name);
}

/** The steps by which a node joins, the checks first. @throws LabError 'input/invalid' if it cannot */
export async function joinSteps(deps: RunsDeps, lab: LabWithRecipe, node: string): Promise<readonly Step[]> {
  const { recipe, ...present } = lab;
  const { request, found, view } = present;
  refuseAnyCut(request.name, found, 'A node cannot be added');
  await refuseDuringRecovery(deps, request.name);
  const { image, build } = await imageFor(deps, lab);
  if (view !== null && formsCluster(lab)) refuseJoin(view);
  const steps = recipe.addMember({ ...present, image, node });
  refuseUnavailable(lab, steps, node);
  const changes = steps.filter((step) => !isCheck(step));
  return [
    ...steps.filter(isCheck),
    ...build,
    ...changes.map((step) => (formsCluster(lab) ? withUndoGuard(step, node) : step)),
  ];
}

function withUndoGuard(step: Step, node: string): Step {
  if (step.kind === 'nodes') return { ...step, undoGuard: (view) => whyStillNeeded(view, node) };
  // An undo that runs at once only starts what its step has stopped.
  const leaves = step.kind === 'commands' && step.undo !== undefined && step.undoAtOnce !== true;
  return leaves ? { ...step, undoGuard: (view) => whyCannotLeave(view, node) } : step;
}

async function imageFor(deps: RunsDeps, lab: LabWithRecipe): Promise<{ image: string; build: readonly Step[] }> {
  const kept = await keptImage(deps.engine, lab.recipe, lab);
  if (kept !== null) return { image: kept, build: [] };
  const image = imageForNewNode(lab.found.nodes, await imagesOf(deps, lab.recipe, lab));
  // Another version of Quorate can have deployed the lab, with other images.
  const { vm } = lab.request;
  return { image: image.tag, build: !vm && (await deps.engine.images.has(image.tag)) ? [] : [imageStep(image, vm)] };
}

/** E.g. the node with the certificate authority. */
function refuseUnavailable({ request, found }: LabWithRecipe, steps: readonly Step[], joining: string): void {
  for (const step of steps.filter(({ kind }) => kind !== 'wait')) {
    const needed = nodesOf(step).filter((node) => node !== joining);
    const stateOf = (name: string) => found.nodes.find(({ node }) => node === name)?.state;
    const node = needed.find((one) => stateOf(one) !== 'running');
    if (node === undefined) continue;
    const remedy = { do: stateOf(node) === 'paused' ? 'resume' : 'start', nodes: [node] } as const;
    throw new LabError(
      'input/invalid',
      `No node can join, because "${step.title}" needs ${node}, which is not running.`,
      {
        field: 'node',
        ...(stateOf(node) !== undefined && { fix: quoted(request.name, remedy) }),
      },
    );
  }
}
