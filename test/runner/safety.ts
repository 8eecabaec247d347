/** What must never happen, however rarely: an acknowledged write is lost, or a second primary or cluster appears. */
export type SafetyViolation = 'lost-write' | 'second-primary';

/**
 * Runs assertions whose failure proves a violation, and marks that failure so that no retry can excuse it. Read the
 * lab before the call: a node that does not answer proves nothing, and may be retried.
 * @example expectSafety('lost-write', () => expect(rows).toContain('acknowledged'));
 */
export function expectSafety(violation: SafetyViolation, assert: () => void): void {
  try {
    assert();
  } catch (error) {
    throw Object.assign(error instanceof Error ? error : new Error(String(error)), { violation });
  }
}
