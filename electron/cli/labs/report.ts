import { access, constants, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { reportHtml } from '../../../shared/experiment/report-html.ts';
import { clientTable, faultTable, findings, timeWords, verdictWords } from '../../../shared/experiment/report-words.ts';
import { experimentFigures, type ExperimentView, type StoredExperiment } from '../../../shared/model/experiment.ts';
import { printable } from '../../../shared/text/printable.ts';
import { replaceFile } from '../../lib/files/drafts.ts';
import { note, print, table, type Cli } from '../cli.ts';
import { firstValue } from '../first-value.ts';

export interface ReportOptions {
  /** Path of a file. */
  readonly html?: string;
}

/** Prints one stored report, or a table that compares several. @throws LabError 'input/*' */
export async function report(cli: Cli, ids: readonly string[], options: ReportOptions): Promise<void> {
  if (options.html !== undefined && ids.length !== 1)
    throw new LabError('input/invalid', '--html needs the id of one experiment.', {
      fix: '`quorate report` lists them.',
    });
  const reports = await Promise.all(ids.map((id) => cli.client.call('experiment.report', { id })));
  const [only] = reports;
  if (only !== undefined && reports.length === 1) return showReport(cli, only, options);
  const all =
    only === undefined
      ? await firstValue(cli, 'experiments', {}, { what: 'the experiments' })
      : reports.flatMap((one) => experimentFigures(one) ?? []);
  print(cli, 'reports', all, () => (all.length === 0 ? ['No experiment has run yet.'] : comparisonLines(all)));
}

/** Prints a report, and saves it if that is wanted. @throws LabError 'input/invalid' if the file cannot be written */
export async function showReport(cli: Cli, view: ExperimentView, { html }: ReportOptions): Promise<void> {
  print(cli, 'experiment', view, () => reportLines(view));
  if (html === undefined) return;
  await replaceFile(html, reportHtml(view)).catch((error: unknown) => {
    throw cannotWrite(html, toWireError(error).message, `\`quorate report ${view.id} --html FILE\``);
  });
  note(cli, `Saved ${html}.`);
}

/** So that a wrong path is found before the experiment, not after it. @throws LabError 'input/invalid' */
export async function checkWritable(path: string): Promise<void> {
  const there = await stat(path).catch(() => null);
  if (there?.isDirectory() === true) throw cannotWrite(path, 'it is a folder');
  await access(there === null ? dirname(path) : path, constants.W_OK).catch((error: unknown) => {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw cannotWrite(path, isMissing ? 'its folder does not exist' : 'you do not have permission');
  });
}

const cannotWrite = (path: string, why: string, fix?: string) =>
  new LabError('input/invalid', `Cannot write ${path}: ${why}.`, {
    field: 'html',
    ...(fix === undefined ? {} : { fix }),
  });

const capitals = ([headings = [], ...rows]: readonly (readonly string[])[]) =>
  table([headings.map((heading) => heading.toUpperCase()), ...rows]);

/** The report as text. It ends with the verdict, which is what stays on a terminal. */
export function reportLines(view: ExperimentView): readonly string[] {
  const { id, title, lab, recipe, settings, seed, duration, faults, left } = view;
  const about = [recipe, ...settings, ...(seed === undefined ? [] : [`seed ${seed}`])].join(', ');
  return [
    `${title} on ${lab} (${about}), ${timeWords(duration)}, report ${id}`,
    ...(faults.length === 0 ? [] : ['', ...capitals(faultTable(view))]),
    '',
    ...capitals(clientTable(view)),
    '',
    ...findings(view),
    ...left,
    `${verdictWords(view)?.replace(/\.$/, '')}.`,
  ].map(printable);
}

/** A row for each experiment. */
export function comparisonLines(all: readonly StoredExperiment[]): readonly string[] {
  const time = (ms: number | null) => (ms === null ? '-' : timeWords(ms));
  return table([
    ['ID', 'EXPERIMENT', 'LAB', 'RECIPE', 'ACKNOWLEDGED', 'LOST', 'WITHOUT WRITES', 'MEDIAN', 'OLDEST READ'],
    ...all.map((one) => [
      one.id,
      printable(`${one.name}${one.seed === undefined ? '' : ` ${one.seed}`}${one.complete ? '' : ' (ended early)'}`),
      one.lab,
      [one.recipe, ...one.settings].join(' '),
      String(one.acknowledged),
      one.verdict === 'unknown' ? 'unknown' : String(one.lost),
      time(one.withoutWrites),
      time(one.latency),
      time(one.maxAge),
    ]),
  ]);
}
