import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { isSocketListening } from '../../electron/lib/socket-listening.ts';
import type { OtherEngineName } from './catalog.ts';
import { engineCacheFolder } from './debian-tree.ts';

/** A running engine, which lives until `release` is called or this process exits. */
export interface HeldEngine {
  /** The engine's slot: a locked folder with its data and its log. */
  readonly slot: string;
  readonly socketPath: string;
  /** Stops the engine, and resolves when all its processes have exited. */
  release(): Promise<void>;
}

/** The exit code of `hold.sh` if another process holds the slot. */
const slotTakenExitCode = 75;
/** The time within which the socket must accept connections. */
const startTimeoutMs = 90_000;

/** Starts an engine in the first of its slots that is free. @throws with the end of its log if it does not listen */
export async function holdEngine(name: OtherEngineName, tree: string): Promise<HeldEngine> {
  for (let number = 1; ; number++) {
    const held = await holdSlot(join(engineCacheFolder, `${name}-${number}`), name, tree);
    if (held !== null) return held;
  }
}

/** Starts an engine in one slot, and waits for its socket. Returns null if another process holds the slot. */
async function holdSlot(slot: string, name: OtherEngineName, tree: string): Promise<HeldEngine | null> {
  // The script gets its own process group, so that it can still clean up if ours is killed.
  const child = spawn('sh', [join(import.meta.dirname, 'hold.sh'), slot, tree, name], { detached: true });
  child.stdin.on('error', () => undefined);
  const ended = Promise.all([text(child.stderr), once(child, 'exit')]).then(([printed]) => printed.trim());
  const isHeld = await Promise.race([once(child.stdout, 'data').then(() => true), ended.then(() => false)]);
  if (child.exitCode === slotTakenExitCode) return null;
  if (!isHeld) throw new Error(`${name} could not use ${slot}: ${await ended}`);

  const release = async () => {
    child.stdin.end();
    const printed = await ended;
    if (child.exitCode !== 0) throw new Error(`${name} did not end cleanly: ${printed}`);
  };
  const socketPath = join(slot, 'run', 'socket');
  const deadlineAt = Date.now() + startTimeoutMs;
  while (!(await isSocketListening(socketPath))) {
    if (child.exitCode !== null || Date.now() > deadlineAt) {
      await release();
      const log = await readFile(join(slot, 'log'), 'utf8');
      throw new Error(`${name} did not start. The end of its log:\n${log.slice(-2000)}`);
    }
    await setTimeout(50);
  }
  return { slot, socketPath, release };
}
