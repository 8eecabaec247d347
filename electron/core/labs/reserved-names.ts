import { createHash, randomBytes } from 'node:crypto';
import { getCurrentOwner } from '../../engines/owner.ts';
import { takeProcessLock } from '../../lib/state/process-lock.mjs';

// Temporary labs and containers have names of the form `KIND-OOOORRRR`: O identifies their owner, and R is random.
// Ownership is stored only in the name, so it is known whatever the state folder, and for a snapshot whose lab is gone.
// Their process holds a lock on the name, which the operating system releases when the process exits.

/** What a name is reserved for. */
export type ReservedNameKind = 'recipe-test' | 'run';

/** A name that no other process uses or cleans up until it is released. */
export interface ReservedName {
  readonly name: string;
  release(): void;
}

const getOwnerCode = (): string => createHash('sha256').update(getCurrentOwner()).digest('hex').slice(0, 4);

/** How long to wait for the lock of a process that is just ending. */
const lockTimeoutMs = 50;

/** Reserves a new name for this process. */
export async function reserveName(kind: ReservedNameKind): Promise<ReservedName> {
  const name = `${kind}-${getOwnerCode()}${randomBytes(2).toString('hex')}`;
  const release = await takeProcessLock(name, lockTimeoutMs);
  return release === null ? reserveName(kind) : { name, release };
}

/** Runs `cleanUp` if this user has reserved the name on this machine, and no process holds it any more. */
export async function cleanUpIfAbandoned(
  kind: ReservedNameKind,
  name: string,
  cleanUp: () => Promise<void>,
): Promise<void> {
  if (!new RegExp(`^${kind}-${getOwnerCode()}[0-9a-f]{4}$`).test(name)) return;
  const release = await takeProcessLock(name, lockTimeoutMs);
  if (release !== null) await cleanUp().finally(release);
}
