import { cp, lstat, mkdtemp, readdir, realpath, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { create, extract } from 'tar';
import { LabError } from '../../../shared/errors.ts';
import type { Attached } from '../../engines/node-access.ts';
import { print, type Cli } from '../cli.ts';
import { readCopy, type Copy } from './copy-places.ts';
import { runningNode } from './find-node.ts';
import { passInput } from '../../nodes/pass-input.ts';
import { passOutput } from './pass-output.ts';

export interface CopyOptions {
  /** Who reads or writes in the node, instead of root. */
  readonly user?: string;
}

/** Arguments: the path. A link is followed there, but not inside a folder. */
const pack = `path=$(realpath -e -- "$1") || exit
cd -- "$(dirname -- "$path")" && exec tar -cf - "./$(basename -- "$path")"`;

/**
 * Arguments: the target, and the name of the source. Nothing changes before all has arrived. A file that exists keeps its owner and mode,
 * since a server may have to read it.
 */
const unpack = `to=$1
if [ -d "$to" ]; then to=$to/$2; else case $to in */) echo "$to: No such directory" >&2; exit 1; esac; fi
work=$(mktemp -d) || exit
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP TERM PIPE
tar -xf - --no-same-owner -C "$work" || exit
if [ -e "$to" ]; then cp -RPT -- "$work"/"$3" "$to"; else mv -T -- "$work"/"$3" "$to"; fi`;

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
  passInput(archive as unknown as NodeJS.ReadableStream, attached, (error) => {
    failure = error;
    void attached.kill();
  });
  await ended(attached, node).catch((error: unknown) => Promise.reject(failure ?? error));
}

async function copyOut(start: Start, { node, remote, local }: Copy): Promise<void> {
  const isFolder = (await stat(local).catch(() => null))?.isDirectory() === true;
  if (!isFolder && /[/\\]$/.test(local)) throw new LabError('input/invalid', `There is no folder ${local}.`);
  // Beside the target, so that it can be renamed.
  const work = await mkdtemp(join(isFolder ? local : dirname(local), '.quorate-cp-'));
  try {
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
    await ended(attached, node).finally(() => unpacker.end());
    const failure = await unpacked;
    if (failure !== null) throw failure;
    const [name] = await readdir(work);
    if (name !== undefined) await place(join(work, name), isFolder ? join(local, nameOf(remote, remote)) : local);
    if (skipped.length > 0)
      throw new LabError('command/failed', 'Not everything was copied as it is.', { detail: skipped.join('\n') });
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** As with `cp`, `folder/.` means the contents of that folder. */
const nameOf = (typed: string, path: string): string => (/(^|[/\\])\.\.?[/\\]*$/.test(typed) ? '.' : basename(path));

async function place(from: string, to: string): Promise<void> {
  if ((await lstat(to).catch(() => null)) === null) await rename(from, to);
  else await cp(from, to, { recursive: true, verbatimSymlinks: true });
}

/** @throws LabError unless the command ends well */
async function ended(attached: Attached, node: string): Promise<void> {
  let words = '';
  attached.onError((bytes) => (words = (words + Buffer.from(bytes).toString()).slice(-4000)));
  const code = await new Promise((done) => attached.onEnd(done));
  if (code === null) throw new LabError('node/not-running', `${node} stopped during the copy.`);
  if (code === 0) return;
  const fix = words.includes('Permission denied') ? { fix: 'Copy as the owner of the files, with `--user NAME`.' } : {};
  throw new LabError('command/failed', `The copy has failed on ${node}.`, { detail: words, ...fix });
}
