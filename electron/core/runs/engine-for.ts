import { LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { Engine, Engines } from '../../engines/engine.ts';
import { lackOf, refusalOf } from '../../engines/lacks.ts';
import type { Ability, Lack } from '../../engines/specs.ts';
import { runsContainers } from '../../engines/traits.ts';
import type { Step } from '../steps/step.ts';

/** What decides whether an engine can run a new lab. */
export interface NewLab {
  readonly request: LabRequest;
  /** Whether the deploy joins its nodes, so that they have to reach each other. */
  readonly forms: boolean;
  /** The steps of its deploy. */
  plan(): Promise<readonly Step[]>;
}

/**
 * The engine of a new lab: the one that the request names, otherwise the default one, or another container engine if
 * only that one can run it.
 * @throws LabError 'engine/refused' with the fix if a note of `quorate doctor` means that this deploy would fail;
 *   'input/*' | 'engine/*'
 */
export async function engineFor(engines: Engines, lab: NewLab): Promise<Engine> {
  const { on, vm } = lab.request;
  const engine = await engines.at(on);
  if (vm) await engine.nodes.checkMachines?.();
  const lack = await currentObstacle(engines, engine, lab);
  if (lack === undefined) return engine;
  const { others, dockerFix } = on === undefined ? await engines.alternatives() : { others: [], dockerFix: null };
  for (const other of others) if ((await currentObstacle(engines, other, lab)) === undefined) return other;
  const refusal = refusalOf(lack);
  if (dockerFix === null) throw refusal;
  const fix =
    refusal.fix === undefined
      ? `To use Docker instead: ${dockerFix}`
      : `${refusal.fix}, or to use Docker instead: ${dockerFix}`;
  throw new LabError(refusal.code, refusal.message, { fix });
}

/**
 * An app stays open while its user runs a fix, or while Docker starts and changes the packet filter that Podman depends
 * on.
 */
async function currentObstacle(engines: Engines, engine: Engine, lab: NewLab): Promise<Lack | undefined> {
  if (engine.traits.kind !== 'podman' && (await obstacle(engines, engine, lab)) === undefined) return undefined;
  await engine.health();
  return obstacle(engines, engine, lab);
}

/** What the last health check has found that would make this deploy fail. */
async function obstacle(engines: Engines, engine: Engine, lab: NewLab): Promise<Lack | undefined> {
  // Other engines get their images from the container engine.
  const builder = runsContainers(engine.traits) ? engine : await engines.at();
  const noDownloads = builderLack(builder);
  if (noDownloads === undefined && (engine.traits.lacks ?? []).length === 0) return undefined;
  const steps = await lab.plan();
  const lack = lackOf(engine, abilitiesFor(steps, lab.forms));
  if (lack !== undefined || noDownloads === undefined) return lack;
  for (const step of steps)
    if (step.kind === 'image' && !(await builder.images.has(step.tag)) && !(await engine.images.has(step.tag)))
      return noDownloads;
  return undefined;
}

/** A lab whose image exists also runs while no container engine responds. */
function builderLack(builder: Engine): Lack | undefined {
  try {
    return lackOf(builder, ['downloads']);
  } catch (error) {
    if (error instanceof LabError && error.code.startsWith('engine/')) return undefined;
    throw error;
  }
}

/** What these steps ask of an engine, apart from building images. */
function abilitiesFor(steps: readonly Step[], forms: boolean): readonly Ability[] {
  const nodes = steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes : []));
  const networks = steps.flatMap((step) => (step.kind === 'networks' ? step.networks : []));
  const shared = networks.filter(
    ({ name }) => forms && nodes.filter((node) => node.networks.some((one) => one.name === name)).length > 1,
  );
  return [
    'networks',
    'nodes',
    ...nodes.flatMap(({ needs }) => needs),
    ...shared.map(({ internal }): Ability => (internal ? 'internal-traffic' : 'traffic')),
  ];
}
