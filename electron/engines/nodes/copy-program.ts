import { LabError } from '../../../shared/errors.ts';
import { buildNodeProgramCommand } from '../commands/program.ts';
import type { LabListing } from '../engine.ts';
import type { FoundNode } from '../found-resources.ts';
import type { AttachedProcess, NodeAccess } from '../node-access.ts';
import { withFallback } from '../../lib/with-timeout.ts';
import { explainLostCommand } from './running-node.ts';

/** The node that files are copied to or from, and the engine through which it is reached. */
export interface CopyEndpoint {
  readonly engine: LabListing & Pick<NodeAccess, 'attach' | 'copyLargeInto'>;
  readonly node: FoundNode;
  /** The user who reads or writes the files in the node; root by default. */
  readonly user?: string | undefined;
}

/** The running Perl program that forms the node's side of a copy. */
export interface CopyProgram {
  readonly attached: AttachedProcess;
  /** Resolves when the program exits successfully. Otherwise rejects with a LabError that contains its stderr. */
  readonly completion: Promise<void>;
  /** Stops the program, and waits a few seconds for it to clean up. Never fails. */
  readonly stop: () => Promise<void>;
}

/** How long the program has to exit by itself after its stdin is closed. */
const stopTimeoutMs = 2000;
const maxStderrLength = 4000;

/**
 * Starts a copy program in a node. The program bypasses the node's agent, whose streams are slower.
 * @throws LabError 'node/not-running' | 'engine/*'
 */
export async function startCopyProgram(
  { engine, node, user }: CopyEndpoint,
  name: 'receive-files' | 'send-files',
  args: readonly string[],
  addOutputListener: (attached: AttachedProcess) => void,
): Promise<CopyProgram> {
  const runuserPrefix = user === undefined ? [] : ['runuser', '-u', user, '--'];
  const command = [...runuserPrefix, ...buildNodeProgramCommand(name), '--', ...args];
  const attached = await engine.attach(node.id, command, { tty: false, bypassesAgent: true });
  let stderrTail = '';
  addOutputListener(attached);
  attached.onStderr((bytes) => {
    stderrTail = (stderrTail + Buffer.from(bytes).toString()).slice(-maxStderrLength);
  });
  const exitCodePromise = new Promise<number | null>((resolve) => attached.onEnd(resolve));
  const completion = exitCodePromise.then(async (exitCode) => {
    if (exitCode === null) throw await explainLostCommand(engine, node, 'during the copy');
    if (exitCode !== 0) throw createCopyError(node, exitCode, stderrTail);
  });
  // Avoid an unhandled rejection if the program fails before anybody awaits it.
  completion.catch(() => undefined);
  const stop = async () => {
    attached.endInput();
    // A program whose output is not being read could not exit.
    attached.resume();
    const hasTimedOut = (await withFallback(exitCodePromise, stopTimeoutMs, 'late')) === 'late';
    if (hasTimedOut) await attached.kill();
  };
  return { attached, completion, stop };
}

function createCopyError({ node }: FoundNode, exitCode: number, stderr: string): LabError {
  const wasKilled = exitCode === 137;
  const fallbackDetail = wasKilled
    ? 'Its program was killed. The node may be out of memory.'
    : `Exit code ${exitCode}.`;
  const fix = stderr.includes('Permission denied')
    ? { fix: 'Choose another path, or copy as the owner of the files with `quorate cp --user NAME`.' }
    : {};
  return new LabError('command/failed', `The copy has failed on ${node}.`, {
    detail: stderr || fallbackDetail,
    ...fix,
  });
}
