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
 */
export interface LabRemains {
  readonly recipe: Pick<Recipe, 'planDeploy' | 'upgrade'>;
  readonly request: LabRequest;
  readonly subnets: LabSubnets;
  readonly nodesAndNetworks: FoundResources;
  /** The names of the lab's volumes. */
  readonly volumes: readonly string[];
  readonly images: LabImages;
  /** The nodes that are members of the cluster. Empty if there is no cluster; null if no node responds. */
  readonly members: readonly string[] | null;
}

/**
 * `LabRemains` in which `members` may be missing, because no node has been queried yet. Every node then counts as a
 * member, so the result is the most that may have to be recreated.
 */
type UnqueriedRemains = Omit<LabRemains, 'members'> & Partial<Pick<LabRemains, 'members'>>;

/** A container that has never run (state `created`), and its specification. */
interface UnstartedContainer {
  readonly node: string;
  readonly spec: NodeSpec;
  readonly id: string;
}

/**
 * Lists the containers to create: those of missing members whose volumes still exist. If there are any, and no
 * container of the lab has run yet, the deploy's other missing nodes are listed too.
 */
export function listNodesToRecreate(remains: UnqueriedRemains): readonly NodeSpec[] {
  const { request, nodesAndNetworks, volumes, images, members } = remains;
  const existingNodes = new Set(nodesAndNetworks.nodes.map(({ node }) => node));
  const hasAnyNodeRun = nodesAndNetworks.nodes.some(({ state }) => state !== 'created');
  const isUpgrading = images.upgradedNodes.length > 0;
  const isMembershipUnknown = hasAnyNodeRun && members === null;
  // If no node can say who the members are, a missing node may have been removed on purpose, so none is recreated.
  // During an upgrade, however, it was probably being replaced.
  if (isMembershipUnknown && !isUpgrading) return [];
  const specs = listPossibleSpecs(remains);
  const hasMemberList = hasAnyNodeRun && (members ?? []).length > 0;
  // A node that the cluster does not list was being removed, and only its volumes are left. Without a list of members,
  // every node counts as one.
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
 * Lists the specification of every node that the lab could have. To include nodes that were added after the deploy, it
 * plans the deploy of a lab of the usual maximum size.
 */
function listPossibleSpecs({ recipe, request, subnets, images }: UnqueriedRemains): readonly NodeSpec[] {
  const plan = recipe.planDeploy({
    ...emptyLab,
    request: { ...request, nodes: Math.max(request.nodes, nodeLimits.usualMax) },
    subnets,
    image: images.defaultImage.tag,
  });
  const specs = plan.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  // The label must contain the original request, not the one above, whose number of nodes was raised.
  const originalRequestJson = JSON.stringify(request);
  return specs.map((spec) =>
    withExistingData({ ...spec, labels: { ...spec.labels, [labelKeys.request]: originalRequestJson } }),
  );
}

/** Marks a container, also in its labels, as one that reuses the volumes of an earlier container. */
const withExistingData = (spec: NodeSpec): NodeSpec => ({
  ...spec,
  takesOver: true,
  labels: { ...spec.labels, [labelKeys.recreated]: 'yes' },
});

/**
 * Lists the containers that were created from the default image, but never started. They are candidates for step 2 of
 * {@link recreateNodes}, so the list is empty for a recipe without an upgrade.
 */
function listUnstartedDefaultContainers(remains: UnqueriedRemains): readonly UnstartedContainer[] {
  const { nodesAndNetworks, images } = remains;
  const nodes = nodesAndNetworks.nodes.filter(
    ({ node, state }) => state === 'created' && !images.upgradedNodes.includes(node),
  );
  if (images.upgradeImage === null || nodes.length === 0) return [];
  const specs = listPossibleSpecs(remains);
  return nodes.flatMap(({ node, id }) =>
    specs.filter((spec) => spec.node === node).map((spec) => ({ node, spec, id })),
  );
}

/** Lists the containers that an interrupted recreation has created but not started. */
const listRecreatedContainers = ({ nodesAndNetworks }: UnqueriedRemains) =>
  nodesAndNetworks.nodes.filter(
    ({ state, labels }) => state === 'created' && labels[labelKeys.recreated] !== undefined,
  );

/** Whether {@link recreateNodes} might have something to do. Queries no node. */
export const needsRecreation = (remains: UnqueriedRemains): boolean =>
  listNodesToRecreate(remains).length +
    listUnstartedDefaultContainers(remains).length +
    listRecreatedContainers(remains).length >
  0;

/**
 * Creates and starts the missing containers, so that the nodes can report what their data contains. The steps:
 * 1. Create the missing containers from the default image, which the lab was deployed with.
 * 2. Replace the containers whose data the upgraded version has used with containers of the upgrade image.
 * 3. Start all new containers, including those of an interrupted recreation.
 *
 * If step 1 or 2 fails, the created containers are removed again, because their version could be older than their data.
 */
export async function recreateNodes(
  { engine, images }: { readonly engine: Engine; readonly images: Pick<Images, 'ensure'> },
  remains: LabRemains,
): Promise<void> {
  const missingSpecs = listNodesToRecreate(remains);
  const unstartedContainers = listUnstartedDefaultContainers(remains);
  const idsToStart = new Set(listRecreatedContainers(remains).map(({ id }) => id));
  if (missingSpecs.length + unstartedContainers.length + idsToStart.size === 0) return;
  const { signal: neverAborted } = new AbortController();
  // The containers that this call has created, and not removed again. They are started at the end, together with
  // `idsToStart`, which are those of an interrupted recreation.
  let createdContainers: readonly UnstartedContainer[] = [];
  const createContainers = async ({ folder, tag }: NodeImage, specs: readonly NodeSpec[]) => {
    if (specs.length === 0) return;
    await prepareImage({ engine, images }, { image: folder, vm: specs[0]?.vm }, () => undefined, neverAborted);
    const creations = specs.map(async (spec) => {
      const id = await engine.nodes.create({ ...spec, image: tag }, neverAborted);
      createdContainers = [...createdContainers, { node: spec.node, spec, id }];
    });
    // Wait for all creations even if one fails, so that the cleanup knows every container.
    const failedCreation = (await Promise.allSettled(creations)).find((result) => result.status === 'rejected');
    if (failedCreation !== undefined) throw failedCreation.reason;
  };
  const removeContainers = async (nodes: readonly UnstartedContainer[]) => {
    await Promise.all(nodes.map(({ id }) => engine.nodes.remove(id, { keepVolumes: true })));
    createdContainers = createdContainers.filter((created) => !nodes.includes(created));
    for (const { id } of nodes) idsToStart.delete(id);
  };
  const { defaultImage, upgradeImage } = remains.images;
  try {
    // Create all containers before starting any: once one has run, missing ones count as deliberately removed.
    await createContainers(defaultImage, missingSpecs);
    // Whether a node needs the upgrade image can only be read from its container. Replace those that do.
    const outdatedContainers =
      upgradeImage === null
        ? []
        : await findContainersWithUpgradedData(engine, remains, [...unstartedContainers, ...createdContainers]);
    if (upgradeImage !== null && outdatedContainers.length > 0) {
      await removeContainers(outdatedContainers);
      await createContainers(
        upgradeImage,
        outdatedContainers.map(({ spec }) => spec),
      );
    }
  } catch (error) {
    // Report the original error. The next attempt will find any containers that could not be removed.
    await removeContainers(createdContainers).catch(() => undefined);
    throw error;
  }
  await Promise.all([...idsToStart, ...createdContainers.map(({ id }) => id)].map((id) => engine.nodes.start(id)));
}

/**
 * Finds the candidates whose data the upgraded version has used, so that the older version might not be able to read
 * it. Either of two signs is enough:
 * - The recipe names a *marker*, a text that the upgraded version writes into a certain file, and the candidate has it.
 * - All other nodes whose version is known are upgraded. So this node was the last one, and its upgrade was
 *   interrupted.
 * @param candidates containers of the default image that have never run
 */
async function findContainersWithUpgradedData(
  engine: Pick<Engine, 'copyFrom'>,
  { recipe, nodesAndNetworks, images }: Pick<LabRemains, 'recipe' | 'nodesAndNetworks' | 'images'>,
  candidates: readonly UnstartedContainer[],
): Promise<readonly UnstartedContainer[]> {
  const marker = recipe.upgrade?.usageMarker;
  // An existing node has the version of its image. A candidate's image says nothing about its data, so if the recipe
  // has a marker, a candidate's version is only known once its marker file has been read.
  const isJudgedByMarker = (node: string) =>
    marker !== undefined && candidates.some((candidate) => candidate.node === node);
  const existingNodes = nodesAndNetworks.nodes.map(({ node }) => node);
  const nodesWithKnownVersion = new Set(existingNodes.filter((node) => !isJudgedByMarker(node)));
  const upgradedNodes = new Set(images.upgradedNodes);
  const readMarker = async ({ node, id }: UnstartedContainer) => {
    if (marker === undefined) return;
    const content = await engine.copyFrom(id, marker.file);
    if (content === null) return;
    nodesWithKnownVersion.add(node);
    if (Buffer.from(content).includes(marker.text)) upgradedNodes.add(node);
  };
  await Promise.all(candidates.map(readMarker));
  return candidates.filter(({ node }) => {
    const others = [...nodesWithKnownVersion].filter((other) => other !== node);
    const areAllOthersUpgraded = others.length > 0 && others.every((other) => upgradedNodes.has(other));
    return upgradedNodes.has(node) || areAllOthersUpgraded;
  });
}

/**
 * Changes a deploy plan so that new containers use the volumes that already exist, instead of creating empty ones.
 * @param reusedVolumes the volumes that earlier attempts of the same run have reused; this call adds its own. A retry
 *   must not empty them, even if their containers exist by then
 */
export function reuseVolumes(
  steps: readonly Step[],
  { nodesAndNetworks, volumes }: Pick<LabInventory, 'nodesAndNetworks' | 'volumes'>,
  reusedVolumes: Set<string>,
): readonly Step[] {
  const existingNodes = new Set(nodesAndNetworks.nodes.map(({ node }) => node));
  const reuse = (spec: NodeSpec): NodeSpec => {
    const volumeNames = (spec.volumes ?? []).map(({ name }) => name);
    const isNewContainer = !existingNodes.has(spec.node);
    const existingVolumes = volumeNames.filter((name) => volumes.includes(name));
    if (isNewContainer) for (const name of existingVolumes) reusedVolumes.add(name);
    return volumeNames.some((name) => reusedVolumes.has(name)) ? withExistingData(spec) : spec;
  };
  return steps.map((step) => (step.kind === 'nodes' ? { ...step, nodes: step.nodes.map(reuse) } : step));
}
