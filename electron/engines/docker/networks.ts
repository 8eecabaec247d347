import { setTimeout } from 'node:timers/promises';
import type { NetworkInspectInfo } from 'dockerode';
import type { LinkState } from '../../../shared/model/link.ts';
import type { FoundNetwork } from '../found-resources.ts';
import type { NetworkSpec } from '../specs.ts';
import type { DockerApi } from './api.ts';
import { LabError } from '../../../shared/errors.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { buildBridgeOptions } from './network-options.ts';
import { labelKeys } from '../labels.ts';
import { tryRead } from '../../lib/try-read.ts';
import { isSameNetwork } from '../lab-id.ts';

/**
 * A network as the API returns it. Only Quorate's engine for virtual machines, which also serves this API, adds
 * `Links`.
 */
type NetworkResponse = NetworkInspectInfo & { readonly Links?: readonly LinkState[] };

/** The networks with a lab's label: those of labs, and the leftovers with their markers (see {@link markIfUnused}). */
type LabelledNetworks = Readonly<Record<'networks' | 'leftovers' | 'markers', readonly FoundNetwork[]>>;

/** How long to wait for a duplicate network to be removed by the process that created it. */
const duplicateTimeoutMs = 3_000;
/** How long to retry a call that is refused because two networks have the same name. */
const ambiguityTimeoutMs = 6_000;
/**
 * How long to retry attaching a node that still has a route to the network. The route goes once the node's programs
 * have removed their addresses on it.
 */
const routeTimeoutMs = 10_000;
/** The delay between two attempts. */
const retryDelayMs = 50;

/**
 * Creates a bridge network for a lab. A restored lab gets its own leftover back, which has its name and addresses.
 * @throws LabError 'engine/subnet-taken' | 'engine/conflict'
 */
export async function createNetwork(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  spec: NetworkSpec,
  signal: AbortSignal,
): Promise<FoundNetwork> {
  try {
    return await createBridge(api, engineKind, spec, signal);
  } catch (error) {
    if (!(error instanceof LabError) || error.code !== 'engine/conflict') throw error;
    const { leftovers, markers } = await listLabelledNetworks(api, spec.lab);
    const own = leftovers.find((leftover) => isSameNetwork(leftover, spec));
    if (own === undefined) throw error;
    for (const marker of markers) if (getMarkedId(marker) === own.id) await removeByNameOrId(api, marker.id);
    return own;
  }
}

async function createBridge(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  spec: NetworkSpec,
  signal: AbortSignal,
): Promise<FoundNetwork> {
  const labels = { [labelKeys.lab]: spec.lab, [labelKeys.role]: spec.role, ...spec.labels };
  const response = await api.withClient(
    { purpose: `create the network ${spec.name}`, subnet: spec.subnet, signal },
    (docker) =>
      docker.createNetwork({
        Name: spec.name,
        // Without this, Docker 20.10 creates a second network with the same name.
        CheckDuplicate: true,
        Driver: 'bridge',
        Internal: spec.internal,
        IPAM: { Driver: 'default', Config: [{ Subnet: spec.subnet }] },
        Options: buildBridgeOptions(spec, engineKind),
        Labels: labels,
      }),
  );
  const created = {
    id: response.id,
    name: spec.name,
    lab: spec.lab,
    subnet: spec.subnet,
    internal: spec.internal,
    labels,
  };
  await removeIfDuplicate(api, created);
  return created;
}

/**
 * Docker 20.10 can create two networks with the same name for two simultaneous calls, despite `CheckDuplicate`. The
 * caller whose network has the higher id then removes its network and fails, and the other caller waits for that. If
 * the duplicate is still there at the deadline, the waiting caller also removes its own network and fails.
 * @throws LabError 'engine/conflict'
 */
async function removeIfDuplicate(api: DockerApi, { id, lab, name }: FoundNetwork): Promise<void> {
  const deadlineAt = Date.now() + duplicateTimeoutMs;
  for (;;) {
    const duplicates = (await listNetworks(api, lab)).filter((other) => other.name === name && other.id !== id);
    if (duplicates.length === 0) return;
    const hasLostRace = duplicates.some((duplicate) => duplicate.id < id);
    if (hasLostRace || Date.now() > deadlineAt) break;
    await setTimeout(retryDelayMs);
  }
  await removeByNameOrId(api, id);
  throw new LabError('engine/conflict', `Another network named ${name} was created at the same time.`);
}

/** Retries while Docker refuses because two networks have the same name: one of them is about to be removed. */
export const retryWhileAmbiguous = <T>(request: () => Promise<T>): Promise<T> =>
  retryWhileErrorMatches(/ambiguous/i, ambiguityTimeoutMs, request);

/** Retries a request for up to `timeoutMs` while the engine's error message matches `pattern`. */
export async function retryWhileErrorMatches<T>(
  pattern: RegExp,
  timeoutMs: number,
  request: () => Promise<T>,
): Promise<T> {
  const deadlineAt = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      if (!engineMessageMatches(error, pattern) || Date.now() > deadlineAt) throw error;
    }
    await setTimeout(retryDelayMs);
  }
}

/**
 * Removes a network, or marks it as a leftover if Docker has miscounted its endpoints.
 * @throws LabError 'engine/conflict' while nodes are attached to it
 */
export async function removeNetwork(api: DockerApi, name: string): Promise<void> {
  try {
    await removeByNameOrId(api, name);
  } catch (error) {
    if (engineMessageMatches(error, /id \w+ has active endpoints/) && (await markIfUnused(api, name))) return;
    if (!engineMessageMatches(error, /ambiguous/i)) throw error;
    // There are two networks with this name, because the process that created the duplicate was killed before it could
    // remove it.
    const duplicates = (await listNetworks(api)).filter((network) => network.name === name);
    await Promise.all(duplicates.map(({ id }) => removeByNameOrId(api, id)));
  }
}

/**
 * Marks a network as a leftover, unless a container uses it, even a stopped one. A busy Docker 20.10 can miscount the
 * endpoints of a network, and then refuses to remove it until the daemon restarts (moby/moby#42119). Labels cannot be
 * changed, so the marker is a second network. It is `ConfigOnly`, and so takes neither a bridge nor a subnet. Unlike a
 * volume, it comes with each listing of networks, and other processes get an event for it.
 * @returns whether the network is marked now
 */
async function markIfUnused(api: DockerApi, name: string): Promise<boolean> {
  const network = (await listNetworks(api)).find((one) => one.name === name);
  // Another process has been faster.
  if (network === undefined) return true;
  const users = await api.withClient({ purpose: `list the containers in ${name}` }, (docker) =>
    docker.listContainers({ all: true, filters: { network: [name, network.id] } }),
  );
  if (users.length > 0) return false;
  const Labels = { [labelKeys.lab]: network.lab, [labelKeys.leftover]: network.id };
  const marker = {
    Name: `${name}.leftover-${network.id.slice(0, 12)}`,
    CheckDuplicate: true,
    ConfigOnly: true,
    Labels,
  };
  await api.withClient({ purpose: `mark the network ${name} as left over`, acceptedStatuses: [409] }, (docker) =>
    docker.createNetwork(marker),
  );
  return true;
}

/** Removes the leftovers that Docker lets go of by now, and then their markers. The others stay for a later call. */
export async function removeLeftovers(api: DockerApi, { leftovers, markers }: LabelledNetworks): Promise<void> {
  for (const marker of markers) {
    // The network may have been removed by hand.
    const leftover = leftovers.find(({ id }) => id === getMarkedId(marker));
    const removal = leftover === undefined ? Promise.resolve() : removeByNameOrId(api, leftover.id);
    await tryRead(removal.then(() => removeByNameOrId(api, marker.id)));
  }
}

/** Returns the id of the leftover that a network marks, or an empty text if it is no marker. */
const getMarkedId = ({ labels }: FoundNetwork): string => labels[labelKeys.leftover] ?? '';

async function removeByNameOrId(api: DockerApi, nameOrId: string): Promise<void> {
  try {
    await api.withClient({ purpose: `remove the network ${nameOrId}`, acceptedStatuses: [404] }, (docker) =>
      docker.getNetwork(encodeURIComponent(nameOrId)).remove(),
    );
  } catch (error) {
    // Match the message, because the status for a network in use differs: 403 on Docker, 500 on Podman.
    if (error instanceof LabError && /active endpoints|being used|in use/i.test(error.detail ?? '')) {
      throw new LabError('engine/conflict', `Nodes are still attached to the network ${nameOrId}.`, {
        cause: error,
        fix: 'Remove the containers that use it, then repeat this.',
        ...(error.detail === undefined ? {} : { detail: error.detail }),
      });
    }
    throw error;
  }
}

/** Lists the IPv4 and IPv6 subnets of all the engine's networks. */
export async function listDockerSubnets(
  api: DockerApi,
): Promise<readonly { readonly subnet: string; readonly name: string }[]> {
  const networks = await api.withClient({ purpose: 'list networks' }, (docker) => docker.listNetworks());
  return networks.flatMap((network) =>
    (network.IPAM?.Config ?? []).flatMap(({ Subnet: subnet }) =>
      subnet === undefined || subnet === '' ? [] : [{ subnet, name: network.Name }],
    ),
  );
}

/** Lists the networks of one lab or all labs, sorted by name. */
export async function listNetworks(api: DockerApi, lab?: string): Promise<readonly FoundNetwork[]> {
  return (await listLabelledNetworks(api, lab)).networks;
}

/** Like {@link listNetworks}, but also lists the leftovers and their markers, which are part of no lab. */
export async function listLabelledNetworks(api: DockerApi, lab?: string): Promise<LabelledNetworks> {
  const filters = { label: [lab === undefined ? labelKeys.lab : `${labelKeys.lab}=${lab}`] };
  const networks: readonly NetworkResponse[] = await api.withClient({ purpose: 'list networks' }, (docker) =>
    docker.listNetworks({ filters }),
  );
  // Docker returns them in random order.
  const all = networks
    .map((network) => ({
      id: network.Id,
      name: network.Name,
      lab: network.Labels?.[labelKeys.lab] ?? '',
      subnet: network.IPAM?.Config?.[0]?.Subnet ?? '',
      internal: network.Internal,
      labels: network.Labels ?? {},
      ...((network.Links ?? []).length === 0 ? {} : { links: network.Links ?? [] }),
    }))
    .toSorted((a, b) => compareNames(a.name, b.name) || compareNames(a.id, b.id));
  const markers = all.filter((network) => getMarkedId(network) !== '');
  const leftovers = all.filter((one) =>
    markers.some((marker) => getMarkedId(marker) === one.id && marker.lab === one.lab),
  );
  return { networks: all.filter((one) => !markers.includes(one) && !leftovers.includes(one)), leftovers, markers };
}

/**
 * Attaches a node to a network with a static address. Succeeds if it is already attached. Retries while the node still
 * has a route to this network from before it was detached.
 */
export async function connectContainer(api: DockerApi, id: string, network: string, address: string): Promise<void> {
  try {
    const attach = () =>
      api.withClient({ purpose: `attach the node to ${network}` }, (docker) =>
        docker
          .getNetwork(encodeURIComponent(network))
          .connect({ Container: id, EndpointConfig: { IPAMConfig: { IPv4Address: address } } }),
      );
    await retryWhileErrorMatches(/conflicts with existing route/i, routeTimeoutMs, () => retryWhileAmbiguous(attach));
  } catch (error) {
    if (!engineMessageMatches(error, /already exists in network|already (connected|attached)|is already/i)) throw error;
  }
}

/** Detaches a node. Succeeds if it is not attached. */
export async function disconnectContainer(api: DockerApi, id: string, network: string): Promise<void> {
  try {
    await api.withClient({ purpose: `detach the node from ${network}` }, (docker) =>
      docker.getNetwork(encodeURIComponent(network)).disconnect({ Container: id, Force: false }),
    );
  } catch (error) {
    if (!engineMessageMatches(error, /is not connected to/i)) throw error;
  }
}

function engineMessageMatches(error: unknown, pattern: RegExp): boolean {
  return error instanceof LabError && pattern.test(error.detail ?? '');
}
