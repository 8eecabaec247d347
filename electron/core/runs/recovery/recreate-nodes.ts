import { nodeLimits, type LabRequest } from '../../../../shared/model/request.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import type { NodeSpec } from '../../../engines/specs.ts';
import { labelKeys } from '../../../engines/labels.ts';
import type { Step } from '../../steps/step.ts';
import type { Images } from '../../../engines/images/images.ts';
import { prepareImage } from '../../../engines/images/prepare-image.ts';
import type { LabSubnets } from '../../../engines/subnets.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { LabInventory } from '../lab-inventory.ts';
import { emptyLab } from '../read-lab.ts';
import type { LabImages, NodeImage } from '../node-images.ts';

/**
 * What is left of a lab whose missing containers are to be recreated from the data in their volumes. Containers can be
 * missing because an upgrade was interrupted between removing one and creating its successor, or because a user removed
 * them.
 *
 * In this file, the *usual* image or version is the one that the lab was deployed with (`images.defaultImage`), and the
 * *next* one is that of its upgrade (`images.upgradeImage`). A container in the state `created` has never run.
 */
export interface LabRemains {
  readonly recipe: Pick<Recipe, 'deploy' | 'upgrade'>;
  readonly request: LabRequest;
  readonly subnets: LabSubnets;
  readonly found: FoundResources;
  /** The names of the lab's volumes. */
  readonly volumes: readonly string[];
  readonly images: LabImages;
  /** The nodes that are members of the cluster. Empty if there is no cluster; null if no node responds. */
  readonly members: readonly string[] | null;
}

/** `LabRemains` before any node has been queried for the membership. */
type UnqueriedRemains = Omit<LabRemains, 'members'> & Partial<Pick<LabRemains, 'members'>>;

/** A container that has never run, and its specification. */
interface NewNode {
  readonly node: string;
  readonly spec: NodeSpec;
  readonly id: string;
}

/**
 * Lists the containers to create on top of the existing data:
 * - Nodes that the cluster no longer lists are left out: their removal was interrupted before it deleted the data.
 * - If no node responds, the membership is unknown, and only the containers of an interrupted upgrade are created.
 * - If no container has ever run, an earlier recreation was interrupted, and all missing containers are created.
 */
export function listNodesToRecreate(remains: UnqueriedRemains): readonly NodeSpec[] {
  const { request, found, volumes, images, members } = remains;
  const existingNodes = new Set(found.nodes.map(({ node }) => node));
  const hasAnyNodeRun = found.nodes.some(({ state }) => state !== 'created');
  const isUpgrading = images.upgradedNodes.length > 0;
  if (hasAnyNodeRun && members === null && !isUpgrading) return [];
  const specs = listPossibleNodes(remains);
  const hasMemberList = hasAnyNodeRun && (members ?? []).length > 0;
  // Without a list of members, every node counts as a member.
  const isMember = (node: string) => !hasMemberList || members?.includes(node) === true;
  const specsWithData = specs.filter(
    ({ node, volumes: nodeVolumes = [] }) =>
      !existingNodes.has(node) && nodeVolumes.some(({ name }) => volumes.includes(name)) && isMember(node),
  );
  if (specsWithData.length === 0) return [];
  // Once one container has run, a deploy assumes that missing nodes were removed on purpose, and does not create them.
  // So if none has run yet, create the nodes without data now as well.
  const specsWithoutData = hasAnyNodeRun
    ? []
    : specs.slice(0, request.nodes).filter(({ node }) => !existingNodes.has(node));
  return [...new Set([...specsWithoutData, ...specsWithData])];
}

/**
 * Lists the specification of every node that the lab could have. Labels and volumes tell which of them it really had.
 */
function listPossibleNodes({ recipe, request, subnets, images }: UnqueriedRemains): readonly NodeSpec[] {
  const plan = recipe.deploy({
    ...emptyLab,
    request: { ...request, nodes: Math.max(request.nodes, nodeLimits.usual) },
    subnets,
    image: images.defaultImage.tag,
  });
  const specs = plan.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  // The label must contain the original request, not the one above, whose number of nodes was raised.
  const originalRequestJson = JSON.stringify(request);
  return specs.map((spec) =>
    withExistingData({ ...spec, labels: { ...spec.labels, [labelKeys.spec]: originalRequestJson } }),
  );
}

/** Marks a container, also in its labels, as one that takes over the volumes of an earlier container. */
const withExistingData = (spec: NodeSpec): NodeSpec => ({
  ...spec,
  takesOver: true,
  labels: { ...spec.labels, [labelKeys.again]: 'yes' },
});

/**
 * Lists the existing containers of the usual version that have never run. They must be replaced if the next version has
 * already used their data.
 */
function listUnstartedNodes(remains: UnqueriedRemains): readonly NewNode[] {
  const { found, images } = remains;
  const nodes = found.nodes.filter(({ node, state }) => state === 'created' && !images.upgradedNodes.includes(node));
  if (images.upgradeImage === null || nodes.length === 0) return [];
  const specs = listPossibleNodes(remains);
  return nodes.flatMap(({ node, id }) =>
    specs.filter((spec) => spec.node === node).map((spec) => ({ node, spec, id })),
  );
}

/** Lists the containers that an interrupted recreation has created but not started. */
const listRecreatedNodes = ({ found }: UnqueriedRemains) =>
  found.nodes.filter(({ state, labels }) => state === 'created' && labels[labelKeys.again] !== undefined);

/** Whether {@link recreateNodes} might have something to do. Queries no node. */
export const needsRecreation = (remains: UnqueriedRemains): boolean =>
  listNodesToRecreate(remains).length + listUnstartedNodes(remains).length + listRecreatedNodes(remains).length > 0;

/**
 * Creates and starts the missing containers, so that the nodes can report what their data contains. The steps:
 * 1. Create the missing containers from the usual image, which the lab was deployed with.
 * 2. Replace the containers whose data needs the next version with containers of the upgrade's image.
 * 3. Start all new containers, including those of an interrupted recreation.
 *
 * If step 1 or 2 fails, the created containers are removed again, because their version could be older than their data.
 */
export async function recreateNodes(
  { engine, images }: { readonly engine: Engine; readonly images: Pick<Images, 'ensure'> },
  remains: LabRemains,
): Promise<void> {
  const missingSpecs = listNodesToRecreate(remains);
  const unstartedNodes = listUnstartedNodes(remains);
  const idsToStart = new Set(listRecreatedNodes(remains).map(({ id }) => id));
  if (missingSpecs.length + unstartedNodes.length + idsToStart.size === 0) return;
  const { signal } = new AbortController();
  let createdNodes: readonly NewNode[] = [];
  const createContainers = async ({ folder, tag }: NodeImage, specs: readonly NodeSpec[]) => {
    if (specs.length === 0) return;
    await prepareImage({ engine, images }, { image: folder, vm: specs[0]?.vm }, () => undefined, signal);
    const creations = specs.map(async (spec) => {
      const id = await engine.nodes.create({ ...spec, image: tag }, signal);
      createdNodes = [...createdNodes, { node: spec.node, spec, id }];
    });
    const failedCreation = (await Promise.allSettled(creations)).find((one) => one.status === 'rejected');
    if (failedCreation !== undefined) throw failedCreation.reason;
  };
  const removeContainers = async (nodes: readonly NewNode[]) => {
    await Promise.all(nodes.map(({ id }) => engine.nodes.remove(id, { keepVolumes: true })));
    createdNodes = createdNodes.filter((one) => !nodes.includes(one));
    for (const { id } of nodes) idsToStart.delete(id);
  };
  const { defaultImage: usualImage, upgradeImage: nextImage } = remains.images;
  try {
    // Create all containers before starting any: once one has run, missing ones count as deliberately removed.
    await createContainers(usualImage, missingSpecs);
    // Whether a node needs the next version can only be read from its container. Replace those that do.
    const withNewerData =
      nextImage === null ? [] : await findNodesWithNewerData(engine, remains, [...unstartedNodes, ...createdNodes]);
    if (nextImage !== null && withNewerData.length > 0) {
      await removeContainers(withNewerData);
      await createContainers(
        nextImage,
        withNewerData.map(({ spec }) => spec),
      );
    }
  } catch (error) {
    // Report the original error. The next attempt will find any containers that could not be removed.
    await removeContainers(createdNodes).catch(() => undefined);
    throw error;
  }
  await Promise.all([...idsToStart, ...createdNodes.map(({ id }) => id)].map((id) => engine.nodes.start(id)));
}

/**
 * Finds the containers that need the product's next version, because that version has used their data and the older one
 * might not be able to read it. There are two signs:
 * - The recipe's `trace` file, which can be read before a container is started, contains the text that the next version
 *   writes.
 * - All other nodes have the next version, so this node was the last one, and its upgrade was interrupted.
 */
async function findNodesWithNewerData(
  engine: Pick<Engine, 'copyFrom'>,
  { recipe, found, images }: Pick<LabRemains, 'recipe' | 'found' | 'images'>,
  nodes: readonly NewNode[],
): Promise<readonly NewNode[]> {
  const trace = recipe.upgrade?.trace;
  // If the recipe has a `trace` file, the version of each of `nodes` is unknown until `readTrace` has read that file
  // from its container. In all other cases, the container's image gives the version.
  const isVersionKnown = ({ node }: { readonly node: string }) =>
    trace === undefined || !nodes.some((one) => one.node === node);
  const withKnownVersion = new Set(found.nodes.filter(isVersionKnown).map(({ node }) => node));
  const nodesOnNextVersion = new Set(images.upgradedNodes);
  const readTrace = async ({ node, id }: NewNode) => {
    const content = trace === undefined ? null : await engine.copyFrom(id, trace.file);
    if (trace === undefined || content === null) return;
    withKnownVersion.add(node);
    if (Buffer.from(content).includes(trace.text)) nodesOnNextVersion.add(node);
  };
  await Promise.all(nodes.map(readTrace));
  return nodes.filter(({ node }) => {
    const others = [...withKnownVersion].filter((other) => other !== node);
    const areAllOthersUpgraded = others.length > 0 && others.every((other) => nodesOnNextVersion.has(other));
    return nodesOnNextVersion.has(node) || areAllOthersUpgraded;
  });
}

/**
 * Changes a deploy plan so that new containers use the volumes that already exist, instead of creating empty ones.
 * @param reused the names of the volumes that earlier plans of the same run have reused; this call adds its own. After
 *   a failed attempt the containers of these volumes may exist, but a retry must still not empty them
 */
export function reuseVolumes(
  steps: readonly Step[],
  { found, volumes }: Pick<LabInventory, 'found' | 'volumes'>,
  reused: Set<string>,
): readonly Step[] {
  const existingNodes = new Set(found.nodes.map(({ node }) => node));
  const reuse = (spec: NodeSpec): NodeSpec => {
    const volumeNames = (spec.volumes ?? []).map(({ name }) => name);
    const isNewContainer = !existingNodes.has(spec.node);
    const existingVolumes = volumeNames.filter((name) => volumes.includes(name));
    if (isNewContainer) for (const name of existingVolumes) reused.add(name);
    return volumeNames.some((name) => reused.has(name)) ? withExistingData(spec) : spec;
  };
  return steps.map((step) => (step.kind === 'nodes' ? { ...step, nodes: step.nodes.map(reuse) } : step));
}
