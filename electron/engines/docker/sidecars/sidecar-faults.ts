import type { ContainerInspectInfo } from 'dockerode';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { FoundResources, FoundNode } from '../../found-resources.ts';
import { labelKeys } from '../../labels.ts';
import { parseStoredLinks } from '../../link-program.ts';
import type { DockerApi } from '../api.ts';
import type { ListedSidecar } from './containers.ts';

/** The link faults that a sidecar applies to its node, or stores for it while the node is not running. */
export interface SidecarFaults {
  readonly sidecar: ListedSidecar;
  /** The tag of the sidecar's image. */
  readonly image: string;
  /** The faults in the sidecar's label, including those that have expired. */
  readonly links: readonly LabLink[];
}

/**
 * The fields that are read from the inspection of a sidecar or its node. The times are `0001-01-01T00:00:00Z` if the
 * container was never started.
 */
export interface ContainerFacts extends Pick<ContainerInspectInfo, 'Created'> {
  readonly State: Pick<ContainerInspectInfo['State'], 'Status' | 'StartedAt'>;
  readonly HostConfig: Pick<ContainerInspectInfo['HostConfig'], 'NetworkMode'>;
}

type NodeFacts = Pick<ContainerFacts, 'State'>;

/** Checks whether a sidecar is one that applies link faults. */
export const isLinkSidecar = ({ labels }: ListedSidecar): boolean => labels[labelKeys.links] !== undefined;

/** Checks whether a container has a network namespace that a sidecar can join. */
const isUp = ({ State: { Status: status } }: NodeFacts): boolean => status === 'running' || status === 'paused';

/**
 * Checks whether a sidecar's faults are current. A node gets a new network namespace at each start, so a sidecar from
 * before that start has no effect.
 * A placeholder sidecar is never started, and only stores the faults of a node that is not running. It is current if
 * the node is down and has not started since the placeholder was created.
 * Any other sidecar is current if it is up and was started after the node.
 * @param node null while the node has no container, i.e. while it is being recreated
 */
export function isSidecarCurrent(sidecar: ContainerFacts, node: NodeFacts | null): boolean {
  const isAfterNodeStart = (time: string) => node === null || Date.parse(time) >= Date.parse(node.State.StartedAt);
  const isPlaceholder = sidecar.HostConfig.NetworkMode === 'none';
  if (isPlaceholder) return (node === null || !isUp(node)) && isAfterNodeStart(sidecar.Created);
  return node !== null && isUp(sidecar) && isAfterNodeStart(sidecar.State.StartedAt);
}

/** Inspects a container, or returns null if it does not exist. @param id its id or name */
async function inspectContainer(api: DockerApi, id: string): Promise<ContainerInspectInfo | null> {
  const container = await api.withClient({ purpose: 'inspect a container', acceptedStatuses: [404] }, (docker) =>
    docker.getContainer(id).inspect(),
  );
  return container.State === undefined ? null : container;
}

/**
 * Returns a node's status and start time. The listing has the start time only for running nodes, so others are
 * inspected. An unreachable node is skipped, because the engine would hang on it and hide all labs.
 */
async function getNodeFacts(api: DockerApi, node: FoundNode | undefined): Promise<NodeFacts | null> {
  if (node === undefined || node.state === 'unreachable') return null;
  if (node.state !== 'running' || node.since === null) return inspectContainer(api, node.id);
  return { State: { Status: node.state, StartedAt: new Date(node.since).toISOString() } };
}

/**
 * Returns each node's link faults, from its newest current sidecar, which supersedes any older one. Makes no request if
 * there are no sidecars.
 */
export async function readSidecarFaults(
  api: DockerApi,
  sidecars: readonly ListedSidecar[],
  nodes: FoundResources['nodes'],
): Promise<readonly SidecarFaults[]> {
  const readFaultsIfCurrent = async (sidecar: ListedSidecar) => {
    const listedNode = nodes.find(({ lab, node }) => lab === sidecar.lab && node === sidecar.node);
    const [container, node] = await Promise.all([inspectContainer(api, sidecar.id), getNodeFacts(api, listedNode)]);
    const links = parseStoredLinks(sidecar.labels[labelKeys.links]);
    if (container === null || links === null || !isSidecarCurrent(container, node)) return [];
    return [{ sidecar, image: container.Config.Image, links, createdAt: Date.parse(container.Created) }];
  };
  const currentFaults = (await Promise.all(sidecars.filter(isLinkSidecar).map(readFaultsIfCurrent))).flat();
  const oldestFirst = currentFaults.toSorted((a, b) => a.createdAt - b.createdAt);
  // For each node, later entries overwrite earlier ones, so the newest remains.
  return [...new Map(oldestFirst.map((faults) => [`${faults.sidecar.lab} ${faults.sidecar.node}`, faults])).values()];
}
