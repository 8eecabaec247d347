import { plural } from '../../../shared/text/sentences.ts';
import type { CaseResult, Check, TestReport } from '../../features/trials/recipe-test/report.ts';
import { table } from '../cli.ts';

const marks = { passed: '✓', warning: '!', failed: '✗', skipped: '–', 'not-run': ' ' } as const;

const isRemarkable = ({ result }: Check) => result === 'failed' || result === 'warning';

const named = ({ result, what }: Check): string => `  ${marks[result]} ${what}`;

/** Its name gets a line of its own in the table, since advice can be many commands. */
const isLong = ({ what }: Check): boolean => what.length > 60;

/** What is printed when a case has ended: its line, and all about the checks that need the author. */
export function caseLines({ id, title, result, seconds, checks }: CaseResult): readonly string[] {
  return [
    `${marks[result]} ${id}: ${title}  ${seconds.toFixed(0)} s`,
    ...checks
      .filter(isRemarkable)
      .flatMap(({ what, claimed, happened, details = [] }) => [
        `    ${what}`,
        `      claimed:  ${claimed}`,
        `      happened: ${happened}`,
        ...details.map((line) => `      ${line}`),
      ]),
  ];
}

/**
 * The table of all checks, and the result.
 * @param recipe e.g. `demo (version 3f2a9c81d0e4)`
 * @param isRecorded it is a folder
 */
export function reportLines(recipe: string, report: TestReport, isRecorded = true): readonly string[] {
  const ran = report.cases.filter(({ checks }) => checks.length > 0);
  const rows = ran.flatMap(({ checks }) =>
    checks.map((one) => [isLong(one) ? '' : named(one), one.claimed, one.happened]),
  );
  const [heading = '', ...lines] = table([['CASE', 'CLAIMED', 'HAPPENED'], ...rows]);
  const body = ran.flatMap(({ id, title, checks }) => [
    `${id}: ${title}`,
    ...checks.flatMap((one) => [...(isLong(one) ? [named(one)] : []), ...lines.splice(0, 1)]),
  ]);
  return [...(ran.length === 0 ? [] : ['', heading, ...body, '']), ...summaryLines(recipe, report, isRecorded)];
}

function summaryLines(
  recipe: string,
  { scope, passed, seconds, cases, kept }: TestReport,
  isRecorded: boolean,
): readonly string[] {
  const ids = (wanted: CaseResult['result']) => cases.filter(({ result }) => result === wanted).map(({ id }) => id);
  const [failed, warned, left] = [ids('failed'), ids('warning'), ids('not-run')];
  const count = (some: readonly unknown[]) => `${some.length} ${plural(some.length, 'case', 'cases')}`;
  const time = seconds < 120 ? `${seconds.toFixed(0)} s` : `${(seconds / 60).toFixed(1)} min`;
  const which = { full: 'the full test', quick: 'the quick test', part: 'this part of the test' }[scope];
  const verb = passed ? 'has passed' : failed.length > 0 ? 'has failed' : 'has not finished';
  return [
    `${recipe} ${verb} ${which}: ${count(cases)}, ${time}.`,
    ...(failed.length === 0 ? [] : [`Failed: ${failed.join(', ')}`]),
    ...(warned.length === 0 ? [] : [`Warnings: ${warned.join(', ')}`]),
    ...(left.length === 0 ? [] : [`Not run: ${count(left)}.`]),
    ...(isRecorded && passed && scope !== 'full' ? ['Only the full test is recorded as a pass.'] : []),
    ...kept.map((lab) => `${lab} was kept: \`quorate inspect ${lab}\`. The next test removes it.`),
  ];
}
