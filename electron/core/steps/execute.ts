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
 * Executes all steps of a run's record that are not done yet, in order, unless a step asks to run in parallel with the
 * previous one. If a step fails, the record stores its error and the later steps do not start. Containers and networks
 * from an earlier attempt are found by their labels, and are not created again.
 * @throws LabError of the failed step, or 'cancelled'
 */
export async function executeSteps(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  options: {
    readonly signal: AbortSignal;
    readonly changed: () => void;
    readonly onStep?: (step: StepRecord) => void;
    /** The lab's nodes and networks in the engine, if the caller has already listed them. */
    readonly found?: FoundResources;
    /** The index of the first step to run. Earlier steps are left as they are, even if they have failed. */
    readonly from?: number;
  },
): Promise<void> {
  const cancellable = await openExecution(record, deps, options);
  let execution = cancellable;
  const pending = record.steps.slice(options.from).filter(({ state }) => state !== 'done' && state !== 'skipped');
  for (let next = pending.shift(); next !== undefined; next = pending.shift()) {
    // From a step with `mustFinish` until the next wait, ignore cancellation, so that the change is not left half done.
    if (next.step.kind === 'wait') execution = cancellable;
    else if (next.step.kind === 'commands' && next.step.noWayBack?.mustFinish === true && !execution.signal.aborted)
      execution = { ...cancellable, signal: new AbortController().signal };
    const [following] = pending;
    if (next.step.kind === 'nodes' && following?.step.kind === 'commands' && following.step.asNodesStart === true) {
      pending.shift();
      await runAsNodesStart(next, [following, ...takeParallelSteps(pending)], execution, options.onStep);
      continue;
    }
    await waitForAll(
      [next, ...takeParallelSteps(pending)].map((step) => runAndRecordStep(step, execution, options.onStep)),
    );
  }
}

/** Removes and returns the leading steps that are marked `beside`, i.e. that run in parallel with the previous step. */
function takeParallelSteps(pending: StepRecord[]): readonly StepRecord[] {
  const firstSequential = pending.findIndex(({ step }) => !(step.kind === 'commands' && step.beside === true));
  return pending.splice(0, firstSequential === -1 ? pending.length : firstSequential);
}

/**
 * Runs a `nodes` step and `commands` steps in parallel: the commands start as soon as the first node is running.
 * Returns or throws only when all steps have ended.
 */
async function runAsNodesStart(
  nodes: StepRecord,
  commands: readonly StepRecord[],
  execution: ExecutionContext,
  onStep: ((step: StepRecord) => void) | undefined,
): Promise<void> {
  const names = nodes.step.kind === 'nodes' ? nodes.step.nodes.map(({ node }) => node) : [];
  for (const name of names) execution.starting.set(name, deferred());
  const starts = [...execution.starting.values()];
  const starting = runAndRecordStep(nodes, execution, onStep).finally(() =>
    starts.forEach((start) => start.resolve(false)),
  );
  const running = Promise.any(starts.map(({ promise }) => promise.then(throwUnlessStarted))).then(
    () => waitForAll(commands.map((step) => runAndRecordStep(step, execution, onStep))),
    () => undefined,
  );
  try {
    await waitForAll([starting, running]);
  } finally {
    execution.starting.clear();
  }
}

function throwUnlessStarted(isStarted: boolean): void {
  if (!isStarted) throw new LabError('node/not-running', 'The node was not started.');
}

async function runAndRecordStep(
  step: StepRecord,
  execution: ExecutionContext,
  onStep: ((step: StepRecord) => void) | undefined,
): Promise<void> {
  markStarted(step);
  step.error = null;
  step.isUndone = false;
  execution.changed();
  try {
    if (execution.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    await runStep(step, execution);
    markEnded(step);
    if (step.commands.length > 0 && step.commands.every(({ state }) => state === 'skipped')) step.state = 'skipped';
  } catch (thrown) {
    const error = asCancelled(thrown, execution.signal);
    markEnded(step, error);
    step.error = toWireError(error);
    throw error;
  } finally {
    onStep?.(step);
    execution.changed();
  }
}

/**
 * Undoes the steps of a record, newest first, and stops at a step that is irreversible (`noWayBack`). A failed undo
 * does not stop it.
 * @param scope `at once` undoes only the steps whose undo is immediate (`undoAtOnce`, or a `node` step with an `undo`)
 * @param from the index of the earliest step to undo
 * @returns the steps that could not be undone, with the reason
 */
export async function undoExecution(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  changed: () => void,
  scope: 'all' | 'at once' = 'all',
  from = 0,
): Promise<readonly { readonly step: string; readonly why: string }[]> {
  const started = record.steps
    .slice(from)
    .filter(({ state, made, isFinal }) => !isFinal && (state !== 'todo' || made.length > 0));
  const needsUndo = ({ step, isUndone }: StepRecord) => (undoesAtOnce(step) ? !isUndone : scope === 'all');
  if (scope === 'at once' && !started.some(needsUndo)) return [];
  const execution = await openExecution(record, deps, { signal: new AbortController().signal, changed });
  const failures: { step: string; why: string }[] = [];
  for (const step of started.toReversed()) {
    const noWayBack = step.step.kind === 'commands' ? step.step.noWayBack : undefined;
    const isReconnect = step.step.kind === 'node' && step.step.action === 'reconnect';
    if ((noWayBack !== undefined || isReconnect) && step.state === 'done') break;
    try {
      if (needsUndo(step) && (await undoStep(step, execution))) {
        step.isUndone = true;
        // A failed step stays marked as failed, so that users can see what went wrong.
        if (step.state !== 'failed') step.state = 'undone';
      }
    } catch (thrown) {
      failures.push({ step: step.step.id, why: record.secrets.mask(toWireError(thrown).message) });
    }
    changed();
    if (noWayBack !== undefined && !(await doesCommandSucceed(noWayBack.hadNoEffect, execution))) break;
  }
  return failures;
}

const undoesAtOnce = (step: Step) =>
  (step.kind === 'commands' && step.undoAtOnce === true) || (step.kind === 'node' && step.undo !== undefined);

async function openExecution(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  options: { readonly signal: AbortSignal; readonly changed: () => void; readonly found?: FoundResources },
): Promise<ExecutionContext> {
  const found = options.found ?? (await deps.engine.list(record.lab));
  if (found.missing.length > 0) {
    throw new LabError('engine/unreachable', 'The engine of this lab does not respond.', {
      detail: found.missing.join('\n'),
    });
  }
  // The calls for all nodes listen to this signal, and Node.js warns about more than ten listeners.
  setMaxListeners(Infinity, options.signal);
  return {
    ...deps,
    lab: record.lab,
    record,
    signal: options.signal,
    changed: options.changed,
    ids: new Map(found.nodes.map((node) => [node.node, node.id])),
    networks: new Set(found.networks.map((network) => network.name)),
    running: new Set(found.nodes.filter((node) => node.state === 'running').map((node) => node.node)),
    starting: new Map(),
  };
}

/** Once the run is cancelled, every error is reported as 'cancelled'. */
function asCancelled(thrown: unknown, signal: AbortSignal): unknown {
  return signal.aborted ? new LabError('cancelled', 'Cancelled.', { cause: thrown }) : thrown;
}
