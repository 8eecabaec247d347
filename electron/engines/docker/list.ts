import type { ContainerInfo, ContainerInspectInfo, NetworkInfo } from 'dockerode';
import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { NodeState } from '../../../shared/model/node.ts';
import type { FoundResources, FoundNode } from '../found-resources.ts';
import type { DockerApi } from './api.ts';
import { EngineTimeoutError } from './errors.ts';
import { listNetworks } from './networks.ts';
import { separateClientNodes } from '../clients.ts';
import { clientPurpose, labelKeys, parseAddressLabel } from '../labels.ts';
import { listSidecars, type ListedSidecar } from './sidecars/containers.ts';
import { addLinksToNetworks } from '../link-program.ts';
import { readSidecarFaults } from './sidecars/sidecar-faults.ts';
import { markEngineRestart } from './restarts.ts';

/** The fields that Quorate reads from the inspection of a container. */
interface InspectedContainer extends Pick<ContainerInspectInfo, 'Id' | 'Name' | 'Created'> {
  /** A time that has not occurred yet is `0001-01-01T00:00:00Z`. */
  readonly State: Pick<ContainerInspectInfo['State'], 'Status' | 'ExitCode' | 'StartedAt' | 'FinishedAt'> & {
    /** Only the owner process of virtual machines reports this (`vm/owner/routes.ts`). */
    readonly StoppedByReboot?: boolean;
  };
  readonly Config: Pick<ContainerInspectInfo['Config'], 'Labels'>;
  readonly HostConfig: Pick<ContainerInspectInfo['HostConfig'], 'Memory'>;
  readonly NetworkSettings: {
    readonly Networks: Record<string, Pick<NetworkInfo, 'IPAddress' | 'IPAMConfig' | 'MacAddress'>>;
  };
}

/**
 * Lists the nodes, in any state, and the networks of one lab or all labs. If the engine fails, both lists are empty,
 * and `listingErrors` holds the error message.
 */
export async function listDockerResources(api: DockerApi, engineName: string, lab?: string): Promise<FoundResources> {
  try {
    const [nodes, networks, sidecars] = await Promise.all([
      listNodes(api, lab).then((listed) => markEngineRestart(api, engineName, listed)),
      listNetworks(api, lab),
      listSidecars(api, lab),
    ]);
    // Link faults are stored in the sidecars that apply them, and are reported as part of the networks.
    const clients = await listClients(api, sidecars);
    const linkEnds = [...nodes, ...clients];
    const storedFaults = (await readSidecarFaults(api, sidecars, linkEnds)).map(({ sidecar, links }) => ({
      lab: sidecar.lab,
      links,
    }));
    const networksWithLinks = addLinksToNetworks({ networks, nodes: linkEnds }, storedFaults);
    return { nodes, networks: separateClientNodes(networksWithLinks, clients), listingErrors: [] };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return { nodes: [], networks: [], listingErrors: [`${engineName}: ${error.message}`] };
  }
}

/** Lists the nodes of one lab or all labs, in any state, sorted by name. */
export async function listNodes(api: DockerApi, lab?: string): Promise<readonly FoundNode[]> {
  const filters = { label: [lab === undefined ? labelKeys.lab : `${labelKeys.lab}=${lab}`] };
  const summaries = await api.withClient({ purpose: 'list nodes' }, (docker) =>
    docker.listContainers({ all: true, filters }),
  );
  const ownSummaries = summaries.filter(({ Labels: labels }) => !isClientNode({ labels }));
  const nodes = await Promise.all(ownSummaries.map((summary) => inspectOrMarkUnreachable(api, summary)));
  return nodes.filter((node) => node !== null).sort((a, b) => compareNames(a.name, b.name));
}

/**
 * Inspects a container from the engine's list. If Docker hangs for this container, the node is built from the list
 * entry alone, with Quorate's own status `unreachable`, so that it does not hide all the others.
 */
async function inspectOrMarkUnreachable(api: DockerApi, summary: ContainerInfo): Promise<FoundNode | null> {
  try {
    return await inspectNode(api, summary.Id);
  } catch (error) {
    if (!(error instanceof EngineTimeoutError)) throw error;
    return toFoundNode({
      ...summary,
      Name: summary.Names[0] ?? '',
      Created: new Date(summary.Created * 1000).toISOString(),
      State: { Status: 'unreachable', ExitCode: 0, StartedAt: '', FinishedAt: '' },
      Config: { Labels: summary.Labels },
      HostConfig: { Memory: 0 },
    });
  }
}

/** Inspects one node. Returns null if it is gone or was not created by Quorate. */
export async function inspectNode(api: DockerApi, id: string): Promise<FoundNode | null> {
  const found = await inspectNodeOrClient(api, id);
  return found === null || isClientNode(found) ? null : found;
}

const isClientNode = ({ labels }: Pick<FoundNode, 'labels'>) => labels[labelKeys.sidecar] === clientPurpose;

/** Inspects the client nodes among these sidecars, and returns them sorted by name. */
export async function listClients(api: DockerApi, sidecars: readonly ListedSidecar[]): Promise<readonly FoundNode[]> {
  const clients = await Promise.all(sidecars.filter(isClientNode).map(({ id }) => inspectNodeOrClient(api, id)));
  return clients.filter((client) => client !== null).sort((a, b) => compareNames(a.name, b.name));
}

/** Like {@link inspectNode}, but also finds a client node. */
export async function inspectNodeOrClient(api: DockerApi, id: string): Promise<FoundNode | null> {
  try {
    return toFoundNode(
      await api.withClient({ purpose: 'inspect the node' }, (docker) => docker.getContainer(id).inspect()),
    );
  } catch (error) {
    if (error instanceof LabError && error.code === 'engine/not-found') return null;
    throw error;
  }
}

/**
 * Converts a container into a node. Returns null if the container is not a node: its `lab` label is missing, or is
 * empty because somebody started it by hand from a snapshot's image.
 */
function toFoundNode(container: InspectedContainer): FoundNode | null {
  const labels = container.Config.Labels ?? {};
  const lab = labels[isClientNode({ labels }) ? labelKeys.sidecarLab : labelKeys.lab];
  if (lab === undefined || lab === '') return null;
  const containerState = toNodeState(container.State.Status);
  // After a restore, a node that was stopped in the snapshot is reported as stopped, although its new container has
  // never run.
  const wasStoppedInSnapshot = labels[labelKeys.staysStopped] !== undefined;
  const state = containerState === 'created' && wasStoppedInSnapshot ? 'stopped' : containerState;
  const name = container.Name.replace(/^\//, '');
  const labelledAddresses = parseAddressLabel(labels);
  const networks = Object.entries(container.NetworkSettings.Networks ?? {});
  const macs = networks.flatMap(([network, endpoint]) =>
    endpoint?.MacAddress ? [[network, endpoint.MacAddress] as const] : [],
  );
  const enteredStateAt = {
    created: container.Created,
    running: container.State.StartedAt,
    stopped: container.State.FinishedAt,
  };
  return {
    id: container.Id,
    name,
    lab,
    node: labels[labelKeys.node] ?? name,
    state,
    since:
      containerState === 'created' || containerState === 'running' || containerState === 'stopped'
        ? parseTime(enteredStateAt[containerState])
        : null,
    exitCode: containerState === 'stopped' ? container.State.ExitCode : null,
    ...(container.State.StoppedByReboot === true && { restart: { subject: 'This computer', hasStoppedNode: true } }),
    createdAt: parseTime(container.Created) ?? 0,
    memoryMiB: Math.round((container.HostConfig.Memory ?? 0) / (1024 * 1024)),
    labels,
    attachedNetworks: networks
      .filter(([network]) => network !== 'none')
      .map(([network, endpoint]) => ({
        network,
        // Prefer the static address, then the current one, then the one in the node's label. The label is needed for a
        // stopped node on Podman, which reports neither of the others.
        address: endpoint?.IPAMConfig?.IPv4Address || endpoint?.IPAddress || labelledAddresses[network] || '',
      }))
      .sort((a, b) => compareNames(a.network, b.network)),
    ...(macs.length === 0 ? {} : { macs: Object.fromEntries(macs) }),
  };
}

function toNodeState(status: string): NodeState {
  switch (status) {
    case 'created':
    case 'configured':
    case 'initialized':
      return 'created';
    case 'running':
    case 'restarting':
    case 'stopping':
      return 'running';
    case 'paused':
    case 'unreachable':
      return status;
    default:
      return 'stopped';
  }
}

/** Returns null for an empty time, and for one that has not occurred yet. */
function parseTime(iso: string): number | null {
  const millis = Date.parse(iso);
  return Number.isNaN(millis) || millis <= 0 ? null : millis;
}
