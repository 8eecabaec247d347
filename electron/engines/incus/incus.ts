import { compareNames } from '../../../shared/text/name-order.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Engine, EngineImages } from '../engine.ts';
import { NodeAgents } from '../commands/agents.ts';
import { attachToCommand } from '../commands/attach.ts';
import { execInNode } from '../commands/exec.ts';
import { createDockerCommandLines } from '../docker/command-lines.ts';
import { IncusNodeCreator } from './create-node.ts';
import { followIncusEvents } from './events.ts';
import { IncusNodeFiles } from './files.ts';
import { readClusterHealth, type ClusterFacts } from './health.ts';
import { HostWatch } from './host-watch.ts';
import { listHosts } from './hosts.ts';
import { ClusterImages } from './images.ts';
import { IncusApi } from './api.ts';
import { IncusSessions } from './sessions.ts';
import { incusCommandLines } from './command-lines.ts';
import { ClusterLinks } from './links.ts';
import { NodeTools } from './node-tools.ts';
import type { NodeAccess } from '../node-access.ts';
import { listIncusResources } from './list.ts';
import { listVmCapableHosts } from './machines.ts';
import { createIncusNetwork, listIncusNetworks, removeIncusNetwork } from './networks.ts';
import { ClusterNodes } from './nodes.ts';
import { listRecords } from './records.ts';
import type { IncusRemote } from './remotes.ts';
import { ClusterSnapshots } from './snapshots.ts';
import { ClusterUsage } from './usage.ts';
import { ClusterVolumes } from './volumes.ts';
import type { UnsupportedFeature } from '../specs.ts';
import { labelKeys } from '../labels.ts';
import { createUnsupportedClients } from '../clients.ts';

/** The timeout of the commands that the engine itself runs in a node. */
const commandTimeoutMs = 10_000;

/**
 * Exported scripts use Docker, and so deploy the lab on this computer: a script has to create networks, which only an
 * administrator can do in Incus.
 */
const scriptCommandLines = createDockerCommandLines('docker');

/**
 * Creates the `Engine` whose nodes are instances in one project of an Incus cluster. This function only wires the
 * classes of this folder together.
 * @param containerImages the images of the local container engine. Its calls can fail while that engine is unresponsive
 */
export function createIncusEngine(remote: IncusRemote, containerImages: EngineImages): Engine {
  const api = new IncusApi(remote);
  const targetName = `incus:${remote.name}`;
  const images = new ClusterImages(api, containerImages);
  const volumes = new ClusterVolumes(api);
  // `nodes` and `sessions` need each other, so this callback uses `sessions` and `agents`, which are declared below.
  const nodes: ClusterNodes = new ClusterNodes(api, volumes, (id, command) =>
    execInNode({ sessions, agents }, id, command, { timeoutMs: commandTimeoutMs * api.timeoutFactor }),
  );
  const nodeCreator = new IncusNodeCreator(api, images, volumes);
  const files = new IncusNodeFiles(api, images);
  const usage = new ClusterUsage(api);
  const sessions: IncusSessions = new IncusSessions(api, (id) => nodes.inspectNode(id));
  const agents = new NodeAgents(sessions);
  // `sessions` has to know each node's host, to drop the streams of a host that fails. So `inspectNode` goes through
  // `sessions`, which notes the host, and `listResources` passes on the hosts too.
  const inspectNode = (id: string) => sessions.inspectNode(id);
  const hostWatch = new HostWatch(api, (host) => sessions.dropHostStreams(host));
  const listResources = async (lab?: string) => {
    const resources = await listIncusResources(api, targetName, lab);
    for (const node of resources.nodes) sessions.rememberHost(node);
    return resources;
  };

  /** Lists each pair of node and attached network, for the nodes of a lab that run or may be running. */
  const listRunningAttachments = async (lab: string) =>
    (await listResources(lab)).nodes
      .filter(({ state }) => state === 'running' || state === 'paused' || state === 'unreachable')
      .flatMap(({ node, attachedNetworks }) => attachedNetworks.map(({ network }) => ({ node, network })));

  const commandAccess: Pick<NodeAccess, 'exec' | 'attach'> = {
    exec: (id, command, options) => execInNode({ sessions, agents }, id, command, options),
    attach: (id, command, options) => attachToCommand({ sessions, agents }, id, command, options),
  };
  // Incus has no sidecar containers. `NodeTools` provides the engine's `sidecars` all the same, by running their
  // programs inside the nodes. That is why `hasSidecars` is true below.
  const tools = new NodeTools(commandAccess, containerImages);
  const links = new ClusterLinks({
    api,
    tools,
    nodes: commandAccess,
    listResources,
    inspectNode: (id) => nodes.inspectNode(id),
  });

  // As found by the last health check.
  let unsupportedFeatures: readonly UnsupportedFeature[] = [];
  return {
    get traits() {
      return {
        kind: 'incus',
        cli: 'incus',
        commandLines: incusCommandLines,
        scriptCommandLines,
        hasSidecars: true,
        unsupportedFeatures,
        timeoutFactor: api.timeoutFactor,
      } as const;
    },
    health: async () => {
      const facts = await checkHealth(api, targetName);
      unsupportedFeatures = facts.unsupportedFeatures;
      return facts.health;
    },

    images,
    networks: {
      create: (spec, signal) => createIncusNetwork(api, spec, signal),
      remove: (name) => removeIncusNetwork(api, name, listRunningAttachments),
      // Networks are read from the labs' records, which are stored as Incus profiles.
      listSubnets: async () => listIncusNetworks(await listRecords(api)).map(({ subnet, name }) => ({ subnet, name })),
      list: async () => listIncusNetworks(await listRecords(api)),
    },
    links,
    sidecars: tools,
    clients: createUnsupportedClients('an Incus cluster'),
    nodes: {
      create: (spec, signal) => nodeCreator.create(spec, signal),
      // `wakeNode` runs the callback that starts or resumes a node, and then reapplies the node's link faults.
      start: (id, onCommand) =>
        links.wakeNode(id, () => nodes.start(id).then(() => sessions.waitForBoot(id)), onCommand),
      stop: (id, graceSeconds) => nodes.stop(id, graceSeconds),
      kill: (id) => nodes.kill(id),
      pause: (id) => nodes.pause(id),
      unpause: (id) => links.wakeNode(id, () => nodes.unpause(id)),
      remove: (id, options) => nodes.remove(id, options),
      connect: (id, network, address) => nodes.connect(id, network, address),
      disconnect: (id, network) => nodes.disconnect(id, network),
      // Throws if no host can run virtual machines.
      checkVmSupport: async () => void (await listVmCapableHosts(api, await listHosts(api))),
    },
    volumes: {
      list: async (lab) => {
        const labVolumes = (await volumes.list()).filter(({ labels }) => labels[labelKeys.lab] === lab);
        return labVolumes.map(({ name }) => name).toSorted(compareNames);
      },
      remove: (name) => volumes.remove(name),
    },
    snapshots: new ClusterSnapshots(api, volumes, images),

    ...commandAccess,
    copyInto: (id, newFiles) => files.write(id, newFiles),
    // Incus has no special way to copy large files. Returning false tells the caller to use another method.
    copyLargeInto: () => Promise.resolve(false),
    copyFrom: (id, path) => files.read(id, path),
    copyTailFrom: (id, path, maxBytes) => files.readEnd(id, path, maxBytes),
    listFolder: (id, path) => files.listFolder(id, path),
    copyFolderFrom: (id, path) => files.readFolder(id, path),

    list: listResources,
    inspectNode,
    events: (onEvent, onEnd, signal) =>
      followIncusEvents({ api, hosts: hostWatch, inspectNode }, onEvent, onEnd, signal),
    stats: (id) => usage.read(id),
    close: () => {
      agents.close();
      api.close();
    },
  };
}

/** Checks the health of a remote through a temporary connection, without creating an engine. */
export function checkRemoteHealth(remote: IncusRemote): Promise<EngineHealth> {
  const api = new IncusApi(remote);
  return checkHealth(api, `incus:${remote.name}`)
    .then(({ health }) => health)
    .finally(() => api.close());
}

async function checkHealth(api: IncusApi, targetName: string): Promise<ClusterFacts> {
  try {
    return await readClusterHealth(api);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const unknownFacts = { engine: 'incus', version: null, apiVersion: null, cores: null, memoryMiB: null };
    const health: EngineHealth = {
      ...unknownFacts,
      state: error.code === 'engine/denied' ? 'denied' : 'stopped',
      tried: [`${targetName}: ${error.detail ?? error.message}`],
      message: error.message,
      fix: '',
    };
    return { health, unsupportedFeatures: [] };
  }
}
