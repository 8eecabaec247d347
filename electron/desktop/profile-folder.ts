import { cpSync, existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { HostEnvironment } from '../lib/host.ts';
import { getStateFolder } from '../lib/user-folders.ts';

/** The folder in which Chromium stores the `localStorage` of pages. */
const localStorageName = 'Local Storage';

/**
 * Returns the folder for Chromium's profile (Electron's `userData`). On macOS, Electron's default is
 * Quorate's state folder, which the backend watches. The profile then gets a folder beside it, with a copy of the
 * `localStorage` that earlier versions have left in the state folder.
 * @param onCopyError called if that copy fails. The app then starts without the earlier panel sizes and node positions
 */
export function prepareProfileFolder(
  defaultFolder: string,
  host: Pick<HostEnvironment, 'platform' | 'env' | 'home'>,
  onCopyError: (error: unknown) => void,
): string {
  // The profile must not depend on XDG_STATE_HOME, which a terminal may set while the Dock does not.
  if (defaultFolder !== getStateFolder({ ...host, env: {} })) return defaultFolder;
  const profileFolder = `${defaultFolder} Desktop`;
  mkdirSync(profileFolder, { recursive: true, mode: 0o700 });
  const [source, target] = [join(defaultFolder, localStorageName), join(profileFolder, localStorageName)];
  if (existsSync(target) || !existsSync(source)) return profileFolder;
  // The copy gets its name last, so that an interrupted one is repeated.
  const draft = `${target}.next`;
  try {
    rmSync(draft, { recursive: true, force: true });
    cpSync(source, draft, { recursive: true });
    renameSync(draft, target);
  } catch (error) {
    onCopyError(error);
  }
  return profileFolder;
}
