import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { SharedWork } from '../../lib/shared-work.ts';
import { StateFile } from '../../lib/state/state-file.ts';
import { DockerApi } from '../docker/api.ts';
import { listImages } from '../docker/images.ts';
import { dockerLines } from '../docker/lines.ts';
import { saveDisk } from '../docker/snapshots.ts';
import { createDockerEngine } from '../docker/docker.ts';
import type { Engine, EngineImages } from '../engine.ts';
import type { FoundImage } from '../found.ts';
import type { Host } from '../../lib/host.ts';
import { noSidecars } from '../links.ts';
import { hostsWithoutDns } from '../node-names.ts';
import { savedImage } from '../snapshot-names.ts';
import { findAccelerator, type Accelerator } from './accelerator.ts';
import { imageFolder, socketName, vmFolders, type VmFolders } from './folders.ts';
import { ensureImageDisk } from './image-disk.ts';
import { ensureKit } from './kit.ts';
import { switchLinks } from './links.ts';
import { ensureOwner } from './owner-process.ts';
import { lookForQemu } from './health.ts';

export interface VmEngineOptions {
  readonly host: Host;
  readonly accelerator: Accelerator;
  /** The images of the container engine. Calls can fail while it does not respond. */
  readonly containers: EngineImages;
}

/**
 * The engine whose nodes are virtual machines. A process of its own holds them (`owner/main.ts`) and serves the Docker
 * API, so everything about nodes, networks and volumes is the same as with Docker. Images stay in the container engine.
 * The disks of nodes are made from them.
 */
export async function openVmEngine({ host, containers, ...found }: VmEngineOptions): Promise<Engine> {
  let { accelerator } = found;
  const folders = vmFolders(host);
  const socketPath = await ensureOwner(folders);
  const service = {
    revive: () => ensureOwner(folders),
    get timeoutFactor() {
      return accelerator.timeoutFactor;
    },
  };
  const machines = createDockerEngine({ address: { socketPath }, kind: 'docker', service });
  const api = new DockerApi({ socketPath }, service);
  const cli = await writeCommand(folders);
  const lines = dockerLines(cli);
  const disks = new SharedWork<void>();
  /**
   * Makes the kit if necessary, since KVM is tried with its kernel. The result decides the time limits, and what users
   * are told.
   */
  const tryKvm = async (signal: AbortSignal) => {
    if (accelerator.isUntried) accelerator = await findAccelerator(await ensureKit(folders, signal));
  };
  return {
    ...machines,
    // Archives take the same way as the input of a command.
    copyLargeInto: () => Promise.resolve(false),
    get traits() {
      const { kind, timeoutFactor } = accelerator;
      return {
        kind: 'vm' as const,
        cli,
        lines,
        script: lines,
        timeoutFactor,
        ...(kind === 'emulated' ? { note: 'emulated: slow' } : {}),
      };
    },
    health: async () => {
      const { health } = await lookForQemu(host);
      if (health.state === 'ready') await ensureOwner(folders);
      return health;
    },

    images: {
      has: (tag) => containers.has(tag),
      pull: (tag, onLine, signal) => containers.pull(tag, onLine, signal),
      import: (source, signal) => containers.import(source, signal),
      build: (source, onLine, signal) => containers.build(source, onLine, signal),
      list: async () => withUsers(await containers.list(), await listImages(api)),
      remove: async (tag) => {
        const users = (await listImages(api)).find((image) => image.tag === tag)?.usedBy ?? [];
        if (users.length > 0)
          throw new LabError('engine/conflict', `The image ${tag} is used by virtual machines: ${users.join(', ')}.`);
        await containers.remove(tag);
        await rm(imageFolder(folders, tag), { recursive: true, force: true });
      },
    },
    networks: {
      ...machines.networks,
      tap: (name, node) => {
        const path = `/networks/${encodeURIComponent(name)}/frames`;
        return api.stream({ method: 'GET', path, query: { node }, what: `capture in the network ${name}` });
      },
      // The first part of every lab, so that its nodes start with the right traits.
      create: async (spec, signal) => {
        await tryKvm(signal);
        return machines.networks.create(spec, signal);
      },
    },
    links: switchLinks(api, socketPath),
    sidecars: noSidecars('Virtual machines'),
    nodes: {
      ...machines.nodes,
      create: async ({ snapshot, ...wanted }, signal) => {
        const spec = { ...wanted, hosts: hostsWithoutDns(wanted) };
        // The owner fills the volumes of a restored node together with its disk.
        if (snapshot !== undefined) {
          const image = savedImage({ lab: spec.lab, name: snapshot }, spec.node);
          return machines.nodes.create({ ...spec, image }, signal);
        }
        const make = (_onLine: unknown, abort: AbortSignal) => ensureImageDisk(containers, folders, spec.image, abort);
        await disks.join(spec.image, make, () => undefined, signal);
        await tryKvm(signal);
        return machines.nodes.create(spec, signal);
      },
    },
    snapshots: { ...machines.snapshots, save: (id, snapshot, signal) => saveDisk(api, id, snapshot, signal) },

    list: async (lab) => {
      const found = await machines.list(lab);
      return { ...found, nodes: found.nodes.map((node) => ({ ...node, timeoutFactor: service.timeoutFactor })) };
    },
    look: async (id) => {
      const node = await machines.look(id);
      return node === null ? null : { ...node, timeoutFactor: service.timeoutFactor };
    },
    close: () => {
      machines.close();
      api.close();
    },
  };
}

/**
 * The command for people: that of Docker, connected to the virtual machines. A file of its own, so that lines which
 * begin with it can be typed anywhere.
 * @returns its absolute path
 */
async function writeCommand({ state }: VmFolders): Promise<string> {
  const path = join(state, 'docker');
  const script = `#!/bin/sh\nexec docker --host "unix://$(dirname "$0")/${socketName}" "$@"\n`;
  const file = new StateFile(path, { mode: 0o700 });
  if ((await file.read()) !== script) await file.write(script);
  return path;
}

/** The images of the container engine, with the virtual machines that use them. */
function withUsers(images: readonly FoundImage[], disks: readonly FoundImage[]): readonly FoundImage[] {
  return images.map(({ tag, usedBy }) => {
    const machines = disks.find((disk) => disk.tag === tag)?.usedBy ?? [];
    return { tag, usedBy: [...new Set([...usedBy, ...machines])].toSorted() };
  });
}
