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
  /** The address as shown in messages. */
  readonly text?: string;
  readonly kind: 'docker' | 'podman';
  /** The `EngineTraits.cli`. Defaults to `kind`. */
  readonly cli?: string;
  /** False for an engine on another machine. */
  readonly isLocal?: boolean;
  readonly service?: EngineService;
  /** The unsupported features that discovery found. Each health check refreshes them. */
  readonly lacks?: readonly Lack[];
  /** Reads the arguments for image builds, e.g. the proxies. */
  readonly buildArguments?: () => Promise<Readonly<Record<string, string>>>;
}

/**
 * Limits concurrent node removals. If dozens of containers leave a network at once, Docker 20.10 can miscount them, and
 * then refuses to remove the network until it is restarted.
 */
const maxConcurrentRemovals = 4;

/**
 * The delay between two node starts. Containers that are started together all come up late, and in any order. With a
 * gap, the first node can be set up while the others are still starting.
 */
const startGapMs = 50;

/**
 * Creates the `Engine` for Docker, or for Podman, whose service has the same API (v1.41). Does not connect until the
 * first call.
 */
export function createDockerEngine(options: DockerEngineOptions): Engine {
  const { kind, buildArguments = () => Promise.resolve({}) } = options;
  const api = new DockerApi(options.address, options.service);
  const pauses = new Pauses(api);
  const sessions = dockerSessions(api, pauses);
  const agents = new NodeAgents(sessions);
  const events = new DockerEvents(api);
  const stats = new Stats(api);
  const limitRemovals = pLimit(maxConcurrentRemovals);
  const staggerStart = staggered(startGapMs);
  let traits = buildTraits(options, options.lacks);
  const links = new SidecarLinks(api, kind, () => traits);
  const assertSupported = (...required: readonly Ability[]) => refuseLacking({ traits }, required);
  const isSupported = (ability: Ability) => lackOf({ traits }, [ability]) === undefined;
  return {
    get traits() {
      return traits;
    },
    health: async () => {
      const facts = await checkHealth(api, options);
      traits = buildTraits(options, facts.lacks);
      return facts.health;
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
        assertSupported('networks');
        return createNetwork(api, kind, spec, signal);
      },
      remove: (name) => removeNetwork(api, name),
      subnets: () => subnets(api),
      list: () => listNetworks(api),
    },
    nodes: {
      create: async (spec, signal) => {
        assertSupported(...spec.needs);
        const supportedSettings = {
          memoryMiB: isSupported('memory-limit') ? spec.memoryMiB : 0,
          pids: isSupported('process-limit') ? spec.pids : 0,
          ipv6: isSupported('ipv6') && spec.ipv6 === true,
        };
        return createNode(api, kind, { ...spec, ...supportedSettings }, signal);
      },
      start: (id, onCommand) => staggerStart(() => links.startNode(id, () => start(api, id), onCommand)),
      stop: (id, graceSeconds) => stop(api, id, graceSeconds),
      kill: (id) => kill(api, id),
      pause: async (id) => {
        assertSupported('pause');
        return pauses.pause(id, () => pause(api, id));
      },
      unpause: (id) => unpause(api, id),
      remove: async (id, removal) => {
        await links.releaseNode(id, removal?.keepVolumes === true);
        await limitRemovals(() => removeNode(api, id, removal));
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
    // For a remote engine the network is the bottleneck, so this method would be no faster.
    copyLargeInto: async (id, file, signal) => options.isLocal !== false && copyLargeInto(api, id, file, signal),
    copyFrom: async (id, path) => wholeFile(await copyEndFrom(api, id, path, wholeFileLimit), path),
    copyEndFrom: (id, path, maxBytes) => copyEndFrom(api, id, path, maxBytes),
    namesIn: (id, path) => namesIn(api, id, path),
    copyFolderFrom: (id, path) => copyFolderFrom(api, id, path),

    list: (lab) => list(api, kind, lab),
    look: (id) => inspectNode(api, id),
    events: (onEvent, onEnd, signal) => events.follow(onEvent, onEnd, signal),
    stats: async (id) => {
      // The cgroup memory controller both limits and measures memory. Without it, the engine would report 0.
      assertSupported('memory-limit');
      return stats.read(id);
    },
    close: () => {
      agents.close();
      api.close();
    },
  };
}

function buildTraits({ kind, cli = kind }: DockerEngineOptions, lacks: readonly Lack[] = []): EngineTraits {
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
