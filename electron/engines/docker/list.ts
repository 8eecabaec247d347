import type { ContainerInfo, ContainerInspectInfo, NetworkInfo } from 'dockerode';
import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { NodeState } from '../../../shared/model/node.ts';
import type { Found, FoundNode } from '../found.ts';
import type { DockerApi } from './api.ts';
import { EngineTimeout } from './errors.ts';
import { listNetworks } from './networks.ts';
import { label, addressesIn } from '../labels.ts';
import { listSidecars } from './sidecars/containers.ts';
import { withHeldLinks } from '../link-program.ts';
import { readHeld } from './sidecars/held-links.ts';

/** What is read of a container. */
interface ContainerAnswer extends Pick<ContainerInspectInfo, 'Id' | 'Name' | 'Created'> {
  /** The times are `0001-01-01T00:00:00Z` if it was never started. */
  readonly State: Pick<ContainerInspectInfo['State'], 'Status' | 'ExitCode' | 'StartedAt' | 'FinishedAt'>;
  readonly Config: Pick<ContainerInspectInfo['Config'], 'Labels'>;
  readonly HostConfig: Pick<ContainerInspectInfo['HostConfig'], 'Memory'>;
  readonly NetworkSettings: {
    readonly Networks: Record<string, Pick<NetworkInfo, 'IPAddress' | 'IPAMConfig' | 'MacAddress'>>;
  };
}

/** Nodes in any state and networks, of one lab or of all. An engine that fails is named in `missing`. */
export async function list(api: DockerApi, engine: string, lab?: string): Promise<Found> {
  try {
    const [nodes, networks, sidecars] = await Promise.all([
      listNodes(api, lab),
      listNetworks(api, lab),
      listSidecars(api, lab),
    ]);
    const held = (await readHeld(api, sidecars, nodes)).map(({ sidecar, links }) => ({ lab: sidecar.lab, links }));
    return { nodes, networks: withHeldLinks({ networks, nodes }, held), missing: [] };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return { nodes: [], networks: [], missing: [`${engine}: ${error.message}`] };
  }
}

/** Nodes in any state, sorted by name. */
export async function listNodes(api: DockerApi, lab?: string): Promise<readonly FoundNode[]> {
  const filters = { label: [lab === undefined ? label.lab : `${label.lab}=${lab}`] };
  const listed = await api.ask({ what: 'list nodes' }, (docker) => docker.listContainers({ all: true, filters }));
  const nodes = await Promise.all(listed.map((one) => inspectListed(api, one)));
  return nodes.filter((node) => node !== null).sort((a, b) => compareNames(a.name, b.name));
}

/** Docker can hang for a single container. That node is unreachable then, and does not hide all others. */
async function inspectListed(api: DockerApi, listed: ContainerInfo): Promise<FoundNode | null> {
  try {
    return await inspectNode(api, listed.Id);
  } catch (error) {
    if (!(error instanceof EngineTimeout)) throw error;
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

/** One node; null if it is gone or is not a node of Quorate. */
export async function inspectNode(api: DockerApi, id: string): Promise<FoundNode | null> {
  try {
    return readNode(await api.ask({ what: 'inspect the node' }, (docker) => docker.getContainer(id).inspect()));
  } catch (error) {
    if (error instanceof LabError && error.code === 'engine/not-found') return null;
    throw error;
  }
}

/**
 * Null for a container without the label `lab`, and for one with an empty label: somebody started it from a saved disk.
 */
function readNode(answer: ContainerAnswer): FoundNode | null {
  const labels = answer.Config.Labels ?? {};
  const lab = labels[label.lab];
  if (lab === undefined || lab === '') return null;
  const now = nodeState(answer.State.Status);
  // This node was stopped when its snapshot was taken, and so is restored as stopped, though the new container never
  // ran.
  const state = now === 'created' && labels[label.idle] !== undefined ? 'stopped' : now;
  const name = answer.Name.replace(/^\//, '');
  const addresses = addressesIn(labels);
  const networks = Object.entries(answer.NetworkSettings.Networks ?? {});
  const macs = networks.flatMap(([network, endpoint]) =>
    endpoint?.MacAddress ? [[network, endpoint.MacAddress] as const] : [],
  );
  const since = { created: answer.Created, running: answer.State.StartedAt, stopped: answer.State.FinishedAt };
  return {
    id: answer.Id,
    name,
    lab,
    node: labels[label.node] ?? name,
    state,
    since: now === 'created' || now === 'running' || now === 'stopped' ? time(since[now]) : null,
    exitCode: now === 'stopped' ? answer.State.ExitCode : null,
    createdAt: time(answer.Created) ?? 0,
    memoryMiB: Math.round((answer.HostConfig.Memory ?? 0) / (1024 * 1024)),
    labels,
    attached: networks
      .filter(([network]) => network !== 'none')
      .map(([network, endpoint]) => ({
        network,
        // A stopped node has no current address. Docker still reports the static one. Podman does not, so it is read
        // from the label.
        address: endpoint?.IPAMConfig?.IPv4Address || endpoint?.IPAddress || addresses[network] || '',
      }))
      .sort((a, b) => compareNames(a.network, b.network)),
    ...(macs.length === 0 ? {} : { macs: Object.fromEntries(macs) }),
  };
}

function nodeState(status: string): NodeState {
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

function time(iso: string): number | null {
  const millis = Date.parse(iso);
  return Number.isNaN(millis) || millis <= 0 ? null : millis;
}
