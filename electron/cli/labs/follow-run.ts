import { LabError, fromWireError, type WireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import {
  hasRestoredEverything,
  toPublicRunKind,
  type RunKind,
  type RunView,
  type StepView,
  slowMachineNotice,
} from '../../../shared/model/run.ts';
import { printNote, type CliContext } from '../cli.ts';
import { formatJsonOutput } from '../json/outputs.ts';
import { setStatusLine } from '../../lib/status-line.ts';
import { formatDataFindings } from './data-lines.ts';

/**
 * Whether the run has reached a final state. `failed` does not count, because the backend then waits for the decision
 * to undo the run or keep it.
 */
const isOver = (run: RunView) => run.state !== 'running' && run.state !== 'undoing' && run.state !== 'failed';

/** How many lines from the end of a failed command's output are printed. */
const maxOutputLines = 20;

/**
 * Follows a run (a deploy, an action, a drill and so on) until it finishes, and returns its final view. Prints progress
 * to stderr.
 * - If the run succeeds, its view is returned.
 * - If the run fails, the backend waits for a decision. This function tells it to keep or to undo the run, waits for
 *   that, and throws the run's error.
 * - Ctrl-C cancels the run, and waits until everything that the run created is removed.
 * @throws LabError the error of the run; 'cancelled'
 */
export async function followRun(
  cli: CliContext,
  runId: string,
  options: {
    /** Whether a failed run is left as it is, rather than undone. */
    readonly keepsFailedRun: boolean;
    /** Whether, with `--json`, the run's events are printed to stdout as JSON lines instead of the progress. */
    readonly printsJsonLines: boolean;
    /** Called with a run that failed or was cancelled, before its error is thrown. */
    readonly onFailure?: (run: RunView) => void;
  },
): Promise<RunView> {
  const reporter = cli.json && options.printsJsonLines ? createJsonLinesReporter(cli) : createProgressReporter(cli);
  // Whether this process has already told the backend to cancel, keep or undo the run.
  let hasDecided = false;
  // The error that made the run fail. It is remembered here because the view of an undone run has only the errors of
  // the undo.
  let failureCause: WireError | undefined;
  const sendDecision = (method: 'run.cancel' | 'run.keep' | 'run.undo', onError: (error: unknown) => void) => {
    hasDecided = true;
    cli.client.call(method, { runId }).catch(onError);
  };
  const run = await new Promise<RunView>((resolve, reject) => {
    let unsubscribe = () => undefined as void;
    const cancel = () => {
      printNote(cli, 'Cancelling.');
      sendDecision('run.cancel', reject);
    };
    const stopFollowing = (settle: () => void) => {
      unsubscribe();
      cli.signal.removeEventListener('abort', cancel);
      settle();
    };
    unsubscribe = cli.client.subscribe(
      'run',
      { runId },
      (view) => {
        if (view.state === 'failed') failureCause ??= view.error;
        reporter(view, failureCause);
        // If the run is `failed` after the decision, e.g. because its undo has failed too, there is nothing more to
        // wait for.
        if (isOver(view) || (view.state === 'failed' && hasDecided)) stopFollowing(() => resolve(view));
        else if (view.state === 'failed') sendDecision(options.keepsFailedRun ? 'run.keep' : 'run.undo', reject);
      },
      (error) => stopFollowing(() => reject(fromWireError(error ?? connectionLostError))),
    );
    if (cli.signal.aborted) cancel();
    else cli.signal.addEventListener('abort', cancel);
  });
  // `data load` prints its findings itself, and most of them before it asks.
  if (run.loaded != null && run.kind !== 'load-data')
    for (const line of formatDataFindings(run.loaded)) printNote(cli, line);
  if (run.state === 'done' && cli.signal.aborted)
    printNote(cli, 'It was too late to cancel, so the run went on to its end.');
  if (run.state === 'done') return run;
  options.onFailure?.(run);
  const runError = run.error ?? failureCause;
  // Programs that read JSON get the whole error, whatever the progress on stderr has shown.
  const error = runError === undefined || cli.json ? runError : withoutPrintedDetail(runError, run);
  if (error) throw fromWireError(didUndoRemoveLogs(run, error) ? { fix: howToKeepLogs, ...error } : error);
  throw new LabError(
    'cancelled',
    run.state === 'kept' ? `Cancelled; ${run.lab} was kept as it is.` : describeCancellation(run),
  );
}

/** Removes an error's detail if it is the end of a failed command's output, which the progress has already printed. */
function withoutPrintedDetail(error: WireError, { steps }: RunView): WireError {
  const { detail, ...otherFields } = error;
  const isPrinted = steps
    .flatMap(listFailedCommands)
    .some(({ output }) => detail !== undefined && getLastOutputLines(output).join('\n').endsWith(detail.trimEnd()));
  return isPrinted ? otherFields : error;
}

const listFailedCommands = (step: StepView) =>
  step.state === 'failed' ? step.commands.filter(({ state }) => state === 'failed') : [];

const getLastOutputLines = (output: string) => output.trimEnd().split('\n').slice(-maxOutputLines);

function describeCancellation({ kind, lab, steps, drill }: RunView): string {
  if (hasRestoredEverything({ kind, steps }))
    return `Cancelled; the lab is restored, but was not yet seen to work as before. See \`quorate inspect ${lab}\`.`;
  const leftoverRowsMessage = drill?.left ?? null;
  if (leftoverRowsMessage === null) return cancellationMessages[kind];
  return `Cancelled; the broken node was brought back. ${leftoverRowsMessage}`;
}

/** The message after a cancellation, for each kind of run. Only what the run itself created is removed. */
const cancellationMessages: Readonly<Record<RunKind, string>> = {
  deploy: 'Cancelled; nothing is left.',
  finish: 'Cancelled; nodes that `finish` created were removed. What it did on the others stays.',
  'add-node': 'Cancelled; the node was removed.',
  'remove-node': 'Cancelled; the node may be partly removed.',
  action: 'Cancelled; the steps that can be undone were undone.',
  drill: "Cancelled; the broken node was brought back, and the canary's rows were removed.",
  experiment: 'Cancelled; the faults were ended, and the rows of the clients were removed.',
  prove: 'Cancelled; the lab was restored.',
  'take-snapshot': 'Cancelled; no snapshot was taken.',
  'restore-snapshot': 'Cancelled; the lab is only partly restored. Run `quorate finish`, or restore it again.',
  'load-data': 'Cancelled; nothing was loaded.',
  destroy: 'Cancelled; the lab may be partly removed.',
};

const connectionLostError: WireError = { code: 'internal', message: 'The connection to the run was lost.' };

/** Called with each view of the run. `failureCause` is set once the run has failed. */
type Reporter = (run: RunView, failureCause: WireError | undefined) => void;

/** Creates a reporter that prints a line for each finished step. On a terminal, it also shows the current step. */
function createProgressReporter(cli: CliContext): Reporter {
  const reportedStates = new Map<string, StepView['state']>();
  let hasReportedSlowness = false;
  return (run) => {
    setStatusLine(cli.stderr, '');
    for (const [index, step] of run.steps.entries()) {
      if (reportedStates.get(step.id) === step.state || step.state === 'todo' || step.state === 'running') continue;
      reportedStates.set(step.id, step.state);
      for (const line of formatStep(step, formatStepPosition(run, index))) printNote(cli, line);
      // A run that adds steps can go on after a failure, so its own error may never tell this reason.
      if (run.addsSteps && step.state === 'failed' && step.error) printNote(cli, `    ${step.error.message}`);
    }
    // The current step and its note are only shown on a terminal.
    if (!hasReportedSlowness && run.steps.some(({ isSlow }) => isSlow)) {
      hasReportedSlowness = true;
      printNote(cli, slowMachineNotice);
    }
    const runningIndex = run.steps.findIndex((step) => step.state === 'running');
    const runningStep = run.steps[runningIndex];
    if (!runningStep) return;
    const line = `… ${formatStepPosition(run, runningIndex)} ${runningStep.title}${runningStep.note === '' ? '' : `: ${runningStep.note}`}`;
    setStatusLine(cli.stderr, line);
  };
}

/** Formats a step's position as `3/7`, or as `3` if the run adds steps while it runs, so that the total is unknown. */
const formatStepPosition = ({ addsSteps, steps }: RunView, index: number) =>
  addsSteps ? `${index + 1}` : `${index + 1}/${steps.length}`;

const stateSymbols: Readonly<Record<string, string>> = {
  done: '✓',
  failed: '✗',
  skipped: '–',
  cancelled: '✗',
  undone: '↶',
};

/**
 * Formats a finished step, e.g. `✓ 3/7 Start the servers  1.2 s`. A failed step also gets its failed commands and their
 * output.
 */
function formatStep(step: StepView, position: string): string[] {
  const seconds = step.startedAt === null || step.endedAt === null ? null : (step.endedAt - step.startedAt) / 1000;
  const durationText = seconds === null ? '' : `  ${seconds.toFixed(1)} s`;
  const remark = step.state === 'done' && step.note !== '' ? `: ${step.note}` : '';
  const lines = [`${stateSymbols[step.state] ?? ' '} ${position} ${step.title}${durationText}${remark}`];
  for (const command of listFailedCommands(step)) {
    lines.push(`    ${command.on}$ ${command.line}`);
    lines.push(...getLastOutputLines(command.output).map((text) => `    ${text}`));
  }
  return lines;
}

/** Creates a reporter that prints each change of a step as a JSON line, in the format of the lab's events. */
function createJsonLinesReporter(cli: CliContext): Reporter {
  const reportedStates = new Map<string, StepView['state']>();
  let previousState: RunView['state'] | null = null;
  const writeEvent = (run: RunView, action: string, at: number | null, attributes: LabEvent['attributes']) => {
    const timestamp = new Date(at ?? Date.now()).toISOString();
    const event: LabEvent = { timestamp, type: 'run', action, actor_id: run.id, actor_name: run.title, attributes };
    cli.write(`${formatJsonOutput('event', event)}\n`);
  };
  return (run, failureCause) => {
    const isFirstView = previousState === null;
    if (isFirstView) writeEvent(run, 'start', run.startedAt, { lab: run.lab, kind: toPublicRunKind(run.kind) });
    for (const step of run.steps) {
      if (reportedStates.get(step.id) === step.state || step.state === 'todo') continue;
      reportedStates.set(step.id, step.state);
      const { id, title, on, note: remark } = step;
      const at = step.state === 'running' ? step.startedAt : step.endedAt;
      writeEvent(run, 'step', at, {
        step: id,
        title,
        on,
        state: step.state,
        ...(remark === '' ? {} : { note: remark }),
      });
    }
    if (run.state !== previousState && isOver(run)) {
      const error = run.error ?? failureCause;
      const errorAttributes: LabEvent['attributes'] = error ? { error: error.code, message: error.message } : {};
      writeEvent(run, 'end', run.endedAt, { lab: run.lab, state: run.state, ...errorAttributes });
    }
    previousState = run.state;
  };
}

/**
 * Whether a deploy failed in a command or a wait, and was then undone. The undo removed the nodes, and with them the
 * logs that could explain the failure.
 */
const didUndoRemoveLogs = ({ kind, state }: RunView, { code }: WireError): boolean =>
  kind === 'deploy' && state === 'undone' && ['command/failed', 'command/timeout', 'step/timeout'].includes(code);

const howToKeepLogs = 'With `--keep`, a deploy that fails leaves its nodes and their logs.';
