import { statSync } from 'node:fs';
import { basename, posix, resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import { describeFsError, hasFsErrorCode } from '../../lib/files/drafts.ts';
import { InboundCopy } from '../../engines/nodes/inbound-copy.ts';
import type { CopyEndpoint } from '../../engines/nodes/copy-program.ts';
import { assertEngineReady, type EngineCliContext } from '../cli.ts';
import { openSpecialFile } from '../special-files.ts';
import { copyOutOfNode } from './copy-out.ts';
import { LocalCopySource, type CopyRemarks } from './copy-source.ts';
import { LocalCopyTarget } from './copy-target.ts';
import { formatJsonOutput } from '../json/outputs.ts';
import { resolveRunningNode } from './find-node.ts';

/** The options of `quorate cp`. */
export interface CopyOptions {
  /** The user who reads or writes in the node, instead of root. */
  readonly user?: string;
  readonly json?: true;
}

type CopyCli = Pick<EngineCliContext, 'engine' | 'detectEngine' | 'signal' | 'withBackend'> &
  Record<'stdout' | 'stderr', { write(text: string): unknown }>;

/** A copy between this computer and a node. */
interface CopyRequest {
  readonly direction: 'in' | 'out';
  readonly node: string;
  /** A relative path starts at the working directory of commands in the node. */
  readonly nodePath: string;
  readonly localPath: string;
}

/** Matches `NODE:PATH`. A node's name needs at least two characters, because a single letter is a Windows drive. */
const nodePathPattern = /^([a-z][a-z0-9-]+):(.*)$/s;

/**
 * Runs `quorate cp`: copies a file or a folder into or out of a node, as `cp -r` does, in constant memory. Each file of
 * the target is either complete or untouched.
 * @throws LabError 'input/*' | 'node/not-running' | 'command/failed' with the node's error message, 'cancelled'
 */
export async function runCopyCommand(
  cli: CopyCli,
  lab: string,
  from: string,
  to: string,
  options: CopyOptions,
): Promise<number> {
  const request = parseCopyPaths(from, to);
  const { engine, signal } = cli;
  assertEngineReady(await cli.detectEngine());
  const endpoint = { engine, node: await resolveRunningNode(cli, lab, request.node), user: options.user };
  const skipMessages: string[] = [];
  const printNote = (text: string) => void cli.stderr.write(`${escapeControlCharacters(text)}\n`);
  const remarks: CopyRemarks = {
    reportNote: printNote,
    reportSkipped: (text) => void skipMessages.push(escapeControlCharacters(text)),
  };
  // Opens a local target that is a named pipe or a device.
  const openSink = (path: Buffer) =>
    openSpecialFile(path, signal, () => printNote(`Waiting for a reader of ${path.toString()}.`));
  const name = getCopyName(request.nodePath, posix.basename(request.nodePath));
  // Only a copy out of the node has a local target.
  const localTarget =
    request.direction === 'out' ? new LocalCopyTarget(request.localPath, name, remarks, openSink) : null;
  try {
    await (localTarget === null
      ? copyIn(endpoint, request, remarks, signal)
      : copyOutOfNode(endpoint, request.nodePath, localTarget, signal));
  } catch (error) {
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    // Only errors of `node:fs` are converted.
    if (error instanceof LabError || !(error instanceof Error && 'code' in error)) throw error;
    const isStorageFailure = hasFsErrorCode(error, 'ENOSPC', 'EDQUOT', 'EFBIG', 'EIO', 'EPIPE');
    const code = isStorageFailure ? 'command/failed' : 'input/invalid';
    // The error's own message would name a temporary file, so the final path is shown instead.
    const why =
      localTarget !== null && 'syscall' in error
        ? `${localTarget.currentPath.toString()}: ${describeFsError(error)}`
        : error.message;
    throw new LabError(code, escapeControlCharacters(`${from} cannot be copied to ${to}: ${why}`), { cause: error });
  }
  if (skipMessages.length > 0)
    throw new LabError('command/failed', 'Not everything was copied.', { detail: skipMessages.join('\n') });
  if (options.json === true) cli.stdout.write(`${formatJsonOutput('cp', { lab, from, to }, 2)}\n`);
  return 0;
}

/** Copies a local file or folder into a node. An error or Ctrl-C cancels the copy there. */
async function copyIn(
  endpoint: CopyEndpoint,
  { nodePath, localPath }: CopyRequest,
  remarks: CopyRemarks,
  signal: AbortSignal,
): Promise<void> {
  // Fail on a missing source before anything is started in the node.
  statSync(localPath);
  const inboundCopy = await InboundCopy.start(endpoint, {
    path: nodePath,
    name: getCopyName(localPath, basename(resolve(localPath))),
  });
  const cancel = () => void inboundCopy.cancel();
  signal.addEventListener('abort', cancel);
  try {
    signal.throwIfAborted();
    await new LocalCopySource(inboundCopy, remarks).send(Buffer.from(localPath));
    await inboundCopy.end();
  } catch (error) {
    await inboundCopy.cancel();
    throw error;
  } finally {
    signal.removeEventListener('abort', cancel);
  }
}

/**
 * Returns the name that the copy gets. As with `cp`, a path that ends in `.` or `..`, such as `folder/.`, means the
 * contents of that folder. The name is then `.`.
 */
function getCopyName(typedPath: string, baseName: string): string {
  const endsInDots = /(^|[/\\])\.\.?[/\\]*$/.test(typedPath);
  return baseName === '' || endsInDots ? '.' : baseName;
}

/** Parses the two paths of `quorate cp`, exactly one of which must be `NODE:PATH`. @throws LabError 'input/invalid' */
export function parseCopyPaths(from: string, to: string): CopyRequest {
  const [fromMatch, toMatch] = [nodePathPattern.exec(from), nodePathPattern.exec(to)];
  const [, node, remote] = fromMatch ?? toMatch ?? [];
  const local = fromMatch === null ? from : to;
  const areBothInNodes = fromMatch !== null && toMatch !== null;
  if (node === undefined || remote === undefined || areBothInNodes)
    throw new LabError('input/invalid', 'Exactly one of the two paths must be in a node.', {
      fix: 'Write it as NODE:PATH, e.g. node-1:/tmp. Start a local name that has a colon with ./',
    });
  if (remote === '' || local === '')
    throw new LabError('input/invalid', 'A path is empty.', { fix: 'Use . for the current folder.' });
  return { direction: fromMatch === null ? 'in' : 'out', node, nodePath: remote, localPath: local };
}
