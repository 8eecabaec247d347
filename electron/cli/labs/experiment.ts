import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { requireAmount } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { formatExperimentDuration } from '../../../shared/experiment/report-text.ts';
import { maxSeed, type ExperimentPreview, type ExperimentSource } from '../../../shared/model/experiment.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { listBuiltInExperimentPaths } from '../../features/trials/experiment/file/sources.ts';
import { readTextFile } from '../../lib/files/read-text-file.ts';
import { formatValidationProblems } from '../../features/walkthroughs/parsing/problems.ts';
import { requireEngine, printNote, printResult, requireConsent, formatTable, type CliContext } from '../cli.ts';
import { followRun } from './follow-run.ts';
import { assertReportWritable, showExperimentReport, type ReportOptions } from './report.ts';

/** The options of `quorate experiment`. */
export interface ExperimentOptions extends ReportOptions {
  readonly seed?: string;
  readonly dryRun?: true;
  readonly force?: true;
  readonly yes?: true;
}

/**
 * Runs `quorate experiment`: runs an experiment on a lab and prints its report, even if it ends early. Without an
 * experiment, lists the built-in ones.
 * @returns the exit code: 1 if an acknowledged write was lost, if that is unknown, or if the lab was not fully
 *   restored; 2 if the file has validation errors
 * @throws LabError 'input/*' | 'engine/*' before anything was changed; the error of the run; 'cancelled'
 */
export async function runExperimentCommand(
  cli: CliContext,
  lab: string | undefined,
  nameOrPath: string | undefined,
  options: ExperimentOptions,
): Promise<number> {
  const source = await resolveExperimentSource(nameOrPath, options.seed);
  if (source === null) return listExperiments(cli, lab);
  if (lab === undefined) throw new LabError('input/invalid', 'An experiment needs a lab.', { field: 'lab' });
  if (options.html !== undefined) await assertReportWritable(options.html);
  await requireEngine(cli);
  const preview = await cli.client.call('experiment.preview', { lab, source });
  const { problems, title } = preview;
  if (problems.length > 0) {
    // The validation errors of an experiment are printed in the same format as those of a walkthrough.
    for (const line of formatValidationProblems(basename(nameOrPath ?? preview.name), problems, []))
      printNote(cli, line);
    if (cli.json) printResult(cli, 'experiment-preview', preview, () => []);
    return 2;
  }
  if (options.dryRun === true) {
    printResult(cli, 'experiment-preview', preview, () => formatSchedule(preview));
    return 0;
  }
  for (const line of formatSchedule(preview)) printNote(cli, line);
  const force = options.force === true;
  const eraseWarning = force && preview.mayErase ? ' It can erase your own data.' : '';
  await requireConsent(cli, options, `Run "${title}" on ${lab}?${eraseWarning}`, 'Nothing was changed.');
  const { runId } = await cli.client.call('lab.experiment', { lab, source, force });
  return followExperiment(cli, runId, options);
}

/**
 * Follows the run of an experiment, and prints its report when it has finished or failed.
 * @returns the exit code: 0 if no acknowledged write was lost and nothing was left behind, otherwise 1
 * @throws LabError the error of the run; 'cancelled'
 */
export async function followExperiment(cli: CliContext, runId: string, options: ReportOptions = {}): Promise<number> {
  const finishedRun = await followExperimentRun(cli, runId, options);
  const hasKeptAllWrites = finishedRun.experiment?.verdict === 'kept';
  const hasLeftNothingBehind = finishedRun.experiment?.left.length === 0;
  const hasPassed = hasKeptAllWrites && hasLeftNothingBehind;
  return hasPassed ? 0 : 1;
}

/** Like {@link followExperiment}, but returns the finished run. */
export async function followExperimentRun(cli: CliContext, runId: string, options: ReportOptions): Promise<RunView> {
  let finishedRun: RunView | undefined;
  try {
    finishedRun = await followRun(cli, runId, {
      keepsFailedRun: true,
      printsJsonLines: false,
      onFailure: (run) => (finishedRun = run),
    });
  } finally {
    // This block also runs after a failure, in which case the callback above has set `finishedRun`.
    const experiment = finishedRun?.experiment;
    // Prefer the stored report, because only it has every read and write. If it could not be stored, show the run's own
    // summary.
    const fetchStoredReport = () =>
      cli.client.call('experiment.report', { id: experiment?.id ?? '' }).catch(() => null);
    const hasResult = experiment !== undefined && experiment.verdict !== null;
    if (hasResult) await showExperimentReport(cli, (await fetchStoredReport()) ?? experiment, options);
  }
  return finishedRun;
}

/**
 * Resolves the arguments to an experiment: a random one from `seed`, a built-in one, or a file. Returns null if neither
 * argument is given.
 * @throws LabError 'input/*'
 */
export async function resolveExperimentSource(
  nameOrPath: string | undefined,
  seed: string | undefined,
): Promise<ExperimentSource | null> {
  if (seed !== undefined && nameOrPath !== undefined)
    throw new LabError(
      'input/invalid',
      '--seed generates a random schedule, so it cannot be used with an experiment.',
      {
        field: 'seed',
      },
    );
  if (seed !== undefined) return { seed: requireAmount(seed, { unit: '', min: 0, max: maxSeed }, '--seed') };
  if (nameOrPath === undefined) return null;
  // A name with a dot or a slash is a path. A plain name is a file only if it exists and is no built-in experiment.
  const isFile = /[./\\]/.test(nameOrPath) || (existsSync(nameOrPath) && !listBuiltInExperimentPaths().has(nameOrPath));
  if (!isFile) return { shipped: nameOrPath };
  const { text } = await readTextFile(nameOrPath, 'the experiment');
  return { content: Buffer.from(text).toString('base64'), fileName: basename(nameOrPath) };
}

async function listExperiments(cli: CliContext, lab: string | undefined): Promise<number> {
  if (lab !== undefined) await requireEngine(cli);
  const experiments = await cli.client.call('experiment.list', lab === undefined ? {} : { lab });
  printResult(cli, 'experiments', experiments, () =>
    formatTable([
      ['NAME', 'WHAT IT DOES'],
      ...experiments.map((experiment) => [experiment.name, experiment.description]),
    ]),
  );
  return 0;
}

/** Formats the title and the steps of an experiment. */
export const formatSchedule = ({ title, steps, waits: totalWaitMs }: ExperimentPreview): readonly string[] => [
  `${title} (${formatExperimentDuration(totalWaitMs)} of waits)`,
  ...steps.map((step) => `  ${step}`),
];
