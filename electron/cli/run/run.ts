import { constants } from 'node:os';
import { basename } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { ApplicationReport, ApplicationRequest } from '../../../shared/model/application.ts';
import type { ExperimentSource, ExperimentView } from '../../../shared/model/experiment.ts';
import type { AttachedProcess } from '../../engines/node-access.ts';
import { pipeToStdin } from '../../engines/nodes/pipe-to-stdin.ts';
import type { Application } from '../../features/applications/application.ts';
import { needsExplanation } from '../../features/applications/outcome.ts';
import { readApplicationRequest } from '../../features/applications/read-request.ts';
import { formatValidationProblems } from '../../features/walkthroughs/parsing/problems.ts';
import { setStatusLine } from '../../lib/status-line.ts';
import { printNote, printResult, requireConsent, requireEngine, type CliContext } from '../cli.ts';
import { followExperimentRun, formatSchedule } from '../labs/experiment.ts';
import { assertReportWritable } from '../labs/report.ts';
import { pipeCommandOutput } from '../nodes/pass-output.ts';
import { isPathArgument } from '../recipes/recipe-path.ts';
import { removeAbandonedRuns } from './abandoned-runs.ts';
import { readRunOptions, type RunOptions } from './run-options.ts';
import { withTemporaryLab } from './temporary-lab.ts';

/** The exit code that shells use for a command that was interrupted by Ctrl-C. */
const interruptedExitCode = 128 + constants.signals.SIGINT;

/**
 * Runs `quorate run`: runs the user's application in a client node, alone or during an experiment.
 * @param target the name of a lab, or the path of a lab file or recipe folder from which to deploy a temporary one
 * @returns the application's exit code; 1 if it has no verdict of its own, or if the lab was not restored
 * @throws LabError 'input/*' before anything is created; the error of a run
 */
export async function runApplicationCommand(
  cli: CliContext,
  target: string,
  command: readonly string[],
  options: RunOptions,
): Promise<number> {
  const isTemporary = isPathArgument(target);
  const { request, source } = await readRunOptions(cli, command, options, isTemporary);
  const requestedClient = await readApplicationRequest(request);
  if (options.html !== undefined) await assertReportWritable(options.html);
  await requireEngine(cli);
  if (!isTemporary && cli.recipes.get(target) !== undefined) await refuseRecipeName(cli, target);
  await removeAbandonedRuns(cli);
  // A temporary lab is destroyed anyway, so nothing in it needs protection.
  const runOptions = isTemporary ? ({ ...options, force: true, yes: true } as const) : options;
  const runIn = (lab: string) =>
    source === null
      ? runAlone(cli, lab, request, options)
      : runDuringExperiment(cli, lab, { request, source }, runOptions);
  try {
    if (!isTemporary) return await runIn(target);
    return await withTemporaryLab(cli, target, { ...options, requestedClient }, runIn);
  } catch (error) {
    if (!cli.signal.aborted || !(error instanceof LabError) || error.code !== 'cancelled') throw error;
    printNote(cli, 'Cancelled.');
    return interruptedExitCode;
  }
}

/** @throws LabError 'input/unknown' unless a lab has the name of this recipe */
async function refuseRecipeName({ engine }: CliContext, name: string): Promise<void> {
  if ((await engine.list(name)).nodes.length > 0) return;
  throw new LabError('input/unknown', `${name} is a recipe, and there is no lab of that name.`, {
    field: 'lab',
    fix: `Run \`quorate deploy ${name}\` first, or name a lab file with the line \`recipe: ${name}\`.`,
  });
}

/** With `--json`, stdout is reserved for the result. */
const getOutputStream = (cli: CliContext) => (cli.json ? cli.stderr : cli.stdout);

async function runAlone(
  cli: CliContext,
  lab: string,
  request: ApplicationRequest,
  { input }: RunOptions,
): Promise<number> {
  cli.applications.followStreams(lab, (process) => {
    pipeCommandOutput(process, getOutputStream(cli), cli.stderr);
    if (input) pipeToStdin(cli.stdin, process);
    else process.endInput();
  });
  const application = await cli.applications.plan(lab, request, cli.signal);
  try {
    await cli.applications.start(lab, application, cli.signal);
    await application.waitForExit(cli.signal, request.timeoutSeconds === undefined ? undefined : application.timeoutMs);
  } finally {
    if (input) cli.stdin.destroy();
    await application.remove();
  }
  const report = application.buildReport();
  if (report === null) throw new LabError('internal', 'The application has not started.');
  if (cli.json) printResult(cli, 'run', { lab, application: report }, () => []);
  if (needsExplanation(report)) printNote(cli, `quorate: ${report.summary}.`);
  return getExitCode(report);
}

async function runDuringExperiment(
  cli: CliContext,
  lab: string,
  { request: application, source }: { readonly request: ApplicationRequest; readonly source: ExperimentSource },
  options: RunOptions,
): Promise<number> {
  const preview = await cli.client.call('experiment.preview', { lab, source, application });
  if (preview.problems.length > 0) {
    for (const line of formatValidationProblems(basename(options.during ?? ''), preview.problems, []))
      printNote(cli, line);
    if (cli.json) printResult(cli, 'experiment-preview', preview, () => []);
    return 2;
  }
  for (const line of formatSchedule(preview)) printNote(cli, line);
  printNote(cli, 'What your application writes meanwhile can be lost in a failover.');
  const force = options.force === true;
  const eraseWarning = force && preview.mayErase ? ' It can erase your own data.' : '';
  await requireConsent(cli, options, `Run "${preview.title}" on ${lab}?${eraseWarning}`, 'Nothing was changed.');
  const passesInput = options.input && !cli.stdin.isTTY;
  cli.applications.followStreams(lab, (process, startedApplication) => {
    showOutputBesideProgress(cli, process);
    if (passesInput) passInputWithoutItsEnd(cli, process, startedApplication);
  });
  try {
    const { runId } = await cli.client.call('lab.experiment', { lab, source, force, application });
    return getExperimentExitCode((await followExperimentRun(cli, runId, options)).experiment);
  } finally {
    if (passesInput) cli.stdin.destroy();
  }
}

/** The end of its input tells the application that the faults are over, so only the experiment may close it. */
function passInputWithoutItsEnd(cli: CliContext, process: AttachedProcess, application: Application): void {
  const write: AttachedProcess['write'] = (bytes, onDrain) => {
    if (!application.isInputClosed) return process.write(bytes, onDrain);
    printNote(cli, `warning: The faults ended before ${application.client.name} had read all input. It gets no more.`);
  };
  const onError = ({ message }: Error) => printNote(cli, `warning: The input could not be read: ${message}`);
  pipeToStdin(cli.stdin, { write, endInput: () => undefined }, onError);
}

function showOutputBesideProgress(cli: CliContext, process: AttachedProcess): void {
  const clearProgress = () => setStatusLine(cli.stderr, '');
  process.onData(clearProgress);
  process.onStderr(clearProgress);
  pipeCommandOutput(process, getOutputStream(cli), cli.stderr);
}

const getExitCode = ({ outcome, exitCode }: ApplicationReport): number => (outcome === 'passed' ? 0 : exitCode || 1);

/** The writes that Quorate's own clients have lost are no failure, because the application's assertions decide. */
function getExperimentExitCode(experiment: ExperimentView | undefined): number {
  if (experiment?.application === undefined) return 1;
  return getExitCode(experiment.application) || (experiment.left.length > 0 ? 1 : 0);
}
