import { join } from 'node:path';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { detectEngine, createNotReadyError } from '../../electron/engines/discovery/detect.ts';
import type { DockerApi } from '../../electron/engines/docker/api.ts';
import { hasImage } from '../../electron/engines/docker/images.ts';
import { listNetworks, removeNetwork } from '../../electron/engines/docker/networks.ts';
import { removeNode } from '../../electron/engines/docker/nodes.ts';
import { listSnapshots, removeSnapshot } from '../../electron/engines/docker/snapshots.ts';
import { removeVolume } from '../../electron/engines/docker/volumes.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import type { HostEnvironment } from '../../electron/lib/host.ts';
import { Images } from '../../electron/engines/images/images.ts';

const resources = join(import.meta.dirname, '..', '..', 'resources', 'images');

/** Removes the labs and snapshots that an earlier test run left in an engine. The node images stay. */
export async function emptyEngine(api: DockerApi, kind: 'docker' | 'podman'): Promise<void> {
  const containers = await api.json<readonly { readonly Id: string }[]>({
    method: 'GET',
    path: '/containers/json',
    query: { all: true },
    purpose: 'list containers',
  });
  for (const { Id: id } of containers) await removeNode(api, id);
  for (const { name } of await listNetworks(api)) await removeNetwork(api, name);
  for (const snapshot of await listSnapshots(api)) await removeSnapshot(api, kind, snapshot);
  const { Volumes: volumes } = await api.json<{ readonly Volumes: readonly { readonly Name: string }[] | null }>({
    method: 'GET',
    path: '/volumes',
    purpose: 'list volumes',
  });
  for (const { Name: name } of volumes ?? []) await removeVolume(api, name);
}

/**
 * Copies the node images that an engine lacks from the machine's own Docker, which builds them first if necessary. Also
 * removes unused images that the machine's Docker does not have.
 * @param names folders of `resources/images`, or recipes
 */
export async function copyImages(
  machine: HostEnvironment,
  to: { readonly api: DockerApi; readonly engine: Engine },
  names: readonly string[],
): Promise<void> {
  const { engine, health, close } = await detectEngine({
    ...machine,
    env: { ...machine.env, QUORATE_ENGINE: 'docker' },
  });
  if (engine === null) throw createNotReadyError(health);
  try {
    const recipes = createRecipeStore();
    const images = new Images({ engine, imagesFolder: resources, externalSources: recipes.images });
    for (const name of names.map((one) => recipes.get(one)?.image ?? one)) {
      if (await hasImage(to.api, await images.tag(name))) continue;
      await copyImage(machine, to.api, await images.ensure(name, () => undefined, AbortSignal.timeout(900_000)));
    }
    for (const { tag, usedBy } of await to.engine.images.list())
      if (usedBy.length === 0 && !(await engine.images.exists(tag))) await to.engine.images.remove(tag);
  } finally {
    await close();
  }
}

async function copyImage(machine: HostEnvironment, api: DockerApi, tag: string): Promise<void> {
  const save = spawn('docker', ['save', tag], { env: { ...machine.env }, stdio: ['ignore', 'pipe', 'pipe'] });
  const load = api.stream({
    method: 'POST',
    path: '/images/load',
    file: save.stdout,
    purpose: `load ${tag}`,
    timeout: 600_000,
  });
  try {
    const [saved, loaded] = await Promise.all([text(save.stderr), load.then(text), once(save, 'exit')]);
    if (!(await hasImage(api, tag))) throw new Error(`${tag} could not be copied: ${saved} ${loaded}`);
  } finally {
    save.kill();
  }
}
