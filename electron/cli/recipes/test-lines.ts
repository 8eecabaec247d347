import { plural } from '../../../shared/text/sentences.ts';
import type { CaseResult, CaseCheck, TestReport } from '../../features/trials/recipe-test/report.ts';
import { formatTable } from '../cli.ts';

const resultSymbols = { passed: '✓', warning: '!', failed: '✗', skipped: '–', 'not-run': ' ' } as const;

const needsAttention = ({ result }: CaseCheck) => result === 'failed' || result === 'warning';

const formatCheckName = ({ result, what: name }: CaseCheck): string => `  ${resultSymbols[result]} ${name}`;

/**
 * Whether a check's name needs a line of its own in the table. A name can be long, because it may quote the commands
 * that a warning advises.
 */
const hasLongName = ({ what: name }: CaseCheck): boolean => name.length > 60;

/**
 * Formats a finished case of `quorate recipe test`: one line, and the details of each check that failed or gave a
 * warning.
 */
export function formatTestCaseResult({ id, title, result, seconds, checks }: CaseResult): readonly string[] {
  return [
    `${resultSymbols[result]} ${id}: ${title}  ${seconds.toFixed(0)} s`,
    ...checks
      .filter(needsAttention)
      .flatMap(({ what: name, claimed, happened, details = [] }) => [
        `    ${name}`,
        `      claimed:  ${claimed}`,
        `      happened: ${happened}`,
        ...details.map((line) => `      ${line}`),
      ]),
  ];
}

/**
 * Formats the final report of `quorate recipe test`: a table of all checks, and a summary.
 * @param recipe e.g. `demo (version 3f2a9c81d0e4)`
 * @param canRecordPass true for recipe folders, false for built-in recipes
 */
export function formatRecipeTestReport(recipe: string, report: TestReport, canRecordPass = true): readonly string[] {
  const casesWithChecks = report.cases.filter(({ checks }) => checks.length > 0);
  const rows = casesWithChecks.flatMap(({ checks }) =>
    checks.map((check) => [hasLongName(check) ? '' : formatCheckName(check), check.claimed, check.happened]),
  );
  // All checks are formatted as one table, so that their columns align. Its lines are then grouped under their cases.
  const [heading = '', ...checkLines] = formatTable([['CASE', 'CLAIMED', 'HAPPENED'], ...rows]);
  const takeNextCheckLine = () => checkLines.splice(0, 1);
  const body = casesWithChecks.flatMap(({ id, title, checks }) => [
    `${id}: ${title}`,
    ...checks.flatMap((check) => {
      const tableLine = takeNextCheckLine();
      return hasLongName(check) ? [formatCheckName(check), ...tableLine] : tableLine;
    }),
  ]);
  return [
    ...(casesWithChecks.length === 0 ? [] : ['', heading, ...body, '']),
    ...formatSummary(recipe, report, canRecordPass),
  ];
}

/** Formats the overall result, the cases that did not pass, and the labs that `--keep` has left. */
function formatSummary(
  recipe: string,
  { scope, passed, seconds, cases, kept: keptLabs }: TestReport,
  canRecordPass: boolean,
): readonly string[] {
  const idsWithResult = (expected: CaseResult['result']) =>
    cases.filter(({ result }) => result === expected).map(({ id }) => id);
  const [failed, warned, notRun] = [idsWithResult('failed'), idsWithResult('warning'), idsWithResult('not-run')];
  const formatCaseCount = (items: readonly unknown[]) => `${items.length} ${plural(items.length, 'case', 'cases')}`;
  const time = seconds < 120 ? `${seconds.toFixed(0)} s` : `${(seconds / 60).toFixed(1)} min`;
  const scopeText = { full: 'the full test', quick: 'the quick test', part: 'this part of the test' }[scope];
  const outcomeIfNotPassed = failed.length > 0 ? 'has failed' : 'has not finished';
  const outcomeText = passed ? 'has passed' : outcomeIfNotPassed;
  return [
    `${recipe} ${outcomeText} ${scopeText}: ${formatCaseCount(cases)}, ${time}.`,
    ...(failed.length === 0 ? [] : [`Failed: ${failed.join(', ')}`]),
    ...(warned.length === 0 ? [] : [`Warnings: ${warned.join(', ')}`]),
    ...(notRun.length === 0 ? [] : [`Not run: ${formatCaseCount(notRun)}.`]),
    ...(canRecordPass && passed && scope !== 'full' ? ['Only the full test is recorded as a pass.'] : []),
    ...keptLabs.map((lab) => `${lab} was kept: \`quorate inspect ${lab}\`. The next test removes it.`),
  ];
}
