import { setMaxListeners } from 'node:events';
import type { Found } from '../../engines/found.ts';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { deferred } from '../../lib/deferred.ts';
import { begin, end, type ExecutionRecord, type StepRecord } from './execution-record.ts';
import { allEnded } from '../../lib/all-ended.ts';
import { type Execution, type ExecutionDeps } from './execution.ts';
import { runStep } from './run-step.ts';
import type { Step } from './step.ts';
import { succeeds, undoStep } from './undo-step.ts';

/**
 * Runs all steps of a record that are not done yet, one after the other unless a step says otherwise. Returns when all
 * are done. If a step fails, the record keeps its error and the later steps do not start. Containers and networks from
 * an earlier attempt are found by their labels and not created again.
 * @throws LabError of the failed step, or 'cancelled'
 */
export async function execute(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  options: {
    readonly signal: AbortSignal;
    readonly changed: () => void;
    readonly onStep?: (step: StepRecord) => void;
    /** What the engine has of this lab, if the caller already knows. */
    readonly found?: Found;
    /** Index of the first step to run. Earlier ones stay as they are, also if they have failed. */
    readonly from?: number;
  },
): Promise<void> {
  const cancellable = await openExecution(record, deps, options);
  let execution = cancellable;
  const open = record.steps.slice(options.from).filter(({ state }) => state !== 'done' && state !== 'skipped');
  for (let next = open.shift(); next !== undefined; next = open.shift()) {
    if (next.step.kind === 'wait') execution = cancellable;
    else if (next.step.kind === 'commands' && next.step.noWayBack?.mustFinish === true && !execution.signal.aborted)
      execution = { ...cancellable, signal: new AbortController().signal };
    const [after] = open;
    if (next.step.kind === 'nodes' && after?.step.kind === 'commands' && after.step.asNodesStart === true) {
      open.shift();
      await runAsNodesStart(next, [after, ...takeBeside(open)], execution, options.onStep);
      continue;
    }
    await allEnded([next, ...takeBeside(open)].map((step) => runOne(step, execution, options.onStep)));
  }
}

/** Removes and returns the steps at the front that run beside the one before. */
function takeBeside(open: StepRecord[]): readonly StepRecord[] {
  const others = open.findIndex(({ step }) => !(step.kind === 'commands' && step.beside === true));
  return open.splice(0, others === -1 ? open.length : others);
}

/**
 * Runs these steps in parallel: the commands start as soon as the first node runs. Returns or throws when all have
 * ended.
 */
async function runAsNodesStart(
  nodes: StepRecord,
  commands: readonly StepRecord[],
  execution: Execution,
  onStep: ((step: StepRecord) => void) | undefined,
): Promise<void> {
  const names = nodes.step.kind === 'nodes' ? nodes.step.nodes.map(({ node }) => node) : [];
  for (const name of names) execution.starting.set(name, deferred());
  const starts = [...execution.starting.values()];
  const starting = runOne(nodes, execution, onStep).finally(() => starts.forEach((start) => start.resolve(false)));
  const running = Promise.any(starts.map(({ promise }) => promise.then(throwUnlessStarted))).then(
    () => allEnded(commands.map((step) => runOne(step, execution, onStep))),
    () => undefined,
  );
  try {
    await allEnded([starting, running]);
  } finally {
    execution.starting.clear();
  }
}

function throwUnlessStarted(isStarted: boolean): void {
  if (!isStarted) throw new LabError('node/not-running', 'The node was not started.');
}

async function runOne(
  step: StepRecord,
  execution: Execution,
  onStep: ((step: StepRecord) => void) | undefined,
): Promise<void> {
  begin(step);
  step.error = null;
  step.isUndone = false;
  execution.changed();
  try {
    if (execution.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    await runStep(step, execution);
    end(step);
    if (step.commands.length > 0 && step.commands.every(({ state }) => state === 'skipped')) step.state = 'skipped';
  } catch (thrown) {
    const error = asCancelled(thrown, execution.signal);
    end(step, error);
    step.error = toWireError(error);
    throw error;
  } finally {
    onStep?.(step);
    execution.changed();
  }
}

/**
 * Undoes the steps of this record, newest first, as far as there is a way back. A failure does not stop it.
 * @param which `at once`: only the steps with `undoAtOnce`
 * @param from index of the first step to undo
 * @returns the steps that could not be undone, with the reason
 */
export async function undoExecution(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  changed: () => void,
  which: 'all' | 'at once' = 'all',
  from = 0,
): Promise<readonly { readonly step: string; readonly why: string }[]> {
  const begun = record.steps
    .slice(from)
    .filter(({ state, made, isFinal }) => !isFinal && (state !== 'todo' || made.length > 0));
  const isDue = ({ step, isUndone }: StepRecord) => (undoesAtOnce(step) ? !isUndone : which === 'all');
  if (which === 'at once' && !begun.some(isDue)) return [];
  const execution = await openExecution(record, deps, { signal: new AbortController().signal, changed });
  const failures: { step: string; why: string }[] = [];
  for (const step of begun.toReversed()) {
    const noWayBack = step.step.kind === 'commands' ? step.step.noWayBack : undefined;
    const isReconnect = step.step.kind === 'node' && step.step.action === 'reconnect';
    if ((noWayBack !== undefined || isReconnect) && step.state === 'done') break;
    try {
      if (isDue(step) && (await undoStep(step, execution))) {
        step.isUndone = true;
        // A failed step stays marked as failed, so that users can see what went wrong.
        if (step.state !== 'failed') step.state = 'undone';
      }
    } catch (thrown) {
      failures.push({ step: step.step.id, why: record.secrets.mask(toWireError(thrown).message) });
    }
    changed();
    if (noWayBack !== undefined && !(await succeeds(noWayBack.hadNoEffect, execution))) break;
  }
  return failures;
}

const undoesAtOnce = (step: Step) =>
  (step.kind === 'commands' && step.undoAtOnce === true) || (step.kind === 'node' && step.undo !== undefined);

async function openExecution(
  record: ExecutionRecord,
  deps: ExecutionDeps,
  options: { readonly signal: AbortSignal; readonly changed: () => void; readonly found?: Found },
): Promise<Execution> {
  const found = options.found ?? (await deps.engine.list(record.lab));
  if (found.missing.length > 0) {
    throw new LabError('engine/unreachable', 'The engine of this lab does not respond.', {
      detail: found.missing.join('\n'),
    });
  }
  // The calls for all nodes listen to it, and Node warns about more than ten.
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
