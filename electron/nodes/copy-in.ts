import { LabError } from '../../shared/errors.ts';
import type { Attached } from '../engines/node-access.ts';
import { packTar } from '../lib/tar.ts';

const lastName = '.quorate-end-of-copy';

/**
 * The beginning of a script that unpacks its input to `$work`, and ends if that is not complete. GNU tar does not notice an archive that is
 * cut between two files, so the sender adds {@link endOfCopy}.
 * `place FROM TO` then moves a file or a folder. A file that exists keeps its owner and mode, since a server may have to read it.
 */
export const receive = `work=$(mktemp -d) || exit
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP TERM PIPE
tar -xif - --no-same-owner -C "$work" || exit
[ -e "$work"/${lastName} ] || { echo 'The copy was interrupted.' >&2; exit 1; }
place() { if [ -e "$2" ]; then cp -RPT -- "$1" "$2"; else mv -T -- "$1" "$2"; fi; }`;

/** The last bytes for {@link receive}. */
export const endOfCopy = (): Promise<Buffer> => packTar([{ path: lastName, content: new Uint8Array(), mode: 0o600 }]);

/** Waits for the command of a copy. @throws LabError with the words of the node, unless it ends well */
export async function copyEnded(attached: Attached, node: string): Promise<void> {
  let words = '';
  attached.onError((bytes) => (words = (words + Buffer.from(bytes).toString()).slice(-4000)));
  const code = await new Promise((done) => attached.onEnd(done));
  if (code === null) throw new LabError('node/not-running', `${node} stopped during the copy.`);
  if (code === 0) return;
  const fix = words.includes('Permission denied')
    ? { fix: 'Choose another path, or copy as the owner of the files with `quorate cp --user NAME`.' }
    : {};
  throw new LabError('command/failed', `The copy has failed on ${node}.`, { detail: words, ...fix });
}
