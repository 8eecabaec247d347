import { getAuxiliaryRole } from '../../engines/labels.ts';
import type { Step, StepOf } from '../steps/step.ts';
import { commandsStep } from './commands.ts';
import { areDiskFaultsEnabled, buildDiskFaultInstallCommands } from './disk.ts';
import type { LabContext } from './lab.ts';
import type { Recipe } from './recipe.ts';
import { hasUpgradeBegun } from './upgrade.ts';
import { getDeployedVersion } from './versions.ts';
import type { LabLayer } from '../../../shared/model/layer.ts';
import { getLayerImageName } from '../layers/layer-image.ts';
import { formatLayerContents, formatLayerName } from '../../../shared/text/layer-text.ts';
import { separateSecretVariables } from './secret-variables.ts';

type SetupRecipe = Pick<Recipe, 'image' | 'versions' | 'disk' | 'config'>;

/**
 * Returns the name of the image with which the nodes of a lab are created. A recipe with two versions of its product
 * has a second image, for the version that its default image does not contain. The lab's layer is on top.
 */
export const getNodeImageName = (
  { image, versions }: SetupRecipe,
  request: Pick<LabContext['request'], 'settings'> & LabLayer,
): string => {
  const isSecond = versions !== undefined && getDeployedVersion(versions, request) === versions.secondImage.version;
  return getLayerImageName(isSecond ? versions.secondImage.image : image, request);
};

/**
 * Adapts a plan to the lab's version, its layer, its `config` and its setting `diskFaults`. It selects the image, and
 * inserts a setup step after each step that starts nodes, before any server starts there.
 */
export function withNodeSetup(recipe: SetupRecipe, lab: LabContext, steps: readonly Step[]): readonly Step[] {
  // For each step, the setup step that is inserted after it, or null.
  const setupSteps = steps.map((step) => (step.kind === 'nodes' ? buildSetupStep(recipe, lab, step) : null));
  return steps.flatMap((step, index): readonly Step[] => {
    const setupBefore = setupSteps[index - 1] ?? null;
    const setupAfter = setupSteps[index] ?? null;
    if (step.kind === 'nodes') {
      const nodes = step.nodes.map((spec) => separateSecretVariables(spec, step, lab.resources).spec);
      return setupAfter === null ? [{ ...step, nodes }] : [{ ...step, nodes }, setupAfter];
    }
    if (step.kind === 'commands' && setupBefore !== null) return [withoutEarlyStart(step)];
    if (step.kind === 'image' && step.image === recipe.image)
      return [{ ...step, image: getNodeImageName(recipe, lab.request), ...describeLayer(lab.request) }];
    return [step];
  });
}

/** Returns the fields with which the step that prepares the image says that it is the user's. */
function describeLayer({ layerVersion: version, packages = [], layer: folder }: LabLayer) {
  if (version === undefined) return {};
  const note = `With ${formatLayerName({ version })}: ${formatLayerContents({ packages, ...(folder !== undefined && { folder }) })}`;
  return { note, hasLayer: true } as const;
}

/**
 * Makes a step wait for the inserted setup step. With `runsAsEachNodeStarts`, its commands would begin on each node as
 * soon as that node runs.
 */
function withoutEarlyStart(step: StepOf<'commands'>): Step {
  const delayedStep = { ...step };
  delete delayedStep.runsAsEachNodeStarts;
  return delayedStep;
}

/**
 * Builds the step that prepares the nodes that `step` starts, or returns null if there is nothing to do. Auxiliary
 * nodes are skipped. The step has four jobs:
 * - Members get those of their variables that have secrets.
 * - New nodes get the current version if the lab was deployed on the previous one and its upgrade has begun. Their
 *   image still has the previous version, while other members already run the current one.
 * - If disk faults are enabled, all members get the wrapper that injects them.
 * - All members get the lab's `config`, since an interrupted plan may have started them without it.
 */
function buildSetupStep(
  { versions, disk, config }: SetupRecipe,
  { request, resources, view }: LabContext,
  step: StepOf<'nodes'>,
): Step | null {
  const isUpgrading =
    versions !== undefined && getDeployedVersion(versions, request) === 'previous' && hasUpgradeBegun(versions, view);
  // A node is new if the step replaces its container, or it has no container that was ever started. The state `created`
  // means never started.
  const isNew = (node: string) =>
    step.replacedNodes?.includes(node) === true ||
    !resources.nodes.some((container) => container.node === node && container.state !== 'created');
  const listInstallCommands = (node: string) =>
    isUpgrading && isNew(node) ? (versions.buildInstallCommands?.(node) ?? []) : [];
  const listConfigCommands = (node: string) =>
    request.config !== undefined ? (config?.buildNodeCommands?.(node, request.config) ?? []) : [];
  const chains = step.nodes
    .filter(({ labels }) => getAuxiliaryRole(labels) === null)
    .map((spec) => ({ node: spec.node, ...separateSecretVariables(spec, step, resources) }))
    .map(({ node, commands }) => [
      ...commands,
      ...listInstallCommands(node),
      ...(disk !== undefined && areDiskFaultsEnabled(request) ? buildDiskFaultInstallCommands(disk, node) : []),
      ...listConfigCommands(node),
    ]);
  if (chains.flat().length === 0) return null;
  const otherTitle =
    request.config === undefined && areDiskFaultsEnabled(request)
      ? 'Prepare the faults of disks'
      : 'Set your parameters';
  const title = isUpgrading ? `Install ${versions.current}, as the others have it` : otherTitle;
  return commandsStep(`setup:${step.id}`, title, chains, { timeout: 180_000 });
}
