import type { RecipeTestResult } from '../../../../shared/model/recipe-folder.ts';

/** The groups of a recipe test's cases, in the order of the report. */
export const caseGroups = [
  'file',
  'status',
  'canary',
  'verdict',
  'troubles',
  'variants',
  'data',
  'members',
  'operations',
  'lab',
] as const;

/** What must never happen, however rarely: an acknowledged write is lost, or a second primary or cluster appears. */
export type SafetyViolation = 'lost-write' | 'second-primary';

/** One assertion in a case of a recipe test: what was done, what was claimed, and what happened. */
export interface CaseCheck {
  /** What was done, e.g. `kill node-1 (leader)`. */
  readonly what: string;
  /** What the recipe or the headline claimed, e.g. `writes go on`. */
  readonly claimed: string;
  readonly happened: string;
  /**
   * `warning`: a flaw that does not fail the case, e.g. the headline promised too little. `skipped`: another case makes
   * the same check, or a quick test leaves it out.
   */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped';
  /** Lines for the recipe's author: the headline, and the output of scripts. */
  readonly details?: readonly string[];
  /** Set if what happened must not be excused by a repetition of the case. */
  readonly violation?: SafetyViolation;
}

/** The result of one case, with its checks. */
export interface CaseResult {
  /** `GROUP/NAME`, e.g. `verdict/leader-paused`. */
  readonly id: string;
  readonly title: string;
  /** The worst result of its checks, or `not-run` if the test ended before this case did. */
  readonly result: CaseCheck['result'] | 'not-run';
  readonly seconds: number;
  readonly checks: readonly CaseCheck[];
}

/** The result of `quorate recipe test`. */
export interface TestReport {
  readonly scope: RecipeTestResult['scope'];
  /** True if every chosen case has ended, and none has failed. */
  readonly passed: boolean;
  readonly seconds: number;
  readonly cases: readonly CaseResult[];
  /** The labs that were kept after a failure, at the user's request. */
  readonly kept: readonly string[];
}

/** Returns the worst result among the checks, or `skipped` if no check was carried out. */
export function getWorstCheckResult(checks: readonly Pick<CaseCheck, 'result'>[]): CaseCheck['result'] {
  const worstFirst = ['failed', 'warning', 'passed'] as const;
  return worstFirst.find((one) => checks.some(({ result }) => result === one)) ?? 'skipped';
}

/**
 * Returns the summary that is stored for this version of the recipe. Null if the test proves nothing: it had no
 * failure, but was cut short or covered only some cases.
 */
export function toStoredTestResult({ scope, passed, cases }: TestReport, endedAt: number): RecipeTestResult | null {
  const listTitles = (outcome: CaseResult['result']) =>
    cases.filter(({ result }) => result === outcome).map(({ title }) => title);
  const failed = listTitles('failed');
  const isConclusive = failed.length > 0 || (passed && scope === 'full');
  if (!isConclusive) return null;
  const endedCaseCount = cases.length - listTitles('not-run').length;
  return { passed, scope, endedAt, cases: endedCaseCount, failed, warnings: listTitles('warning') };
}

/** Returns the seconds since a time, rounded to one decimal. */
export const getElapsedSeconds = (startedAt: number): number => Math.round((Date.now() - startedAt) / 100) / 10;
