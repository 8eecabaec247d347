import { LabError } from '../../../shared/errors.ts';
import { nodeProgram } from '../commands/program.ts';
import type { LabListing } from '../engine.ts';
import type { FoundNode } from '../found.ts';
import type { Attached, NodeAccess } from '../node-access.ts';
import { withFallback } from '../../lib/with-timeout.ts';
import { lostCommand } from './running-node.ts';

/** The node of a copy. */
export interface CopyPlace {
  readonly engine: LabListing & Pick<NodeAccess, 'attach' | 'copyLargeInto'>;
  readonly node: FoundNode;
  /** Who reads or writes there, instead of root. */
  readonly user?: string | undefined;
}

/** The node's side of a copy, while it runs. */
export interface CopyProgram {
  readonly attached: Attached;
  /** Rejects with a LabError that has the words of the node, unless the program ends well. */
  readonly ended: Promise<void>;
  /** Ends it, and waits a few seconds until it has cleared up. Never fails. */
  readonly stop: () => Promise<void>;
}

/** Milliseconds for a program to end by itself after its input has. */
const stopTimeout = 2000;

/**
 * Starts the program past the agent, which is slower.
 * @param listen adds the listener of the output
 * @throws LabError 'node/not-running' | 'engine/*'
 */
export async function startCopyProgram(
  { engine, node, user }: CopyPlace,
  name: 'receive-files' | 'send-files',
  words: readonly string[],
  listen: (attached: Attached) => void,
): Promise<CopyProgram> {
  const asUser = user === undefined ? [] : ['runuser', '-u', user, '--'];
  const command = [...asUser, ...nodeProgram(name), '--', ...words];
  const attached = await engine.attach(node.id, command, { tty: false, direct: true });
  let said = '';
  listen(attached);
  attached.onError((bytes) => (said = (said + Buffer.from(bytes).toString()).slice(-4000)));
  const exited = new Promise<number | null>((done) => attached.onEnd(done));
  const ended = exited.then(async (code) => {
    if (code === null) throw await lostCommand(engine, node, 'during the copy');
    if (code !== 0) throw failure(node, code, said);
  });
  // It can fail before anybody waits for it.
  ended.catch(() => undefined);
  const stop = async () => {
    attached.endInput();
    attached.resume();
    if ((await withFallback(exited, stopTimeout, 'late')) === 'late') await attached.kill();
  };
  return { attached, ended, stop };
}

function failure({ node }: FoundNode, code: number, said: string): LabError {
  const silent = code === 137 ? 'Its program was killed. The node may be out of memory.' : `Exit code ${code}.`;
  const fix = said.includes('Permission denied')
    ? { fix: 'Choose another path, or copy as the owner of the files with `quorate cp --user NAME`.' }
    : {};
  return new LabError('command/failed', `The copy has failed on ${node}.`, { detail: said || silent, ...fix });
}
