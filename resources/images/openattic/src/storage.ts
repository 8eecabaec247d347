import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { diskFile, makeDisk, makeSparseFile, storageRoot } from './disks.ts';
import { OpenAtticError } from './refusal.ts';

/** How a host creates and removes its pools and volumes. */
interface Storage {
  /** The kind of storage behind a pool and a volume, as shown to the user. */
  readonly typeLabels: { readonly pool: string; readonly volume: string };
  makePool(pool: string, sizeMiB: number): void;
  removePool(pool: string): void;
  makeVolume(pool: string, volume: string, sizeMiB: number): void;
  removeVolume(pool: string, volume: string): void;
}

const getPoolFolder = (pool: string) => join(storageRoot, 'pools', pool);

const fileStorage: Storage = {
  typeLabels: { pool: 'directory', volume: 'sparse file' },
  makePool: (pool) => void mkdirSync(getPoolFolder(pool), { recursive: true }),
  removePool: (pool) => rmdirSync(getPoolFolder(pool)),
  makeVolume: (pool, volume, sizeMiB) => makeSparseFile(join(getPoolFolder(pool), volume), sizeMiB),
  removeVolume: (pool, volume) => rmSync(join(getPoolFolder(pool), volume)),
};

/**
 * Each pool is a volume group on its own loop device, which is backed by a file (the pool's *disk*). The host's start
 * script, `openattic-init`, attaches the devices again after a restart.
 */
const lvmStorage: Storage = {
  typeLabels: { pool: 'volume group on a loop device', volume: 'logical volume' },
  makePool: (pool, sizeMiB) => {
    // LVM uses the first MiB for itself.
    makeDisk(`pool-${pool}`, sizeMiB + 1);
    try {
      runProgram('vgcreate', '--physicalextentsize', '1m', pool, attachLoopDevice(pool));
    } catch (error) {
      removePoolDisk(pool);
      throw error;
    }
  },
  removePool: (pool) => {
    runProgram('vgremove', pool);
    removePoolDisk(pool);
  },
  makeVolume: (pool, volume, sizeMiB) =>
    void runProgram('lvcreate', '--yes', '--size', `${sizeMiB}m`, '--name', volume, pool),
  removeVolume: (pool, volume) => void runProgram('lvremove', '--yes', `${pool}/${volume}`),
};

/** Attaches the disk of a pool unless it is attached, and returns its device. */
const attachLoopDevice = (pool: string) =>
  runProgram('losetup', '--find', '--nooverlap', '--show', diskFile(`pool-${pool}`));

function removePoolDisk(pool: string): void {
  runProgram('losetup', '--detach', attachLoopDevice(pool));
  rmSync(diskFile(`pool-${pool}`));
}

/** Runs a program and returns its output. @throws OpenAtticError with the program's own message */
function runProgram(program: string, ...args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8', timeout: 30_000 });
  if (status !== 0) throw new OpenAtticError(409, `${program} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.trim();
}

/** LVM if this host has the device-mapper, otherwise directories and sparse files. */
export const storage: Storage = existsSync('/dev/mapper/control') ? lvmStorage : fileStorage;
