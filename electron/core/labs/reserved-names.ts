import { createHash, randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { getCurrentOwner } from '../../engines/owner.ts';
import { thisHost } from '../../lib/host.ts';
import { takeProcessLock } from '../../lib/state/process-lock.mjs';
import { getStateFolder } from '../../lib/user-folders.ts';

// Temporary labs and containers have names of the form `KIND-OOOORRRR`: O identifies their owner, and R is random.
// Ownership is stored only in the name, so it is known without any file, and for a snapshot whose lab is gone.
// Their process holds a lock on the name, which the operating system releases when the process exits.

/** What a name is reserved for. */
export type ReservedNameKind = 'recipe-test' | 'run';

/** A name that no other process uses or cleans up until it is released. */
export interface ReservedName {
  readonly name: string;
  release(): void;
}

/**
 * A recipe test can keep its labs on purpose, so they belong to its state folder. The default folder adds nothing to
 * the code, which then also matches the labs of earlier releases. What a run leaves is never wanted, and the next job
 * of a CI must remove it even with a new state folder.
 */
function getOwnerCode(kind: ReservedNameKind): string {
  const host = thisHost();
  const folder = resolve(getStateFolder(host));
  const isDefaultFolder = folder === resolve(getStateFolder({ ...host, env: { ...host.env, XDG_STATE_HOME: '' } }));
  const owner = kind === 'run' || isDefaultFolder ? getCurrentOwner() : `${getCurrentOwner()} ${folder}`;
  return createHash('sha256').update(owner).digest('hex').slice(0, 4);
}

/** How long to wait for the lock of a process that is just ending. */
const lockTimeoutMs = 50;

const ownNames = new Set<string>();

/** Whether this process has reserved a lab's name, or the name from which it was derived by adding a number. */
export const isReservedLabName = (lab: string): boolean => ownNames.has(lab) || ownNames.has(lab.replace(/-\d+$/, ''));

/** Reserves a new name for this process. */
export async function reserveName(kind: ReservedNameKind): Promise<ReservedName> {
  const name = `${kind}-${getOwnerCode(kind)}${randomBytes(2).toString('hex')}`;
  const release = await takeProcessLock(name, lockTimeoutMs);
  if (release === null) return reserveName(kind);
  ownNames.add(name);
  return { name, release };
}

/** Runs `cleanUp` if the name has this process's owner code, and no process holds it any more. */
export async function cleanUpIfAbandoned(
  kind: ReservedNameKind,
  name: string,
  cleanUp: () => Promise<void>,
): Promise<void> {
  if (!new RegExp(`^${kind}-${getOwnerCode(kind)}[0-9a-f]{4}$`).test(name)) return;
  const release = await takeProcessLock(name, lockTimeoutMs);
  if (release !== null) await cleanUp().finally(release);
}
