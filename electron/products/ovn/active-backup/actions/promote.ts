import { LabError } from '../../../../../shared/errors.ts';
import { isCutFrom } from '../../../../../shared/model/replica.ts';
import { getReplicationStatus } from '../../../../../shared/verdict/activity.ts';
import { quoteRemedy } from '../../../../../shared/verdict/remedy.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { Step } from '../../../../core/steps/step.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, nodeCommand } from '../../../../core/recipes/commands.ts';
import { getActionConsent, forceParameter } from '../../../../core/recipes/losses.ts';
import { startWithSavedOptionsCommand, type ActiveBackupNode, type OvnDatabase } from '../commands.ts';
import { syncStatusCommands, describeUnsyncedBackup } from '../health-step.ts';
import { listActiveNodes, findOvnDatabaseView } from '../server-state.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import { requireRespondingServers, getSelectedDatabases, databaseParameter, getNodeWithAddresses } from './guards.ts';
import {
  predictActiveNodes,
  buildBackupCheckCommand,
  buildSaveRolesCommands,
  planNorthdMove,
  buildPromoteCommand,
  buildFollowCommands,
  getCurrentSources,
  stopNorthdStep,
} from './change.ts';
import { compareRowsStep, holdWritesStep, type DatabaseOnNode } from './keep-rows.ts';
import {
  listNodesBeyondCut,
  unreachableNodesSteps,
  refuseIsolatedCandidate,
} from '../../../../core/recipes/across-cuts.ts';

/**
 * The action `promote`: a manual failover or switchover to a backup. The active-backup recipe has no automatic
 * failover.
 */
export const promoteBackupAction = nodeAction({
  info: {
    id: 'promote',
    title: 'Promote NODE',
    help: 'Makes a backup the active server, and moves ovn-northd to it. All other running servers replicate from it, including the one that was active. Refused if one of them has writes that this backup lacks. An active server that hangs is killed. Servers beyond a partition are left as they are, so an active one there causes split brain.',
    group: 'Roles',
    whichNode: 'The backup to promote.',
    // The promotion demotes or kills an old active server that is in one of these states. The forecast of a split brain
    // uses this.
    promotes: { ends: ['responding', 'hung'] },
    parameters: [
      databaseParameter,
      {
        key: 'others',
        title: 'Let the others replicate from it',
        help: 'Otherwise they keep their source: an active server stays active, which causes split brain.',
        type: 'boolean',
        default: true,
      },
      forceParameter,
    ],
    loses:
      'If the active server is down, hangs or is beyond a partition, the writes that it had not yet replicated. They stay on its node, but clients no longer see them.',
  },
  plan,
});

/**
 * Plans the promotion of `node`. Each node has one server for each database, and a backup's *source* is the server from
 * which it replicates. The steps are:
 * 1. Check that `node` has every write of the other servers.
 * 2. Stop northd, and kill the active servers that hang.
 * 3. Make the responding active servers read-only, and check their writes again.
 * 4. Make `node` active. From here on, the run cannot be rolled back.
 * 5. *Repoint* the other servers, i.e. make `node` their source, and start northd.
 * Servers beyond a partition are not changed. With the setting `others=false`, no other server is changed.
 */
function plan(request: NodeActionRequest): readonly Step[] {
  const { node } = request;
  const selectedDatabases = getSelectedDatabases(request);
  const view = requireRespondingServers(request, node, selectedDatabases);
  const promotedDatabases = selectedDatabases.filter(
    (database) => findReplica(findOvnDatabaseView(view, database), node)?.leads !== true,
  );
  const [firstDatabase] = promotedDatabases;
  if (firstDatabase === undefined) {
    const titles = formatList(selectedDatabases.map(({ short }) => short));
    throw new LabError('input/invalid', `${node} is already active for ${titles}.`, {
      field: 'node',
      fix: 'If a backup does not follow it, change its source. If northd does not run, start it.',
    });
  }
  const promotedNode = getNodeWithAddresses(request, node);
  const repointsOthers = request.settings['others'] === true;
  // Refuse a node that is alone on its side of a partition, since no other server could follow it.
  if (repointsOthers)
    for (const database of promotedDatabases)
      refuseIsolatedCandidate(view.name, findOvnDatabaseView(view, database), node);
  const { serversToRepoint, serversToCompare, hungServers, partitionedServerNodes, partitionedActiveNodes } =
    repointsOthers ? classifyOtherServers(view, node, promotedDatabases) : noOtherServers;
  refuseDisconnectedCandidate(view, { node, database: firstDatabase }, serversToRepoint);
  // Null if some database would not have exactly one active node. northd is then left where it is.
  const activeAfterPromotion = predictActiveNodes(request, view, promotedDatabases, promotedNode);
  const northdMove =
    activeAfterPromotion === null ? null : planNorthdMove(view, activeAfterPromotion.nb, activeAfterPromotion.sb);
  const promotion: Promotion = { request, view, promotedNode, activeAfterPromotion };
  const activeServersToRepoint = serversToRepoint.filter((server) => findServerReplica(view, server)?.leads === true);
  // Whether the user accepts losing writes (Force), and the command with which a refusal suggests that.
  const consent = getActionConsent(
    'promote',
    request,
    selectedDatabases.length === 1 ? { database: firstDatabase.id } : {},
  );
  return [
    ...unreachableNodesSteps(node, partitionedServerNodes, partitionedActiveNodes),
    ...(serversToCompare.length === 0 ? [] : [compareRowsStep('compare', view, serversToCompare, node, consent)]),
    ...stopNorthdStep(northdMove?.nodesToStop ?? []),
    ...fenceSteps(hungServers),
    ...(activeServersToRepoint.length === 0
      ? []
      : [
          holdWritesStep(activeServersToRepoint),
          compareRowsStep('compare-again', view, activeServersToRepoint, node, consent),
        ]),
    commandsStep(
      'promote',
      `Make ${node} active`,
      [
        [
          ...promotedDatabases.map((database) => buildPromoteCommand(node, database)),
          ...buildSaveNewRolesCommands(promotion, node, promotedDatabases, /* newSource */ null),
        ],
      ],
      // If this step fails, the earlier steps are only rolled back if `node` is still a backup.
      { irreversible: { noEffectCheck: buildBackupCheckCommand(node, firstDatabase), defersCancellation: true } },
    ),
    repointStep(promotion, serversToRepoint),
    ...(northdMove === null
      ? []
      : [commandsStep('start-northd', `Start northd on ${activeAfterPromotion?.nb.node}`, [northdMove.startCommands])]),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} is active and the others have all its rows`,
      node,
      timeout: 30_000,
      unmet: (latestView: LabView) =>
        describeUnfinishedPromotion(latestView, node, promotedDatabases, serversToRepoint),
      describeResult: (latestView: LabView) =>
        describeOutcome(latestView, node, promotedDatabases, partitionedActiveNodes),
      exportedCommands: [
        ...syncStatusCommands(node),
        ...listDistinctNodes(serversToRepoint).flatMap(syncStatusCommands),
      ],
    } as const,
  ].filter(hasWork);
}

/** False for a step without commands, such as repointing when there is no server to repoint. */
const hasWork = (step: Step): boolean => step.kind !== 'commands' || step.chains.length > 0;

/** The servers on other nodes, by what the promotion does with them. */
interface OtherServers {
  /** The responding servers on the promoted node's side of any partition. */
  readonly serversToRepoint: readonly DatabaseOnNode[];
  /** The servers whose writes the promoted node must have. */
  readonly serversToCompare: readonly DatabaseOnNode[];
  /** The active servers on that side that hang. They are killed. */
  readonly hungServers: readonly DatabaseOnNode[];
  /** The nodes beyond a partition whose servers respond. They are left as they are. */
  readonly partitionedServerNodes: readonly string[];
  /** Those of these nodes that have an active server, so that the promotion causes split brain. */
  readonly partitionedActiveNodes: readonly string[];
}

const noOtherServers: OtherServers = {
  serversToRepoint: [],
  serversToCompare: [],
  hungServers: [],
  partitionedServerNodes: [],
  partitionedActiveNodes: [],
};

/**
 * Decides what the promotion of `node` does with each other server. A node is *beyond a partition* if cut links keep an
 * administrator on `node` from logging in to it. Quorate can still read its servers, but does not change them.
 */
function classifyOtherServers(view: LabView, node: string, promotedDatabases: readonly OvnDatabase[]): OtherServers {
  const nodesBeyondPartition = listNodesBeyondCut(view, node);
  const isOnThisSide = (server: DatabaseOnNode) => !nodesBeyondPartition.includes(server.node);
  const respondingServers = listRespondingServers(view, node, promotedDatabases);
  const serversToRepoint = respondingServers.filter(isOnThisSide);
  const partitionedServers = respondingServers.filter((server) => !isOnThisSide(server));
  // Repointing a server replaces its rows, so it is compared first. A partitioned backup that has also lost its source
  // is compared too, because it may be the better candidate.
  const serversToCompare = [...serversToRepoint, ...partitionedServers.filter((server) => hasLostSource(view, server))];
  const hungServers = listHungServers(view, promotedDatabases).filter(isOnThisSide);
  const partitionedServerNodes = listDistinctNodes(partitionedServers);
  const partitionedActiveNodes = partitionedServerNodes.filter((name) =>
    promotedDatabases.some((database) => listActiveNodes(view, database).includes(name)),
  );
  return { serversToRepoint, serversToCompare, hungServers, partitionedServerNodes, partitionedActiveNodes };
}

/**
 * Refuses to promote a node that `quorate cut` has disconnected from its networks, unless all servers that would follow
 * it are disconnected too.
 */
function refuseDisconnectedCandidate(
  view: LabView,
  candidate: DatabaseOnNode,
  serversToRepoint: readonly DatabaseOnNode[],
): void {
  const { node } = candidate;
  const isDisconnected = (server: DatabaseOnNode) => findServerReplica(view, server)?.cut === true;
  if (isDisconnected(candidate) && !serversToRepoint.every(isDisconnected))
    throw new LabError('input/invalid', `${node} is disconnected, so neither clients nor backups would reach it.`, {
      field: 'node',
      fix: `Reconnect ${node} first.`,
    });
}

/** The facts from which the commands of a promotion are built. */
interface Promotion {
  readonly request: NodeActionRequest;
  readonly view: LabView;
  readonly promotedNode: ActiveBackupNode;
  /** The active nodes of the Northbound (`nb`) and Southbound (`sb`) afterwards. Null unless each has exactly one. */
  readonly activeAfterPromotion: ReturnType<typeof predictActiveNodes>;
}

/** Returns the step that makes the promoted node the source of these servers, now and at their next start. */
function repointStep(promotion: Promotion, serversToRepoint: readonly DatabaseOnNode[]): Step {
  const { request, view, promotedNode } = promotion;
  const nodesToRepoint = listDistinctNodes(serversToRepoint);
  return commandsStep(
    'follow',
    `Let ${formatList(nodesToRepoint)} replicate from ${request.node}`,
    nodesToRepoint.map((followerNode) => {
      // A stopped server is not among these. It was not compared, so it keeps its saved role, and with it its rows.
      const databases = serversToRepoint
        .filter((server) => server.node === followerNode)
        .map(({ database }) => database);
      return [
        ...databases.flatMap((database) => buildFollowCommands(view, followerNode, database, promotedNode)),
        ...buildSaveNewRolesCommands(promotion, followerNode, databases, promotedNode),
      ];
    }),
  );
}

/**
 * Builds the commands that save a node's roles for its next start. Its servers of `databases` get `newSource`, and its
 * other server keeps its source. northd is only started on the node with the active Northbound.
 * @param newSource null makes these servers active
 */
function buildSaveNewRolesCommands(
  { request, view, activeAfterPromotion }: Promotion,
  node: string,
  databases: readonly OvnDatabase[],
  newSource: ActiveBackupNode | null,
): ReturnType<typeof buildSaveRolesCommands> {
  const currentSources = getCurrentSources(request, view, node);
  const sources = { ...currentSources, ...Object.fromEntries(databases.map(({ id }) => [id, newSource])) };
  const hostsNorthd = activeAfterPromotion !== null && activeAfterPromotion.nb.node === node;
  return buildSaveRolesCommands(view, node, sources, hostsNorthd ? activeAfterPromotion : null);
}

const findServerReplica = (view: LabView, { node, database }: DatabaseOnNode) =>
  findReplica(findOvnDatabaseView(view, database), node);

const listDistinctNodes = (servers: readonly DatabaseOnNode[]): string[] => [
  ...new Set(servers.map(({ node }) => node)),
];

/**
 * Lists the servers of all other nodes that respond and report their role. Quorate reaches them through the engine, so
 * they include those that a partition or `quorate cut` separates from `node`.
 */
function listRespondingServers(
  view: LabView,
  node: string,
  promotedDatabases: readonly OvnDatabase[],
): readonly DatabaseOnNode[] {
  return view.nodes
    .flatMap(({ name }) => (name === node ? [] : promotedDatabases.map((database) => ({ node: name, database }))))
    .filter((server) => {
      const replica = findServerReplica(view, server);
      return replica?.answers === true && replica.leads !== null;
    });
}

/** Whether this server is a backup that is out of sync with its source. */
function hasLostSource(view: LabView, { node, database }: DatabaseOnNode): boolean {
  const databaseView = findOvnDatabaseView(view, database);
  const replica = findReplica(databaseView, node);
  return (
    databaseView !== undefined &&
    replica !== undefined &&
    getReplicationStatus(replica, databaseView)?.state === 'outOfSync'
  );
}

/**
 * Returns null once `node` is active and the repointed servers have its rows, otherwise what is missing. Servers that
 * cannot reach `node` are not waited for.
 */
function describeUnfinishedPromotion(
  view: LabView,
  node: string,
  promotedDatabases: readonly OvnDatabase[],
  repointedServers: readonly DatabaseOnNode[],
): string | null {
  for (const { id, short } of promotedDatabases) {
    const database = view.databases.find((candidate) => candidate.id === id);
    if (database === undefined) return `${short} is not observed yet`;
    const activeNodes = getQuorum(database).leaders;
    if (!activeNodes.includes(node)) return `${short} on ${node} is not active yet`;
    for (const { node: followerNode } of repointedServers.filter((server) => server.database.id === id)) {
      const replica = database.replicas.find((candidate) => candidate.node === followerNode);
      if (replica?.cut === true || isCutFrom(replica, node)) continue;
      const missing = describeUnsyncedBackup(database, followerNode);
      if (missing !== null) return `${short} on ${followerNode}: ${missing}`;
    }
  }
  return null;
}

/** Describes the outcome of the promotion. It warns that an unresponsive server will return in its old role. */
function describeOutcome(
  view: LabView,
  node: string,
  promotedDatabases: readonly OvnDatabase[],
  partitionedActiveNodes: readonly string[],
): string {
  const otherNodes = view.nodes.map(({ name }) => name).filter((name) => name !== node);
  const unresponsiveNodes = otherNodes.filter((name) =>
    promotedDatabases.some((database) => {
      const replica = findReplica(findOvnDatabaseView(view, database), name);
      return replica !== undefined && !replica.answers;
    }),
  );
  const splitDatabases = promotedDatabases
    .filter((database) => listActiveNodes(view, database).length > 1)
    .map(({ short }) => short);
  const beyondCutCount = partitionedActiveNodes.length;
  if (beyondCutCount > 0)
    return `${node} is active. ${formatList(partitionedActiveNodes)} ${plural(beyondCutCount, 'is', 'are')} beyond the cut and still active, which is split brain: what ${plural(beyondCutCount, 'it acknowledges', 'they acknowledge')} never reaches ${node}. After ${quoteRemedy(view.name, { do: 'heal' })}, choose whose rows to keep.`;
  if (splitDatabases.length > 0)
    return `${formatList(splitDatabases)} ${plural(splitDatabases.length, 'is', 'are')} split: another server is still active.`;
  return unresponsiveNodes.length === 0
    ? `${node} is active.`
    : `${node} is active. ${formatList(unresponsiveNodes)} did not respond: if a server there was active, it comes back active, which is a split.`;
}

/**
 * Lists the active servers that do not respond although their node runs. They would accept writes again if they
 * resumed.
 */
function listHungServers(view: LabView, promotedDatabases: readonly OvnDatabase[]): readonly DatabaseOnNode[] {
  const isRunning = (node: string) => view.nodes.some(({ name, state }) => name === node && state === 'running');
  return promotedDatabases.flatMap((database) => {
    const { replicas = [] } = findOvnDatabaseView(view, database) ?? {};
    // The role of a server that hung before the initial poll is unknown (`leads` is null). Such a server counts as
    // active if no server is known to be active, and a backup still names it as its source.
    const isPresumedActive = (node: string) =>
      listActiveNodes(view, database).length === 0 && replicas.some(({ sync }) => sync?.node === node);
    return replicas
      .filter(({ node, kind, answers }) => kind === 'unknown' && !answers && isRunning(node))
      .filter(({ node, leads }) => leads ?? isPresumedActive(node))
      .map(({ node }) => ({ node, database }));
  });
}

/**
 * Returns a step that kills these servers, and starts them again if the action fails. Their files keep every write that
 * they have acknowledged.
 */
function fenceSteps(hungServers: readonly DatabaseOnNode[]): readonly Step[] {
  const nodes = listDistinctNodes(hungServers);
  if (nodes.length === 0) return [];
  return [
    commandsStep(
      'fence',
      `Kill the active server on ${formatList(nodes)}, which does not respond`,
      hungServers.map(({ node, database }) => [
        nodeCommand(node, 'pkill', '-KILL', '-F', `/var/run/ovn/ovn${database.id}_db.pid`),
      ]),
      { undo: nodes.map(startWithSavedOptionsCommand), undoesWithoutAsking: true, isUndoFailureHarmless: () => false },
    ),
  ];
}
