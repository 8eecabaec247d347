import { expect } from 'vitest';
import type { Labs } from '../../electron/core/labs/labs.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { getTally } from '../../shared/verdict/quorum.ts';
import { expectSafety, markViolation } from '../runner/safety.ts';

/** Like `expect`, for a value that shows whether acknowledged writes were kept. A failure counts as a lost write. */
export function expectWrites(actual: unknown, message?: string) {
  const assertion = expect(actual, message);
  return {
    toBe: (expected: unknown) => expectSafety('lost-write', () => assertion.toBe(expected)),
    toEqual: (expected: unknown) => expectSafety('lost-write', () => assertion.toEqual(expected)),
    toContain: (expected: string) => expectSafety('lost-write', () => assertion.toContain(expected)),
    toMatch: (expected: RegExp) => expectSafety('lost-write', () => assertion.toMatch(expected)),
  };
}

/** Expects at most one of these primaries. More count as a second primary. */
export const expectNoSecondPrimary = (primaries: readonly string[]): void =>
  expectSafety('second-primary', () => expect(primaries.length, `Primaries: ${primaries.join(', ')}`).toBeLessThan(2));

/** Expects these roles of a lab with one primary. Of the possible differences, only a second primary is a violation. */
export function expectRoles<Roles extends { readonly active: readonly string[] }>(
  actual: Roles,
  expected: Roles,
): void {
  expectNoSecondPrimary(actual.active);
  expect(actual).toEqual(expected);
}

/** Whether a database of the lab has more than one primary. */
export const hasSecondPrimary = (view: LabView | null | undefined): boolean =>
  view?.databases.some((database) => getTally(database).state === 'split') === true;

/** Returns the error of a failed wait, marked as a violation if the last view had a second primary. */
export const markIfSplit = (error: unknown, lastView: LabView | null): unknown =>
  hasSecondPrimary(lastView) ? markViolation('second-primary', error) : error;

/** Waits until `unmet` returns null for the lab's view. @throws as {@link markIfSplit} does */
export async function waitForLab(
  labs: Pick<Labs, 'waitFor'>,
  lab: string,
  unmet: (view: LabView) => string | null,
  timeoutMs: number,
): Promise<void> {
  let lastView: LabView | null = null;
  try {
    await labs.waitFor(lab, (view) => unmet((lastView = view)), { timeoutMs, signal: new AbortController().signal });
  } catch (error) {
    throw markIfSplit(error, lastView);
  }
}
