import { toWireError, type ErrorCode } from '../../../../shared/errors.ts';
import type { Case, Trying } from './case.ts';
import { secondsSince, worstOf, type CaseResult, type Check } from './report.ts';
import { lastLines } from '../scripted/last-lines.ts';

/** Errors that a recipe causes. They fail a case, while all others end the test. */
const ofRecipe: readonly ErrorCode[] = [
  'command/failed',
  'command/timeout',
  'step/timeout',
  'input/invalid',
  'source/unreadable',
  'node/not-running',
];

/** The end of a case. */
export interface CaseOutcome {
  readonly ended: CaseResult;
  /** What has interrupted it and is not the recipe's fault, e.g. Ctrl-C or the engine. */
  readonly error?: unknown;
}

/** Runs one case. After a failure, its lab stays as it is. */
export async function runCase(
  { id, title, run }: Case,
  context: Omit<Trying, 'id' | 'report'>,
  signal: AbortSignal,
): Promise<CaseOutcome> {
  const began = Date.now();
  const checks: Check[] = [];
  let doing = 'preparing the lab';
  const note = (words: string) => context.note((doing = words));
  const endAs = (result: CaseResult['result']) => ({ id, title, result, seconds: secondsSince(began), checks });
  context.bench.note = note;
  try {
    await run({ ...context, id, note, report: (check) => void checks.push(check) });
  } catch (error) {
    const { code, message, detail = '' } = toWireError(error);
    if (!ofRecipe.includes(code) || signal.aborted)
      return { ended: endAs(worstOf(checks) === 'failed' ? 'failed' : 'not-run'), error };
    const details = [...lastLines(message), ...lastLines(detail).map((line) => `  ${line}`)];
    checks.push({ what: doing, claimed: 'it works', happened: 'it fails', result: 'failed', details });
  } finally {
    context.bench.note = () => undefined;
  }
  return { ended: endAs(worstOf(checks)) };
}
