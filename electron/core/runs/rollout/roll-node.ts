import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { readLabelledLayer } from '../../layers/lab-layer.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { forceParameter } from '../../recipes/losses.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import { refuseUnsafeRestart } from '../../recipes/upgrade.ts';
import { validateSettings } from '../../requests/read-settings.ts';
import type { Step } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { guardNodeReturn, guardStop } from '../guard-nodes.ts';
import { readLab, type LabWithRecipe } from '../read-lab.ts';
import type { RunPlan, StepConductor } from '../run-plan.ts';
import { NodeMover } from './node-mover.ts';
import type { Rollout } from './plan-rollout.ts';
import { captureWhatWorks } from './works-again.ts';

/**
 * Rolls one node onto the layer of a rollout, and back if it does not work there.
 * @throws LabError if the node does not have the layer afterwards
 */
export async function rollNode(deps: RunsDeps, rollout: Rollout, node: string, mover: NodeMover): Promise<void> {
  const { force, layer, tagsByNode } = rollout;
  const labName = rollout.lab.request.name;
  const lab = await readLab(deps, labName);
  refuseUnsafeRestart({ ...lab, node, settings: { [forceParameter.key]: force } });
  const { name, labels = {} } = lab.resources.nodes.find((container) => container.node === node) ?? {};
  const oldTag = (await deps.engine.images.list()).find(({ usedBy }) => usedBy.includes(name ?? ''))?.tag;
  if (oldTag === undefined)
    throw new LabError('image/unavailable', `The image of ${node} is gone, so its own files cannot be told apart.`, {
      fix: `Replace ${node} first.`,
    });
  const guardStep: Step = {
    kind: 'work',
    id: 'guard',
    title: `Check that a restart of ${node} loses no data`,
    timeout: 120_000,
    commandLines: [],
    run: async () => {
      await guardStop(deps, labName, [node]);
      await guardNodeReturn(deps, labName, 'restart', [node]);
    },
  };
  await mover.run([...planHandover(lab, node, force), ...(force ? [] : [guardStep])]);
  const to = { tag: tagsByNode.get(node) ?? '', layer };
  const back = { tag: oldTag, layer: readLabelledLayer(labels) };
  const failure = await mover.move({ node, to, back, worked: captureWhatWorks(requireView(lab), node) }, force);
  if (failure === null) return;
  const nodes = [...tagsByNode.keys()];
  const rolled = nodes.slice(0, nodes.indexOf(node));
  const others =
    rolled.length === 0 ? '' : ` ${formatList(rolled)} ${plural(rolled.length, 'keeps', 'keep')} the new one.`;
  throw new LabError(
    'command/failed',
    `${node} did not work on the new image, and was rolled back with its data.${others}`,
    {
      detail: failure.message,
      fix: `The logs of ${node} still have what the new build logged.`,
    },
  );
}

/** Plans the recipe's handover if the node is a primary, since it could return as one after a failover. */
function planHandover(lab: LabWithRecipe, node: string, force: boolean): readonly Step[] {
  const action = lab.recipe.actions.find(({ handsOver }) => handsOver);
  const hasSuccessor = requireView(lab).databases.some(
    (database) =>
      !hasElections(database) &&
      findReplica(database, node)?.leads === true &&
      database.replicas.some(({ sync }) => sync?.connected === true),
  );
  if (action === undefined || !hasSuccessor) return [];
  const defaults = validateSettings({}, action.info.parameters, 'action');
  return action.plan({ ...lab, node: null, settings: { ...defaults, [forceParameter.key]: force } });
}

/** Plans a rollout without test clients: for one node, or for a lab in which they cannot write. */
export function planPlainRollout(deps: RunsDeps, rollout: Rollout): RunPlan {
  const lab = rollout.lab.request.name;
  let isMoveOpen = false;
  let brokenNodeAdvice: string | undefined;
  const conduct = async (conductor: StepConductor) => {
    await conductor.run(rollout.buildSteps);
    const mover = new NodeMover(deps, lab, (steps) => conductor.runUncancellable(steps));
    try {
      for (const node of rollout.tagsByNode.keys()) {
        // A cancellation takes effect here, between two nodes.
        const title = `Roll ${node}`;
        await conductor.run([
          { kind: 'work', id: `roll:${node}`, title, timeout: 1000, commandLines: [], run: () => Promise.resolve() },
        ]);
        const roll = () => rollNode(deps, rollout, node, mover);
        await (deps.nodeWork?.during(lab, { kind: 'upgrade', nodes: [node] }, roll) ?? roll());
      }
    } finally {
      ({ brokenNodeAdvice } = mover);
      isMoveOpen = (await deps.openChanges?.readStored(lab))?.rest.do === 'move-node';
    }
  };
  return {
    kind: 'action',
    lab,
    title: rollout.title,
    steps: [],
    replan: () => Promise.resolve(null),
    conductedRun: {
      conduct,
      isRolledBack: () => !isMoveOpen && brokenNodeAdvice === undefined,
      get recoveryAdvice() {
        return brokenNodeAdvice;
      },
    },
    closeTerminals: () => 0,
  };
}
