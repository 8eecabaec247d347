import type { SafetyViolation } from '../../electron/features/trials/recipe-test/report.ts';

export type { SafetyViolation };

/** Marks an error as a violation, which no retry excuses. `file-report.ts` passes the mark on to the test runner. */
export const markViolation = (violation: SafetyViolation, error: unknown): Error =>
  Object.assign(error instanceof Error ? error : new Error(String(error)), { violation });

/**
 * Runs assertions whose failure proves a violation, and marks that failure so that no retry can excuse it. Read the
 * lab before the call: a node that does not answer proves nothing, and may be retried.
 * @example expectSafety('lost-write', () => expect(rows).toContain('acknowledged'));
 */
export function expectSafety(violation: SafetyViolation, assert: () => void): void {
  try {
    assert();
  } catch (error) {
    throw markViolation(violation, error);
  }
}

/** Returns the mark of an error or of one of its causes, also after Vitest has serialised it. */
export function findViolation(error: unknown): SafetyViolation | undefined {
  if (typeof error !== 'object' || error === null) return undefined;
  const { violation, cause } = error as { readonly violation?: SafetyViolation; readonly cause?: unknown };
  return violation ?? findViolation(cause);
}

/** The type of the annotation that marks a test of Playwright, whose errors lose their fields on the way. */
export const violationAnnotation = 'violation';
