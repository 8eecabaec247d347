import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { NodeCommand, Step, StepOf } from '../../core/steps/step.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  listNodesToDeploy,
  getNodeAddresses,
} from '../../core/recipes/lab-objects.ts';
import type { LabContext, CurrentLabState } from '../../core/recipes/lab.ts';
import { foreignVoterGuardSteps } from '../../core/recipes/guard/foreign-voter.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import { retryBootstrap, joinRetryGuard, joinTimeoutMs, retryJoin, retryTokenCreation } from './retry.ts';
import {
  buildLxdAddMemberCommand,
  lxdClientCommand,
  buildResetNodeCommands,
  buildResetAfterFailedJoinCommands,
  preseedCommand,
  buildSetConfigCommand,
  waitReadyCommand,
} from './commands.ts';
import { daemonCommand, type LxdLabDialect } from './daemon-commands.ts';
import { createLxdErrorExplainer } from './explain.ts';
import {
  fillBootstrapPreseed,
  capturedClusterCertificate,
  fillJoinPreseed,
  capturedTrustPassword,
} from './fill-preseed.ts';
import { lxdHealthStep, memberOnlineStep } from './health.ts';
import { withMembersNamedByNode, listNodesServingApi } from './members.ts';
import { getApiAddress, buildLxdNodeKind, type LxdNode } from './nodes.ts';
import { joinTemplate, usesPlaceholder } from './preseed.ts';
import { defaultOfflineThresholdSeconds, readLxdSettings, type LxdSettings } from './settings.ts';
import { failIfNodeHasLocalData } from './local-data.ts';
import { sortByConnectivity } from '../../core/recipes/across-cuts.ts';
import { capturedNetworkParents, readNetworkParents } from './member-config.ts';
import { importTinyImageStep } from './tiny-image.ts';
import { alternateZones, failureDomainSteps, getIntendedZone } from './zones.ts';
import { bootstrapOf, guided, joinOf } from '../../core/steps/guide.ts';
import { readLxdToken } from './token.ts';
import { createNoResponseError } from '../../core/recipes/no-response.ts';

/**
 * Plans the deployment of an LXD or Incus cluster, in the order of LXD's documentation. One node bootstraps the
 * cluster. The others then join one at a time, because parallel joins can hang forever. Each node gets a preseed, whose
 * placeholders, such as `$TOKEN`, are filled with the captured output of earlier commands.
 *
 * The same plan finishes an interrupted deployment, and does not change existing members. A node that has run before
 * but is not a member may have a half-finished join, so it is reset first.
 */
export function planLxdDeployment(dialect: LxdLabDialect, lab: LabContext): readonly Step[] {
  const { request, subnets, image } = lab;
  const settings = readLxdSettings(dialect, request);
  const nodes = listNodesToDeploy(lab).map((node) => getNodeAddresses(node, subnets));
  const nodeKind = buildLxdNodeKind(request, image);
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, dialect.kind, nodeKind),
    nodesStep(request, nodes, nodeKind),
  ];
  if (!settings.formsCluster) return [...infrastructureSteps, ...standaloneServerSteps(dialect, nodes, settings)];
  const members = listLxdMemberNodes(lab);
  // The peer is the node that the others contact: an existing member, or else the node that will bootstrap the cluster.
  const peer = nodes.find(({ node }) => node === choosePeerMember(lab, members)) ?? nodes[0];
  if (peer === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const nonMembers = alternateZones(lab, nodes).filter(({ node }) => !members.has(node));
  const joiningNodes = nonMembers.filter(({ node }) => node !== peer.node);
  const nodesThatHaveRun = new Set(listNodesThatHaveRun(lab.resources));
  const interruptedNodes = nonMembers.filter(({ node }) => nodesThatHaveRun.has(node));
  const clusterExists = members.size > 0;
  const hasJoiningNodes = joiningNodes.length > 0;
  const existingPeerName = clusterExists ? peer.node : null;
  const isNewCluster = !clusterExists;
  // An existing cluster only creates tokens once it reports a member as Online.
  const mustWaitForOnlineMember = clusterExists && hasJoiningNodes && usesPlaceholder(settings.joinPreseed, 'TOKEN');
  return [
    // An interrupted node may have become a voter of another cluster. Its reset would then erase writes.
    ...interruptedNodes.flatMap(({ node }) => foreignVoterGuardSteps({ ...lab, node, force: false })),
    ...infrastructureSteps,
    ...(interruptedNodes.length === 0 ? [] : [resetUnjoinedStep(dialect, interruptedNodes, existingPeerName)]),
    ...(clusterExists
      ? nonMembersReadySteps(dialect, nonMembers, interruptedNodes)
      : [bootstrapStep(dialect, peer, nodes, settings)]),
    ...(members.size === 1 ? restOfBootstrapSteps(dialect, lab, peer.node, settings) : []),
    ...secretSteps(dialect, peer, settings, { clusterExists, hasJoiningNodes }),
    ...(mustWaitForOnlineMember ? [memberOnlineStep(dialect, peer.node)] : []),
    ...joiningNodes.flatMap((nonMember) => lxdJoinSteps(dialect, peer, nonMember, settings)),
    lxdHealthStep(
      dialect,
      nodes.map(({ node }) => node),
      isNewCluster,
    ),
    // The import comes after the joins, each of which would otherwise copy the image before it returns.
    ...(settings.instances ? [{ ...importTinyImageStep(dialect, [peer.node]), runsWithPrevious: true as const }] : []),
    ...failureDomainSteps(
      dialect,
      lab.view,
      peer.node,
      nodes.map(({ node }) => ({ node, zone: getIntendedZone(lab, node) })),
    ),
  ];
}

/**
 * Returns the steps that prepare nodes from which the user forms a cluster. In a lab with instances, each gets the
 * image `tiny`, because any of them may bootstrap the cluster. A node that joins replaces its images by the cluster's.
 */
export function standaloneServerSteps(
  dialect: LxdLabDialect,
  nodes: readonly LxdNode[],
  { instances }: LxdSettings,
): readonly Step[] {
  const names = nodes.map(({ node }) => node);
  return [daemonsReadyStep(dialect, nodes), ...(instances ? [importTinyImageStep(dialect, names)] : [])];
}

/**
 * Returns the step that waits for the daemons of nodes that are not members yet, which may only just have started.
 * Nodes that were reset are skipped, because the reset already waits.
 */
function nonMembersReadySteps(
  dialect: LxdLabDialect,
  nonMembers: readonly LxdNode[],
  resetNodes: readonly LxdNode[],
): readonly Step[] {
  const nodes = nonMembers.filter((nonMember) => !resetNodes.includes(nonMember));
  return nodes.length === 0 ? [] : [daemonsReadyStep(dialect, nodes)];
}

/** Returns the step that waits until the daemons of these nodes serve requests. */
export function daemonsReadyStep(dialect: LxdLabDialect, nodes: readonly LxdNode[]): StepOf<'commands'> {
  const timeoutSeconds = 40;
  const idSuffix = nodes.length === 1 ? `:${nodes[0]?.node}` : '';
  return commandsStep(
    `ready${idSuffix}`,
    'Wait for the daemons',
    nodes.map(({ node }) => [waitReadyCommand(dialect, node, timeoutSeconds)]),
    { explainFailure: createLxdErrorExplainer(dialect) },
  );
}

/** Returns the step that bootstraps the cluster on `peer` while the other daemons start. */
function bootstrapStep(dialect: LxdLabDialect, peer: LxdNode, nodes: readonly LxdNode[], settings: LxdSettings): Step {
  const readyStep = daemonsReadyStep(dialect, nodes);
  const { bootstrapPreseed, offlineThreshold } = settings;
  const guide = {
    ...bootstrapOf(peer.node, 'bootstrap'),
    title: `Bootstrap ${peer.node}`,
    explanation: `${peer.node} gets an address, a storage pool and a network, and becomes a cluster of one member.`,
  };
  const bootstrapCommands: readonly NodeCommand[] = [
    ...(usesPlaceholder(bootstrapPreseed, 'PASSWORD') ? [generatePasswordCommand(peer.node)] : []),
    preseedCommand(dialect, peer.node, fillBootstrapPreseed(settings, peer)),
    ...(offlineThreshold === defaultOfflineThresholdSeconds
      ? []
      : [buildSetConfigCommand(dialect, peer.node, 'cluster.offline_threshold', offlineThreshold)]),
  ];
  return {
    ...readyStep,
    id: 'bootstrap',
    title: `Bootstrap on ${peer.node}`,
    timeout: joinTimeoutMs,
    prepareRetry: retryBootstrap(dialect, peer),
    explainFailure: createLxdErrorExplainer(dialect, 'bootstrap'),
    // Each node has one chain, which waits for its daemon. The peer's chain then bootstraps.
    chains: readyStep.chains.map((chain) =>
      chain[0]?.node === peer.node
        ? [
            ...chain,
            ...guided(
              guide,
              bootstrapCommands,
              bootstrapCommands.findIndex(({ stdin }) => stdin !== undefined),
            ),
          ]
        : chain,
    ),
    runsAsEachNodeStarts: true,
  };
}

/** Returns the step that sets the offline threshold, if a bootstrap was interrupted after its preseed. */
function restOfBootstrapSteps(
  dialect: LxdLabDialect,
  { view }: LabContext,
  node: string,
  { offlineThreshold }: LxdSettings,
): readonly Step[] {
  const key = 'cluster.offline_threshold';
  const isMissing = view?.config?.[key] === String(defaultOfflineThresholdSeconds);
  if (!isMissing || offlineThreshold === defaultOfflineThresholdSeconds) return [];
  return [
    commandsStep('threshold', 'Set the offline threshold', [
      [buildSetConfigCommand(dialect, node, key, offlineThreshold)],
    ]),
  ];
}

/**
 * Returns the step that captures the cluster certificate and the trust password, if the join preseed uses them. The
 * cluster stores only a hash of the password, so finishing an interrupted deployment sets a new one.
 */
function secretSteps(
  dialect: LxdLabDialect,
  peer: LxdNode,
  { joinPreseed }: LxdSettings,
  { clusterExists, hasJoiningNodes }: { readonly clusterExists: boolean; readonly hasJoiningNodes: boolean },
): readonly Step[] {
  const certificateCommands: readonly NodeCommand[] = usesPlaceholder(joinPreseed, 'CERTIFICATE')
    ? [readCertificateCommand(dialect, peer.node)]
    : [];
  const passwordCommands: readonly NodeCommand[] =
    clusterExists && usesPlaceholder(joinPreseed, 'PASSWORD')
      ? [
          generatePasswordCommand(peer.node),
          lxdClientCommand(dialect, peer.node, 'config', 'set', 'core.trust_password', capturedTrustPassword),
        ]
      : [];
  const chain = [...passwordCommands, ...certificateCommands];
  if (!hasJoiningNodes || chain.length === 0) return [];
  return [
    commandsStep('trust', 'Get the certificate and password for joining nodes', [chain], {
      explainFailure: createLxdErrorExplainer(dialect),
    }),
  ];
}

/**
 * Returns the steps that create a token, if the preseed uses one, and then join the node. LXD has no timeout for joins,
 * so the step sets one, and retries once.
 * @param peer the existing member that the node contacts
 * @param undo the rollback commands; only given for a node that is added to a running lab
 */
export function lxdJoinSteps(
  dialect: LxdLabDialect,
  peer: LxdNode,
  nonMember: LxdNode,
  { joinPreseed }: LxdSettings,
  undo?: readonly NodeCommand[],
): readonly Step[] {
  const { node } = nonMember;
  // Null unless the lab has a separate network for clients.
  const separateApiAddress = getApiAddress(nonMember);
  const isAddedToRunningLab = undo !== undefined;
  // Incus refuses a join that lacks the setting `parent` (the host interface) of a network. Only a running lab can have
  // networks that the preseed does not know. A preseed that the user wrote is not extended.
  const usesDefaultPreseed = joinPreseed === joinTemplate('token');
  const needsNetworkParents = dialect.kind === 'incus' && isAddedToRunningLab && usesDefaultPreseed;
  const tokenGuide = {
    ...joinOf(node, 'add'),
    title: `Create a token for ${node}`,
    explanation: `${peer.node} prints a token with the cluster's addresses and fingerprint. It works once, for the name ${node}.`,
    probe: lxdClientCommand(dialect, peer.node, 'cluster', 'list-tokens', '--format', 'csv'),
    readToken: (csv: string) => readLxdToken(csv, node),
    // Heartbeats stall after a start, and while a join hangs.
    findObstacle: ({ members }: LabView) =>
      members.length > 0 && members.every(({ status }) => status !== 'Online')
        ? `${dialect.title} calls every member Offline until the next heartbeats`
        : null,
  };
  const joinGuide = {
    ...joinOf(node, 'join'),
    title: `Join ${node}`,
    explanation: `${node} gives up its own database, takes over the cluster's configuration, and becomes a member.`,
    cleanUp: [
      failIfNodeHasLocalData(dialect, node),
      ...buildResetAfterFailedJoinCommands(dialect, peer.node, nonMember),
    ],
  };
  const joinCommands = [
    ...(separateApiAddress === null
      ? []
      : [buildSetConfigCommand(dialect, node, 'core.https_address', `${separateApiAddress}:8443`)]),
    preseedCommand(dialect, node, [
      ...fillJoinPreseed(joinPreseed, nonMember, peer),
      ...(needsNetworkParents ? ['  ', capturedNetworkParents] : []),
    ]),
  ];
  const chain = [
    ...(needsNetworkParents ? [readNetworkParents(dialect, peer.node)] : []),
    ...guided(joinGuide, joinCommands),
  ];
  return [
    ...(usesPlaceholder(joinPreseed, 'TOKEN')
      ? [
          commandsStep(
            `add:${node}`,
            `Create a token for ${node}`,
            [guided(tokenGuide, [buildLxdAddMemberCommand(dialect, peer.node, node)])],
            {
              explainFailure: createLxdErrorExplainer(dialect),
              prepareRetry: retryTokenCreation(dialect, peer.node),
            },
          ),
        ]
      : []),
    commandsStep(`join:${node}`, `Join ${node}`, [chain], {
      explainFailure: createLxdErrorExplainer(dialect),
      timeout: joinTimeoutMs,
      prepareRetry: retryJoin(dialect, peer, nonMember, joinPreseed),
      retryGuard: joinRetryGuard(dialect, node),
      ...(undo === undefined ? {} : { undo }),
    }),
  ];
}

/**
 * Returns the step that resets nodes which are not members, because a join that hung or was interrupted leaves rows,
 * certificates and pools on them. Their containers are kept, so that no node is lost if this step is interrupted.
 * @param peerName a member, or null if there is no cluster yet
 */
export function resetUnjoinedStep(dialect: LxdLabDialect, nodes: readonly LxdNode[], peerName: string | null): Step {
  const names = nodes.map(({ node }) => node);
  return commandsStep(
    names.length === 1 ? `empty:${names[0]}` : 'empty',
    `Reset ${names.join(', ')}, which did not finish joining`,
    nodes.map((nonMember) => [
      failIfNodeHasLocalData(dialect, nonMember.node),
      ...(peerName === null
        ? buildResetNodeCommands(dialect, nonMember.node)
        : buildResetAfterFailedJoinCommands(dialect, peerName, nonMember)),
    ]),
    {
      explainFailure: createLxdErrorExplainer(dialect),
      // If the run fails, start the daemons again without asking the user.
      undo: names.map((node) => daemonCommand(dialect, node, 'start')),
      undoesWithoutAsking: true,
    },
  );
}

/**
 * Returns the nodes that are cluster members, according to the member list of any daemon. If there is no list, a node
 * counts as a member if it has a replica of the database.
 * @throws LabError 'source/silent' if there is no list and a node that has run before is unresponsive. A cluster may
 *   then exist, and must not be formed again.
 */
export function listLxdMemberNodes({ resources, view }: CurrentLabState): ReadonlySet<string> {
  if (view === null) return new Set();
  const listedNames = withMembersNamedByNode(view)
    .members.filter(({ role }) => role !== 'PENDING')
    .map(({ name }) => name);
  if (listedNames.length > 0) return new Set(listedNames);
  const nodesThatHaveRun = listNodesThatHaveRun(resources);
  const replicas = view.databases.find(({ id }) => id === 'dqlite')?.replicas ?? [];
  const unresponsiveNodes = nodesThatHaveRun.filter(
    (name) => replicas.find(({ node }) => node === name)?.answers !== true,
  );
  if (unresponsiveNodes.length > 0) throw createNoResponseError(view, unresponsiveNodes, 'whether there is a cluster');
  // A replica of the kind 'none' means that the daemon has no cluster database.
  return new Set(replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node));
}

/**
 * Chooses the running member on which to run cluster commands, e.g. to create tokens. Prefers the leader, then any
 * member whose API responds. Returns null if no member is running.
 * @param excluded a node that must not be chosen
 */
export function choosePeerMember(
  { view, resources }: CurrentLabState,
  members: ReadonlySet<string>,
  excluded?: string,
): string | null {
  const runningNodes = resources.nodes
    .filter(({ state, node }) => state === 'running' && node !== excluded)
    .map(({ node }) => node);
  const candidates = sortByConnectivity(
    view,
    runningNodes.filter((node) => members.has(node)),
  );
  const responsiveCandidates = candidates.filter((node) => listNodesServingApi(view).includes(node));
  const leader = view === null ? null : findLeader(view);
  return responsiveCandidates.find((node) => node === leader) ?? responsiveCandidates[0] ?? candidates[0] ?? null;
}

const listNodesThatHaveRun = (resources: CurrentLabState['resources']): string[] =>
  resources.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node);

function findLeader(view: LabView): string | null {
  const database = view.databases.find(({ id }) => id === 'dqlite');
  return database === undefined ? null : getQuorum(database).leader;
}

/** Builds the command that generates a random trust password and captures it. */
const generatePasswordCommand = (node: string): NodeCommand => ({
  ...nodeCommand(node, 'cat', '/proc/sys/kernel/random/uuid'),
  capture: { name: capturedTrustPassword.captured, secret: true },
});

/**
 * Builds the command that captures the cluster certificate with every line break doubled, so that it fits between
 * YAML's double quotes. It reads `cluster.crt`. LXD's documentation says `server.crt`, but in 5.0 that is a different
 * certificate, which is only valid for localhost.
 */
const readCertificateCommand = ({ dataFolder }: LxdLabDialect, node: string): NodeCommand => ({
  ...nodeCommand(node, 'sed', String.raw`:a;N;$!ba;s/\n/\n\n/g`, `${dataFolder}/cluster.crt`),
  capture: { name: capturedClusterCertificate.captured, secret: false },
});
