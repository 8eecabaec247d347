import { setMaxListeners } from 'node:events';
import type { FoundResources } from '../../engines/found-resources.ts';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { deferred } from '../../lib/deferred.ts';
import { markStarted, markEnded, type ExecutionRecord, type StepRecord } from './execution-record.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { type ExecutionContext, type ExecutionDeps } from './execution.ts';
import { runStep } from './run-step.ts';
import type { Step } from './step.ts';
import { doesCommandSucceed, undoStep } from './undo-step.ts';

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
  const cancellableExecution = await openExecution(record, deps, options);
  let execution = cancellableExecution;
  const pending = record.steps
    .slice(options.firstStepIndex)
    .filter(({ state }) => state !== 'done' && state !== 'skipped');
  for (let currentRecord = pending.shift(); currentRecord !== undefined; currentRecord = pending.shift()) {
    // From a step that must finish until the next wait, cancellation is ignored. Otherwise the change could be left
    // half done.
    const mustFinish =
      currentRecord.step.kind === 'commands' && currentRecord.step.irreversible?.defersCancellation === true;
    if (currentRecord.step.kind === 'wait') execution = cancellableExecution;
    else if (mustFinish && !execution.signal.aborted)
      execution = { ...cancellableExecution, signal: new AbortController().signal };
    const [nextRecord] = pending;
    if (
      currentRecord.step.kind === 'nodes' &&
      nextRecord?.step.kind === 'commands' &&
      nextRecord.step.runsAsEachNodeStarts === true
    ) {
      pending.shift();
      await runWhileNodesStart(
        currentRecord,
        [nextRecord, ...takeParallelSteps(pending)],
        execution,
        options.onStepEnded,
      );
      continue;
    }
    await waitForAll(
      [currentRecord, ...takeParallelSteps(pending)].map((step) =>
        runAndRecordStep(step, execution, options.onStepEnded),
      ),
    );
  }
}

/** Removes and returns the leading steps that run in parallel with their previous step. */
function takeParallelSteps(pending: StepRecord[]): readonly StepRecord[] {
  const firstSequential = pending.findIndex(
    ({ step }) => !(step.kind === 'commands' && step.runsWithPrevious === true),
  );
  return pending.splice(0, firstSequential === -1 ? pending.length : firstSequential);
}

/**
 * Runs a `nodes` step and `commands` steps in parallel. The `commands` steps begin as soon as the first node is
 * running, and each of their chains waits for its own node through `execution.pendingNodeStarts`. Returns or throws
 * only when all steps have ended.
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
 * Undoes the steps of a record, newest first, and stops at a step that is irreversible. If the undo of one step fails,
 * the earlier steps are still undone.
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
    try {
      if (needsUndo(stepRecord) && (await undoStep(stepRecord, execution))) {
        stepRecord.isUndone = true;
        // A failed step stays marked as failed, so that users can see what went wrong.
        if (stepRecord.state !== 'failed') stepRecord.state = 'undone';
      }
    } catch (thrown) {
      failures.push({ step: stepRecord.step.id, why: record.secrets.mask(toWireError(thrown).message) });
    }
    onChange();
    // An irreversible step that did not complete may still have had its effect. Undo earlier steps only if its check
    // proves that it changed nothing.
    if (irreversible !== undefined && !(await doesCommandSucceed(irreversible.noEffectCheck, execution))) break;
  }
  return failures;
}

/** Whether a step is undone right after a failure, without asking the user. */
const undoesImmediatelyOnFailure = (step: Step) =>
  (step.kind === 'commands' && step.undoesWithoutAsking === true) || (step.kind === 'node' && step.undo !== undefined);

/**
 * Builds the context that all steps share, from the lab's current nodes and networks.
 * @throws LabError 'engine/unreachable'
 */
async function openExecution(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  options: { readonly signal: AbortSignal; readonly onChange: () => void; readonly knownResources?: FoundResources },
): Promise<ExecutionContext> {
  const resources = options.knownResources ?? (await deps.engine.list(record.lab));
  if (resources.listingErrors.length > 0) {
    throw new LabError('engine/unreachable', 'The engine of this lab does not respond.', {
      detail: resources.listingErrors.join('\n'),
    });
  }
  // The calls for all nodes listen to this signal, and Node.js warns about more than ten listeners.
  setMaxListeners(Infinity, options.signal);
  return {
    ...deps,
    lab: record.lab,
    record,
    signal: options.signal,
    notifyChange: options.onChange,
    engineIdsByNode: new Map(resources.nodes.map((node) => [node.node, node.id])),
    networkNames: new Set(resources.networks.map((network) => network.name)),
    runningNodes: new Set(resources.nodes.filter((node) => node.state === 'running').map((node) => node.node)),
    pendingNodeStarts: new Map(),
  };
}

/** Once the run is cancelled, every error is reported as 'cancelled'. */
function asCancelled(thrown: unknown, signal: AbortSignal): unknown {
  return signal.aborted ? new LabError('cancelled', 'Cancelled.', { cause: thrown }) : thrown;
}
