import { copyFile, link, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { tryReadTextSync } from '../../electron/lib/state/state-file.ts';
import type { QuorateResult } from '../engine/quorate.ts';
import { systemPackages } from '../other-engines/catalog.ts';
import { ensureDebianTree, EngineUnavailableError } from '../other-engines/debian-tree.ts';
import { assertCanHoldMachine, holdMachine, type RunOptions } from '../other-engines/hold-machine.ts';
import { installQuorate } from './installed-copy.ts';
import { ensureNodeForWindows } from './node-builds.ts';

/** Node for Windows under Wine, with an engine on Docker's named pipe. README.md says what Wine cannot show. */
export interface Wine {
  /** The folder in which programs start, as this process sees it. */
  readonly folder: string;
  /** Runs `node.exe`. Does not throw if the exit code is not 0. */
  node(args: readonly string[], options?: RunOptions): Promise<QuorateResult>;
  /** Runs the command line with `node.exe`. */
  quorate(args: readonly string[], options?: RunOptions): Promise<QuorateResult>;
  /** Ends all processes and removes the folder. The processes also end when this one does, for any reason. */
  stop(): Promise<void>;
}

const folderName = 'Meine Übungen';
/** The folder in which programs start, as they see it. */
export const windowsFolder = `C:\\${folderName}`;
/** The TCP address of the same engine, which exists only for programs under Wine. */
export const wineTcpAddress = 'tcp://127.0.0.1:2375';

const packages = [...systemPackages, 'iproute2', 'catatonit', 'socat', 'wine', 'wine64', 'gcc-mingw-w64-x86-64-win32'];

/** Downloads Wine and Node for Windows, unless they are in the cache. @throws EngineUnavailableError */
export async function prepareWine(): Promise<{ readonly tree: string; readonly nodeExe: string }> {
  if (process.arch !== 'x64') throw new EngineUnavailableError('it needs an x86-64 processor');
  await assertCanHoldMachine();
  return { tree: await ensureDebianTree({ suite: 'trixie', packages }), nodeExe: await ensureNodeForWindows() };
}

/**
 * Starts Wine with a copy of the built command line.
 * @param engineSocket the socket of an engine of `test/other-engines/`
 */
export async function startWine(engineSocket: string): Promise<Wine> {
  const { tree, nodeExe } = await prepareWine();
  const machine = await holdMachine('wine', tree);
  const folder = join(machine.slot, 'prefix', 'drive_c', folderName);
  const stop = async () => {
    await machine.send('power-off');
    await rm(folder, { recursive: true, force: true });
    await machine.release();
  };
  try {
    const runFolder = join(machine.slot, 'run');
    await mkdir(runFolder);
    await link(engineSocket, join(runFolder, 'engine'));
    for (const name of ['wine.sh', 'docker-pipe.c'])
      await copyFile(join(import.meta.dirname, name), join(runFolder, name));
    await machine.send('boot');
    // The first start in a slot also creates Wine's drive C.
    await machine.waitUntil(
      () => tryReadTextSync(join(runFolder, 'pipe-output'))?.includes('listening') === true,
      900_000,
    );
    await rm(folder, { recursive: true, force: true });
    await installQuorate(join(folder, 'Quorate'));
    await link(nodeExe, join(folder, 'node.exe'));
  } catch (error) {
    await stop();
    throw error;
  }
  const start = ['/bin/sh', '/engine/run/wine.sh', 'run', `/engine/prefix/drive_c/${folderName}`];
  const node: Wine['node'] = (args, options) => machine.run([...start, `${windowsFolder}\\node.exe`, ...args], options);
  return {
    folder,
    node,
    quorate: (args, options) => node([`${windowsFolder}\\Quorate\\dist\\cli.js`, ...args], options),
    stop,
  };
}
