import { listLabConnections } from '../../../shared/connections.ts';
import type { NetworkView } from '../../../shared/model/lab-network.ts';
import type { LabState, LabView } from '../../../shared/model/lab.ts';
import type { NodeUsage, NodeView } from '../../../shared/model/node.ts';
import type { Millis, Observed } from '../../../shared/model/observed.ts';
import type { ConnectionTemplate } from '../../../shared/model/recipe.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { noLinks, type KnownLinks } from '../../../shared/verdict/known-links.ts';
import { withLinkFaultEffects } from '../../../shared/verdict/mark-links.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import type { FoundResources, FoundNetwork, FoundNode, TargetInUse } from '../../engines/found-resources.ts';
import { getAuxiliaryRole, getLabelledZone, hasServerBase, labelKeys } from '../../engines/labels.ts';
import { listDetachedAddresses, getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import type { Observations } from '../observers/observer.ts';
import { findMemberNodes, findNonMembers } from './member-nodes.ts';
import { toCurrentRequest } from './read-lab-request.ts';
import { toZoneField } from '../../../shared/model/zone-layout.ts';
import { readLabelledLayer } from '../layers/lab-layer.ts';
import { parseLabelledRequest } from '../../engines/request-label.ts';

/** Everything that {@link buildLabView} combines into a view. */
export interface LabViewInput {
  readonly lab: string;
  readonly resources: FoundResources;
  readonly request: LabRequest;
  readonly recipeTitle: string;
  /** The role of the auxiliary node through which clients connect, e.g. `balancer`. */
  readonly entryRole?: string | undefined;
  /** The recipe's templates for connecting from the user's computer. */
  readonly connections?: readonly ConnectionTemplate[] | undefined;
  /** The titles of the networks, by role. */
  readonly networkTitles: ReadonlyMap<string, string>;
  /** False if the lab was deployed without a cluster, so that the user forms it by hand. */
  readonly formsCluster: boolean;
  /** The id of the run in progress, or null. */
  readonly runId: string | null;
  /** True if the run in progress (`runId`) is a deploy. */
  readonly isDeploy?: boolean;
  /** Null while nothing watches the lab. */
  readonly observations: Observations | null;
  /** The link faults of the lab's networks. */
  readonly links?: KnownLinks;
  readonly usage: ReadonlyMap<string, NodeUsage>;
  readonly exitTracker: NodeExitTracker;
  readonly now: Millis;
}

const notObserved: Observed = { source: '', observedAt: null, answers: false };

/**
 * Builds the view of a lab from the engine's containers and networks, and from what the product's observer has
 * reported. It has no warnings yet: `status/passes.ts` adds them.
 */
export function buildLabView(input: LabViewInput): LabView {
  const { lab, resources, request, observations, runId, now, links: linkFaults = noLinks } = input;
  const engineTarget = getEngineTarget(resources);
  const nonMembers = findNonMembers(resources.nodes, observations);
  const view: LabView = {
    name: lab,
    request,
    recipeTitle: input.recipeTitle,
    createdAt: getLabCreationTime(resources),
    state: deriveLabState(resources.nodes, observations, runId, input.formsCluster),
    runId,
    observed: observations !== null,
    nodes: resources.nodes.map((node) => buildNodeView(node, input, nonMembers.has(node.node))),
    networks: resources.networks.map((network) => buildNetworkView(network, input.networkTitles)),
    tunnels: observations?.tunnels ?? [],
    members: observations?.members ?? [],
    databases: (observations?.databases ?? []).map((database) => withLinkFaultEffects(database, linkFaults)),
    logical: observations?.logical ?? {
      switches: [],
      routers: [],
      ports: [],
      chassis: [],
      nb: notObserved,
      sb: notObserved,
    },
    entities: observations?.entities ?? null,
    ...(observations?.workloads && { workloads: observations.workloads }),
    ...(observations?.config === undefined ? {} : { config: observations.config }),
    warnings: [],
    at: now,
    ...(engineTarget === undefined ? {} : { place: engineTarget.name, cli: engineTarget.cli }),
  };
  const connections = observations === null ? [] : listLabConnections(input.connections ?? [], view);
  return connections.length === 0 ? view : { ...view, connections };
}

/** Returns the engine target on which a lab runs. Undefined unless several engines are in use. */
export const getEngineTarget = ({ nodes, networks }: FoundResources): TargetInUse | undefined =>
  [...nodes, ...networks][0]?.place;

/** Returns when the oldest node was created; null for a lab without nodes. */
export function getLabCreationTime(resources: FoundResources): Millis | null {
  return resources.nodes.length === 0 ? null : Math.min(...resources.nodes.map((node) => node.createdAt));
}

/** Whether the node is cut: disconnected from one of the networks that it was created with. */
export function isNodeDisconnected(node: FoundNode): boolean {
  return listDetachedAddresses(node).length > 0;
}

/**
 * Determines how far a lab has formed.
 * - `forming`: a run is in progress.
 * - `incomplete`: the lab has no nodes, or a node was never started (its state is still `created`), is not a member of
 *   the cluster, or is not completely set up.
 * - `unknown`: the members cannot be determined, or the list of members is unreadable, so that unresponsive nodes are
 *   only presumed to be members (`possibleMembers`).
 * - `complete`: otherwise. If the lab was deployed without a cluster, it is enough that all nodes were started.
 */
export function deriveLabState(
  nodes: readonly FoundNode[],
  observations: Observations | null,
  runId: string | null,
  formsCluster: boolean,
): LabState {
  if (runId !== null) return 'forming';
  if (nodes.length === 0 || nodes.some((node) => node.state === 'created')) return 'incomplete';
  if (!formsCluster) return 'complete';
  const members = observations === null ? null : findMemberNodes(observations);
  const unfinishedMembers = observations?.unfinishedMembers;
  if (members === null) return (unfinishedMembers?.size ?? 0) > 0 ? 'incomplete' : 'unknown';
  const expectedMembers = nodes.filter(({ state, labels }) => state !== 'gone' && getAuxiliaryRole(labels) === null);
  const isSetUpMember = (node: string) => members.has(node) && unfinishedMembers?.has(node) !== true;
  if (!expectedMembers.every(({ node }) => isSetUpMember(node))) return 'incomplete';
  return (observations?.possibleMembers?.length ?? 0) > 0 ? 'unknown' : 'complete';
}

/**
 * Returns the fields that mark a node as auxiliary, or an empty object for any other node.
 * @param entryRole the role of the auxiliary node through which clients connect, which is also marked as `entry`
 */
export function getAuxiliaryFields(
  { labels }: FoundNode,
  entryRole: string | undefined,
): Pick<NodeView, 'auxiliary' | 'entry'> {
  const auxiliaryRole = getAuxiliaryRole(labels);
  if (auxiliaryRole === null) return {};
  return auxiliaryRole === entryRole ? { auxiliary: auxiliaryRole, entry: true } : { auxiliary: auxiliaryRole };
}

/** Returns the field that says that a member's image is the user's, or an empty object. */
function getLayerField({ labels }: FoundNode): Pick<NodeView, 'layer'> {
  const { layerVersion: version, packages = [], layer: folder } = readLabelledLayer(labels);
  if (version === undefined || getAuxiliaryRole(labels) !== null) return {};
  return { layer: { version, packages, ...(folder !== undefined && { folder }) } };
}

/** Builds the view of one node, from the engine's listing and the observations about that node. */
function buildNodeView(node: FoundNode, input: LabViewInput, isNonMember: boolean): NodeView {
  const { observations, exitTracker } = input;
  const attachedNetworks = new Set(node.attachedNetworks.map(({ network }) => network));
  const addresses = [...getLabelledAddresses(node)].map(([network, address]) => ({
    network,
    address,
    connected: attachedNetworks.has(network),
  }));
  const reportedVersions = Object.entries(observations?.versions?.get(node.node) ?? {});
  const knownVersions = reportedVersions.flatMap(([program, version]) =>
    version == null ? [] : [[program, version] as const],
  );
  // A deploy tells the product about the zones last.
  const reportedZone = input.isDeploy === true ? undefined : observations?.zones?.get(node.node);
  const disk = observations?.disks?.get(node.node);
  return {
    name: node.node,
    ...getAuxiliaryFields(node, input.entryRole),
    ...getMembershipFields(node.node, observations, isNonMember),
    ...(hasServerBase(node.labels) ? {} : { hasOlderImage: true }),
    ...getLayerField(node),
    id: node.id,
    ...(node.host === undefined ? {} : { host: node.host }),
    ...toZoneField(reportedZone ?? getLabelledZone(node.labels)),
    state: node.state,
    since: node.state === 'paused' ? exitTracker.pausedSince(node.id) : node.since,
    exitCode: node.exitCode,
    ended: exitTracker.getExitReason(node.id),
    cut: isNodeDisconnected(node),
    addresses,
    services: observations?.services.get(node.node) ?? [],
    ...(knownVersions.length > 0 && node.state === 'running' ? { versions: Object.fromEntries(knownVersions) } : {}),
    ...(disk && { disk }),
    usage: node.state === 'running' ? (input.usage.get(node.id) ?? null) : null,
    memoryLimitMiB: node.memoryMiB,
    answers: observations?.answers.get(node.node) ?? notObserved,
  };
}

/**
 * Returns the flags for a node that is not an ordinary member.
 * - `client`: it belongs to the cluster without having a database server, e.g. as an OVN chassis.
 * - `outside`: it has not joined the cluster yet, or was removed.
 * - `unfinished`: a step of its set-up is missing.
 */
function getMembershipFields(
  node: string,
  observations: Observations | null,
  isNonMember: boolean,
): Pick<NodeView, 'client' | 'outside' | 'unfinished'> {
  return {
    ...(observations?.nodesWithoutServer?.includes(node) === true ? { client: true as const } : {}),
    ...(isNonMember ? { outside: true as const } : {}),
    ...(observations?.unfinishedMembers?.has(node) === true ? { unfinished: true as const } : {}),
  };
}

function buildNetworkView(
  { id, name, subnet, labels, links }: FoundNetwork,
  titles: ReadonlyMap<string, string>,
): NetworkView {
  const role = labels[labelKeys.role] ?? '';
  return { name, id, role, title: titles.get(role) ?? role, subnet, ...(links === undefined ? {} : { links }) };
}

/**
 * Reads the request of a lab from the labels of any of its containers and networks. If no label is readable, the
 * request is guessed from the nodes.
 */
export function readRequestOrGuess(lab: string, resources: FoundResources): LabRequest {
  for (const { labels } of [...resources.nodes, ...resources.networks]) {
    const request = parseLabelledRequest({ labels })?.request;
    if (request?.name === lab) return toCurrentRequest(request, resources);
  }
  const recipe = [...resources.nodes, ...resources.networks][0]?.labels[labelKeys.recipe] ?? '';
  return {
    name: lab,
    recipe,
    nodes: resources.nodes.length,
    memoryMiB: resources.nodes[0]?.memoryMiB ?? 0,
    settings: {},
  };
}
