import type { ContainerInspectInfo } from 'dockerode';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { Found, FoundNode } from '../../found.ts';
import { label } from '../../labels.ts';
import { readStoredLinks } from '../../link-program.ts';
import type { DockerApi } from '../api.ts';
import type { ListedSidecar } from './containers.ts';

/** The faults that a sidecar applies to its node, or keeps for it while the node is not running. */
export interface Held {
  readonly sidecar: ListedSidecar;
  /** Tag of its image. */
  readonly image: string;
  /** Including those that have ended since. */
  readonly links: readonly LabLink[];
}

/** What is read of a sidecar and of its node. The times are `0001-01-01T00:00:00Z` if it was never started. */
export interface ContainerFacts extends Pick<ContainerInspectInfo, 'Created'> {
  readonly State: Pick<ContainerInspectInfo['State'], 'Status' | 'StartedAt'>;
  readonly HostConfig: Pick<ContainerInspectInfo['HostConfig'], 'NetworkMode'>;
}

type NodeFacts = Pick<ContainerFacts, 'State'>;

/** Whether it is a sidecar for faults. */
export const hasLinks = ({ labels }: ListedSidecar): boolean => labels[label.links] !== undefined;

/** Whether a container has a network that a sidecar can join. */
const isUp = ({ State: { Status: status } }: NodeFacts): boolean => status === 'running' || status === 'paused';

/**
 * Whether the faults of a sidecar count. A node gets a new network at each start, while an older sidecar keeps running
 * in the old one. A node that is not running can also have a sidecar that is never started, and only keeps its faults.
 * @param node null between two containers of a node
 */
export function counts(sidecar: ContainerFacts, node: NodeFacts | null): boolean {
  const isAfterStart = (time: string) => node === null || Date.parse(time) >= Date.parse(node.State.StartedAt);
  if (sidecar.HostConfig.NetworkMode === 'none') return (node === null || !isUp(node)) && isAfterStart(sidecar.Created);
  return node !== null && isUp(sidecar) && isAfterStart(sidecar.State.StartedAt);
}

/** Null if there is no such container. @param id or its name */
async function inspectContainer(api: DockerApi, id: string): Promise<ContainerInspectInfo | null> {
  const answer = await api.ask({ what: 'inspect a container', accept: [404] }, (docker) =>
    docker.getContainer(id).inspect(),
  );
  return answer.State === undefined ? null : answer;
}

/**
 * A listing only has the start of a node that runs. The engine hangs for an unreachable one, which must not hide all
 * labs.
 */
async function nodeFacts(api: DockerApi, node: FoundNode | undefined): Promise<NodeFacts | null> {
  if (node === undefined || node.state === 'unreachable') return null;
  if (node.state !== 'running' || node.since === null) return inspectContainer(api, node.id);
  return { State: { Status: node.state, StartedAt: new Date(node.since).toISOString() } };
}

/** For each node the newest sidecar that counts: it ends the one before it. Asks nothing if there are no sidecars. */
export async function readHeld(
  api: DockerApi,
  sidecars: readonly ListedSidecar[],
  nodes: Found['nodes'],
): Promise<readonly Held[]> {
  const read = async (sidecar: ListedSidecar) => {
    const found = nodes.find(({ lab, node }) => lab === sidecar.lab && node === sidecar.node);
    const [own, node] = await Promise.all([inspectContainer(api, sidecar.id), nodeFacts(api, found)]);
    const links = readStoredLinks(sidecar.labels[label.links]);
    if (own === null || links === null || !counts(own, node)) return [];
    return [{ sidecar, image: own.Config.Image, links, createdAt: Date.parse(own.Created) }];
  };
  const all = (await Promise.all(sidecars.filter(hasLinks).map(read))).flat();
  const oldestFirst = all.toSorted((a, b) => a.createdAt - b.createdAt);
  return [...new Map(oldestFirst.map((held) => [`${held.sidecar.lab} ${held.sidecar.node}`, held])).values()];
}
