import pLimit from 'p-limit';
import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../engine.ts';
import type { Ability, Lack } from '../specs.ts';
import type { EngineTraits } from '../traits.ts';
import type { DockerAddress } from './address.ts';
import { DockerApi, type EngineService } from './api.ts';
import { DockerEvents } from './events.ts';
import { imageFiles } from './export.ts';
import { wholeFile, wholeFileLimit } from '../../lib/file-end.ts';
import { copyEndFrom, copyFolderFrom, copyInto, namesIn } from './files.ts';
import { copyLargeInto } from './large-file.ts';
import { readEngine, type EngineFacts } from './health.ts';
import { buildImage, hasImage, importImage, listImages, pullImage, removeImage } from './images.ts';
import { dockerLines } from './lines.ts';
import { inspectNode, list } from './list.ts';
import { connect, createNetwork, disconnect, listNetworks, removeNetwork, subnets } from './networks.ts';
import { createNode, kill, pause, removeNode, start, stop, unpause } from './nodes.ts';
import { Pauses } from './pauses.ts';
import { dockerSessions } from './sessions.ts';
import { SidecarLinks } from './sidecars/links.ts';
import { dockerSidecars } from './sidecars/sidecars.ts';
import { lackOf, refuseLacking } from '../lacks.ts';
import { NodeAgents } from '../commands/agents.ts';
import { attach } from '../commands/attach.ts';
import { exec } from '../commands/exec.ts';
import { staggered } from './staggered.ts';
import { Stats } from './stats.ts';
import { beginSnapshot, listSnapshots, noteSnapshot, removeSnapshot, saveNode } from './snapshots.ts';
import { removeVolume, volumes } from './volumes.ts';

export interface DockerEngineOptions {
  readonly address: DockerAddress;
  /** The address for messages. */
  readonly text?: string;
  readonly kind: 'docker' | 'podman';
  /** `EngineTraits.cli`. Default: its kind. */
  readonly cli?: string;
  /** False for an engine on another machine. */
  readonly isLocal?: boolean;
  readonly service?: EngineService;
  /** As the search found them. Each health check reads them again. */
  readonly lacks?: readonly Lack[];
  /** Reads the arguments for image builds, e.g. the proxies. */
  readonly buildArguments?: () => Promise<Readonly<Record<string, string>>>;
}

/**
 * If dozens of containers leave a network at once, Docker 20.10 can miscount them, and then keeps the network until it
 * is restarted.
 */
const removalsAtOnce = 4;

/**
 * Milliseconds between two starts. Containers that are started together all come up late, and in any order.
 * With a gap, the first node is set up while the others still start.
 */
const startGap = 50;

/** An engine with Docker's API. Podman's service has the same API (v1.41). Does not connect before the first call. */
export function createDockerEngine(options: DockerEngineOptions): Engine {
  const { kind, buildArguments = () => Promise.resolve({}) } = options;
  const api = new DockerApi(options.address, options.service);
  const pauses = new Pauses(api);
  const sessions = dockerSessions(api, pauses);
  const agents = new NodeAgents(sessions);
  const events = new DockerEvents(api);
  const stats = new Stats(api);
  const removing = pLimit(removalsAtOnce);
  const starting = staggered(startGap);
  let traits = traitsOf(options, options.lacks);
  const links = new SidecarLinks(api, kind, () => traits);
  const refuse = (...wanted: readonly Ability[]) => refuseLacking({ traits }, wanted);
  const can = (ability: Ability) => lackOf({ traits }, [ability]) === undefined;
  return {
    get traits() {
      return traits;
    },
    health: async () => {
      const found = await checkHealth(api, options);
      traits = traitsOf(options, found.lacks);
      return found.health;
    },

    images: {
      has: (tag) => hasImage(api, tag),
      pull: (tag, onLine, signal) => pullImage(api, tag, onLine, signal),
      import: (source, signal) => importImage(api, source, signal),
      build: async (source, onLine, signal) => buildImage(api, await buildArguments(), source, onLine, signal),
      remove: (tag) => removeImage(api, tag),
      list: () => listImages(api),
      files: (tag) => imageFiles(api, tag),
    },
    networks: {
      create: async (spec, signal) => {
        refuse('networks');
        return createNetwork(api, kind, spec, signal);
      },
      remove: (name) => removeNetwork(api, name),
      subnets: () => subnets(api),
      list: () => listNetworks(api),
    },
    nodes: {
      create: async (spec, signal) => {
        refuse(...spec.needs);
        const possible = {
          memoryMiB: can('memory-limit') ? spec.memoryMiB : 0,
          pids: can('process-limit') ? spec.pids : 0,
          ipv6: can('ipv6') && spec.ipv6 === true,
        };
        return createNode(api, kind, { ...spec, ...possible }, signal);
      },
      start: (id, onCommand) => starting(() => links.startNode(id, () => start(api, id), onCommand)),
      stop: (id, graceSeconds) => stop(api, id, graceSeconds),
      kill: (id) => kill(api, id),
      pause: async (id) => {
        refuse('pause');
        return pauses.pause(id, () => pause(api, id));
      },
      unpause: (id) => unpause(api, id),
      remove: async (id, removal) => {
        await links.releaseNode(id, removal?.keepVolumes === true);
        await removing(() => removeNode(api, id, removal));
      },
      connect: (id, network, address) => connect(api, id, network, address),
      disconnect: (id, network) => disconnect(api, id, network),
    },
    links,
    sidecars: dockerSidecars(api, kind),
    volumes: { list: (lab) => volumes(api, lab), remove: (name) => removeVolume(api, name) },
    snapshots: {
      begin: (snapshot, record) => beginSnapshot(api, snapshot, record),
      save: (id, snapshot, signal) => saveNode(api, id, snapshot, signal),
      list: (lab, listOptions) => listSnapshots(api, lab, listOptions),
      remove: (snapshot) => removeSnapshot(api, kind, snapshot),
      note: (snapshot, work) => noteSnapshot(api, snapshot, work),
    },

    exec: (id, command, execOptions) => exec({ sessions, agents }, id, command, execOptions),
    attach: (id, command, attachOptions) => attach({ sessions, agents }, id, command, attachOptions),
    copyInto: (id, files) => copyInto(api, id, files),
    // To another machine, the network decides the speed.
    copyLargeInto: async (id, file, signal) => options.isLocal !== false && copyLargeInto(api, id, file, signal),
    copyFrom: async (id, path) => wholeFile(await copyEndFrom(api, id, path, wholeFileLimit), path),
    copyEndFrom: (id, path, most) => copyEndFrom(api, id, path, most),
    namesIn: (id, path) => namesIn(api, id, path),
    copyFolderFrom: (id, path) => copyFolderFrom(api, id, path),

    list: (lab) => list(api, kind, lab),
    look: (id) => inspectNode(api, id),
    events: (onEvent, onEnd, signal) => events.follow(onEvent, onEnd, signal),
    stats: async (id) => {
      // The same controller measures it. Without it, the engine would report 0.
      refuse('memory-limit');
      return stats.read(id);
    },
    close: () => {
      agents.close();
      api.close();
    },
  };
}

function traitsOf({ kind, cli = kind }: DockerEngineOptions, lacks: readonly Lack[] = []): EngineTraits {
  const lines = dockerLines(cli, lacks);
  const traits = { kind, cli, lines, script: lines, hasSidecars: true as const };
  if (lacks.length === 0) return traits;
  const isUnlimited = lacks.some(({ abilities }) => abilities.includes('memory-limit'));
  return { ...traits, lacks, ...(isUnlimited ? { note: 'no memory limit' } : {}) };
}

async function checkHealth(
  api: DockerApi,
  { kind, text = kind, isLocal = true }: DockerEngineOptions,
): Promise<Pick<EngineFacts, 'health' | 'lacks'>> {
  try {
    return await readEngine(api, { tried: [`${text}: responds`], isLocal });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const health: EngineFacts['health'] = {
      state: error.code === 'engine/denied' ? 'denied' : 'stopped',
      engine: kind,
      version: null,
      apiVersion: null,
      cores: null,
      memoryMiB: null,
      tried: [`${text}: ${error.message}`],
      message: error.message,
      fix: error.fix ?? '',
    };
    return { health, lacks: [] };
  }
}
