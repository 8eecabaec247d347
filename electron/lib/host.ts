import { homedir } from 'node:os';
import { access, constants } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

/** The facts about the user's computer on which the search for an engine depends. Tests pass their own. */
export interface HostEnvironment {
  readonly platform: NodeJS.Platform;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly home: string;
  /** The user id; -1 on Windows, which has none. */
  readonly uid: number;
}

/** Returns the host that this process runs on. */
export function thisHost(): HostEnvironment {
  return { platform: process.platform, env: process.env, home: findHomeFolder(), uid: process.geteuid?.() ?? -1 };
}

/**
 * Returns the user's home folder. A user id without an account, as in many CI containers, has none unless `HOME` is
 * set. It gets `/`, as it would from Docker. A shared folder such as `/tmp` would let others plant its state.
 */
function findHomeFolder(): string {
  try {
    return homedir();
  } catch {
    return '/';
  }
}

/** Whether a program is on the PATH. */
export async function hasProgram(host: HostEnvironment, name: string): Promise<boolean> {
  const folders = (host.env['PATH'] ?? '').split(delimiter).filter((folder) => folder !== '');
  const isExecutable = await Promise.all(
    folders.map((folder) =>
      access(join(folder, name), constants.X_OK).then(
        () => true,
        () => false,
      ),
    ),
  );
  return isExecutable.includes(true);
}
