import { assertNever } from '../../../shared/errors.ts';
import type { ApplicationOutcome } from '../../../shared/model/application.ts';

interface OutcomeFacts {
  readonly name: string;
  readonly exitCode: number | null;
  readonly wasReady: boolean;
  /** The text that means "ready", if the user has named one. */
  readonly ready: string | undefined;
  readonly timeoutMs: number;
}

/** States how an application has ended, in a sentence without a full stop. */
export function summariseOutcome(
  outcome: ApplicationOutcome,
  { name, exitCode, wasReady, ready = '', timeoutMs }: OutcomeFacts,
): string {
  const limit = `${timeoutMs / 1000} s`;
  switch (outcome) {
    case 'passed':
      return `${name} passed: it exited with 0`;
    case 'failed':
      return `${name} failed: it exited with ${exitCode}`;
    case 'hung':
      return `${name} hung: it did not exit within its time limit of ${limit}`;
    case 'not-ready':
      return `${name} never got ready: it printed no line with "${ready}" within ${limit}`;
    case 'ended-early':
      return wasReady
        ? `${name} was not tested: it exited with ${exitCode} before the first fault`
        : `${name} never got ready: it exited with ${exitCode} before it printed "${ready}"`;
    case 'interrupted':
      return `${name} has no verdict: it was removed before it had exited`;
    default:
      return assertNever(outcome);
  }
}
