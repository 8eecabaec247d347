import { getAuxiliaryRole } from '../../engines/labels.ts';
import type { Step, StepOf } from '../steps/step.ts';
import { commandsStep } from './commands.ts';
import { areDiskFaultsEnabled, buildDiskFaultInstallCommands } from './disk.ts';
import type { LabContext } from './lab.ts';
import type { Recipe } from './recipe.ts';
import { hasUpgradeBegun } from './upgrade.ts';
import { getDeployedVersion } from './versions.ts';

type SetupRecipe = Pick<Recipe, 'image' | 'versions' | 'disk'>;

/**
 * Returns the name of the image with which the nodes of a lab are created. A recipe with two versions of its product
 * has a second image, for the version that its default image does not contain.
 */
export const getNodeImageName = (
  { image, versions }: SetupRecipe,
  request: Pick<LabContext['request'], 'settings'>,
): string =>
  versions !== undefined && getDeployedVersion(versions, request) === versions.secondImage.version
    ? versions.secondImage.image
    : image;

/**
 * Adapts a plan to the lab's version and to its setting `diskFaults`. It selects the image, and inserts a setup step
 * after each step that starts nodes, before any server starts there.
 */
export function withNodeSetup(recipe: SetupRecipe, lab: LabContext, steps: readonly Step[]): readonly Step[] {
  let hasJustInsertedSetup = false;
  return steps.flatMap((step): readonly Step[] => {
    const followsSetup = hasJustInsertedSetup;
    hasJustInsertedSetup = false;
    if (step.kind === 'image' && step.image === recipe.image)
      return [{ ...step, image: getNodeImageName(recipe, lab.request) }];
    if (step.kind === 'commands' && followsSetup) {
      // These commands must wait for the inserted setup step, so they cannot run while the nodes start.
      const delayedStep = { ...step };
      delete delayedStep.runsAsEachNodeStarts;
      return [delayedStep];
    }
    const setupStep = step.kind === 'nodes' ? buildSetupStep(recipe, lab, step) : null;
    hasJustInsertedSetup = setupStep !== null;
    return setupStep === null ? [step] : [step, setupStep];
  });
}

/**
 * Builds the step that prepares started nodes, or returns null if there is nothing to do. Auxiliary nodes are skipped.
 * The step has two jobs:
 * - If the lab was deployed on the previous version and its upgrade has begun, new nodes get the current version.
 * - If disk faults are enabled, all members get the wrapper that injects them.
 */
function buildSetupStep(
  { versions, disk }: SetupRecipe,
  { request, resources, view }: LabContext,
  step: StepOf<'nodes'>,
): Step | null {
  const isUpgrading =
    versions !== undefined && getDeployedVersion(versions, request) === 'previous' && hasUpgradeBegun(versions, view);
  const versionsToInstall = isUpgrading ? versions : undefined;
  // A node is new if the step replaces its container, or its container has never been started.
  const isNew = (node: string) =>
    step.replacedNodes?.includes(node) === true ||
    !resources.nodes.some((one) => one.node === node && one.state !== 'created');
  const listInstallCommands = (node: string) =>
    isNew(node) ? (versionsToInstall?.buildInstallCommands?.(node) ?? []) : [];
  const chains = step.nodes
    .filter(({ labels }) => getAuxiliaryRole(labels) === null)
    .map(({ node }) => [
      ...listInstallCommands(node),
      ...(disk !== undefined && areDiskFaultsEnabled(request) ? buildDiskFaultInstallCommands(disk, node) : []),
    ]);
  if (chains.flat().length === 0) return null;
  const title =
    versionsToInstall === undefined
      ? 'Prepare the faults of disks'
      : `Install ${versionsToInstall.current}, as the others have it`;
  return commandsStep(`setup:${step.id}`, title, chains, { timeout: 180_000 });
}
