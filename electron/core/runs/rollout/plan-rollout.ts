import { LabError } from '../../../../shared/errors.ts';
import {
  isLayerUpgrade,
  layerParameters,
  noLayerValue,
  splitPackagesSetting,
} from '../../../../shared/model/layer-upgrade.ts';
import { pickLayer, type LabLayer } from '../../../../shared/model/layer.ts';
import { upgradeId } from '../../../../shared/model/recipe.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { formatLayerName } from '../../../../shared/text/layer-text.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { getAuxiliaryRole, hasServerBase } from '../../../engines/labels.ts';
import { isContainerEngine } from '../../../engines/traits.ts';
import { createNoSuchNodeError } from '../../../lib/unknown-errors.ts';
import { isNodeDisconnected } from '../../labs/lab-view.ts';
import { readLabRequest } from '../../labs/read-lab-request.ts';
import { readLabelledLayer } from '../../layers/lab-layer.ts';
import { readLayer } from '../../layers/read-layer.ts';
import { getLabRecipe } from '../../recipes/catalogue.ts';
import { forceParameter } from '../../recipes/losses.ts';
import { refuseUnsafeRestart, sortLeadersLast } from '../../recipes/upgrade.ts';
import type { ActionInput } from '../../requests/read-actions.ts';
import { validateSettings } from '../../requests/read-settings.ts';
import { assertLayerApproved, assertStepsApproved } from '../approval.ts';
import type { RunsDeps } from '../deps.ts';
import { findImageInUse, getLabImages, imageStep, type NodeImage } from '../node-images.ts';
import { emptyLab, readLab, type LabWithRecipe } from '../read-lab.ts';
import { refuseAnyCut } from '../refuse-cuts.ts';
import { withLayer } from '../../../../shared/model/layer.ts';
import type { Step } from '../../steps/step.ts';

/** The validated request to roll a lab, or one of its nodes, onto another layer. */
export interface Rollout {
  readonly lab: LabWithRecipe;
  readonly title: string;
  readonly layer: LabLayer;
  readonly force: boolean;
  /** The tag of the new image of each node that lacks the layer, with the leaders last. */
  readonly tagsByNode: ReadonlyMap<string, string>;
  /** The steps that build these images. */
  readonly buildSteps: readonly Step[];
}

/** Whether an action that the user has requested is a rollout. It queries no node. */
export async function isRollout({ labs, recipes }: RunsDeps, lab: string, input: ActionInput): Promise<boolean> {
  if (input.action !== upgradeId) return false;
  const resources = await labs.requireResources(lab);
  return isLayerUpgrade(getLabRecipe(recipes, readLabRequest(lab, resources), resources).info.actions, input);
}

/** Validates a rollout, and changes nothing. @throws LabError 'input/*' | 'engine/refused' */
export async function planRollout(deps: RunsDeps, labName: string, input: ActionInput): Promise<Rollout> {
  const settings = validateSettings(input.settings ?? {}, [...layerParameters, forceParameter], 'action');
  const lab = await readLab(deps, labName);
  const { recipe, request, resources } = lab;
  if (!isContainerEngine(deps.engine.traits))
    throw new LabError('engine/refused', "Only Docker and Podman can put a node's files on another image.", {
      fix: 'Deploy a new lab with the layer.',
    });
  const layer = readRequestedLayer(request, String(settings['layer']), String(settings['packages']));
  const containers = selectContainers(lab, input.node, layer);
  refuseAnyCut(labName, resources, 'A node cannot be upgraded');
  for (const { node } of containers) refuseUnsafeRestart({ ...lab, node, settings });
  // New containers need the approvals that a deploy needs.
  await assertStepsApproved(deps, recipe.planDeploy({ ...lab, ...emptyLab }), () => Promise.resolve(resources));
  assertLayerApproved(deps, layer);

  const images = await getLabImages(deps, recipe, { request: withLayer(request, layer), resources });
  const imagesToBuild = new Set<NodeImage>();
  const tagsByNode = new Map<string, string>();
  for (const node of sortLeadersLast(
    containers.map((container) => container.node),
    lab.view,
  )) {
    const image = (images.upgradedNodes.includes(node) ? images.upgradeImage : null) ?? images.defaultImage;
    const tagInUse = await findImageInUse(deps.engine, recipe, { request: layer, resources, image: image.tag });
    if (tagInUse === null) imagesToBuild.add(image);
    tagsByNode.set(node, tagInUse ?? image.tag);
  }
  const { layerVersion: version } = layer;
  return {
    lab,
    title: `Upgrade ${input.node ?? 'all nodes'} to ${version === undefined ? "the recipe's image" : formatLayerName({ version })}`,
    layer,
    force: settings[forceParameter.key] === true,
    tagsByNode,
    buildSteps: [...imagesToBuild].map((image) => ({ ...imageStep(image), id: `image:${image.tag}` })),
  };
}

/**
 * Returns what the user has to know before a rollout, or null if the action is none.
 * @throws LabError as {@link planRollout}
 */
export async function findRolloutCaution(deps: RunsDeps, labName: string, input: ActionInput): Promise<string | null> {
  if (!(await isRollout(deps, labName, input))) return null;
  const { lab, layer, tagsByNode } = await planRollout(deps, labName, input);
  const { recipe, request, view } = lab;
  const toName = (entry: string) => entry.replace(/=.*/, '');
  const keptPackages = (layer.packages ?? []).map(toName);
  const lostPackages = (request.packages ?? []).filter((entry) => !keptPackages.includes(toName(entry)));
  const pausingPrimaries = (view?.databases ?? [])
    .filter((database) => !hasElections(database) && database.promotedBy === undefined)
    .flatMap(({ replicas }) =>
      replicas.filter(({ node, leads }) => leads && tagsByNode.has(node)).map(({ node }) => node),
    );
  return [
    ...(lostPackages.length === 0 ? [] : [`The new image is built without ${formatList(lostPackages)}.`]),
    'A node that does not work again goes back to its earlier image, with its data.',
    recipe.upgrade === undefined
      ? 'That fails if the new build has converted the data, as another release can.'
      : `A member of ${recipe.info.title} with another schema or API serves no requests until all have it, so such a build cannot be rolled out.`,
    ...(pausingPrimaries.length === 0
      ? []
      : [`Writes stop while ${formatList([...new Set(pausingPrimaries)])} restarts.`]),
  ].join(' ');
}

/** Returns the lab's layer with the requested changes. What the user does not name stays, and is read again. */
function readRequestedLayer(current: LabLayer, folder: string, packages: string): LabLayer {
  if (folder === '' && packages === '')
    throw new LabError('input/invalid', 'It is not clear what to upgrade to.', {
      field: 'settings.layer',
      fix: '`--set layer=./FOLDER`, or `--set packages=NAME,./FILE.deb`',
    });
  try {
    return readLayer(
      pickLayer({
        packages: packages === '' ? current.packages : splitPackagesSetting(packages),
        layer: folder === noLayerValue ? undefined : folder || current.layer,
      }),
    );
  } catch (error) {
    const keptKey = folder === '' ? 'layer' : packages === '' ? 'packages' : null;
    if (!(error instanceof LabError) || error.field?.split('.')[0] !== keptKey) throw error;
    throw new LabError(error.code, error.message, {
      cause: error,
      fix: `The lab has it, and the new image is built from its files. Put them back, or add \`--set ${keptKey}=${noLayerValue}\`.`,
    });
  }
}

/** Returns the containers of the requested members that lack the layer. @throws LabError 'input/*' */
function selectContainers(
  { request, resources }: LabWithRecipe,
  node: string | undefined,
  layer: LabLayer,
): readonly FoundNode[] {
  const refuse = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });
  const requested = resources.nodes.filter((container) => (node ?? container.node) === container.node);
  if (node !== undefined && requested.length === 0) throw createNoSuchNodeError(request.name, node, resources.nodes);
  const members = requested.filter(({ labels }) => getAuxiliaryRole(labels) === null);
  if (members.length === 0) throw refuse('Only members get a layer.', 'The other nodes keep their images.');
  const outdated = members.filter(({ labels }) => readLabelledLayer(labels).layerVersion !== layer.layerVersion);
  if (outdated.length === 0)
    throw refuse(
      `${node === undefined ? 'All nodes already have' : `${node} already has`} this layer.`,
      'Change its files first.',
    );
  for (const container of outdated) {
    if (isNodeDisconnected(container)) throw refuse(`${container.node} is disconnected.`, 'Reconnect it first.');
    if (!hasServerBase(container.labels))
      throw refuse(`${container.node} has the image of an earlier version of Quorate.`, 'Deploy a new lab.');
  }
  return outdated;
}
