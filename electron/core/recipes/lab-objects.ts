import { compareNames } from '../../../shared/text/name-order.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { opensNetwork } from '../../../shared/model/open-network.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { NodeCapability, NodeSpec } from '../../engines/specs.ts';
import { labelKeys, buildLabLabels, buildZoneLabel } from '../../engines/labels.ts';
import type { Step, StepOf } from '../steps/step.ts';
import type { LabSubnets } from '../../engines/subnets.ts';
import type { CurrentLabState, LabContext } from './lab.ts';
import type { NetworkRole } from './recipe.ts';
import { findDeployedZone } from '../../../shared/model/zone-layout.ts';

/** The network that every lab has. It is the only one that `open-network` gives a route to the outside. */
export const managementNetwork = { role: 'mgmt', title: 'Management' } as const;

const getNetworkName = ({ name, networkPrefix = name }: LabRequest, role: string): string => `${networkPrefix}-${role}`;

/** Returns the request with a `networkPrefix`, such as `a--2`, if the name of one of its networks is taken. */
export function avoidNetworkNames(
  request: LabRequest,
  roles: readonly string[],
  takenNames: readonly string[],
): LabRequest {
  let candidate = request;
  const isTaken = (role: string) => takenNames.includes(getNetworkName(candidate, role));
  // With a single hyphen, the prefix would be a likely name for another lab.
  for (let number = 2; roles.some(isTaken); number++)
    candidate = { ...request, networkPrefix: `${request.name}--${number}` };
  return candidate;
}

const isOpenNetwork = (request: LabRequest, role: string): boolean =>
  role === managementNetwork.role && opensNetwork(request);

/** A node and its addresses. The last byte of each address is 10 + the number of the node. */
export interface NodeAddresses<R extends string = string> {
  /** Short name, e.g. `node-2`. */
  readonly node: string;
  readonly number: number;
  /** The node's address by the role of the network, e.g. `172.28.31.12` for `mgmt`. */
  readonly addressByRole: Readonly<Record<R, string>>;
}

/** Returns the addresses of the node with this name, e.g. `node-2`. */
export function getNodeAddresses<R extends string>(node: string, subnets: LabSubnets<R>): NodeAddresses<R> {
  const number = Number(node.replace('node-', ''));
  const addresses = Object.entries<string>(subnets).map(([role, prefix]) => [role, `${prefix}.${10 + number}`]);
  return { node, number, addressByRole: Object.fromEntries(addresses) as Record<R, string> };
}

/**
 * Lists the nodes that a deploy has to set up, whether the lab is new or incomplete. A deploy creates all containers
 * before it starts any. So once any container has run, a node without one must have been removed on purpose, and is not
 * listed.
 */
export function listNodesToDeploy({
  request,
  resources,
  byHand,
}: Pick<LabContext, 'request' | 'resources' | 'byHand'>): readonly string[] {
  if (byHand !== undefined) return byHand.nodes;
  const existingNodes = resources.nodes.map((node) => node.node);
  const hasAnyNodeRun = resources.nodes.some((node) => node.state !== 'created');
  const requestedNodes = hasAnyNodeRun ? [] : Array.from({ length: request.nodes }, (_, index) => `node-${index + 1}`);
  return [...new Set([...existingNodes, ...requestedNodes])].toSorted(compareNames);
}

/**
 * Returns the observed view of a lab.
 * @throws LabError 'source/silent' if the lab was not observed, so its members are unknown
 */
export function requireView({ view }: CurrentLabState): LabView {
  if (view !== null) return view;
  throw new LabError('source/silent', 'The members of the lab are unknown, because no node is running.');
}

/** The first steps of every deploy: the image and the networks. @param imageFolder a folder in `resources/images/` */
export function imageAndNetworkSteps(
  request: LabRequest,
  subnets: LabSubnets,
  imageFolder: string,
  { image: tag, networks }: NodeKind,
): readonly Step[] {
  return [
    {
      kind: 'image',
      id: 'image',
      title: 'Prepare the node image',
      timeout: 1_800_000,
      image: imageFolder,
      tag,
      vm: request.vm,
    },
    {
      kind: 'networks',
      id: 'networks',
      title: networks.length === 1 ? 'Create the network' : 'Create the networks',
      timeout: 60_000,
      networks: networks.map(({ role }) => ({
        name: getNetworkName(request, role),
        lab: request.name,
        role,
        subnet: `${subnets[role]}.0/24`,
        internal: !isOpenNetwork(request, role),
        labels: buildLabLabels(request, { role }),
      })),
    },
  ];
}

/** What all nodes of a recipe have in common. */
export interface NodeKind {
  /** The image's tag in the engine. */
  readonly image: string;
  readonly networks: readonly NetworkRole[];
  readonly needs: readonly NodeCapability[];
  /** Enables IPv6 on interfaces that a node creates. */
  readonly ipv6?: true;
  /** Maximum number of processes and threads. */
  readonly maxProcesses: number;
  readonly getEnvironment?: (addresses: NodeAddresses) => Readonly<Record<string, string>>;
  /** Returns the host name of a node, and its entries for /etc/hosts. */
  readonly getHostNames?: (addresses: NodeAddresses) => Pick<NodeSpec, 'hostname' | 'hosts'>;
  /** A folder that is stored in a volume, so that the container can be replaced by one with another image. */
  readonly dataFolder?: string;
  /** A folder that all nodes of this kind share (`NodeSpec.sharedVolume`). */
  readonly sharedFolder?: string;
  /** If true, new containers reuse the existing volumes. */
  readonly reusesVolumes?: boolean;
  /** Labels in addition to those that every node has. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** Builds a step that creates the missing containers of these nodes, and starts all of them. */
export function nodesStep(
  request: LabRequest,
  nodes: readonly NodeAddresses[],
  kind: NodeKind,
  nodeToStartFirst?: string,
): StepOf<'nodes'> {
  const onlyNode = nodes.length === 1 ? nodes[0] : undefined;
  return {
    kind: 'nodes',
    id: onlyNode === undefined ? 'nodes' : `nodes:${onlyNode.node}`,
    title: onlyNode === undefined ? `Start ${nodes.length} nodes` : `Start ${onlyNode.node}`,
    // 12 seconds for each node, but at least two minutes.
    timeout: Math.max(120_000, nodes.length * 12_000),
    nodes: nodes.map((addresses) => nodeSpec(request, addresses, kind)),
    ...(nodeToStartFirst === undefined ? {} : { nodeToStartFirst }),
  };
}

/** Builds the specification of a node's container. */
export function nodeSpec(request: LabRequest, addresses: NodeAddresses, kind: NodeKind): NodeSpec {
  const { node, addressByRole } = addresses;
  const networks = kind.networks.map(({ role }) => ({
    name: getNetworkName(request, role),
    address: addressByRole[role] ?? '',
  }));
  return {
    name: `${request.name}-${node}`,
    lab: request.name,
    node,
    ...kind.getHostNames?.(addresses),
    image: kind.image,
    networks,
    needs: kind.needs,
    ...(kind.ipv6 ? { ipv6: true } : {}),
    memoryMiB: request.memoryMiB,
    pids: kind.maxProcesses,
    ...(request.vm ? { vm: true } : {}),
    ...(kind.dataFolder === undefined
      ? {}
      : {
          volumes: [{ name: `${request.name}-${node}-data`, path: kind.dataFolder }],
          takesOver: kind.reusesVolumes === true,
        }),
    ...(kind.sharedFolder === undefined
      ? {}
      : { sharedVolume: { name: `${request.name}-shared`, path: kind.sharedFolder } }),
    environment: { ...kind.getEnvironment?.(addresses), ...getNetworkEnvironment(request, kind) },
    labels: {
      ...buildLabLabels(request, { role: 'node', node }),
      ...buildZoneLabel(findDeployedZone(request, node)),
      ...kind.labels,
      [labelKeys.addresses]: JSON.stringify(Object.fromEntries(networks.map(({ name, address }) => [name, address]))),
    },
  };
}

/** Tells the programs of a node, such as `apt`, whether the user has opened its network. They cannot see it quickly. */
function getNetworkEnvironment(request: LabRequest, { networks }: NodeKind): Readonly<Record<string, string>> {
  return { QUORATE_NETWORK: networks.some(({ role }) => isOpenNetwork(request, role)) ? 'open' : 'closed' };
}
