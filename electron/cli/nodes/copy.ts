import { statSync } from 'node:fs';
import { basename, posix, resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { printable } from '../../../shared/text/printable.ts';
import { hasCode } from '../../lib/files/drafts.ts';
import { CopyIn } from '../../engines/nodes/copy-in.ts';
import type { CopyPlace } from '../../engines/nodes/copy-program.ts';
import { needReady, type EngineCli } from '../cli.ts';
import { openSpecial, reasonOf } from '../special-files.ts';
import { copyOut } from './copy-out.ts';
import { LocalSource, type CopyRemarks } from './copy-source.ts';
import { LocalTarget } from './copy-target.ts';
import { jsonOf } from '../json/outputs.ts';
import { runningNode } from './find-node.ts';

export interface CopyOptions {
  /** Who reads or writes in the node, instead of root. */
  readonly user?: string;
  readonly json?: true;
}

type CopyCli = Pick<EngineCli, 'engine' | 'look' | 'signal' | 'withBackend'> &
  Record<'stdout' | 'stderr', { write(text: string): unknown }>;

/** A copy between this computer and a node. */
interface Copy {
  readonly direction: 'in' | 'out';
  readonly node: string;
  /** In the node. A relative path starts where commands do. */
  readonly remote: string;
  readonly local: string;
}

/** A single letter is a drive of Windows. */
const inNode = /^([a-z][a-z0-9-]+):(.*)$/s;

/**
 * Copies a file or a folder into a node or out of it, as `cp -r` does, in constant memory. Each file of the target is
 * whole or untouched.
 * @throws LabError 'input/*' | 'node/not-running' | 'command/failed' with the words of the node, 'cancelled'
 */
export async function copy(cli: CopyCli, lab: string, from: string, to: string, options: CopyOptions): Promise<number> {
  const asked = readCopy(from, to);
  const { engine, signal } = cli;
  needReady(await cli.look());
  const place = { engine, node: await runningNode(cli, lab, asked.node), user: options.user };
  const skipped: string[] = [];
  const note = (text: string) => void cli.stderr.write(`${printable(text)}\n`);
  const remarks: CopyRemarks = { note, skip: (text) => void skipped.push(printable(text)) };
  const open = (path: Buffer) => openSpecial(path, signal, () => note(`Waiting for a reader of ${path.toString()}.`));
  const name = nameOf(asked.remote, posix.basename(asked.remote));
  const target = asked.direction === 'out' ? new LocalTarget(asked.local, name, remarks, open) : null;
  try {
    await (target === null ? copyIn(place, asked, remarks, signal) : copyOut(place, asked.remote, target, signal));
  } catch (error) {
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    if (error instanceof LabError || !(error instanceof Error && 'code' in error)) throw error;
    const code = hasCode(error, 'ENOSPC', 'EDQUOT', 'EFBIG', 'EIO', 'EPIPE') ? 'command/failed' : 'input/invalid';
    // The error itself would name a draft.
    const why =
      target !== null && 'syscall' in error ? `${target.current.toString()}: ${reasonOf(error)}` : error.message;
    throw new LabError(code, printable(`${from} cannot be copied to ${to}: ${why}`), { cause: error });
  }
  if (skipped.length > 0)
    throw new LabError('command/failed', 'Not everything was copied.', { detail: skipped.join('\n') });
  if (options.json === true) cli.stdout.write(`${jsonOf('cp', { lab, from, to }, 2)}\n`);
  return 0;
}

async function copyIn(
  place: CopyPlace,
  { remote, local }: Copy,
  remarks: CopyRemarks,
  signal: AbortSignal,
): Promise<void> {
  // Fails before the node is asked.
  statSync(local);
  const into = await CopyIn.start(place, { path: remote, name: nameOf(local, basename(resolve(local))) });
  const cancel = () => void into.cancel();
  signal.addEventListener('abort', cancel);
  try {
    signal.throwIfAborted();
    await new LocalSource(into, remarks).send(Buffer.from(local));
    await into.end();
  } catch (error) {
    await into.cancel();
    throw error;
  } finally {
    signal.removeEventListener('abort', cancel);
  }
}

/** As with `cp`, `folder/.` means the contents of that folder. */
const nameOf = (typed: string, name: string): string =>
  name === '' || /(^|[/\\])\.\.?[/\\]*$/.test(typed) ? '.' : name;

/** Reads the two places of `quorate cp`, of which one is `NODE:PATH`. @throws LabError 'input/invalid' */
export function readCopy(from: string, to: string): Copy {
  const [source, target] = [inNode.exec(from), inNode.exec(to)];
  const [, node, remote] = source ?? target ?? [];
  const local = source === null ? from : to;
  if (node === undefined || remote === undefined || (source !== null && target !== null))
    throw new LabError('input/invalid', 'Exactly one of the two paths must be in a node.', {
      fix: 'Write it as NODE:PATH, e.g. node-1:/tmp. Start a local name that has a colon with ./',
    });
  if (remote === '' || local === '')
    throw new LabError('input/invalid', 'A path is empty.', { fix: 'Use . for the current folder.' });
  return { direction: source === null ? 'in' : 'out', node, remote, local };
}
