import { cp, lstat, readdir, realpath, rename, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { create, extract } from 'tar';
import { LabError } from '../../../shared/errors.ts';
import type { Attached } from '../../engines/node-access.ts';
import { copyEnded, endOfCopy, receive } from '../../nodes/copy-in.ts';
import { print, type Cli } from '../cli.ts';
import { readCopy, type Copy } from './copy-places.ts';
import { runningNode } from './find-node.ts';
import { passInput } from '../../nodes/pass-input.ts';
import { passOutput } from './pass-output.ts';
import { inWorkFolder } from './work-folder.ts';

export interface CopyOptions {
  /** Who reads or writes in the node, instead of root. */
  readonly user?: string;
}

/** Arguments: the path. A link is followed there, but not inside a folder. */
const pack = `path=$(realpath -e -- "$1") || exit
cd -- "$(dirname -- "$path")" && exec tar -cf - "./$(basename -- "$path")"`;

/** Arguments: the target, the name that the source gets in a folder, and its name in the archive. */
const unpack = `to=$1
if [ -d "$to" ]; then to=$to/$2; else case $to in */) echo "$to: No such directory" >&2; exit 1; esac; fi
${receive}
place "$work/$3" "$to"`;

type Start = (script: string, ...words: readonly string[]) => Promise<Attached>;

/**
 * Copies a file or a folder into a node or out of it, as `cp -r` does. It streams, so the size does not matter.
 * @throws LabError 'input/*' | 'node/not-running' | 'command/failed' with the words of the node, 'cancelled'
 */
export async function copy(cli: Cli, lab: string, from: string, to: string, { user }: CopyOptions): Promise<void> {
  const asked = readCopy(from, to);
  const { id } = await runningNode(cli, lab, asked.node);
  const asUser = user === undefined ? [] : ['runuser', '-u', user, '--'];
  const start: Start = (script, ...words) =>
    cli.engine.attach(id, [...asUser, 'sh', '-c', script, 'sh', ...words], { tty: false, signal: cli.signal });
  try {
    await (asked.direction === 'in' ? copyIn(start, asked) : copyOut(start, asked));
  } catch (error) {
    if (cli.signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    if (error instanceof LabError || !(error instanceof Error && 'code' in error)) throw error;
    throw new LabError('input/invalid', `${from} cannot be copied to ${to}: ${error.message}`, { cause: error });
  }
  print(cli, { lab, from, to }, () => []);
}

async function copyIn(start: Start, { node, remote, local }: Copy): Promise<void> {
  const source = await realpath(local);
  const attached = await start(unpack, remote, nameOf(local, resolve(local)), basename(source));
  let failure: Error | null = null;
  // The prefix keeps a name that starts with @ from being read as an archive.
  const archive = create({ cwd: dirname(source), portable: false, strict: true }, [`./${basename(source)}`]);
  async function* withEnd() {
    yield* archive;
    yield await endOfCopy();
  }
  passInput(Readable.from(withEnd(), { objectMode: false }), attached, (error) => {
    failure = error;
    void attached.kill();
  });
  await copyEnded(attached, node).catch((error: unknown) => Promise.reject(failure ?? error));
}

async function copyOut(start: Start, { node, remote, local }: Copy): Promise<void> {
  const isFolder = (await stat(local).catch(() => null))?.isDirectory() === true;
  if (!isFolder && /[/\\]$/.test(local)) throw new LabError('input/invalid', `There is no folder ${local}.`);
  // Beside the target, so that it can be renamed.
  await inWorkFolder(isFolder ? local : dirname(local), async (work) => {
    const attached = await start(pack, remote);
    // The library refuses paths that lead out of the folder, also through links.
    const unpacker = extract({ cwd: work, preserveOwner: false, noChmod: true });
    const skipped: string[] = [];
    unpacker.on('warn', (_code: string, message: string, data: { readonly entry?: { readonly path: string } }) =>
      skipped.push(`${data.entry?.path ?? remote}: ${message}`),
    );
    const unpacked = new Promise<Error | null>((done) => unpacker.once('close', () => done(null)).once('error', done));
    passOutput(attached, unpacker as unknown as NodeJS.WritableStream, null);
    attached.endInput();
    await copyEnded(attached, node).finally(() => unpacker.end());
    const failure = await unpacked;
    if (failure !== null) throw failure;
    const [name] = await readdir(work);
    if (name !== undefined) await place(join(work, name), isFolder ? join(local, nameOf(remote, remote)) : local);
    if (skipped.length > 0)
      throw new LabError('command/failed', 'Not everything was copied as it is.', { detail: skipped.join('\n') });
  });
}

/** As with `cp`, `folder/.` means the contents of that folder. */
const nameOf = (typed: string, path: string): string => (/(^|[/\\])\.\.?[/\\]*$/.test(typed) ? '.' : basename(path));

async function place(from: string, to: string): Promise<void> {
  if ((await lstat(to).catch(() => null)) === null) await rename(from, to);
  else await cp(from, to, { recursive: true, verbatimSymlinks: true });
}
