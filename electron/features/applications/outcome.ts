import { assertNever } from '../../../shared/errors.ts';
import {
  stopSignalNumbers,
  type ApplicationOutcome,
  type ApplicationReport,
  type StopSignal,
} from '../../../shared/model/application.ts';
import type { FaultSpan } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/observed.ts';

interface OutcomeFacts {
  readonly name: string;
  readonly exitCode: number | null;
  readonly wasReady: boolean;
  /** The text that means "ready", if the user has named one. */
  readonly ready: string | undefined;
  readonly timeoutMs: number;
  readonly lines: ApplicationReport['lines'];
  readonly missedFaults: readonly string[];
  readonly sentSignal: StopSignal | undefined;
}

/** Matches what the engine's init prints if it cannot start the command: tini 0.19 of Docker, catatonit of Podman. */
const initFailurePattern = /^(?:\[FATAL tini \(\d+\)\] exec |ERROR \(catatonit:\d+\): failed to exec)/;

/** The exit code after SIGKILL. */
const killedExitCode = 137;

const hasFailedToStart = (lines: ApplicationReport['lines']): boolean =>
  lines.length === 1 && initFailurePattern.test(lines[0]?.text ?? '');

/** Whether an application has ended in a way that its own output does not explain. */
export const needsExplanation = ({ exitCode, lines }: ApplicationReport): boolean =>
  exitCode === null || exitCode === killedExitCode || hasFailedToStart(lines);

/**
 * Lists the titles of the faults that an application's own verdict says nothing about. A fault takes effect before the
 * engine confirms it, so a failure counts from its beginning, but a success only once it is in place.
 */
export function listMissedFaults(
  { at, outcome }: { readonly at: Millis; readonly outcome: ApplicationOutcome },
  faults: readonly FaultSpan[],
): readonly string[] {
  if (outcome !== 'passed' && outcome !== 'failed') return [];
  const countsFrom = ({ from, inPlace }: FaultSpan) => (outcome === 'passed' ? (inPlace ?? Infinity) : from);
  return faults.filter((fault) => countsFrom(fault) > at).map(({ title }) => title);
}

/** Returns an application's outcome in its experiment: a success does not count if it has missed a fault. */
export const judgeMissedFaults = (
  ownOutcome: ApplicationOutcome | null,
  missedFaults: readonly string[],
  allowsMissedFaults = false,
): ApplicationOutcome | null =>
  ownOutcome === 'passed' && missedFaults.length > 0 && !allowsMissedFaults ? 'ended-early' : ownOutcome;

/** States how an application has ended, in a sentence without a full stop. */
export function summariseOutcome(
  outcome: ApplicationOutcome,
  { name, exitCode, wasReady, ready = '', timeoutMs, lines, missedFaults, sentSignal }: OutcomeFacts,
): string {
  if (exitCode !== null && hasFailedToStart(lines))
    return `${name} did not start: its image cannot run that program. A command line needs sh -c`;
  const limit = `${timeoutMs / 1000} s`;
  switch (outcome) {
    case 'passed':
      return `${name} passed: it exited with 0`;
    case 'failed':
      if (sentSignal !== undefined && exitCode === 128 + stopSignalNumbers[sentSignal])
        return `${name} failed: ${sentSignal} ended it with ${exitCode}. To pass, it must handle that signal and exit with 0`;
      return exitCode === killedExitCode
        ? `${name} was killed, e.g. for lack of memory or together with its lab`
        : `${name} failed: it exited with ${exitCode}`;
    case 'hung':
      return `${name} hung: it did not exit within its time limit of ${limit}`;
    case 'not-ready':
      return `${name} never got ready: it printed no line with "${ready}" within ${limit}`;
    case 'ended-early':
      if (missedFaults.length > 0)
        return `${name} was not fully tested: it exited with ${exitCode}, and missed the fault "${missedFaults[0]}"`;
      return wasReady
        ? `${name} was not tested: it exited with ${exitCode} before the first fault`
        : `${name} never got ready: it exited with ${exitCode} before it printed "${ready}"`;
    case 'interrupted':
      return `${name} has no verdict: it was removed before it had exited`;
    default:
      return assertNever(outcome);
  }
}
