import type { ContainerInfo, ContainerInspectInfo, NetworkInfo } from 'dockerode';
import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { NodeState } from '../../../shared/model/node.ts';
import type { FoundResources, FoundNode } from '../found-resources.ts';
import type { DockerApi } from './api.ts';
import { EngineTimeoutError } from './errors.ts';
import { listNetworks } from './networks.ts';
import { labelKeys, parseAddressLabel } from '../labels.ts';
import { listSidecars } from './sidecars/containers.ts';
import { addLinksToNetworks } from '../link-program.ts';
import { readSidecarFaults } from './sidecars/sidecar-faults.ts';

/** The fields that Quorate reads from the inspection of a container. */
interface InspectedContainer extends Pick<ContainerInspectInfo, 'Id' | 'Name' | 'Created'> {
  /** The times are `0001-01-01T00:00:00Z` if it was never started. */
  readonly State: Pick<ContainerInspectInfo['State'], 'Status' | 'ExitCode' | 'StartedAt' | 'FinishedAt'>;
  readonly Config: Pick<ContainerInspectInfo['Config'], 'Labels'>;
  readonly HostConfig: Pick<ContainerInspectInfo['HostConfig'], 'Memory'>;
  readonly NetworkSettings: {
    readonly Networks: Record<string, Pick<NetworkInfo, 'IPAddress' | 'IPAMConfig' | 'MacAddress'>>;
  };
}

/**
 * Lists the nodes, in any state, and the networks of one lab or all labs. If the engine fails, that is reported in
 * `missing`.
 */
export async function listDockerResources(api: DockerApi, engine: string, lab?: string): Promise<FoundResources> {
  try {
    const [nodes, networks, sidecars] = await Promise.all([
      listNodes(api, lab),
      listNetworks(api, lab),
      listSidecars(api, lab),
    ]);
    // Link faults are stored in the sidecars that apply them, and are reported as part of the networks.
    const storedFaults = (await readSidecarFaults(api, sidecars, nodes)).map(({ sidecar, links }) => ({
      lab: sidecar.lab,
      links,
    }));
    return { nodes, networks: addLinksToNetworks({ networks, nodes }, storedFaults), missing: [] };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return { nodes: [], networks: [], missing: [`${engine}: ${error.message}`] };
  }
}

/** Lists the nodes of one lab or all labs, in any state, sorted by name. */
export async function listNodes(api: DockerApi, lab?: string): Promise<readonly FoundNode[]> {
  const filters = { label: [lab === undefined ? labelKeys.lab : `${labelKeys.lab}=${lab}`] };
  const listed = await api.withClient({ purpose: 'list nodes' }, (docker) =>
    docker.listContainers({ all: true, filters }),
  );
  const nodes = await Promise.all(listed.map((container) => inspectListed(api, container)));
  return nodes.filter((node) => node !== null).sort((a, b) => compareNames(a.name, b.name));
}

/**
 * Inspects a listed container. Docker can hang for a single container; that node is then reported as unreachable, so
 * that it does not hide all the others.
 */
async function inspectListed(api: DockerApi, listed: ContainerInfo): Promise<FoundNode | null> {
  try {
    return await inspectNode(api, listed.Id);
  } catch (error) {
    if (!(error instanceof EngineTimeoutError)) throw error;
    return readNode({
      ...listed,
      Name: listed.Names[0] ?? '',
      Created: new Date(listed.Created * 1000).toISOString(),
      State: { Status: 'unreachable', ExitCode: 0, StartedAt: '', FinishedAt: '' },
      Config: { Labels: listed.Labels },
      HostConfig: { Memory: 0 },
    });
  }
}

/** Inspects one node. Returns null if it is gone or was not created by Quorate. */
export async function inspectNode(api: DockerApi, id: string): Promise<FoundNode | null> {
  try {
    return readNode(
      await api.withClient({ purpose: 'inspect the node' }, (docker) => docker.getContainer(id).inspect()),
    );
  } catch (error) {
    if (error instanceof LabError && error.code === 'engine/not-found') return null;
    throw error;
  }
}

/**
 * Converts a container into a node. Returns null if its `lab` label is missing or empty. The label is empty on a
 * container that somebody started by hand from a snapshot's image.
 */
function readNode(container: InspectedContainer): FoundNode | null {
  const labels = container.Config.Labels ?? {};
  const lab = labels[labelKeys.lab];
  if (lab === undefined || lab === '') return null;
  const containerState = toNodeState(container.State.Status);
  // A node that was stopped when its snapshot was taken is reported as stopped after a restore, although its new
  // container has never run.
  const state = containerState === 'created' && labels[labelKeys.idle] !== undefined ? 'stopped' : containerState;
  const name = container.Name.replace(/^\//, '');
  const labelledAddresses = parseAddressLabel(labels);
  const networks = Object.entries(container.NetworkSettings.Networks ?? {});
  const macs = networks.flatMap(([network, endpoint]) =>
    endpoint?.MacAddress ? [[network, endpoint.MacAddress] as const] : [],
  );
  const timeByState = {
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
        ? parseTime(timeByState[containerState])
        : null,
    exitCode: containerState === 'stopped' ? container.State.ExitCode : null,
    createdAt: parseTime(container.Created) ?? 0,
    memoryMiB: Math.round((container.HostConfig.Memory ?? 0) / (1024 * 1024)),
    labels,
    attached: networks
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

function parseTime(iso: string): number | null {
  const millis = Date.parse(iso);
  return Number.isNaN(millis) || millis <= 0 ? null : millis;
}
