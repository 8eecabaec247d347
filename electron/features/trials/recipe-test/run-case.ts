import { toWireError, type ErrorCode } from '../../../../shared/errors.ts';
import type { RecipeTestCase, CaseContext } from './case.ts';
import { getElapsedSeconds, getWorstCheckResult, type CaseResult, type CaseCheck } from './report.ts';
import { getLastOutputLines } from '../scripted/last-lines.ts';

/** The errors that are attributed to the recipe. They fail one case, while any other error ends the whole test. */
const recipeErrorCodes: readonly ErrorCode[] = [
  'command/failed',
  'command/timeout',
  'step/timeout',
  'input/invalid',
  'source/unreadable',
  'node/not-running',
];

/** How a case ended. */
export interface CaseOutcome {
  readonly caseResult: CaseResult;
  /** The error that interrupted the case and is not the recipe's fault, e.g. Ctrl-C or an engine failure. */
  readonly error?: unknown;
}

/**
 * Runs one case of a recipe test, and collects its checks. An error of the recipe becomes a failed check. After a
 * failure, the lab is left as it is.
 */
export async function runCase(
  { id, title, run }: RecipeTestCase,
  context: Omit<CaseContext, 'id' | 'reportCheck'>,
  signal: AbortSignal,
): Promise<CaseOutcome> {
  const startedAt = Date.now();
  const checks: CaseCheck[] = [];
  let currentActivity = 'preparing the lab';
  const reportActivity = (text: string) => {
    currentActivity = text;
    context.reportProgress(text);
  };
  const buildCaseResult = (result: CaseResult['result']) => ({
    id,
    title,
    result,
    seconds: getElapsedSeconds(startedAt),
    checks,
  });
  context.labFixture.reportProgress = reportActivity;
  try {
    await run({ ...context, id, reportProgress: reportActivity, reportCheck: (check) => void checks.push(check) });
  } catch (error) {
    const { code, message, detail = '' } = toWireError(error);
    const isRecipeError = recipeErrorCodes.includes(code) && !signal.aborted;
    if (!isRecipeError) {
      const hasFailedCheck = getWorstCheckResult(checks) === 'failed';
      return { caseResult: buildCaseResult(hasFailedCheck ? 'failed' : 'not-run'), error };
    }
    const details = [...getLastOutputLines(message), ...getLastOutputLines(detail).map((line) => `  ${line}`)];
    checks.push({ what: currentActivity, claimed: 'it works', happened: 'it fails', result: 'failed', details });
  } finally {
    context.labFixture.reportProgress = () => undefined;
  }
  return { caseResult: buildCaseResult(getWorstCheckResult(checks)) };
}
