import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { MicroOvnPaths } from './paths.ts';
import * as supervisor from './supervisor.ts';

/**
 * Resets this node so that it is not a member any more. Stops all services, and deletes the data and state folders'
 * contents, except for the daemon's control socket. With `keepsBackup`, the data and logs are moved to
 * `backup_<seconds since 1970>` first, as MicroOVN does.
 */
export async function resetNode(paths: MicroOvnPaths, keepsBackup: boolean): Promise<void> {
  await supervisor.stop(...supervisor.allUnits);
  if (keepsBackup) {
    const backupFolder = join(paths.common, `backup_${Math.floor(Date.now() / 1000)}`);
    mkdirSync(backupFolder, { recursive: true, mode: 0o700 });
    for (const folder of [paths.data, paths.logs])
      if (existsSync(folder)) renameSync(folder, join(backupFolder, folder === paths.data ? 'data' : 'logs'));
  } else rmSync(paths.data, { recursive: true, force: true });
  for (const entry of existsSync(paths.state) ? readdirSync(paths.state) : [])
    if (join(paths.state, entry) !== paths.control) rmSync(join(paths.state, entry), { recursive: true, force: true });
  makeFolders(paths);
}

/** Creates the folders that the programs need. */
export function makeFolders(paths: MicroOvnPaths): void {
  mkdirSync(paths.state, { recursive: true, mode: 0o711 });
  for (const folder of [paths.data, paths.logs, paths.databaseRun, paths.ovnRun, paths.switchRun, paths.switchData])
    mkdirSync(folder, { recursive: true, mode: 0o700 });
}
