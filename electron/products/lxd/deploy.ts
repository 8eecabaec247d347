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
import { commandsStep, on } from '../../core/recipes/commands.ts';
import { retryBootstrap, joinRetryGuard, joinTimeoutMs, retryJoin, retryToken } from './retry.ts';
import {
  addMember,
  lxdClientCommand,
  resetNode,
  resetAfterFailedJoin,
  preseedCommand,
  setConfig,
  waitReadyCommand,
} from './commands.ts';
import type { LxdDialect } from './dialect.ts';
import { createLxdErrorExplainer } from './explain.ts';
import {
  fillBootstrapPreseed,
  capturedClusterCertificate,
  fillJoinPreseed,
  capturedTrustPassword,
} from './fill-preseed.ts';
import { lxdHealthStep, memberOnlineStep } from './health.ts';
import { withMembersNamedByNode, listNodesServingApi } from './members.ts';
import { apiAddress, lxdNode, type LxdNode } from './nodes.ts';
import { joinTemplate, usesPlaceholder } from './preseed.ts';
import { defaultOfflineThresholdSeconds, readLxdSettings, type LxdSettings } from './settings.ts';
import { failIfNodeHasLocalData } from './local-data.ts';
import { sortByConnectivity } from '../../core/recipes/across-cuts.ts';
import { capturedNetworkParents, readNetworkParents } from './member-config.ts';

/**
 * Plans the deployment of an LXD or Incus cluster, in the order of LXD's documentation. A preseed (the YAML input of
 * `lxd init --preseed`) bootstraps the first node, then each other node joins with its own preseed. The nodes join one
 * at a time, because parallel joins can hang forever.
 * Preseeds are templates with placeholders such as `$TOKEN`. A command can capture its output, which then fills a
 * placeholder in a later command.
 * The same plan finishes an interrupted deployment. Existing members are not changed. A node that has run before but is
 * not a member may have a half-finished join, so it is reset first.
 */
export function planLxdDeployment(dialect: LxdDialect, lab: LabContext): readonly Step[] {
  const { request, subnets, image } = lab;
  const settings = readLxdSettings(dialect, request);
  const nodeAddresses = listNodesToDeploy(request, lab.found).map((node) => getNodeAddresses(node, subnets));
  const nodeKind = lxdNode(request, image);
  const infrastructureSteps = [
    ...imageAndNetworkSteps(request, subnets, dialect.kind, nodeKind),
    nodesStep(request, nodeAddresses, nodeKind),
  ];
  // With `form=false`, the daemons start but do not form a cluster.
  if (!settings.form) return [...infrastructureSteps, daemonsReadyStep(dialect, nodeAddresses)];
  const members = listLxdMemberNodes(lab);
  // The node that the others contact: a member of the existing cluster, or else the node that will bootstrap it.
  const first = nodeAddresses.find(({ node }) => node === choosePeerMember(lab, members)) ?? nodeAddresses[0];
  if (first === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const nonMembers = nodeAddresses.filter(({ node }) => !members.has(node));
  const joiningNodes = nonMembers.filter(({ node }) => node !== first.node);
  const startedBefore = new Set(lab.found.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node));
  const interruptedNodes = nonMembers.filter(({ node }) => startedBefore.has(node));
  const clusterExists = members.size > 0;
  const hasJoiningNodes = joiningNodes.length > 0;
  const resetPeer = clusterExists ? first.node : null;
  // An existing cluster only creates tokens once it reports a member as Online.
  const mustWaitForOnlineMember = clusterExists && hasJoiningNodes && usesPlaceholder(settings.join, 'TOKEN');
  return [
    // Guard the reset of a node that has become a voter of another cluster, and so may have writes of its own.
    ...interruptedNodes.flatMap(({ node }) => foreignVoterGuardSteps({ ...lab, node, force: false })),
    ...infrastructureSteps,
    ...(interruptedNodes.length === 0 ? [] : [resetUnjoinedStep(dialect, interruptedNodes, resetPeer)]),
    ...(clusterExists
      ? readySteps(dialect, nonMembers, interruptedNodes)
      : [bootstrapStep(dialect, first, nodeAddresses, settings)]),
    ...secretSteps(dialect, first, settings, { clusterExists, hasJoiningNodes }),
    ...(mustWaitForOnlineMember ? [memberOnlineStep(dialect, first.node)] : []),
    ...joiningNodes.flatMap((addresses) => lxdJoinSteps(dialect, first, addresses, settings)),
    lxdHealthStep(
      dialect,
      nodeAddresses.map(({ node }) => node),
      !clusterExists,
    ),
  ];
}

/**
 * Returns the step that waits for the daemons of nodes that are not members yet, which may only just have started.
 * Nodes that were reset are skipped, because the reset already waits.
 */
function readySteps(
  dialect: LxdDialect,
  nonMembers: readonly LxdNode[],
  resetNodes: readonly LxdNode[],
): readonly Step[] {
  const nodeAddresses = nonMembers.filter((addresses) => !resetNodes.includes(addresses));
  return nodeAddresses.length === 0 ? [] : [daemonsReadyStep(dialect, nodeAddresses)];
}

/** Returns the step that waits until the daemons of these nodes serve requests. */
export function daemonsReadyStep(dialect: LxdDialect, nodeAddresses: readonly LxdNode[]): StepOf<'commands'> {
  const idSuffix = nodeAddresses.length === 1 ? `:${nodeAddresses[0]?.node}` : '';
  return commandsStep(
    `ready${idSuffix}`,
    'Wait for the daemons',
    // One chain for each node, with a timeout of 40 seconds.
    nodeAddresses.map(({ node }) => [waitReadyCommand(dialect, node, 40)]),
    { explainFailure: createLxdErrorExplainer(dialect) },
  );
}

/** Returns the step that bootstraps the cluster on the first node while the other daemons start. */
function bootstrapStep(
  dialect: LxdDialect,
  first: LxdNode,
  nodeAddresses: readonly LxdNode[],
  settings: LxdSettings,
): Step {
  const readyStep = daemonsReadyStep(dialect, nodeAddresses);
  const { bootstrap, offlineThreshold } = settings;
  const bootstrapCommands: readonly NodeCommand[] = [
    ...(usesPlaceholder(bootstrap, 'PASSWORD') ? [makePassword(first.node)] : []),
    preseedCommand(dialect, first.node, fillBootstrapPreseed(settings, first)),
    ...(offlineThreshold === defaultOfflineThresholdSeconds
      ? []
      : [setConfig(dialect, first.node, 'cluster.offline_threshold', offlineThreshold)]),
  ];
  return {
    ...readyStep,
    id: 'bootstrap',
    title: `Bootstrap on ${first.node}`,
    timeout: joinTimeoutMs,
    prepareRetry: retryBootstrap(dialect, first),
    explainFailure: createLxdErrorExplainer(dialect, 'bootstrap'),
    // Each node has one chain, which waits for its daemon. The chain of the first node then bootstraps.
    chains: readyStep.chains.map((chain) => (chain[0]?.node === first.node ? [...chain, ...bootstrapCommands] : chain)),
    // Each chain starts as soon as its node runs, without waiting for the other nodes.
    asNodesStart: true,
  };
}

/**
 * Returns the step that captures the cluster certificate and the trust password, if the join preseed uses them. The
 * cluster stores only a hash of the password, so finishing an interrupted deployment sets a new one.
 */
function secretSteps(
  dialect: LxdDialect,
  first: LxdNode,
  { join }: LxdSettings,
  { clusterExists, hasJoiningNodes }: { readonly clusterExists: boolean; readonly hasJoiningNodes: boolean },
): readonly Step[] {
  const certificateCommands: readonly NodeCommand[] = usesPlaceholder(join, 'CERTIFICATE')
    ? [readCertificate(dialect, first.node)]
    : [];
  const passwordCommands: readonly NodeCommand[] =
    clusterExists && usesPlaceholder(join, 'PASSWORD')
      ? [
          makePassword(first.node),
          lxdClientCommand(dialect, first.node, 'config', 'set', 'core.trust_password', capturedTrustPassword),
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
 * Returns the steps that create a token, if the preseed uses one, and then join the node. LXD has no timeout for joins;
 * here a join that hangs is retried once.
 * @param first the existing member that the node contacts
 * @param undo the rollback commands; only given for a node that is added to a running lab
 */
export function lxdJoinSteps(
  dialect: LxdDialect,
  first: LxdNode,
  addresses: LxdNode,
  { join }: LxdSettings,
  undo?: readonly NodeCommand[],
): readonly Step[] {
  const { node } = addresses;
  // Null unless the lab has a separate network for clients.
  const separateApiAddress = apiAddress(addresses);
  const isAddedToRunningLab = undo !== undefined;
  // Incus refuses a join that lacks the setting `parent` (the host interface) of each network. Quorate adds these
  // settings only to its own preseed, and only when a running lab grows: a new cluster has only the networks of its
  // preseed.
  const needsParents = dialect.kind === 'incus' && isAddedToRunningLab && join === joinTemplate('token');
  const chain = [
    ...(needsParents ? [readNetworkParents(dialect, first.node)] : []),
    ...(separateApiAddress === null
      ? []
      : [setConfig(dialect, node, 'core.https_address', `${separateApiAddress}:8443`)]),
    preseedCommand(dialect, node, [
      ...fillJoinPreseed(join, addresses, first),
      ...(needsParents ? ['  ', capturedNetworkParents] : []),
    ]),
  ];
  return [
    ...(usesPlaceholder(join, 'TOKEN')
      ? [
          commandsStep(`add:${node}`, `Create a token for ${node}`, [[addMember(dialect, first.node, node)]], {
            explainFailure: createLxdErrorExplainer(dialect),
            prepareRetry: retryToken(dialect, first.node),
          }),
        ]
      : []),
    commandsStep(`join:${node}`, `Join ${node}`, [chain], {
      explainFailure: createLxdErrorExplainer(dialect),
      timeout: joinTimeoutMs,
      prepareRetry: retryJoin(dialect, first, addresses, join),
      retryGuard: joinRetryGuard(dialect, node),
      ...(undo === undefined ? {} : { undo }),
    }),
  ];
}

/**
 * Returns the step that resets nodes which are not members, because a join that hung or was interrupted leaves rows,
 * certificates and pools on them. Their containers are kept, so that no node is lost if this step is interrupted.
 * @param peer a member, or null if there is no cluster yet
 */
export function resetUnjoinedStep(dialect: LxdDialect, nodeAddresses: readonly LxdNode[], peer: string | null): Step {
  const names = nodeAddresses.map(({ node }) => node);
  return commandsStep(
    names.length === 1 ? `empty:${names[0]}` : 'empty',
    `Reset ${names.join(', ')}, which did not finish joining`,
    nodeAddresses.map((addresses) => [
      failIfNodeHasLocalData(dialect, addresses.node),
      ...(peer === null ? resetNode(dialect, addresses.node) : resetAfterFailedJoin(dialect, peer, addresses)),
    ]),
    {
      explainFailure: createLxdErrorExplainer(dialect),
      // If the run fails, start the daemons again without asking the user.
      undo: names.map((node) => on(node, 'sv', 'up', dialect.service)),
      undoAtOnce: true,
    },
  );
}

/**
 * Returns the nodes that are cluster members, according to the member list of any daemon. If there is no list, a node
 * counts as a member if it has a replica of the database, and every node that has run must respond.
 * @throws LabError 'source/silent' if such a node does not respond, because an existing cluster must not be formed
 *   again
 */
export function listLxdMemberNodes({ found, view }: CurrentLabState): ReadonlySet<string> {
  if (view === null) return new Set();
  const listedNames = withMembersNamedByNode(view)
    .members.filter(({ role }) => role !== 'PENDING')
    .map(({ name }) => name);
  if (listedNames.length > 0) return new Set(listedNames);
  const startedBefore = found.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node);
  const replicas = view.databases.find(({ id }) => id === 'dqlite')?.replicas ?? [];
  const unresponsiveNodes = startedBefore.filter(
    (name) => replicas.find(({ node }) => node === name)?.answers !== true,
  );
  if (unresponsiveNodes.length > 0) {
    throw new LabError(
      'source/silent',
      `${unresponsiveNodes.join(', ')} did not respond, so it is unknown whether there is a cluster.`,
      {
        fix: `Restart ${unresponsiveNodes.join(', ')}, then finish the lab.`,
      },
    );
  }
  // A replica of the kind 'none' means that the daemon has no cluster database.
  return new Set(replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node));
}

/**
 * Chooses the running member on which to run cluster commands, e.g. to create tokens. Prefers the leader, then any
 * member whose API responds. Returns null if no member is running.
 * @param excluded a node that must not be chosen
 */
export function choosePeerMember(
  { view, found }: CurrentLabState,
  members: ReadonlySet<string>,
  excluded?: string,
): string | null {
  const runningNodes = found.nodes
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

function findLeader(view: LabView): string | null {
  const database = view.databases.find(({ id }) => id === 'dqlite');
  return database === undefined ? null : getQuorum(database).leader;
}

/** Builds the command that generates a random trust password and captures it. */
const makePassword = (node: string): NodeCommand => ({
  ...on(node, 'cat', '/proc/sys/kernel/random/uuid'),
  capture: { name: capturedTrustPassword.captured, secret: true },
});

/**
 * Builds the command that captures the cluster certificate with every line break doubled, as LXD's documentation does,
 * so that it fits between YAML's double quotes. The documentation uses `server.crt`, but in 5.0 that is a different
 * certificate: `x509: certificate is valid for 127.0.0.1, ::1, not …`.
 */
const readCertificate = ({ folder }: LxdDialect, node: string): NodeCommand => ({
  ...on(node, 'sed', String.raw`:a;N;$!ba;s/\n/\n\n/g`, `${folder}/cluster.crt`),
  capture: { name: capturedClusterCertificate.captured, secret: false },
});
