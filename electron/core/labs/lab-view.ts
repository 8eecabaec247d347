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
import { markLinks } from '../../../shared/verdict/mark-links.ts';
import { suggestMoreMemory } from '../../engines/nodes/out-of-memory.ts';
import type { NodeExitTracker } from './node-exit-tracker.ts';
import type { FoundResources, FoundNetwork, FoundNode, TargetInUse } from '../../engines/found-resources.ts';
import { getAuxiliaryRole, labelKeys } from '../../engines/labels.ts';
import { listDetachedAddresses, getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import type { Observations } from '../observers/observer.ts';
import { findMemberNodes, nonMemberWarnings, findNonMembers } from './member-nodes.ts';
import { parseRequestLabel } from './read-lab-request.ts';

/** Everything that {@link buildLabView} combines into a view. */
export interface LabViewInput {
  readonly lab: string;
  readonly found: FoundResources;
  readonly request: LabRequest;
  readonly recipeTitle: string;
  /** See `RecipeInfo.entryRole`. */
  readonly entryRole?: string | undefined;
  /** See `RecipeInfo.connections`. */
  readonly connections?: readonly ConnectionTemplate[] | undefined;
  /** The titles of the networks, by role. */
  readonly networkTitles: ReadonlyMap<string, string>;
  /** False if the user asked for nodes without a cluster. */
  readonly formsCluster: boolean;
  readonly runId: string | null;
  /** True if the run in progress (`runId`) is a deploy. */
  readonly isDeploy?: boolean;
  /** Null while nothing watches the lab. */
  readonly observations: Observations | null;
  /** The link faults of the lab's networks. */
  readonly links?: KnownLinks;
  /** Nodes that were members at some time. */
  readonly wereMembers?: ReadonlySet<string>;
  readonly usage: ReadonlyMap<string, NodeUsage>;
  readonly exitTracker: NodeExitTracker;
  readonly now: Millis;
}

const notObserved: Observed = { source: '', observedAt: null, answers: false };

/**
 * Builds the view of a lab that all screens and commands show. It combines the engine's objects (`found`) with what the
 * product's observer has reported (`observations`). It then drops the warnings about intended states, and adds the ways
 * to connect and the warnings about link faults.
 */
export function buildLabView(input: LabViewInput): LabView {
  const { lab, found, request, observations, runId, now, links = noLinks } = input;
  const engineTarget = getEngineTarget(found);
  const nonMembers = findNonMembers(found.nodes, observations);
  const view: LabView = {
    name: lab,
    request,
    recipeTitle: input.recipeTitle,
    createdAt: getLabCreationTime(found),
    state: deriveLabState(found.nodes, observations, runId, input.formsCluster),
    runId,
    observed: observations !== null,
    nodes: found.nodes.map((node) => buildNodeView(node, input, nonMembers.has(node.node))),
    networks: found.networks.map((network) => buildNetworkView(network, input.networkTitles)),
    tunnels: observations?.tunnels ?? [],
    members: observations?.members ?? [],
    databases: (observations?.databases ?? []).map((database) => markLinks(database, links)),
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
      ...outOfMemoryWarnings(found.nodes, input.exitTracker),
      ...killedProgramWarnings(found.nodes, input.exitTracker, now),
      ...hostWarnings(found.nodes),
      ...(observations === null ? [] : nonMemberWarnings(lab, found.nodes, observations, now)),
      ...(observations?.warnings ?? []),
    ].filter((warning) => !isIntended(warning, input, nonMembers)),
    at: now,
    ...(engineTarget === undefined ? {} : { place: engineTarget.name, cli: engineTarget.cli }),
  };
  const connections = observations === null ? [] : listLabConnections(input.connections ?? [], view);
  // During a deploy, a missing quorum is normal: new voters count before they vote, and the nodes' first responses
  // arrive in any order.
  const isJoining = input.isDeploy === true && !hasFaultDuringDeploy(view);
  const warnings = view.warnings.filter(({ code }) => !(isJoining && code === 'database/no-quorum'));
  return {
    ...view,
    ...(connections.length === 0 ? {} : { connections }),
    warnings: withLinkWarnings({ ...view, warnings }, links),
  };
}

/** Whether a warning is about a part of the set-up that a run may still add. */
export const isAboutSetUp = ({ code, unfinished }: Warning): boolean =>
  unfinished === true || code === 'node/not-a-member' || code === 'database/even-voters';

/**
 * Whether a warning describes an intended state: a cluster that a run or the user is still forming, or a node that the
 * user has taken out of the cluster. Without `formsCluster`, the user forms the cluster by hand.
 */
function isIntended(
  warning: Warning,
  { runId, formsCluster, wereMembers }: LabViewInput,
  nonMembers: ReadonlySet<string>,
): boolean {
  if (runId !== null) return isAboutSetUp(warning);
  const { code, node = '', unfinished } = warning;
  // A former member has been removed on purpose.
  if (code === 'node/not-a-member') return !formsCluster || wereMembers?.has(node) === true;
  // While the user is still joining nodes by hand, the number of voters is not final.
  if (code === 'database/even-voters') return !formsCluster && nonMembers.size > 0;
  return unfinished === true && !formsCluster;
}

/** Returns the engine target on which a lab runs, if several engines are in use. */
export const getEngineTarget = ({ nodes, networks }: FoundResources): TargetInUse | undefined =>
  [...nodes, ...networks][0]?.place;

/** Returns when the oldest node was created; null for a lab without nodes. */
export function getLabCreationTime(found: FoundResources): Millis | null {
  return found.nodes.length === 0 ? null : Math.min(...found.nodes.map((node) => node.createdAt));
}

/** Whether the node is disconnected from one of the networks in its labels. */
export function isNodeDisconnected(node: FoundNode): boolean {
  return listDetachedAddresses(node).length > 0;
}

/**
 * Determines how far a lab has formed.
 * - `forming`: a run is in progress.
 * - `incomplete`: the lab has no nodes, or a node was never started, is not a member of the cluster, or is not
 *   completely set up (`unfinished`).
 * - `unknown`: the members cannot be determined, or some nodes are only possibly members.
 * - `complete`: otherwise. Without a cluster (`formsCluster` is false), it is enough that all nodes were started.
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
  if (members === null) return (observations?.unfinished?.size ?? 0) > 0 ? 'incomplete' : 'unknown';
  const expectedMembers = nodes.filter(({ state, labels }) => state !== 'gone' && getAuxiliaryRole(labels) === null);
  const isFormed = (node: string) => members.has(node) && observations?.unfinished?.has(node) !== true;
  if (!expectedMembers.every(({ node }) => isFormed(node))) return 'incomplete';
  return (observations?.possibleMembers?.length ?? 0) > 0 ? 'unknown' : 'complete';
}

/**
 * Returns the fields that mark an auxiliary node (one that is not meant to be a member, e.g. a load balancer). Empty
 * for others.
 * @param entryRole the role of the auxiliary node through which clients connect, which is marked as `entry`
 */
export function getAuxiliaryFields(
  { labels }: FoundNode,
  entryRole: string | undefined,
): Pick<NodeView, 'auxiliary' | 'entry'> {
  const auxiliary = getAuxiliaryRole(labels);
  if (auxiliary === null) return {};
  return auxiliary === entryRole ? { auxiliary, entry: true } : { auxiliary };
}

/** Builds the view of one node, from the engine's listing and the observations about that node. */
function buildNodeView(node: FoundNode, input: LabViewInput, isNonMember: boolean): NodeView {
  const { observations, exitTracker } = input;
  const attachedNetworks = new Set(node.attached.map(({ network }) => network));
  const addresses = [...getLabelledAddresses(node)].map(([network, address]) => ({
    network,
    address,
    connected: attachedNetworks.has(network),
  }));
  const reportedVersions = Object.entries(observations?.versions?.get(node.node) ?? {});
  const versions = reportedVersions.flatMap(([program, version]) =>
    version == null ? [] : [[program, version] as const],
  );
  const disk = observations?.disks?.get(node.node);
  return {
    name: node.node,
    ...getAuxiliaryFields(node, input.entryRole),
    ...(observations?.clients?.includes(node.node) === true ? { client: true as const } : {}),
    ...(isNonMember ? { outside: true as const } : {}),
    ...(observations?.unfinished?.has(node.node) === true ? { unfinished: true as const } : {}),
    id: node.id,
    ...(node.host === undefined ? {} : { host: node.host }),
    state: node.state,
    since: node.state === 'paused' ? exitTracker.pausedSince(node.id) : node.since,
    exitCode: node.exitCode,
    ended: exitTracker.getExitReason(node.id),
    cut: isNodeDisconnected(node),
    addresses,
    services: observations?.services.get(node.node) ?? [],
    ...(versions.length > 0 && node.state === 'running' ? { versions: Object.fromEntries(versions) } : {}),
    ...(disk && { disk }),
    usage: node.state === 'running' ? (input.usage.get(node.id) ?? null) : null,
    memoryLimitMiB: node.memoryMiB,
    answers: observations?.answers.get(node.node) ?? notObserved,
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
 * Returns a warning for each node that was killed for lack of memory. These need only the engine's events, no
 * observers.
 */
export function outOfMemoryWarnings(nodes: readonly FoundNode[], exitTracker: NodeExitTracker): readonly Warning[] {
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
function killedProgramWarnings(
  nodes: readonly FoundNode[],
  exitTracker: NodeExitTracker,
  now: Millis,
): readonly Warning[] {
  const wasKilledWithinMinute = (id: string) => now - (exitTracker.outOfMemoryAt(id) ?? -Infinity) < 60_000;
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
export function hostWarnings(nodes: readonly FoundNode[]): readonly Warning[] {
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
 * Reads the request of a lab from the labels of any of its objects. If no label is readable, it is derived from the
 * objects themselves.
 */
export function readRequestOrGuess(lab: string, found: FoundResources): LabRequest {
  for (const { labels } of [...found.nodes, ...found.networks]) {
    const request = parseRequestLabel(labels);
    if (request?.name === lab) return request;
  }
  const recipe = [...found.nodes, ...found.networks][0]?.labels[labelKeys.recipe] ?? '';
  return { name: lab, recipe, nodes: found.nodes.length, memoryMiB: found.nodes[0]?.memoryMiB ?? 0, settings: {} };
}
