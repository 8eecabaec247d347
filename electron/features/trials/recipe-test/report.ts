import type { RecipeTestResult } from '../../../../shared/model/recipe-folder.ts';

/** The groups of cases, in the order of a report. */
export const groups = [
  'file',
  'status',
  'canary',
  'verdict',
  'troubles',
  'data',
  'members',
  'operations',
  'lab',
] as const;

/** One claim, and what became of it. */
export interface Check {
  /** What was done, e.g. `kill node-1 (leader)`. */
  readonly what: string;
  /** What the recipe or the verdict said, e.g. `writes go on`. */
  readonly claimed: string;
  readonly happened: string;
  /**
   * `warning`: e.g. the verdict promised too little. `skipped`: another case tries the same, or a quick run leaves it
   * out.
   */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped';
  /** Lines for the author: the headline, and what scripts have printed. */
  readonly details?: readonly string[];
}

export interface CaseResult {
  /** `GROUP/NAME`, e.g. `verdict/leader-paused`. */
  readonly id: string;
  readonly title: string;
  /** The worst of its checks. `not-run`: the test ended before this case did. */
  readonly result: Check['result'] | 'not-run';
  readonly seconds: number;
  readonly checks: readonly Check[];
}

/** The result of `quorate recipe test`. */
export interface TestReport {
  readonly scope: RecipeTestResult['scope'];
  /** Every chosen case has ended, and none has failed. */
  readonly passed: boolean;
  readonly seconds: number;
  readonly cases: readonly CaseResult[];
  /** The labs that were kept after a failure, as asked. */
  readonly kept: readonly string[];
}

/** The worst result of these checks. `skipped` if there are none. */
export function worstOf(checks: readonly Pick<Check, 'result'>[]): Check['result'] {
  const order = ['failed', 'warning', 'passed'] as const;
  return order.find((one) => checks.some(({ result }) => result === one)) ?? 'skipped';
}

/**
 * What is kept for a version of a recipe. Null for a run that proves nothing: one that was cut short, or only a part
 * that passed.
 */
export function resultToKeep({ scope, passed, cases }: TestReport, endedAt: number): RecipeTestResult | null {
  const titles = (wanted: CaseResult['result']) =>
    cases.filter(({ result }) => result === wanted).map(({ title }) => title);
  const failed = titles('failed');
  if (failed.length === 0 && !(passed && scope === 'full')) return null;
  const ran = cases.length - titles('not-run').length;
  return { passed, scope, endedAt, cases: ran, failed, warnings: titles('warning') };
}

/** Seconds with one decimal. */
export const secondsSince = (began: number): number => Math.round((Date.now() - began) / 100) / 10;
