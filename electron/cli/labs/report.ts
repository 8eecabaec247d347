import { access, constants, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { LabError, toWireError } from '../../../shared/errors.ts';
import {
  buildApplicationTable,
  describeOwnClientsVerdict,
  listApplicationFindings,
} from '../../../shared/experiment/application-text.ts';
import type { ApplicationReport } from '../../../shared/model/application.ts';
import { renderExperimentReport } from '../../../shared/experiment/report-html.ts';
import {
  buildClientTable,
  buildFaultTable,
  listExperimentFindings,
  formatExperimentDuration,
} from '../../../shared/experiment/report-text.ts';
import { toStoredExperiment, type ExperimentView, type StoredExperiment } from '../../../shared/model/experiment.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import { describeChangedTimers } from '../../../shared/text/timer-text.ts';
import { replaceFile } from '../../lib/files/drafts.ts';
import { printNote, printResult, formatTable, type CliContext } from '../cli.ts';
import { awaitFirstValue } from '../first-value.ts';

/** The options of `quorate report`, which `quorate experiment` also has. */
export interface ReportOptions {
  /** The path at which to save the report as HTML. */
  readonly html?: string;
}

/**
 * Runs `quorate report`: prints the stored report of one experiment, or a table that compares several. Without ids, the
 * table has all stored experiments.
 * @throws LabError 'input/*'
 */
export async function runReportCommand(cli: CliContext, ids: readonly string[], options: ReportOptions): Promise<void> {
  if (options.html !== undefined && ids.length !== 1)
    throw new LabError('input/invalid', '--html needs the id of one experiment.', {
      fix: '`quorate report` lists them.',
    });
  const reports = await Promise.all(ids.map((id) => cli.client.call('experiment.report', { id })));
  const [firstReport] = reports;
  if (firstReport !== undefined && reports.length === 1) return showExperimentReport(cli, firstReport, options);
  const listsAllStored = ids.length === 0;
  const experiments = listsAllStored
    ? await awaitFirstValue(cli, 'experiments', {}, { subject: 'the experiments' })
    : reports.flatMap((report) => toStoredExperiment(report) ?? []);
  printResult(cli, 'reports', experiments, () =>
    experiments.length === 0 ? ['No experiment has run yet.'] : formatExperimentComparison(experiments),
  );
}

/**
 * Prints the report of an experiment, and saves it as HTML if `--html` is given.
 * @throws LabError 'input/invalid' if the file cannot be written
 */
export async function showExperimentReport(
  cli: CliContext,
  view: ExperimentView,
  { html }: ReportOptions,
): Promise<void> {
  printResult(cli, 'experiment', view, () => formatExperimentReport(view));
  if (html === undefined) return;
  await replaceFile(html, renderExperimentReport(view)).catch((error: unknown) => {
    throw createWriteError(html, toWireError(error).message, `\`quorate report ${view.id} --html FILE\``);
  });
  printNote(cli, `Saved ${html}.`);
}

/**
 * Checks that the `--html` file can be written, so that a wrong path is reported before the experiment runs.
 * @throws LabError 'input/invalid'
 */
export async function assertReportWritable(path: string): Promise<void> {
  const stats = await stat(path).catch(() => null);
  if (stats?.isDirectory() === true) throw createWriteError(path, 'it is a folder');
  await access(stats === null ? dirname(path) : path, constants.W_OK).catch((error: unknown) => {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw createWriteError(path, isMissing ? 'its folder does not exist' : 'you do not have permission');
  });
}

const createWriteError = (path: string, why: string, fix?: string) =>
  new LabError('input/invalid', `Cannot write ${path}: ${why}.`, {
    field: 'html',
    ...(fix === undefined ? {} : { fix }),
  });

const formatWithUpperCaseHeadings = ([headings = [], ...rows]: readonly (readonly string[])[]) =>
  formatTable([headings.map((heading) => heading.toUpperCase()), ...rows]);

/** Formats the report of an experiment as text. The conclusion comes last, so that it stays visible on a terminal. */
export function formatExperimentReport(view: ExperimentView): readonly string[] {
  const { id, title, lab, recipe, settings, seed, duration, faults, left: leftoverNotes } = view;
  const context = [recipe, ...settings, ...(seed === undefined ? [] : [`seed ${seed}`])].join(', ');
  const heading = `${title} on ${lab} (${context}), ${formatExperimentDuration(duration)}, report ${id}`;
  // The figures of Quorate's own clients would look like the result of a test.
  if (view.application !== undefined && faults.length === 0 && !view.complete)
    return [
      heading,
      'No fault was injected.',
      ...leftoverNotes,
      ...formatApplicationReport(view, view.application),
    ].map(escapeControlCharacters);
  return [
    heading,
    ...(faults.length === 0 ? [] : ['', ...formatWithUpperCaseHeadings(buildFaultTable(view))]),
    '',
    ...formatWithUpperCaseHeadings(buildClientTable(view)),
    '',
    ...listExperimentFindings(view),
    ...describeChangedTimers(view),
    ...leftoverNotes,
    `${describeOwnClientsVerdict(view)}.`,
    ...(view.application === undefined ? [] : formatApplicationReport(view, view.application)),
  ].map(escapeControlCharacters);
}

/** The number of an application's lines that the text report shows on each side of an event. */
const contextLines = 2;

function formatApplicationReport(view: ExperimentView, application: ApplicationReport): readonly string[] {
  const table = formatWithUpperCaseHeadings(buildApplicationTable(view, application, contextLines));
  return ['', ...table, '', ...listApplicationFindings(view, application), `${application.summary}.`];
}

/** Formats a table that compares experiments, with a row for each. */
export function formatExperimentComparison(experiments: readonly StoredExperiment[]): readonly string[] {
  const formatDuration = (ms: number | null) => (ms === null ? '-' : formatExperimentDuration(ms));
  const formatName = ({ name, seed, complete, application }: StoredExperiment) => {
    const seedSuffix = seed === undefined ? '' : ` ${seed}`;
    return `${name}${seedSuffix}${complete ? '' : ' (incomplete)'}${application === undefined ? '' : `, ${application.name}: ${application.outcome}`}`;
  };
  return formatTable([
    ['ID', 'EXPERIMENT', 'LAB', 'RECIPE', 'ACKNOWLEDGED', 'LOST', 'WITHOUT WRITES', 'MEDIAN', 'OLDEST READ'],
    ...experiments.map((experiment) => {
      const { withoutWrites: withoutWritesMs, latency: medianWriteLatencyMs, maxAge: stalestReadAgeMs } = experiment;
      return [
        experiment.id,
        escapeControlCharacters(formatName(experiment)),
        experiment.lab,
        [experiment.recipe, ...experiment.settings].join(' '),
        String(experiment.acknowledged),
        experiment.verdict === 'unknown' ? 'unknown' : String(experiment.lost),
        formatDuration(withoutWritesMs),
        formatDuration(medianWriteLatencyMs),
        formatDuration(stalestReadAgeMs),
      ];
    }),
  ]);
}
