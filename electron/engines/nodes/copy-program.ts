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
  readonly ended: Promise<void>;
  /** Stops the program, and waits a few seconds for it to clean up. Never fails. */
  readonly stop: () => Promise<void>;
}

/** How long the program has to exit by itself after its stdin is closed. */
const stopTimeoutMs = 2000;

/**
 * Starts a copy program in a node. With `bypassesAgent`, the program bypasses the node's agent, whose streams are
 * slower.
 * @param listen adds the listener for the program's output
 * @throws LabError 'node/not-running' | 'engine/*'
 */
export async function startCopyProgram(
  { engine, node, user }: CopyEndpoint,
  name: 'receive-files' | 'send-files',
  args: readonly string[],
  listen: (attached: AttachedProcess) => void,
): Promise<CopyProgram> {
  const asUser = user === undefined ? [] : ['runuser', '-u', user, '--'];
  const command = [...asUser, ...buildNodeProgramCommand(name), '--', ...args];
  const attached = await engine.attach(node.id, command, { tty: false, bypassesAgent: true });
  let stderrTail = '';
  listen(attached);
  attached.onError((bytes) => {
    stderrTail = (stderrTail + Buffer.from(bytes).toString()).slice(-4000);
  });
  const exited = new Promise<number | null>((done) => attached.onEnd(done));
  const ended = exited.then(async (code) => {
    if (code === null) throw await explainLostCommand(engine, node, 'during the copy');
    if (code !== 0) throw createCopyError(node, code, stderrTail);
  });
  // Avoid an unhandled rejection if the program fails before anybody awaits it.
  ended.catch(() => undefined);
  const stop = async () => {
    attached.endInput();
    attached.resume();
    const hasTimedOut = (await withFallback(exited, stopTimeoutMs, 'late')) === 'late';
    if (hasTimedOut) await attached.kill();
  };
  return { attached, ended, stop };
}

function createCopyError({ node }: FoundNode, code: number, stderr: string): LabError {
  const wasKilled = code === 137;
  const fallbackDetail = wasKilled ? 'Its program was killed. The node may be out of memory.' : `Exit code ${code}.`;
  const fix = stderr.includes('Permission denied')
    ? { fix: 'Choose another path, or copy as the owner of the files with `quorate cp --user NAME`.' }
    : {};
  return new LabError('command/failed', `The copy has failed on ${node}.`, {
    detail: stderr || fallbackDetail,
    ...fix,
  });
}
