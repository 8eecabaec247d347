import { createHash } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { basename } from 'node:path';

/** Which program an owner process runs. */
export interface OwnerVersion {
  /** The same for all copies of one build. Empty for an owner of Quorate 0.1.0. */
  readonly build: string;
  /** When its file was installed, in milliseconds. In the archive of the desktop app, this is when the process that asks has started. */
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

/**
 * The command that runs the program with this Node or Electron. The files of an AppImage go away with the process that has mounted it, so there
 * the owner gets a mount of its own. `--no-sandbox` keeps AppRun from adding that option, and takes the place of the program in `process.argv`.
 */
export function ownerCommand(program: string, env: Readonly<Record<string, string | undefined>>): readonly string[] {
  const { APPIMAGE: file, APPDIR: mount } = env;
  if (file === undefined || mount === undefined || !program.startsWith(`${mount}/`)) return [process.execPath, program];
  const start = `import(process.env.APPDIR + ${JSON.stringify(program.slice(mount.length))})`;
  return [file, '--eval', start, '--', '--no-sandbox'];
}
