import { LabError, fromWireError, type WireError } from '../../../shared/errors.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { publicKind, type RunKind, type RunView, type StepView } from '../../../shared/model/run.ts';
import { note, type Cli } from '../cli.ts';
import { jsonOf } from '../json/outputs.ts';
import { setStatusLine } from '../../lib/status-line.ts';

/** Whether the run has ended. A failed run has not: the user still chooses whether to undo it. */
const isOver = (run: RunView) => run.state !== 'running' && run.state !== 'undoing' && run.state !== 'failed';

/** Of a failed command's output, only this many last lines are printed. */
const shownLines = 20;

/**
 * Follows a run to its end. Prints progress to stderr, or events as JSON lines to stdout if both `--json` and
 * `lines` are set. Ctrl-C cancels the run and waits until everything it created is removed. A run that fails is
 * undone, or kept as it is if `keep` is set.
 * @throws LabError the error of the run; 'cancelled'
 */
export async function followRun(
  cli: Cli,
  runId: string,
  options: {
    readonly keep: boolean;
    readonly lines: boolean;
    /** Called with a run that failed or was cancelled, before its error is thrown. */
    readonly failed?: (run: RunView) => void;
  },
): Promise<RunView> {
  const reporter = cli.json && options.lines ? jsonLines(cli) : progress(cli);
  let handled = false;
  // The reason of the failure, because the view of an undone run has only the errors of the undo.
  let cause: WireError | undefined;
  const settle = (call: 'run.cancel' | 'run.keep' | 'run.undo', onError: (error: unknown) => void) => {
    handled = true;
    cli.client.call(call, { runId }).catch(onError);
  };
  const run = await new Promise<RunView>((resolve, reject) => {
    let undo = () => undefined as void;
    const cancel = () => {
      note(cli, 'Cancelling.');
      settle('run.cancel', reject);
    };
    const finish = (act: () => void) => {
      undo();
      cli.signal.removeEventListener('abort', cancel);
      act();
    };
    undo = cli.client.subscribe(
      'run',
      { runId },
      (next) => {
        if (next.state === 'failed') cause ??= next.error;
        reporter(next, cause);
        if (isOver(next) || (next.state === 'failed' && handled)) finish(() => resolve(next));
        else if (next.state === 'failed') settle(options.keep ? 'run.keep' : 'run.undo', reject);
      },
      (error) => finish(() => reject(fromWireError(error ?? lost))),
    );
    if (cli.signal.aborted) cancel();
    else cli.signal.addEventListener('abort', cancel);
  });
  if (run.state === 'done') return run;
  options.failed?.(run);
  const error = run.error ?? cause;
  if (error) throw fromWireError(hasRemovedLogs(run, error) ? { fix: howToKeepLogs, ...error } : error);
  throw new LabError('cancelled', run.state === 'kept' ? `Cancelled; ${run.lab} was kept as it is.` : afterCancel(run));
}

/** What a cancelled run left. A drill reports itself which rows it could not remove. */
const afterCancel = ({ kind, drill }: RunView): string =>
  drill?.left == null ? cancelled[kind] : `Cancelled; the broken node was brought back. ${drill.left}`;

/** What is left after a cancel, for each kind of run. Only what the run itself created is removed. */
const cancelled: Readonly<Record<RunKind, string>> = {
  deploy: 'Cancelled; nothing is left.',
  finish: 'Cancelled; nodes that `finish` created were removed. What it did on the others stays.',
  'add-node': 'Cancelled; the node was removed.',
  'remove-node': 'Cancelled; the node may be partly removed.',
  action: 'Cancelled; the steps that can be undone were undone.',
  drill: "Cancelled; the broken node was brought back, and the canary's rows were removed.",
  experiment: 'Cancelled; the faults were ended, and the rows of the clients were removed.',
  prove: 'Cancelled; the lab was put back.',
  'take-snapshot': 'Cancelled; no snapshot was taken.',
  'restore-snapshot': 'Cancelled; the lab is only partly restored. Run `quorate finish`, or restore it again.',
  'load-data': 'Cancelled; nothing was loaded.',
  destroy: 'Cancelled; the lab may be partly removed.',
};

const lost: WireError = { code: 'internal', message: 'The connection to the run was lost.' };

/** Called with each view of the run. `cause` is set once the run has failed. */
type Reporter = (run: RunView, cause: WireError | undefined) => void;

/** Prints a line for each step that has ended. On a terminal, also shows the current step. */
function progress(cli: Cli): Reporter {
  const reported = new Map<string, StepView['state']>();
  return (run) => {
    setStatusLine(cli.stderr, '');
    for (const [at, step] of run.steps.entries()) {
      if (reported.get(step.id) === step.state || step.state === 'todo' || step.state === 'running') continue;
      reported.set(step.id, step.state);
      for (const line of stepLines(step, placeOf(run, at))) note(cli, line);
    }
    const current = run.steps.findIndex((step) => step.state === 'running');
    const step = run.steps[current];
    if (!step) return;
    const line = `… ${placeOf(run, current)} ${step.title}${step.note === '' ? '' : `: ${step.note}`}`;
    setStatusLine(cli.stderr, line);
  };
}

const placeOf = ({ addsSteps, steps }: RunView, at: number) => (addsSteps ? `${at + 1}` : `${at + 1}/${steps.length}`);

const signs: Readonly<Record<string, string>> = { done: '✓', failed: '✗', skipped: '–', cancelled: '✗', undone: '↶' };

function stepLines(step: StepView, place: string): string[] {
  const seconds = step.startedAt === null || step.endedAt === null ? null : (step.endedAt - step.startedAt) / 1000;
  const time = seconds === null ? '' : `  ${seconds.toFixed(1)} s`;
  const remark = step.state === 'done' && step.note !== '' ? `: ${step.note}` : '';
  const lines = [`${signs[step.state] ?? ' '} ${place} ${step.title}${time}${remark}`];
  if (step.state !== 'failed') return lines;
  for (const command of step.commands.filter((candidate) => candidate.state === 'failed')) {
    lines.push(`    ${command.on}$ ${command.line}`);
    const output = command.output.trimEnd().split('\n').slice(-shownLines);
    lines.push(...output.map((text) => `    ${text}`));
  }
  return lines;
}

/** Prints each change of a step as a JSON line, in the format of the lab's events. */
function jsonLines(cli: Cli): Reporter {
  const reported = new Map<string, StepView['state']>();
  let state: RunView['state'] | null = null;
  const write = (run: RunView, action: string, at: number | null, attributes: LabEvent['attributes']) => {
    const timestamp = new Date(at ?? Date.now()).toISOString();
    const event: LabEvent = { timestamp, type: 'run', action, actor_id: run.id, actor_name: run.title, attributes };
    cli.write(`${jsonOf('event', event)}\n`);
  };
  return (run, cause) => {
    if (state === null) write(run, 'start', run.startedAt, { lab: run.lab, kind: publicKind(run.kind) });
    for (const step of run.steps) {
      if (reported.get(step.id) === step.state || step.state === 'todo') continue;
      reported.set(step.id, step.state);
      const { id, title, on, note: remark } = step;
      const at = step.state === 'running' ? step.startedAt : step.endedAt;
      write(run, 'step', at, { step: id, title, on, state: step.state, ...(remark === '' ? {} : { note: remark }) });
    }
    if (run.state !== state && isOver(run)) {
      const error = run.error ?? cause;
      const why: LabEvent['attributes'] = error ? { error: error.code, message: error.message } : {};
      write(run, 'end', run.endedAt, { lab: run.lab, state: run.state, ...why });
    }
    state = run.state;
  };
}

/** A failed deploy removes its nodes, and with them the logs that could say why a server did not start. */
const hasRemovedLogs = ({ kind, state }: RunView, { code }: WireError): boolean =>
  kind === 'deploy' && state === 'undone' && ['command/failed', 'command/timeout', 'step/timeout'].includes(code);

const howToKeepLogs = 'With `--keep`, a deploy that fails leaves its nodes and their logs.';
