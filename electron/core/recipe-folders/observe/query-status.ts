import { sanitiseScriptText } from '../sanitise-script-text.ts';
import { parseStatusLine, type StatusLine } from './status-line.ts';
import { findCauseLine } from '../../../../shared/text/cause-line.ts';
import type { StatusShell } from './status-shell.ts';

/** The timeout of a status script, before the node's timeout factor is applied. */
const statusTimeoutMs = 3000;

/** Why a recipe's status script did not yield a status. */
export interface StatusFailure {
  /** The problem, as the continuation of "The status script…", without a full stop. */
  readonly problem: string;
  /** Set if the script printed a JSON object that is not a valid status. */
  readonly isInvalid?: true;
  /** The line of the script's stderr that best explains the failure. Can be empty. */
  readonly error: string;
  /** Set if the script exited with a code other than 0. */
  readonly hasExited?: true;
  /** Set if the script timed out. */
  readonly hasTimedOut?: true;
  /**
   * Set if the line from stderr matches one of the recipe's known `causes`, which shows that the server did respond.
   */
  readonly isRefusal?: true;
}

/** The result of running a status script once: the parsed status, or why there is none. */
export type StatusResponse = ({ readonly status: StatusLine } | { readonly failure: StatusFailure }) & {
  /**
   * Whether the node has the marker file that shows that it was set up as a member. Null if that could not be
   * determined.
   */
  readonly isMarked: boolean | null;
};

/**
 * Runs a database's status script once in a node, and parses its output.
 * @throws LabError 'node/not-running' | 'engine/*'
 */
export async function queryStatus(shell: StatusShell, timeoutFactor: number): Promise<StatusResponse> {
  const timeoutMs = statusTimeoutMs * timeoutFactor;
  const { end, stdout, stderr, isMarked } = await shell.run(timeoutMs);
  const buildFailure = (problem: string) => ({ problem, error: sanitiseScriptText(findCauseLine(stderr)) });
  // The outcome is the script's exit code, or the reason why it was killed.
  if (end === 'flood') return { failure: { problem: 'printed more than 64 KiB', error: '' }, isMarked };
  if (end === 'late')
    return { failure: { ...buildFailure(`did not end within ${timeoutMs / 1000} s`), hasTimedOut: true }, isMarked };
  if (end !== 0) return { failure: { ...buildFailure(`ended with exit code ${end}`), hasExited: true }, isMarked };
  const parsed = parseStatusLine(stdout);
  return 'status' in parsed
    ? { status: parsed.status, isMarked }
    : { failure: { ...buildFailure(parsed.problem), ...parsed }, isMarked };
}
