import { homedir, userInfo } from 'node:os';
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
  return { platform: process.platform, env: process.env, home: homedir(), uid: userInfo().uid };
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
