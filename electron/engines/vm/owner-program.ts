import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { basename } from 'node:path';

/** Identifies the build of an owner process, the daemon that runs all virtual machines. */
export interface OwnerVersion {
  /** A hash that is equal for all copies of one build. Empty for an owner of Quorate 0.1.0. */
  readonly build: string;
  /**
   * When the program file was installed. For a file in the desktop app's archive, Electron reports the start of the
   * calling process instead.
   */
  readonly builtAt: number;
}

/**
 * Computes the version of an owner program.
 * @param kit the folder of the boot kit. It is part of the version, because an owner uses one kit for all new nodes
 */
export async function readOwnerVersion(program: string, kit: string): Promise<OwnerVersion> {
  // `mtimeMs` would not work, because npm gives the files of all packages the same modification time.
  const [{ ctimeMs: builtAt }, content] = await Promise.all([stat(program), readFile(program)]);
  return { build: createHash('sha256').update(basename(kit)).update(content).digest('hex'), builtAt };
}

/**
 * Checks whether the running owner should be replaced. Only a different and older build is, so that two versions of
 * Quorate do not keep replacing each other's owner.
 */
export const isOwnerOutdated = (running: OwnerVersion, installed: OwnerVersion): boolean =>
  running.build !== installed.build && running.builtAt < installed.builtAt;
