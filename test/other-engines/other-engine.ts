import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createDockerEngine } from '../../electron/engines/docker/docker.ts';
import { DockerApi } from '../../electron/engines/docker/api.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import { thisHost } from '../../electron/lib/host.ts';
import { otherEngineCatalog, type OtherEngineName } from './catalog.ts';
import { copyImages, emptyEngine } from './contents.ts';
import { ensureDebianTree, EngineUnavailableError } from './debian-tree.ts';
import { ensureGuestDisk, provideGuest } from './debian-vm/debian-vm.ts';
import { assertCanHoldMachine, holdMachine, type HeldMachine } from './hold-machine.ts';
import { createLaptop, type Laptop } from './laptop.ts';

/** A container engine that tests run in addition to the machine's own. It starts without labs. */
export interface OtherEngine {
  /** The engine's version, e.g. `28.5.2+dfsg4`. */
  readonly version: string;
  /** With these variables, `quorate` uses this engine and no other. */
  readonly environment: Readonly<Record<string, string>>;
  readonly engine: Engine;
  /** The ID of the process whose children are in the engine's namespaces. */
  readonly pid: number;
  /** Reboots the engine's machine, lets it sleep, or quits the engine. The labs are kept. */
  readonly laptop: Laptop;
  /** The machine in which the engine runs. */
  readonly machine: Pick<HeldMachine, 'slot' | 'socketPath' | 'run'>;
  /**
   * Copies these images into the engine if it lacks them, e.g. `ovn`. It cannot build them, because it has no outside
   * network.
   */
  provideImages(names: readonly string[]): Promise<void>;
  /** Stops the engine and its containers. This also happens when this process exits, for any reason. */
  stop(): Promise<void>;
}

/** This machine's host description, captured before any test changes the environment. */
const machine = { ...thisHost(), env: { ...process.env } };

/**
 * Returns why this machine cannot provide an engine, or null if it can. Downloads the engine if it is not in the cache.
 * @param prepareMore provides what else is needed, or throws an `EngineUnavailableError`
 */
export async function findUnavailabilityReason(
  name: OtherEngineName,
  prepareMore?: () => Promise<unknown>,
): Promise<string | null> {
  try {
    await prepare(name);
    await prepareMore?.();
    return null;
  } catch (error) {
    if (error instanceof EngineUnavailableError) return error.message;
    throw error;
  }
}

/**
 * Starts an engine, and removes what earlier test runs left in it.
 * @throws EngineUnavailableError if this machine cannot provide it; another error if it should start, but does not
 */
export async function startOtherEngine(name: OtherEngineName): Promise<OtherEngine> {
  const { kind, oldest } = otherEngineCatalog[name];
  const held = await holdMachine(name, await prepare(name));
  const { slot, socketPath, release } = held;
  const api = new DockerApi({ socketPath });
  const engine = createDockerEngine({ address: { socketPath }, kind });
  const stop = () => {
    api.close();
    engine.close();
    return release();
  };
  // Docker listens before it has loaded its containers, but responds only afterwards.
  const readVersion = () =>
    api.json<{ readonly Version: string }>({
      method: 'GET',
      path: '/version',
      purpose: 'read its version',
      timeout: 120_000,
    });
  try {
    if (name === 'debian-vm') await provideGuest(held);
    const laptop = createLaptop(held, readVersion, name === 'debian-vm' ? 600_000 : 90_000);
    await laptop.boot();
    const { Version: version } = await readVersion();
    if (!(Number.parseInt(version) >= oldest))
      throw new Error(`${name} has version ${version}, not ${oldest} or later.`);
    await emptyEngine(api, kind);
    const environment = {
      QUORATE_ENGINE: kind,
      [kind === 'docker' ? 'DOCKER_HOST' : 'CONTAINER_HOST']: `unix://${socketPath}`,
      // Quorate's stored state for an engine named `docker` must not mix with its state for the machine's own Docker.
      XDG_STATE_HOME: join(slot, 'run', 'state'),
    };
    return {
      version,
      environment,
      engine,
      get pid() {
        return held.pid;
      },
      laptop,
      machine: held,
      stop,
      provideImages: (names) => copyImages(machine, { api, engine }, names),
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Checks that this machine can run an engine, and returns the folder with the engine's unpacked packages. */
async function prepare(name: OtherEngineName): Promise<string> {
  await assertCanHoldMachine({ needsUserNamespace: !['docker', 'podman', 'debian-vm'].includes(name) });
  if (name === 'debian-vm') await ensureGuestDisk();
  if (name === 'podman-rootless' && !(await readFile('/proc/self/cgroup', 'utf8')).includes('0::'))
    throw new EngineUnavailableError('cgroup v2 is not mounted');
  if (name === 'podman-cgroup-v1' && existsSync('/sys/fs/cgroup/cgroup.controllers'))
    throw new EngineUnavailableError('this machine has only cgroup v2');
  return ensureDebianTree(otherEngineCatalog[name].from);
}
