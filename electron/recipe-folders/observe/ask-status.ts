import { LabError } from '../../../shared/errors.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { FileDatabase } from '../format/recipe-file.ts';
import { markFile } from '../plans/nodes.ts';
import { scriptWords } from '../run-script.ts';
import { foreignText } from '../foreign-text.ts';
import { longestStatus, readStatusLine, type Status } from './status-line.ts';
import { causeLine } from '../../../shared/text/cause-line.ts';

/** Milliseconds for a status script. */
const statusTimeout = 3000;

/** Why a status script says nothing. */
export interface StatusFailure {
  /** Continues "The status script…", without a full stop. */
  readonly problem: string;
  /** The last line of its stderr. Can be empty. */
  readonly error: string;
  /** It did not end in time. */
  readonly isLate?: true;
  /** Its error is one of the recipe's causes, so the server has responded. */
  readonly isRefusal?: true;
}

export type Answer = ({ readonly status: Status } | { readonly failure: StatusFailure }) & {
  /** Whether the node has the mark of a member. Null if that was not seen. */
  readonly isMarked: boolean | null;
};

/** Prints a line about the mark, and becomes the script. That costs less than a command of its own. */
const withMark = ['sh', '-c', `if [ -e ${markFile} ]; then echo marked; else echo unmarked; fi; exec "$@"`, 'sh'];

/** Runs a status script once. @throws LabError 'node/not-running' | 'engine/*' */
export async function askStatus(
  engine: Pick<NodeAccess, 'exec'>,
  { id, timeoutFactor = 1 }: { readonly id: string; readonly timeoutFactor?: number },
  { status: script, user }: Pick<FileDatabase, 'status' | 'user'>,
): Promise<Answer> {
  const timeout = statusTimeout * timeoutFactor;
  const flood = new AbortController();
  let size = 0;
  const onOutput = (text: string) => {
    size += text.length;
    if (size > 4 * longestStatus) flood.abort();
  };
  try {
    const words = [...withMark, ...scriptWords(script, user, timeout)];
    const { stdout, stderr, exitCode, timedOut } = await engine.exec(id, words, {
      timeout,
      isPoll: true,
      onOutput,
      signal: flood.signal,
    });
    const [line = '', word] = /^(marked|unmarked)\n/.exec(stdout) ?? [];
    const isMarked = word === undefined ? null : word === 'marked';
    const failed = (problem: string) => ({ failure: { problem, error: foreignText(causeLine(stderr)) }, isMarked });
    if (timedOut) {
      const { failure } = failed(`did not end within ${timeout / 1000} s`);
      return { failure: { ...failure, isLate: true }, isMarked };
    }
    if (exitCode !== 0) return failed(`ended with exit code ${exitCode}`);
    const read = readStatusLine(stdout.slice(line.length));
    return 'status' in read ? { status: read.status, isMarked } : failed(read.problem);
  } catch (error) {
    if (!(error instanceof LabError) || !flood.signal.aborted) throw error;
    return { failure: { problem: 'printed more than 64 KiB', error: '' }, isMarked: null };
  }
}
