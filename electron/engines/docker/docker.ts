import pLimit from 'p-limit';
import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import type { Engine } from '../engine.ts';
import type { EngineAbility, UnsupportedFeature } from '../specs.ts';
import type { EngineTraits } from '../traits.ts';
import type { DockerAddress } from './address.ts';
import { DockerApi, type DockerServiceSettings } from './api.ts';
import { DockerClients } from './clients/clients.ts';
import { DockerEvents } from './events.ts';
import { openImageFiles } from './export.ts';
import { requireWholeFile, maxWholeFileBytes } from '../../lib/file-end.ts';
import { readContainerFileTail, readContainerFolder, copyIntoContainer, listContainerFolder } from './files.ts';
import { copyLargeInto } from './large-file.ts';
import { readEngineFacts, type EngineFacts } from './health.ts';
import {
  buildImage,
  hasImage,
  hasOtherArchitecture,
  importImage,
  listImages,
  pullImage,
  removeImage,
} from './images.ts';
import { hasLeasedLayers, measureImages } from './image-sizes.ts';
import { createDockerCommandLines } from './command-lines.ts';
import { inspectNode, listDockerResources } from './list.ts';
import {
  connectContainer,
  createNetwork,
  disconnectContainer,
  listLabelledNetworks,
  listNetworks,
  removeNetwork,
  listDockerSubnets,
} from './networks.ts';
import {
  createNode,
  killDockerNode,
  pauseDockerNode,
  removeNode,
  startDockerNode,
  stopDockerNode,
  unpauseDockerNode,
} from './nodes.ts';
import { PauseCoordinator } from './pause-coordinator.ts';
import { DockerPreflight } from './preflight/preflight.ts';
import type { PreflightStore } from './preflight/store.ts';
import { saveNode } from './save-node.ts';
import { createDockerSessions } from './sessions.ts';
import { SidecarLinks } from './sidecars/links.ts';
import { execInImage } from './exec-in-image.ts';
import { createDockerSidecars } from './sidecars/sidecars.ts';
import { omitUnsupportedLimits } from './unsupported-features.ts';
import { findUnsupportedFeature, assertEngineSupports, requireEngineAbilities } from '../unsupported-features.ts';
import { NodeAgents } from '../commands/agents.ts';
import { attachToCommand } from '../commands/attach.ts';
import { execInNode } from '../commands/exec.ts';
import { stageNode } from './stage-node.ts';
import { createStaggeredScheduler } from './staggered.ts';
import { ContainerStatsReader } from './stats.ts';
import {
  beginSnapshot,
  replaceSnapshotRecord,
  listSnapshots,
  markSnapshotOperation,
  removeSnapshot,
} from './snapshots.ts';
import { removeVolume, listLabVolumes } from './volumes.ts';
import { buildAndTidySteps } from './build-steps.ts';
import { carryNode } from './carry-node.ts';
import { podmanBuildUlimits } from './needs.ts';

export interface DockerEngineOptions {
  readonly address: DockerAddress;
  /** The address as shown in messages. Defaults to `kind`. */
  readonly addressText?: string;
  readonly kind: 'docker' | 'podman';
  /** The command line program that appears in commands shown to the user. Defaults to `kind`. */
  readonly cli?: string;
  /** False for an engine on another machine. */
  readonly isLocal?: boolean;
  readonly service?: DockerServiceSettings;
  /** What discovery has found. Each health check refreshes it. */
  readonly facts?: EngineFacts;
  /** Without this and `facts`, the engine has no preflight check. */
  readonly preflightStore?: PreflightStore;
  /** Reads the arguments for image builds, e.g. the proxies. */
  readonly readBuildArguments?: () => Promise<Readonly<Record<string, string>>>;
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
 * first call. The engine mostly delegates to the other modules of this folder. In addition, it:
 * - checks that a call needs no unsupported feature
 * - throttles node starts and removals
 * - tells the sidecars that apply link faults when a node starts or is removed
 */
export function createDockerEngine(options: DockerEngineOptions): Engine {
  const { kind, readBuildArguments = () => Promise.resolve({}) } = options;
  const api = new DockerApi(options.address, options.service);
  const pauses = new PauseCoordinator(api);
  const sessions = createDockerSessions(api, pauses);
  const agents = new NodeAgents(sessions);
  const events = new DockerEvents(api);
  const stats = new ContainerStatsReader(api);
  const limitRemovals = pLimit(maxConcurrentRemovals);
  const staggerStart = createStaggeredScheduler(startGapMs);
  let { facts } = options;
  let traits = buildTraits(options, facts?.unsupportedFeatures);
  const assertSupported = (...required: readonly EngineAbility[]) => assertEngineSupports({ traits }, required);
  const exec: Engine['exec'] = (id, command, execOptions) => execInNode({ sessions, agents }, id, command, execOptions);
  const checkHealth = async () => {
    const result = await readFactsOrFailure(api, options);
    if ('health' in result) facts = result;
    traits = buildTraits(options, facts?.unsupportedFeatures);
    return 'health' in result ? result.health : result;
  };
  const { preflightStore: store, facts: initialFacts } = options;
  const preflight =
    store &&
    initialFacts &&
    new DockerPreflight({ api, kind, exec, store, checkHealth, getFacts: () => facts ?? initialFacts });
  const abilities = {
    get traits() {
      return traits;
    },
    preflight,
  };
  const linkSidecars = new SidecarLinks(api, kind, abilities);
  return {
    get traits() {
      return traits;
    },
    health: checkHealth,
    preflight,

    images: {
      exists: (tag) => hasImage(api, tag),
      hasOtherArchitecture: (tag) => hasOtherArchitecture(api, tag, facts?.system.architecture ?? ''),
      pull: (tag, onLine, signal) => pullImage(api, tag, onLine, signal),
      import: (source, signal) => importImage(api, source, signal),
      build: async (source, onLine, signal) => {
        // Podman's defaults can exceed its own hard limits, and then no step starts.
        const ulimits = kind === 'podman' ? podmanBuildUlimits : undefined;
        const build = async (onBuildLine: typeof onLine) =>
          buildImage(api, await readBuildArguments(), source, onBuildLine, signal, ulimits);
        return source.tidiesSteps ? buildAndTidySteps(api, build, onLine) : build(onLine);
      },
      remove: (tag) => removeImage(api, tag),
      list: () => listImages(api),
      measure: (removalGroups) => measureImages(api, removalGroups),
      delaysFreeing: (tags) => hasLeasedLayers(api, tags),
      openFiles: (tag) => openImageFiles(api, tag),
    },
    networks: {
      create: async (spec, signal) => {
        assertSupported('networks');
        return createNetwork(api, kind, spec, signal);
      },
      remove: (name) => removeNetwork(api, name),
      listSubnets: () => listDockerSubnets(api),
      list: () => listNetworks(api),
      listLeftovers: async (lab) => (await listLabelledNetworks(api, lab)).leftovers,
    },
    nodes: {
      create: async (spec, signal) => {
        await requireEngineAbilities(abilities, spec.needs);
        const limits = omitUnsupportedLimits(spec, traits.unsupportedFeatures);
        const ipv6 = spec.ipv6 === true && findUnsupportedFeature({ traits }, ['ipv6']) === undefined;
        return createNode(api, kind, { ...spec, ...limits, ipv6 }, signal);
      },
      start: (id, onCommand) =>
        staggerStart(() => linkSidecars.startNode(id, () => startDockerNode(api, id), onCommand)),
      stop: (id, graceSeconds) => stopDockerNode(api, id, graceSeconds),
      kill: (id) => killDockerNode(api, id),
      pause: async (id) => {
        assertSupported('pause');
        return pauses.pause(id, () => pauseDockerNode(api, id));
      },
      unpause: (id) => unpauseDockerNode(api, id),
      remove: async (id, removal) => {
        await linkSidecars.releaseNode(id, removal?.keepVolumes === true);
        await limitRemovals(() => removeNode(api, id, removal));
      },
      connect: (id, network, address) => connectContainer(api, id, network, address),
      disconnect: (id, network) => disconnectContainer(api, id, network),
    },
    links: linkSidecars,
    sidecars: createDockerSidecars(api, kind),
    clients: new DockerClients({
      api,
      kind,
      cli: traits.cli,
      isLocal: options.isLocal !== false,
      links: linkSidecars,
      hasSelinux: () => facts?.system.hasSelinux === true,
      exec,
    }),
    volumes: { list: (lab) => listLabVolumes(api, lab), remove: (name) => removeVolume(api, name) },
    snapshots: {
      begin: (snapshot, record) => beginSnapshot(api, snapshot, record),
      replaceRecord: (snapshot, record) => replaceSnapshotRecord(api, snapshot, record),
      save: (id, snapshot, signal) => saveNode(api, id, snapshot, signal),
      // Only Docker stages nodes. On Podman, a node is saved while it is paused.
      stage: async (id, snapshot, signal) => (kind === 'docker' ? stageNode(api, id, snapshot, signal) : null),
      carry: (carry, signal) => carryNode(api, carry, signal),
      list: (lab, listOptions) => listSnapshots(api, lab, listOptions),
      remove: (snapshot) => removeSnapshot(api, kind, snapshot),
      markOperation: (snapshot, operation) => markSnapshotOperation(api, snapshot, operation),
    },

    exec,
    execInImage: (id, command, execOptions) => execInImage(api, kind, id, command, execOptions),
    attach: (id, command, attachOptions) => attachToCommand({ sessions, agents }, id, command, attachOptions),
    copyInto: (id, files) => copyIntoContainer(api, id, files),
    // The result is false if the file was not uploaded, and the caller then sends it through a command in the node. A
    // remote engine always returns false, because the network to it is the bottleneck for both methods.
    copyLargeInto: async (id, file, signal) => options.isLocal !== false && copyLargeInto(api, id, file, signal),
    copyFrom: async (id, path) => requireWholeFile(await readContainerFileTail(api, id, path, maxWholeFileBytes), path),
    copyTailFrom: (id, path, maxBytes) => readContainerFileTail(api, id, path, maxBytes),
    listFolder: (id, path) => listContainerFolder(api, id, path),
    copyFolderFrom: (id, path) => readContainerFolder(api, id, path),

    list: (lab) => listDockerResources(api, kind, lab),
    inspectNode: (id) => inspectNode(api, id),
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

function buildTraits(
  { kind, cli = kind }: DockerEngineOptions,
  unsupportedFeatures: readonly UnsupportedFeature[] = [],
): EngineTraits {
  const commandLines = createDockerCommandLines(cli, unsupportedFeatures);
  // Exported scripts use the same command lines as the engine.
  const traits = { kind, cli, commandLines, scriptCommandLines: commandLines, hasSidecars: true as const };
  if (unsupportedFeatures.length === 0) return traits;
  const hasNoMemoryLimit = unsupportedFeatures.some(({ missingAbilities }) =>
    missingAbilities.includes('memory-limit'),
  );
  return {
    ...traits,
    unsupportedFeatures,
    ...(hasNoMemoryLimit ? { nodeStartNotice: 'no memory limit' } : {}),
  };
}

/**
 * Queries the engine's health and unsupported features. An engine that cannot be used is reported as `denied` or
 * `stopped`.
 */
async function readFactsOrFailure(
  api: DockerApi,
  { kind, addressText = kind, isLocal = true, preflightStore }: DockerEngineOptions,
): Promise<EngineFacts | EngineHealth> {
  try {
    const connectionAttempts = [`${addressText}: responds`];
    return await readEngineFacts(api, { triedAddresses: connectionAttempts, isLocal, preflightStore });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const connectionAttempts = [`${addressText}: ${error.message}`];
    return {
      state: error.code === 'engine/denied' ? 'denied' : 'stopped',
      engine: kind,
      version: null,
      apiVersion: null,
      cores: null,
      memoryMiB: null,
      tried: connectionAttempts,
      message: error.message,
      fix: error.fix ?? '',
    };
  }
}
