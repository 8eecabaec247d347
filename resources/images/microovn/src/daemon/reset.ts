import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { stopClusterProcess } from './cluster-process.ts';
import type { MicroOvnPaths } from './paths.ts';
import * as supervisor from './supervisor.ts';

/** Stops all services, and moves the data and logs to `backup_<seconds since 1970>`, as MicroOVN does. */
export async function backUpNode(paths: MicroOvnPaths): Promise<void> {
  await supervisor.stop(...supervisor.allUnits);
  const backupFolder = join(paths.commonDir, `backup_${Math.floor(Date.now() / 1000)}`);
  mkdirSync(backupFolder, { recursive: true, mode: 0o700 });
  // In a restored node, the folders are in a layer of the image, where overlayfs refuses a rename. `mv` then copies.
  for (const folder of [paths.dataDir, paths.logDir])
    if (existsSync(folder))
      execFileSync('mv', [folder, join(backupFolder, folder === paths.dataDir ? 'data' : 'logs')]);
  makeFolders(paths);
}

/**
 * Resets this node so that it is not a member any more. Stops all services, and deletes the data and state folders'
 * contents, except for the daemon's control socket.
 */
export async function resetNode(paths: MicroOvnPaths): Promise<void> {
  await Promise.all([supervisor.stop(...supervisor.allUnits), stopClusterProcess(paths)]);
  rmSync(paths.dataDir, { recursive: true, force: true });
  for (const entry of existsSync(paths.stateDir) ? readdirSync(paths.stateDir) : [])
    if (join(paths.stateDir, entry) !== paths.controlSocket)
      rmSync(join(paths.stateDir, entry), { recursive: true, force: true });
  makeFolders(paths);
}

/** Creates the folders that the programs need. */
export function makeFolders(paths: MicroOvnPaths): void {
  mkdirSync(paths.stateDir, { recursive: true, mode: 0o711 });
  for (const folder of [
    paths.dataDir,
    paths.logDir,
    paths.databaseRunDir,
    paths.ovnRunDir,
    paths.switchRunDir,
    paths.switchDatabaseDir,
  ])
    mkdirSync(folder, { recursive: true, mode: 0o700 });
}
