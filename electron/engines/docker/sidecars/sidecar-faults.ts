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
export const isLinkSidecar = ({ labels }: ListedSidecar): boolean => labels[labelKeys.linkFaults] !== undefined;

/** Checks whether a container has a network namespace that a sidecar can join. */
const isUp = ({ State: { Status: status } }: NodeFacts): boolean => status === 'running' || status === 'paused';

/**
 * Checks whether a sidecar's faults are current. A node gets a new network namespace at each start, so a sidecar from
 * before that start has no effect.
 * @param node null while the node is being recreated, or is unreachable
 */
export function isSidecarCurrent(sidecar: ContainerFacts, node: NodeFacts | null): boolean {
  const isAfterNodeStart = (time: string) => node === null || Date.parse(time) >= Date.parse(node.State.StartedAt);
  // A placeholder is never started. It only stores the faults of a node that is not running.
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
 * Returns a node's status and start time, or null if the node has no container or is unreachable. Inspecting an
 * unreachable node would hang. The engine's list has the start time (`since`) only for running nodes, so the others are
 * inspected.
 */
async function getNodeFacts(api: DockerApi, node: FoundNode | undefined): Promise<NodeFacts | null> {
  if (node === undefined || node.state === 'unreachable') return null;
  if (node.state !== 'running' || node.since === null) return inspectContainer(api, node.id);
  return { State: { Status: node.state, StartedAt: new Date(node.since).toISOString() } };
}

/** Returns each node's link faults, from its newest current sidecar. */
export async function readSidecarFaults(
  api: DockerApi,
  sidecars: readonly ListedSidecar[],
  nodes: FoundResources['nodes'],
): Promise<readonly SidecarFaults[]> {
  const readFaultsIfCurrent = async (sidecar: ListedSidecar) => {
    const listedNode = nodes.find(({ lab, node }) => lab === sidecar.lab && node === sidecar.node);
    const [sidecarContainer, nodeFacts] = await Promise.all([
      inspectContainer(api, sidecar.id),
      getNodeFacts(api, listedNode),
    ]);
    const links = parseStoredLinks(sidecar.labels[labelKeys.linkFaults]);
    if (sidecarContainer === null || links === null || !isSidecarCurrent(sidecarContainer, nodeFacts)) return [];
    return [{ sidecar, image: sidecarContainer.Config.Image, links, createdAt: Date.parse(sidecarContainer.Created) }];
  };
  const currentFaults = (await Promise.all(sidecars.filter(isLinkSidecar).map(readFaultsIfCurrent))).flat();
  const oldestFirst = currentFaults.toSorted((a, b) => a.createdAt - b.createdAt);
  // For each node, later entries overwrite earlier ones, so the newest remains.
  return [...new Map(oldestFirst.map((faults) => [`${faults.sidecar.lab} ${faults.sidecar.node}`, faults])).values()];
}
