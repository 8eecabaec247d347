import { LabError, type ErrorCode } from '../../../shared/errors.ts';
import type { PreflightResult } from '../../../shared/model/engine.ts';
import type { Engine } from '../../engines/engine.ts';
import { sidecarImageName, type Images } from '../../engines/images/images.ts';
import { runPreflight } from '../../engines/images/run-preflight.ts';
import { lacksLinkChecks } from '../../engines/preflight.ts';
import {
  assertEngineSupports,
  createUnsupportedError,
  findUnsupportedFeature,
  listNodeAbilities,
} from '../../engines/unsupported-features.ts';
import type { Step, StepTaskContext } from '../steps/step.ts';

interface PreflightStepDeps {
  readonly engine: Engine;
  readonly images: Pick<Images, 'ensure' | 'tag'>;
}

/** How long a deploy waits for the sidecar image, before it goes on without trying link faults. */
const sidecarBuildTimeoutMs = 180_000;

/**
 * Adds the engine's preflight check to the steps of a deploy, if it is due or has failed. It follows the image, which
 * it needs, and precedes everything that belongs to the lab.
 */
export async function withPreflightStep(deps: PreflightStepDeps, steps: readonly Step[]): Promise<readonly Step[]> {
  const { engine } = deps;
  const result = engine.preflight?.getResult();
  if (result === undefined) return steps;
  const required = listRequiredAbilities(steps);
  // A deploy that has its images needs no network, and must not wait for one because of this check.
  const buildsSidecarImage = (result === null || lacksLinkChecks(result)) && (await hasMissingImage(engine, steps));
  const hasFailed = findUnsupportedFeature(engine, required)?.isFromPreflight === true;
  if (result !== null && !buildsSidecarImage && !hasFailed) return steps;
  const run = async (task: StepTaskContext) => {
    if (buildsSidecarImage) await tryBuildingSidecarImage(deps, task);
    task.note('');
    const newResult = await runPreflight(deps, task.signal);
    assertEngineSupports(engine, required);
    task.note(summarise(newResult, engine));
  };
  const index = steps.findIndex(({ kind }) => kind !== 'image');
  const title = 'Test the engine';
  return steps.toSpliced(index, 0, { kind: 'work', id: 'preflight', title, timeout: 900_000, commandLines: [], run });
}

/** The failures that an engine can cause by losing a feature. */
const suspiciousCodes: readonly ErrorCode[] = [
  'command/failed',
  'command/timeout',
  'step/timeout',
  'node/not-running',
  'engine/refused',
];

/**
 * Repeats the preflight check after a deploy has failed, since an engine can lose a feature without a change of its
 * version, e.g. a kernel module at a reboot. Returns the refusal if the lab needs such a feature, or else null.
 */
export async function findEngineCause(
  engine: Engine,
  steps: readonly Step[],
  error: LabError,
): Promise<LabError | null> {
  const required = listRequiredAbilities(steps);
  try {
    if (!suspiciousCodes.includes(error.code) || findUnsupportedFeature(engine, required) !== undefined) return null;
    await engine.preflight?.repeat();
    const feature = findUnsupportedFeature(engine, required);
    if (feature === undefined) return null;
    return createUnsupportedError({ ...feature, detail: [feature.detail, error.message].filter(Boolean).join('\n') });
  } catch (thrown) {
    // If the engine is gone, the step's own error is the better one.
    if (thrown instanceof LabError) return null;
    throw thrown;
  }
}

const listRequiredAbilities = (steps: readonly Step[]) =>
  steps.flatMap((step) => (step.kind === 'nodes' ? step.nodes.flatMap(listNodeAbilities) : []));

async function hasMissingImage(engine: Engine, steps: readonly Step[]): Promise<boolean> {
  const tags = steps.flatMap((step) => (step.kind === 'image' ? [step.tag] : []));
  return (await Promise.all(tags.map((tag) => engine.images.exists(tag)))).includes(false);
}

/** A failure only means that link faults are not tried now. The first link fault builds again, and reports it. */
async function tryBuildingSidecarImage({ engine, images }: PreflightStepDeps, task: StepTaskContext): Promise<void> {
  const signal = AbortSignal.any([task.signal, AbortSignal.timeout(sidecarBuildTimeoutMs)]);
  await images.ensure(sidecarImageName, task.note, signal, engine).catch((error: unknown) => {
    if (!(error instanceof LabError) || task.signal.aborted) throw error;
  });
}

function summarise(result: PreflightResult | null, { traits }: Engine): string {
  if (result === null) return 'not tested';
  if (result.whyNotRun !== undefined) return `not tested: ${result.whyNotRun}`;
  if (result.checks.some(({ works }) => !works)) {
    const limits = (traits.unsupportedFeatures ?? []).map(({ message }) => message);
    return ['This lab can run.', ...limits].join(' ');
  }
  return lacksLinkChecks(result) ? 'signals and the tun device work' : 'signals, the tun device and link faults work';
}
