import { nodeLimits, type LabRequest } from '../../../../shared/model/request.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { Found } from '../../../engines/found.ts';
import type { NodeSpec } from '../../../engines/specs.ts';
import { label } from '../../../engines/labels.ts';
import type { Step } from '../../steps/step.ts';
import type { Images } from '../../../engines/images/images.ts';
import { prepareImage } from '../../../engines/images/prepare-image.ts';
import type { Subnets } from '../../../engines/subnets.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { Inventory } from '../lab-inventory.ts';
import { emptyLab } from '../read-lab.ts';
import type { LabImages, NodeImage } from '../node-images.ts';

/**
 * Recreates containers whose data still exists in volumes. They can be missing because an upgrade was interrupted
 * between removing a container and creating the next one, or because a user removed them.
 */
export interface Remains {
  readonly recipe: Pick<Recipe, 'deploy' | 'upgrade'>;
  readonly request: LabRequest;
  readonly subnets: Subnets;
  readonly found: Found;
  /** Names of the lab's volumes. */
  readonly volumes: readonly string[];
  readonly images: LabImages;
  /** Nodes that are members of the cluster, empty if there is none; null if no node responds. */
  readonly members: readonly string[] | null;
}

/** The same before any node was asked for the members. */
type EarlyRemains = Omit<Remains, 'members'> & Partial<Pick<Remains, 'members'>>;

/** A container that never ran, and its specification. */
interface NewNode {
  readonly node: string;
  readonly spec: NodeSpec;
  readonly id: string;
}

/**
 * The containers to create, which use the existing data:
 * - Not those of nodes that the cluster no longer lists: their removal was interrupted before it deleted the data.
 * - If no node responds, the members are unknown. Then only the containers of an interrupted upgrade are created.
 * - If no container has ever run, an earlier recreation was interrupted. Then all missing containers are created.
 */
export function missingNodes(remains: EarlyRemains): readonly NodeSpec[] {
  const { request, found, volumes, images, members } = remains;
  const existing = new Set(found.nodes.map(({ node }) => node));
  const hasRun = found.nodes.some(({ state }) => state !== 'created');
  if (hasRun && members === null && images.upgraded.length === 0) return [];
  const specs = possibleNodes(remains);
  const isMember = (node: string) => !hasRun || (members ?? []).length === 0 || members?.includes(node) === true;
  const withData = specs.filter(
    ({ node, volumes: own = [] }) =>
      !existing.has(node) && own.some(({ name }) => volumes.includes(name)) && isMember(node),
  );
  if (withData.length === 0) return [];
  // As soon as one has run, a deploy creates no others (`requestedNodes`). So if none has run, create them now.
  const others = hasRun ? [] : specs.slice(0, request.nodes).filter(({ node }) => !existing.has(node));
  return [...new Set([...others, ...withData])];
}

/** Every node that a lab could have. Labels and volumes tell which of them this lab has. */
function possibleNodes({ recipe, request, subnets, images }: EarlyRemains): readonly NodeSpec[] {
  const plan = recipe.deploy({
    ...emptyLab,
    request: { ...request, nodes: Math.max(request.nodes, nodeLimits.usual) },
    subnets,
    image: images.usual.tag,
  });
  const specs = plan.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  // The label contains the original request, not the one with the most nodes.
  const original = JSON.stringify(request);
  return specs.map((spec) => withExistingData({ ...spec, labels: { ...spec.labels, [label.spec]: original } }));
}

/** A container that uses the volumes of an earlier one. Its label says so. */
const withExistingData = (spec: NodeSpec): NodeSpec => ({
  ...spec,
  takesOver: true,
  labels: { ...spec.labels, [label.again]: 'yes' },
});

/**
 * Existing containers of the usual version that never ran. They need to be replaced if the next version has used their
 * data.
 */
function unstartedNodes(remains: EarlyRemains): readonly NewNode[] {
  const { found, images } = remains;
  const nodes = found.nodes.filter(({ node, state }) => state === 'created' && !images.upgraded.includes(node));
  if (images.next === null || nodes.length === 0) return [];
  const specs = possibleNodes(remains);
  return nodes.flatMap(({ node, id }) =>
    specs.filter((spec) => spec.node === node).map((spec) => ({ node, spec, id })),
  );
}

/** Containers that an interrupted recreation has created, but not started. */
const recreatedNodes = ({ found }: EarlyRemains) =>
  found.nodes.filter(({ state, labels }) => state === 'created' && labels[label.again] !== undefined);

/** Whether {@link recreateNodes} could have something to do. Answers without asking a node. */
export const needsRecreation = (remains: EarlyRemains): boolean =>
  missingNodes(remains).length + unstartedNodes(remains).length + recreatedNodes(remains).length > 0;

/**
 * Creates and starts the missing containers, so that the nodes can say what their data contains. If this fails before
 * the first one is started, it removes the containers it has created, because their version could be older than their
 * data.
 */
export async function recreateNodes(
  { engine, images }: { readonly engine: Engine; readonly images: Pick<Images, 'ensure'> },
  remains: Remains,
): Promise<void> {
  const missing = missingNodes(remains);
  const unstarted = unstartedNodes(remains);
  const toStart = new Set(recreatedNodes(remains).map(({ id }) => id));
  if (missing.length + unstarted.length + toStart.size === 0) return;
  const { signal } = new AbortController();
  let created: readonly NewNode[] = [];
  const create = async ({ folder, tag }: NodeImage, specs: readonly NodeSpec[]) => {
    if (specs.length === 0) return;
    await prepareImage({ engine, images }, { image: folder, vm: specs[0]?.vm }, () => undefined, signal);
    const creations = specs.map(async (spec) => {
      const id = await engine.nodes.create({ ...spec, image: tag }, signal);
      created = [...created, { node: spec.node, spec, id }];
    });
    const failed = (await Promise.allSettled(creations)).find((one) => one.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  };
  const remove = async (nodes: readonly NewNode[]) => {
    await Promise.all(nodes.map(({ id }) => engine.nodes.remove(id, { keepVolumes: true })));
    created = created.filter((one) => !nodes.includes(one));
    for (const { id } of nodes) toStart.delete(id);
  };
  const { usual, next } = remains.images;
  try {
    // Create all before starting one: once a container has run, the missing ones count as removed.
    await create(usual, missing);
    const newer = next === null ? [] : await withNewerData(engine, remains, [...unstarted, ...created]);
    if (next !== null && newer.length > 0) {
      await remove(newer);
      await create(
        next,
        newer.map(({ spec }) => spec),
      );
    }
  } catch (error) {
    // Report the original error. The next attempt finds containers that could not be removed.
    await remove(created).catch(() => undefined);
    throw error;
  }
  await Promise.all([...toStart, ...created.map(({ id }) => id)].map((id) => engine.nodes.start(id)));
}

/**
 * The containers that need the product's next version, because it has used their data and the older version might not
 * be able to read it. Files can be read before a container is started. If all other nodes have the next version, the
 * last one needs it, too: its upgrade was interrupted.
 */
async function withNewerData(
  engine: Pick<Engine, 'copyFrom'>,
  { recipe, found, images }: Pick<Remains, 'recipe' | 'found' | 'images'>,
  nodes: readonly NewNode[],
): Promise<readonly NewNode[]> {
  const trace = recipe.upgrade?.trace;
  // The version of a node that never ran is known only from its data, if that tells.
  const isKnown = ({ node }: { readonly node: string }) =>
    trace === undefined || !nodes.some((one) => one.node === node);
  const known = new Set(found.nodes.filter(isKnown).map(({ node }) => node));
  const newer = new Set(images.upgraded);
  const read = async ({ node, id }: NewNode) => {
    const content = trace === undefined ? null : await engine.copyFrom(id, trace.file);
    if (trace === undefined || content === null) return;
    known.add(node);
    if (Buffer.from(content).includes(trace.text)) newer.add(node);
  };
  await Promise.all(nodes.map(read));
  return nodes.filter(({ node }) => {
    const others = [...known].filter((other) => other !== node);
    return newer.has(node) || (others.length > 0 && others.every((other) => newer.has(other)));
  });
}

/**
 * Changes the plan of a deploy so that new containers use the volumes that already exist, instead of creating empty
 * ones.
 * @param reused names of volumes that earlier plans of the same run have reused; this one adds its own. After a failed
 *   attempt, the containers of these volumes can exist, but a retry must still not empty them
 */
export function reuseVolumes(
  steps: readonly Step[],
  { found, volumes }: Pick<Inventory, 'found' | 'volumes'>,
  reused: Set<string>,
): readonly Step[] {
  const existing = new Set(found.nodes.map(({ node }) => node));
  const reuse = (spec: NodeSpec): NodeSpec => {
    const own = (spec.volumes ?? []).map(({ name }) => name);
    if (!existing.has(spec.node)) for (const name of own) if (volumes.includes(name)) reused.add(name);
    return own.some((name) => reused.has(name)) ? withExistingData(spec) : spec;
  };
  return steps.map((step) => (step.kind === 'nodes' ? { ...step, nodes: step.nodes.map(reuse) } : step));
}
