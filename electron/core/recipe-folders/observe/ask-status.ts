import { foreignText } from '../foreign-text.ts';
import { readStatusLine, type Status } from './status-line.ts';
import { causeLine } from '../../../../shared/text/cause-line.ts';
import type { StatusShell } from './status-shell.ts';

/** Milliseconds for a status script. */
const statusTimeout = 3000;

/** Why a status script says nothing. */
export interface StatusFailure {
  /** Continues "The status script…", without a full stop. */
  readonly problem: string;
  /** It has printed a JSON object that is no status. */
  readonly isInvalid?: true;
  /** The last line of its stderr. Can be empty. */
  readonly error: string;
  /** It ended with an exit code other than 0, so its error says why. */
  readonly hasExited?: true;
  /** It did not end in time. */
  readonly isLate?: true;
  /** Its error is one of the recipe's causes, so the server has responded. */
  readonly isRefusal?: true;
}

export type Answer = ({ readonly status: Status } | { readonly failure: StatusFailure }) & {
  /** Whether the node has the mark of a member. Null if that was not seen. */
  readonly isMarked: boolean | null;
};

/** Runs a status script once. @throws LabError 'node/not-running' | 'engine/*' */
export async function askStatus(shell: StatusShell, timeoutFactor: number): Promise<Answer> {
  const timeout = statusTimeout * timeoutFactor;
  const { end, stdout, stderr, isMarked } = await shell.run(timeout);
  const failure = (problem: string) => ({ problem, error: foreignText(causeLine(stderr)) });
  if (end === 'flood') return { failure: { problem: 'printed more than 64 KiB', error: '' }, isMarked };
  if (end === 'late')
    return { failure: { ...failure(`did not end within ${timeout / 1000} s`), isLate: true }, isMarked };
  if (end !== 0) return { failure: { ...failure(`ended with exit code ${end}`), hasExited: true }, isMarked };
  const read = readStatusLine(stdout);
  return 'status' in read
    ? { status: read.status, isMarked }
    : { failure: { ...failure(read.problem), ...read }, isMarked };
}
