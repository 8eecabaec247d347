import { listLabConnections } from '../../../shared/connections.ts';
import type { NetworkView } from '../../../shared/model/lab-network.ts';
import type { LabState, LabView } from '../../../shared/model/lab.ts';
import type { NodeUsage, NodeView } from '../../../shared/model/node.ts';
import type { Millis, Observed } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { ConnectionTemplate } from '../../../shared/model/recipe.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { formatList, plural } from '../../../shared/text/sentences.ts';
import { hasFaultDuringDeploy } from '../../../shared/verdict/half-formed.ts';
import { noLinks, type KnownLinks } from '../../../shared/verdict/known-links.ts';
import { withLinkWarnings } from '../../../shared/verdict/link-warnings.ts';
import { withLinkFaultEffects } from '../../../shared/verdict/mark-links.ts';
import { suggestMoreMemory } from '../../engines/nodes/out-of-memory.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import type { FoundResources, FoundNetwork, FoundNode, TargetInUse } from '../../engines/found-resources.ts';
import { getAuxiliaryRole, getLabelledZone, hasServerBase, labelKeys } from '../../engines/labels.ts';
import { listDetachedAddresses, getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import type { Observations } from '../observers/observer.ts';
import { findMemberNodes, listNonMemberWarnings, findNonMembers } from './member-nodes.ts';
import { parseRequestLabel } from './read-lab-request.ts';
import { toZoneField } from '../../../shared/model/zone-layout.ts';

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
  /** Nodes that were members at some time. */
  readonly currentAndFormerMembers?: ReadonlySet<string>;
  readonly usage: ReadonlyMap<string, NodeUsage>;
  readonly exitTracker: NodeExitTracker;
  readonly now: Millis;
}

const notObserved: Observed = { source: '', observedAt: null, answers: false };

/**
 * Builds the view of a lab that all screens and commands show. It combines the engine's containers and networks with
 * what the product's observer has reported. It then drops the warnings about intended states, and adds the connection
 * instructions and the warnings about link faults.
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
    ...(observations?.config === undefined ? {} : { config: observations.config }),
    warnings: [
      ...listOutOfMemoryWarnings(resources.nodes, input.exitTracker),
      ...listKilledProgramWarnings(resources.nodes, input.exitTracker, now),
      ...listHostWarnings(resources.nodes),
      ...(observations === null ? [] : listNonMemberWarnings(lab, resources.nodes, observations, now)),
      ...(observations?.warnings ?? []),
    ].filter((warning) => !isIntended(warning, input, nonMembers)),
    at: now,
    ...(engineTarget === undefined ? {} : { place: engineTarget.name, cli: engineTarget.cli }),
  };
  const connections = observations === null ? [] : listLabConnections(input.connections ?? [], view);
  // During a deploy, a missing quorum is normal unless something has really failed, e.g. a node is down. A new voter
  // counts towards the quorum before it can vote, and the nodes' first responses arrive in any order.
  const isNoQuorumExpected = input.isDeploy === true && !hasFaultDuringDeploy(view);
  const warnings = view.warnings.filter(({ code }) => !(isNoQuorumExpected && code === 'database/no-quorum'));
  return {
    ...view,
    ...(connections.length === 0 ? {} : { connections }),
    warnings: withLinkWarnings({ ...view, warnings }, linkFaults),
  };
}

/**
 * Whether a warning is about a part of the set-up that is not finished yet: it says so itself (`unfinished`), or it
 * arises while nodes are still joining.
 */
export const isAboutSetUp = ({ code, unfinished }: Warning): boolean =>
  unfinished === true || code === 'node/not-a-member' || code === 'database/even-voters';

/**
 * Whether a warning describes an intended state: a cluster that a run or the user is still forming, or a node that the
 * user has taken out of the cluster.
 */
function isIntended(
  warning: Warning,
  { runId, formsCluster, currentAndFormerMembers }: LabViewInput,
  nonMembers: ReadonlySet<string>,
): boolean {
  const isRunInProgress = runId !== null;
  if (isRunInProgress) return isAboutSetUp(warning);
  const { code, node = '', unfinished } = warning;
  // A former member has been removed on purpose.
  if (code === 'node/not-a-member') return !formsCluster || currentAndFormerMembers?.has(node) === true;
  // While the user is still joining nodes by hand, the number of voters is not final.
  if (code === 'database/even-voters') return !formsCluster && nonMembers.size > 0;
  // A missing step of the set-up is intended if the user forms the cluster by hand.
  return unfinished === true && !formsCluster;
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

/** Returns a warning for each node that was killed for lack of memory. */
export function listOutOfMemoryWarnings(nodes: readonly FoundNode[], exitTracker: NodeExitTracker): readonly Warning[] {
  return nodes
    .filter((node) => node.state === 'stopped' && exitTracker.getExitReason(node.id) === 'out of memory')
    .map(({ node, memoryMiB }) => ({
      code: 'node/out-of-memory',
      message: `${node} was killed because it used up its ${memoryMiB} MiB of memory.`,
      fix: suggestMoreMemory(memoryMiB),
      node,
    }));
}

/**
 * Returns a warning for each running node in which a program was recently killed for lack of memory. The node's
 * supervisor restarts a killed server at once, so nothing else would show why the server was down.
 */
function listKilledProgramWarnings(
  nodes: readonly FoundNode[],
  exitTracker: NodeExitTracker,
  now: Millis,
): readonly Warning[] {
  const wasKilledWithinMinute = (id: string) => now - (exitTracker.getLastOomKillTime(id) ?? -Infinity) < 60_000;
  return nodes
    .filter(({ id, state }) => state === 'running' && wasKilledWithinMinute(id))
    .map(({ node, memoryMiB }) => ({
      code: 'node/out-of-memory',
      message: `A program on ${node} was killed within the last minute, because the node used up its ${memoryMiB} MiB of memory.`,
      fix: suggestMoreMemory(memoryMiB),
      node,
    }));
}

/** Returns a warning for each host that does not respond. Nothing is known about its nodes. */
export function listHostWarnings(nodes: readonly FoundNode[]): readonly Warning[] {
  const unreachableNodes = nodes.filter(({ state, host }) => state === 'unreachable' && host !== undefined);
  return [...new Set(unreachableNodes.map(({ host }) => host))].map((host) => {
    const names = unreachableNodes.filter((node) => node.host === host).map(({ node }) => node);
    return {
      code: 'host/away',
      message: `${host} does not respond. ${formatList(names)} ${plural(names.length, 'is', 'are')} on this host and may still run.`,
      fix: `When ${host} is back, its nodes are shown again.`,
    };
  });
}

/**
 * Reads the request of a lab from the labels of any of its containers and networks. If no label is readable, the
 * request is guessed from the nodes.
 */
export function readRequestOrGuess(lab: string, resources: FoundResources): LabRequest {
  for (const { labels } of [...resources.nodes, ...resources.networks]) {
    const request = parseRequestLabel(labels);
    if (request?.name === lab) return request;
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
