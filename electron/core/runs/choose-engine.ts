import { LabError } from '../../../shared/errors.ts';
import { openNetworkKey, opensNetwork } from '../../../shared/model/open-network.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { Engine, Engines } from '../../engines/engine.ts';
import {
  findUnsupportedFeature,
  createUnsupportedError,
  listNodeAbilities,
} from '../../engines/unsupported-features.ts';
import type { EngineAbility, UnsupportedFeature } from '../../engines/specs.ts';
import { isContainerEngine } from '../../engines/traits.ts';
import type { Step } from '../steps/step.ts';

/** What decides whether an engine can run a lab that is yet to be deployed. */
export interface PlannedLab {
  readonly request: LabRequest;
  /** Whether the deploy joins the nodes into a cluster, in which case they must be able to reach each other. */
  readonly formsCluster: boolean;
  planDeploySteps(): Promise<readonly Step[]>;
}

/**
 * Chooses the engine for a new lab: the engine that the request names, otherwise the default engine. An *obstacle* is a
 * feature that the deploy needs and the engine does not support, as `quorate doctor` reports it. If the default engine
 * has an obstacle, the first other local container engine without one is chosen, e.g. Docker instead of Podman.
 * @throws LabError 'engine/refused', with the fix, if an obstacle remains; 'input/*' | 'engine/*'
 */
export async function chooseEngine(engines: Engines, lab: PlannedLab): Promise<Engine> {
  const { on: requestedTarget, vm: wantsVirtualMachines } = lab.request;
  const engine = await engines.getByTarget(requestedTarget);
  if (!isContainerEngine(engine.traits)) await refuseSharedVolumes(lab);
  refuseUnopenableNetwork(engine, lab.request);
  if (wantsVirtualMachines) await engine.nodes.checkVmSupport?.();
  const obstacle = await findCurrentObstacle(engines, engine, lab);
  if (obstacle === undefined) return engine;
  // An engine that the user has named is never replaced.
  if (requestedTarget !== undefined) throw createUnsupportedError(obstacle);
  const { respondingEngines, dockerFix } = await engines.findAlternatives();
  for (const otherEngine of respondingEngines)
    if ((await findCurrentObstacle(engines, otherEngine, lab)) === undefined) return otherEngine;
  // No engine will do. If the default is Podman, and Docker is installed but unusable, `dockerFix` says how to make
  // Docker usable.
  const refusal = createUnsupportedError(obstacle);
  if (dockerFix === null) throw refusal;
  const fix =
    refusal.fix === undefined
      ? `To use Docker instead: ${dockerFix}`
      : `${refusal.fix}, or to use Docker instead: ${dockerFix}`;
  throw new LabError(refusal.code, refusal.message, { fix });
}

/**
 * Refuses a lab whose nodes share a volume, for an engine whose nodes may not have a kernel in common.
 * @throws LabError 'engine/refused'
 */
async function refuseSharedVolumes(lab: PlannedLab): Promise<void> {
  const nodes = (await lab.planDeploySteps()).flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  const folder = nodes.find(({ sharedVolume }) => sharedVolume !== undefined)?.sharedVolume?.path;
  if (folder === undefined) return;
  throw new LabError(
    'engine/refused',
    `With these settings, the nodes share the folder ${folder}. Virtual machines and the hosts of a cluster cannot share its locks. Nothing was created.`,
    { field: 'on', fix: 'Deploy the lab in containers, on Docker or Podman.' },
  );
}

/** Only container engines route a lab's network to the outside. The others connect the nodes to a plain switch. */
function refuseUnopenableNetwork({ traits }: Engine, request: LabRequest): void {
  if (!opensNetwork(request) || isContainerEngine(traits)) return;
  const nodes = traits.kind === 'vm' ? 'Virtual machines on this computer' : 'Nodes on an Incus cluster';
  throw new LabError('engine/refused', `${nodes} have no route to the outside, so their network cannot be opened.`, {
    field: `settings.${openNetworkKey}`,
    fix: 'Deploy the lab on Docker or Podman, or leave its network closed.',
  });
}

/**
 * Like `findObstacle`, but first repeats the health check or the preflight check if the engine is Podman or the cached
 * result shows an obstacle.
 * The cached result can be stale: while the app stays open, the user may apply a fix, or Docker may start and
 * change the packet filter that Podman depends on.
 */
async function findCurrentObstacle(
  engines: Engines,
  engine: Engine,
  lab: PlannedLab,
): Promise<UnsupportedFeature | undefined> {
  const cachedObstacle = await findObstacle(engines, engine, lab);
  if (cachedObstacle === undefined && engine.traits.kind !== 'podman') return undefined;
  await (cachedObstacle?.isFromPreflight ? engine.preflight?.repeat() : engine.health());
  return findObstacle(engines, engine, lab);
}

/**
 * Returns the unsupported feature, according to the last health check, that would make this deploy fail on the engine,
 * or undefined if there is none.
 */
async function findObstacle(
  engines: Engines,
  engine: Engine,
  lab: PlannedLab,
): Promise<UnsupportedFeature | undefined> {
  // Engines that do not run containers get their images from the default container engine, so that one must be able to
  // download.
  const imageBuilder = isContainerEngine(engine.traits) ? engine : await engines.getByTarget();
  const downloadObstacle = findDownloadObstacle(imageBuilder);
  const supportsEverything = downloadObstacle === undefined && (engine.traits.unsupportedFeatures ?? []).length === 0;
  if (supportsEverything) return undefined;
  const steps = await lab.planDeploySteps();
  const obstacle = findUnsupportedFeature(engine, listRequiredAbilities(steps, lab));
  if (obstacle !== undefined) return obstacle;
  if (downloadObstacle === undefined) return undefined;
  // Being unable to download matters only if an image still has to be built.
  return (await needsImageBuild(steps, engine, imageBuilder)) ? downloadObstacle : undefined;
}

/** Whether the steps need an image that neither the lab's engine nor the engine that builds images has yet. */
async function needsImageBuild(steps: readonly Step[], engine: Engine, imageBuilder: Engine): Promise<boolean> {
  for (const step of steps)
    if (
      step.kind === 'image' &&
      !(await imageBuilder.images.exists(step.tag)) &&
      !(await engine.images.exists(step.tag))
    )
      return true;
  return false;
}

/**
 * Returns the reason why the engine that builds images cannot download, if any. An unreachable engine is not an
 * obstacle, because a lab whose image already exists can run without it.
 */
function findDownloadObstacle(imageBuilder: Engine): UnsupportedFeature | undefined {
  try {
    return findUnsupportedFeature(imageBuilder, ['downloads']);
  } catch (error) {
    if (error instanceof LabError && error.code.startsWith('engine/')) return undefined;
    throw error;
  }
}

/** Lists the abilities that an engine needs for these steps, apart from building images. */
function listRequiredAbilities(
  steps: readonly Step[],
  { request, formsCluster }: PlannedLab,
): readonly EngineAbility[] {
  const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  const networks = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  // The networks over which two or more nodes of a cluster must reach each other.
  const sharedNetworks = networks.filter(
    ({ name }) =>
      formsCluster && nodes.filter((node) => node.networks.some((network) => network.name === name)).length > 1,
  );
  return [
    'networks',
    ...nodes.flatMap(listNodeAbilities),
    ...(opensNetwork(request) ? (['downloads'] as const) : []),
    ...sharedNetworks.map(({ internal }): EngineAbility => (internal ? 'internal-traffic' : 'traffic')),
  ];
}
