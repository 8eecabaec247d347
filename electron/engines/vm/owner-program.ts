import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { basename } from 'node:path';

/** Which program an owner process runs. */
export interface OwnerVersion {
  /** The same for all copies of one build. Empty for an owner of Quorate 0.1.0. */
  readonly build: string;
  /**
   * When its file was installed, in milliseconds. In the archive of the desktop app, this is when the process that asks
   * has started.
   */
  readonly builtAt: number;
}

/** @param kit folder of the kit, which an owner keeps for all new nodes */
export async function readVersion(program: string, kit: string): Promise<OwnerVersion> {
  // Not `mtimeMs`: npm gives the files of all packages the same one.
  const [{ ctimeMs: builtAt }, content] = await Promise.all([stat(program), readFile(program)]);
  return { build: createHash('sha256').update(basename(kit)).update(content).digest('hex'), builtAt };
}

/** The time only orders different builds, so that two versions of Quorate do not replace each other's owner in turn. */
export const isOutdated = (running: OwnerVersion, own: OwnerVersion): boolean =>
  running.build !== own.build && running.builtAt < own.builtAt;
