import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { diskFile, makeDisk, makeSparseFile, storageRoot } from './disks.ts';
import { OpenAtticError } from './refusal.ts';

/** How a host makes its pools and volumes. Sizes are in MiB. */
interface Storage {
  /** The kind of storage behind a pool and a volume, as shown to the user. */
  readonly types: { readonly pool: string; readonly volume: string };
  makePool(pool: string, megs: number): void;
  removePool(pool: string): void;
  makeVolume(pool: string, volume: string, megs: number): void;
  removeVolume(pool: string, volume: string): void;
}

const poolFolder = (pool: string) => join(storageRoot, 'pools', pool);

const fileStorage: Storage = {
  types: { pool: 'directory', volume: 'sparse file' },
  makePool: (pool) => void mkdirSync(poolFolder(pool), { recursive: true }),
  removePool: (pool) => rmdirSync(poolFolder(pool)),
  makeVolume: (pool, volume, megs) => makeSparseFile(join(poolFolder(pool), volume), megs),
  removeVolume: (pool, volume) => rmSync(join(poolFolder(pool), volume)),
};

/** Each pool has a loop device of its own. `openattic-init` attaches them again after a restart. */
const lvmStorage: Storage = {
  types: { pool: 'volume group on a loop device', volume: 'logical volume' },
  makePool: (pool, megs) => {
    // LVM uses the first MiB for itself.
    makeDisk(`pool-${pool}`, megs + 1);
    try {
      run('vgcreate', '--physicalextentsize', '1m', pool, loopDevice(pool));
    } catch (error) {
      removeDisk(pool);
      throw error;
    }
  },
  removePool: (pool) => {
    run('vgremove', pool);
    removeDisk(pool);
  },
  makeVolume: (pool, volume, megs) => void run('lvcreate', '--yes', '--size', `${megs}m`, '--name', volume, pool),
  removeVolume: (pool, volume) => void run('lvremove', '--yes', `${pool}/${volume}`),
};

/** Attaches the disk of a pool unless it is attached, and returns its device. */
const loopDevice = (pool: string) => run('losetup', '--find', '--nooverlap', '--show', diskFile(`pool-${pool}`));

function removeDisk(pool: string): void {
  run('losetup', '--detach', loopDevice(pool));
  rmSync(diskFile(`pool-${pool}`));
}

/** Runs a program and returns its output. @throws OpenAtticError with the program's own message */
function run(program: string, ...args: readonly string[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8', timeout: 30_000 });
  if (status !== 0) throw new OpenAtticError(409, `${program} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.trim();
}

/** LVM if this host has the device-mapper, otherwise directories and sparse files. */
export const storage: Storage = existsSync('/dev/mapper/control') ? lvmStorage : fileStorage;
