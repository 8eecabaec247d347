import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { basename } from 'node:path';

/** Identifies the build of an owner process, the daemon that runs all virtual machines. */
export interface OwnerVersion {
  /** A hash that is equal for all copies of one build. Empty for an owner of Quorate 0.1.0. */
  readonly build: string;
  /**
   * When the program file was installed. For a file inside the desktop app's archive, Electron instead gives the time
   * at which the current process started.
   */
  readonly builtAt: number;
}

/**
 * Computes the version of an owner program.
 * @param bootKitFolder its name is part of the version, because an owner boots all new nodes with the same kit
 */
export async function readOwnerVersion(programPath: string, bootKitFolder: string): Promise<OwnerVersion> {
  // `mtimeMs` would not work, because npm gives the files of all packages the same modification time.
  const [{ ctimeMs: builtAt }, content] = await Promise.all([stat(programPath), readFile(programPath)]);
  return { build: createHash('sha256').update(basename(bootKitFolder)).update(content).digest('hex'), builtAt };
}

/**
 * Whether the running owner should be replaced. That requires a build that is both different and older, so that two
 * versions of Quorate do not keep replacing each other's owner.
 */
export const isOwnerOutdated = (running: OwnerVersion, installed: OwnerVersion): boolean =>
  running.build !== installed.build && running.builtAt < installed.builtAt;
