import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { SharedWork } from '../../lib/shared-work.ts';
import { StateFile } from '../../lib/state/state-file.ts';
import { DockerApi } from '../docker/api.ts';
import { listImages } from '../docker/images.ts';
import { createDockerCommandLines } from '../docker/command-lines.ts';
import { saveDisk } from '../docker/save-node.ts';
import { createDockerEngine } from '../docker/docker.ts';
import type { Engine, EngineImages } from '../engine.ts';
import type { FoundImage } from '../found-resources.ts';
import type { HostEnvironment } from '../../lib/host.ts';
import { createUnsupportedClients } from '../clients.ts';
import { createUnsupportedSidecars } from '../links.ts';
import { buildStaticHosts } from '../node-names.ts';
import { getSavedImageTag } from '../snapshot-names.ts';
import { findAccelerator, type Accelerator } from './accelerator.ts';
import { getImageDiskFolder, ownerSocketName, getVmFolders, type VmFolders } from './folders.ts';
import { ensureImageDisk, measureImageDisks } from './image-disk.ts';
import { ensureKit } from './kit.ts';
import { createSwitchLinks } from './links.ts';
import { ensureOwner } from './owner-process.ts';
import { checkQemuHealth } from './health.ts';

export interface VmEngineOptions {
  readonly host: HostEnvironment;
  readonly accelerator: Accelerator;
  /** The images of the local container engine. Calls to them can fail while that engine is unresponsive. */
  readonly containerImages: EngineImages;
}

/**
 * Creates the `Engine` whose nodes are QEMU virtual machines. A separate daemon, the owner process (`owner/main.ts`),
 * runs the machines and serves the Docker API. The result is therefore the Docker client, with overrides for what
 * differs. Images stay in the container engine, and are converted into disks when a node needs them. Link faults and
 * packet captures use the owner's software switches instead of sidecars.
 */
export async function openVmEngine({ host, containerImages, ...options }: VmEngineOptions): Promise<Engine> {
  let { accelerator } = options;
  const folders = getVmFolders(host);
  const socketPath = await ensureOwner(folders);
  // Lets the API clients restart the owner process, and read the current timeout factor.
  const ownerService = {
    restart: () => ensureOwner(folders),
    get timeoutFactor() {
      return accelerator.timeoutFactor;
    },
  };
  const dockerClient = createDockerEngine({ address: { socketPath }, kind: 'docker', service: ownerService });
  const api = new DockerApi({ socketPath }, ownerService);
  const cli = await writeCliWrapper(folders);
  const commandLines = createDockerCommandLines(cli);
  const diskBuilds = new SharedWork<void>();
  /**
   * Tests whether KVM works, unless that is known already. The result determines the timeout factor and the note shown
   * to users. The test boots a machine, so it first builds the boot kit (the kernel, modules and agent of all
   * machines).
   */
  const testKvmOnce = async (signal: AbortSignal) => {
    if (accelerator.isKvmUntested) accelerator = await findAccelerator(await ensureKit(folders, signal));
  };
  return {
    ...dockerClient,
    // Declines, because machines have no faster way to copy large files: archives travel through the same channel as a
    // command's stdin.
    copyLargeInto: () => Promise.resolve(false),
    get traits() {
      const { kind, timeoutFactor } = accelerator;
      return {
        kind: 'vm' as const,
        cli,
        commandLines,
        scriptCommandLines: commandLines,
        timeoutFactor,
        ...(kind === 'emulated' ? { nodeStartNotice: 'emulated: slow' } : {}),
      };
    },
    health: async () => {
      const { health } = await checkQemuHealth(host);
      if (health.state === 'ready') await ensureOwner(folders);
      return health;
    },

    images: {
      exists: (tag) => containerImages.exists(tag),
      pull: (tag, onLine, signal) => containerImages.pull(tag, onLine, signal),
      import: (source, signal) => containerImages.import(source, signal),
      build: (source, onLine, signal) => containerImages.build(source, onLine, signal),
      list: async () => addMachinesUsingImages(await containerImages.list(), await listImages(api)),
      measure: () => measureImageDisks(folders),
      remove: async (tag) => {
        const machineNames = (await listImages(api)).find((image) => image.tag === tag)?.usedBy ?? [];
        if (machineNames.length > 0)
          throw new LabError(
            'engine/conflict',
            `The image ${tag} is used by virtual machines: ${machineNames.join(', ')}.`,
          );
        await containerImages.remove(tag);
        await rm(getImageDiskFolder(folders, tag), { recursive: true, force: true });
      },
    },
    networks: {
      ...dockerClient.networks,
      tap: (name, node) => {
        const path = `/networks/${encodeURIComponent(name)}/frames`;
        return api.stream({ method: 'GET', path, query: { node }, purpose: `capture in the network ${name}` });
      },
      // A network is the first object of every lab, so testing KVM here gives its nodes the right traits from the
      // start.
      create: async (spec, signal) => {
        await testKvmOnce(signal);
        return dockerClient.networks.create(spec, signal);
      },
    },
    links: createSwitchLinks(api, socketPath),
    sidecars: createUnsupportedSidecars('Virtual machines'),
    clients: createUnsupportedClients('virtual machines'),
    nodes: {
      ...dockerClient.nodes,
      create: async ({ snapshot, ...requestedSpec }, signal) => {
        const spec = { ...requestedSpec, hosts: buildStaticHosts(requestedSpec) };
        // A node from a snapshot needs no image disk: the owner process restores its saved disk and volumes.
        if (snapshot !== undefined) {
          const image = getSavedImageTag({ lab: spec.lab, name: snapshot }, spec.node);
          return dockerClient.nodes.create({ ...spec, image }, signal);
        }
        const buildDisk = (_onLine: unknown, buildSignal: AbortSignal) =>
          ensureImageDisk(containerImages, folders, spec.image, buildSignal);
        const ignoreProgress = () => undefined;
        // Nodes with the same image share one build of its disk.
        await diskBuilds.join(spec.image, buildDisk, ignoreProgress, signal);
        await testKvmOnce(signal);
        return dockerClient.nodes.create(spec, signal);
      },
    },
    snapshots: {
      ...dockerClient.snapshots,
      save: (id, snapshot, signal) => saveDisk(api, id, snapshot, signal),
      // A paused machine's clock stops too, so its cluster does not notice even a long pause.
      stage: () => Promise.resolve(null),
    },

    list: async (lab) => {
      const resources = await dockerClient.list(lab);
      return {
        ...resources,
        nodes: resources.nodes.map((node) => ({ ...node, timeoutFactor: ownerService.timeoutFactor })),
      };
    },
    inspectNode: async (id) => {
      const node = await dockerClient.inspectNode(id);
      return node === null ? null : { ...node, timeoutFactor: ownerService.timeoutFactor };
    },
    close: () => {
      dockerClient.close();
      api.close();
    },
  };
}

/**
 * Writes a wrapper script that runs the Docker CLI against the owner process, so that the commands shown to users work
 * in any shell.
 * @returns its absolute path
 */
async function writeCliWrapper({ state }: VmFolders): Promise<string> {
  const path = join(state, 'docker');
  const script = `#!/bin/sh\nexec docker --host "unix://$(dirname "$0")/${ownerSocketName}" "$@"\n`;
  const file = new StateFile(path, { mode: 0o700 });
  if ((await file.read()) !== script) await file.write(script);
  return path;
}

/** Adds the virtual machines that use each image to the container engine's list of images. */
function addMachinesUsingImages(
  images: readonly FoundImage[],
  imageDisks: readonly FoundImage[],
): readonly FoundImage[] {
  return images.map(({ tag, usedBy }) => {
    const machineNames = imageDisks.find((disk) => disk.tag === tag)?.usedBy ?? [];
    return { tag, usedBy: [...new Set([...usedBy, ...machineNames])].toSorted() };
  });
}
