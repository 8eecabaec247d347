import { setMaxListeners } from 'node:events';
import type { FoundResources } from '../../engines/found-resources.ts';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { deferred } from '../../lib/deferred.ts';
import { markStarted, markEnded, type ExecutionRecord, type StepRecord } from './execution-record.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { type ExecutionContext, type ExecutionDeps } from './execution.ts';
import { createLostSecretsError, listUsedSecrets, readLabSecrets } from './lab-secrets.ts';
import { readLabelledRequest, readLabelledSecrets } from './labelled-request.ts';
import { watchForMisfit } from './misfit-watch.ts';
import { runStep } from './run-step.ts';
import { StarvationMeter } from './starvation-meter.ts';
import type { Step } from './step.ts';
import { doesCommandSucceed, undoStep } from './undo-step.ts';
import { listMissingSecrets } from '../../../shared/model/secret-markers.ts';

/**
 * Executes all steps of a run's record that are not done yet, in order. If a step fails, the record stores its error
 * and the later steps do not start. Containers and networks from an earlier attempt are found by their labels, and are
 * not created again.
 * @throws LabError of the failed step, or 'cancelled'
 */
export async function executeSteps(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  options: {
    readonly signal: AbortSignal;
    readonly onChange: () => void;
    readonly onStepEnded?: (step: StepRecord) => void;
    /** The lab's nodes and networks in the engine, if the caller has already listed them. */
    readonly knownResources?: FoundResources;
    /** The index of the first step to run. Earlier steps are left as they are, even if they have failed. */
    readonly firstStepIndex?: number;
  },
): Promise<void> {
  const pending = record.steps
    .slice(options.firstStepIndex)
    .filter(({ state }) => state !== 'done' && state !== 'skipped');
  const execution = await openExecution(record, deps, { ...options, steps: pending.map(({ step }) => step) });
  const misfitWatch = watchForMisfit(execution);
  try {
    await runPendingSteps(
      pending,
      { ...execution, signal: misfitWatch?.signal ?? execution.signal },
      options.onStepEnded,
    );
  } finally {
    misfitWatch?.close();
  }
}

async function runPendingSteps(
  pending: StepRecord[],
  cancellableExecution: ExecutionContext,
  onStepEnded: ((step: StepRecord) => void) | undefined,
): Promise<void> {
  let execution = cancellableExecution;
  for (let currentRecord = pending.shift(); currentRecord !== undefined; currentRecord = pending.shift()) {
    execution = chooseExecution(currentRecord.step, execution, cancellableExecution);
    const [nextRecord] = pending;
    if (nextRecord !== undefined && canOverlapNodeStarts(currentRecord.step, nextRecord.step)) {
      pending.shift();
      const commandSteps = [nextRecord, ...takeParallelSteps(pending)];
      await runWhileNodesStart(currentRecord, commandSteps, execution, onStepEnded);
    } else {
      const parallelSteps = [currentRecord, ...takeParallelSteps(pending)];
      await waitForAll(parallelSteps.map((step) => runAndRecordStep(step, execution, onStepEnded)));
    }
  }
}

/**
 * Chooses the context for a step, which decides whether it can be cancelled. From a step that defers cancellation up to
 * the next `wait` step, the context has a signal that never fires, so that the change is not left half done. A
 * cancellation that came before that step still takes effect.
 * @param current the context of the previous step
 * @param cancellable the context with the run's real signal
 */
function chooseExecution(step: Step, current: ExecutionContext, cancellable: ExecutionContext): ExecutionContext {
  if (step.kind === 'wait') return cancellable;
  const defersCancellation = step.kind === 'commands' && step.irreversible?.defersCancellation === true;
  return defersCancellation && !current.signal.aborted
    ? { ...cancellable, signal: new AbortController().signal }
    : current;
}

/** Whether `step` starts nodes, and `nextStep` runs its commands in each node as soon as that one is running. */
const canOverlapNodeStarts = (step: Step, nextStep: Step): boolean =>
  step.kind === 'nodes' && nextStep.kind === 'commands' && nextStep.runsAsEachNodeStarts === true;

/** Removes and returns the leading steps that run in parallel with their previous step. */
function takeParallelSteps(pending: StepRecord[]): readonly StepRecord[] {
  const firstSequential = pending.findIndex(
    ({ step }) => !(step.kind === 'commands' && step.runsWithPrevious === true),
  );
  return pending.splice(0, firstSequential === -1 ? pending.length : firstSequential);
}

/**
 * Runs a `nodes` step, which creates and starts nodes, in parallel with `commands` steps. Those begin as soon as the
 * first node is running, and each of their chains waits for its own node through `execution.pendingNodeStarts`. Returns
 * or throws only when all steps have ended.
 */
async function runWhileNodesStart(
  nodesStep: StepRecord,
  commandSteps: readonly StepRecord[],
  execution: ExecutionContext,
  onStepEnded: ((step: StepRecord) => void) | undefined,
): Promise<void> {
  const names = nodesStep.step.kind === 'nodes' ? nodesStep.step.nodes.map(({ node }) => node) : [];
  for (const name of names) execution.pendingNodeStarts.set(name, deferred());
  const starts = [...execution.pendingNodeStarts.values()];
  // Each start resolves to whether its node was started. When the `nodes` step ends, the remaining ones have failed.
  const nodesStepEnded = runAndRecordStep(nodesStep, execution, onStepEnded).finally(() =>
    starts.forEach((start) => start.resolve(false)),
  );
  // If no node starts, skip the commands. The `nodes` step reports the error.
  const firstNodeStarted = Promise.any(starts.map(({ promise }) => promise.then(throwUnlessStarted)));
  const commandStepsEnded = firstNodeStarted.then(
    () => waitForAll(commandSteps.map((step) => runAndRecordStep(step, execution, onStepEnded))),
    () => undefined,
  );
  try {
    await waitForAll([nodesStepEnded, commandStepsEnded]);
  } finally {
    execution.pendingNodeStarts.clear();
  }
}

function throwUnlessStarted(isStarted: boolean): void {
  if (!isStarted) throw new LabError('node/not-running', 'The node was not started.');
}

/**
 * Runs one step, and stores its state and any error in its record. A step whose commands were all skipped counts as
 * skipped.
 */
async function runAndRecordStep(
  stepRecord: StepRecord,
  execution: ExecutionContext,
  onStepEnded: ((step: StepRecord) => void) | undefined,
): Promise<void> {
  markStarted(stepRecord);
  stepRecord.error = null;
  stepRecord.isUndone = false;
  execution.notifyChange();
  try {
    if (execution.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    await runStep(stepRecord, execution);
    markEnded(stepRecord);
    const { commands } = stepRecord;
    const wereAllCommandsSkipped = commands.length > 0 && commands.every(({ state }) => state === 'skipped');
    if (wereAllCommandsSkipped) stepRecord.state = 'skipped';
  } catch (thrown) {
    const error = asCancelled(thrown, execution.signal);
    markEnded(stepRecord, error);
    stepRecord.error = toWireError(error);
    throw error;
  } finally {
    onStepEnded?.(stepRecord);
    execution.notifyChange();
  }
}

/**
 * Undoes the steps of a record, newest first. If the undo of one step fails, the earlier steps are still undone. It
 * stops at an irreversible step:
 * - If that step is done, it and all earlier steps stay.
 * - If it did not complete, it is undone. The earlier steps are only undone if its `noEffectCheck`, a command, proves
 *   that it has changed nothing.
 * @param scope `at once` undoes only the steps that must be undone right after a failure, without asking the user
 * @returns the steps that could not be undone, with the reason
 */
export async function undoExecution(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  onChange: () => void,
  scope: 'all' | 'at once' = 'all',
  firstStepIndex = 0,
): Promise<readonly { readonly step: string; readonly why: string }[]> {
  const hasStarted = ({ state, createdResourceNames }: StepRecord) =>
    state !== 'todo' || createdResourceNames.length > 0;
  // A run can continue with a second plan. Undoing that one leaves the steps of the first alone.
  const startedSteps = record.steps
    .slice(firstStepIndex)
    .filter((stepRecord) => !stepRecord.isFromEarlierPlan && hasStarted(stepRecord));
  const needsUndo = ({ step, isUndone }: StepRecord) => {
    // Such a step is undone in either scope, but only once.
    if (undoesImmediatelyOnFailure(step)) return !isUndone;
    return scope === 'all';
  };
  if (scope === 'at once' && !startedSteps.some(needsUndo)) return [];
  const execution = await openExecution(record, deps, { signal: new AbortController().signal, onChange });
  const failures: { step: string; why: string }[] = [];
  for (const stepRecord of startedSteps.toReversed()) {
    const irreversible = stepRecord.step.kind === 'commands' ? stepRecord.step.irreversible : undefined;
    const isReconnect = stepRecord.step.kind === 'node' && stepRecord.step.action === 'reconnect';
    // A completed reconnect is irreversible too, because clients may have reached the node since.
    if ((irreversible !== undefined || isReconnect) && stepRecord.state === 'done') break;
    let isStillMember = false;
    try {
      if (needsUndo(stepRecord) && (await undoStep(stepRecord, execution))) {
        stepRecord.isUndone = true;
        // A failed step stays marked as failed, so that users can see what went wrong.
        if (stepRecord.state !== 'failed') stepRecord.state = 'undone';
      }
    } catch (thrown) {
      failures.push({ step: stepRecord.step.id, why: record.secrets.mask(toWireError(thrown).message) });
      isStillMember = stepRecord.step.kind === 'commands' && stepRecord.step.undoGuard !== undefined;
    }
    onChange();
    // A node that could not leave keeps its container, so that `quorate finish` can complete its join.
    if (isStillMember) break;
    if (irreversible !== undefined && !(await doesCommandSucceed(irreversible.noEffectCheck, execution))) break;
  }
  return failures;
}

/** Whether a step is undone right after a failure, without asking the user. */
const undoesImmediatelyOnFailure = (step: Step) =>
  (step.kind === 'commands' && step.undoesWithoutAsking === true) || (step.kind === 'node' && step.undo !== undefined);

/**
 * Builds the context that all steps share, from the lab's current nodes and networks.
 * @throws LabError 'engine/unreachable'; 'source/unreadable' if a secret that `steps` need is lost
 */
async function openExecution(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  options: {
    readonly signal: AbortSignal;
    readonly onChange: () => void;
    readonly knownResources?: FoundResources;
    readonly steps?: readonly Step[];
  },
): Promise<ExecutionContext> {
  const resources = options.knownResources ?? (await deps.engine.list(record.lab));
  if (resources.listingErrors.length > 0) {
    throw new LabError('engine/unreachable', 'The engine of this lab does not respond.', {
      detail: resources.listingErrors.join('\n'),
    });
  }
  await loadLabSecrets(record, deps, resources, options.steps ?? []);
  // The calls for all nodes listen to this signal, and Node.js warns about more than ten listeners.
  setMaxListeners(Infinity, options.signal);
  const engineIdsByNode = new Map(resources.nodes.map((node) => [node.node, node.id]));
  return {
    ...deps,
    lab: record.lab,
    record,
    signal: options.signal,
    notifyChange: options.onChange,
    engineIdsByNode,
    starvation: new StarvationMeter(deps.engine, () => [...engineIdsByNode.values()]),
    networkNames: new Set(resources.networks.map((network) => network.name)),
    runningNodes: new Set(resources.nodes.filter((node) => node.state === 'running').map((node) => node.node)),
    pendingNodeStarts: new Map(),
  };
}

/** Reads the lab's secrets before any step can remove a node that has them, and refuses steps that need a lost one. */
async function loadLabSecrets(
  record: ExecutionRecord,
  { engine }: ExecutionDeps,
  resources: FoundResources,
  steps: readonly Step[],
): Promise<void> {
  const objects = [...resources.nodes, ...resources.networks];
  const listMissing = () => listMissingSecrets(readLabelledRequest(objects), record.labSecrets);
  record.addLabSecrets(readLabelledSecrets(objects));
  const mayUseSecrets = steps.some(({ kind }) => kind === 'commands' || kind === 'procedure' || kind === 'nodes');
  if (!mayUseSecrets || listMissing().length === 0) return;
  record.addLabSecrets(await readLabSecrets(engine, resources));
  const lostNames = listUsedSecrets(steps).filter((name) => listMissing().includes(name));
  if (lostNames.length > 0) throw createLostSecretsError(record.lab, lostNames, resources.nodes.length > 0);
}

/** Once the run is cancelled, every error is reported as 'cancelled', unless a misfit has ended it. */
function asCancelled(thrown: unknown, signal: AbortSignal): unknown {
  if (signal.reason instanceof LabError) return signal.reason;
  return signal.aborted ? new LabError('cancelled', 'Cancelled.', { cause: thrown }) : thrown;
}
