import { LabError } from '../../../../shared/errors.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { NodeCommand, Step } from '../../../core/steps/step.ts';
import {
  imageAndNetworkSteps,
  nodesStep,
  listNodesToDeploy,
  type NodeKind,
} from '../../../core/recipes/lab-objects.ts';
import type { LabContext, CurrentLabState } from '../../../core/recipes/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import {
  activeBackupDatabases,
  backUpDatabaseFile,
  saveOptions,
  createDemoSwitch,
  activeBackupNetworks,
  northdOptions,
  serverOptions,
  startNorthd,
  startServers,
  type OvnDatabase,
  type ActiveBackupNode,
  type ReplicationSources,
} from './commands.ts';
import { activeBackupHealthStep } from './health-step.ts';
import { listActiveNodes, findOvnDatabaseView, getActiveBackupNodes as placesOf } from './server-state.ts';

/** Declares the container of an active-backup node, which needs no privileges. */
export const activeBackupNodeKind = (image: string): NodeKind => ({
  image,
  networks: activeBackupNetworks,
  needs: [],
  pids: 256,
});

/** The active node of each database. */
export type ActiveNodeByDatabase = Readonly<Record<'nb' | 'sb', ActiveBackupNode>>;

/**
 * Plans the deploy of an active-backup lab, or the completion of an interrupted one. Each database has one active
 * server, and backups that replicate from it (their source). The plan chooses the active nodes, creates the nodes,
 * starts their servers in these roles, starts northd beside the active Northbound, and waits until the backups are in
 * sync. Nodes whose servers respond are not changed.
 */
export function planActiveBackupDeploy(lab: LabContext): readonly Step[] {
  const { request, subnets, image } = lab;
  const labNodes = placesOf(listNodesToDeploy(request, lab.found), subnets);
  const activeNodes = chooseActiveNodes(labNodes, lab);
  const unstartedNodes = labNodes.filter((labNode) => needsServerStart(labNode, lab));
  const hasNorthd = isNorthdRunning(lab, activeNodes.nb);
  const chains = unstartedNodes.map((labNode) => [
    ...backUpStoppedServers(labNode, activeNodes, lab),
    ...buildServerStartChain(labNode, activeNodes),
    ...(labNode === activeNodes.nb ? northdChain(activeNodes, labNodes, request.settings['demo'] === true) : []),
    ...(isActiveForBoth(labNode, activeNodes) ? [saveNodeOptions(labNode, activeNodes)] : []),
  ]);
  // If the servers of the active node already run, northd may still be missing. The demo is not created in that case.
  const northdOnlyChains =
    unstartedNodes.includes(activeNodes.nb) || hasNorthd
      ? []
      : [northdChain(activeNodes, labNodes, /* createsDemo */ false)];
  return [
    ...imageAndNetworkSteps(request, subnets, 'ovn-active-backup', activeBackupNodeKind(image)),
    // The last argument is the node that starts before the others.
    nodesStep(request, labNodes, activeBackupNodeKind(image), activeNodes.nb.node),
    commandsStep(
      'form',
      `Start the servers with ${activeNodes.nb.node} as the active one`,
      [...chains, ...northdOnlyChains],
      {
        asNodesStart: true,
      },
    ),
    activeBackupHealthStep(labNodes),
  ];
}

/**
 * Returns the commands that start one node's servers in their roles and save these roles for the node's next start. A
 * backup first waits for its source. For a node that is active for both databases, the caller saves the options later,
 * once northd runs.
 */
export function buildServerStartChain(
  labNode: ActiveBackupNode,
  activeNodes: ActiveNodeByDatabase,
): readonly NodeCommand[] {
  const sources = getSources(labNode, activeNodes);
  const waits = activeBackupDatabases.flatMap(({ id, port }) => {
    const source = sources[id];
    return source === null ? [] : [on(labNode.node, 'await-server', source.address.mgmt, String(port))];
  });
  const start = startServers(labNode.node, sources);
  const hasNoBackupServer = waits.length === 0;
  // A backup waits for its source before it starts. If it connected too early, it would not retry until a second later.
  // Only the port of the last database is awaited.
  return hasNoBackupServer ? [start] : [saveNodeOptions(labNode, activeNodes), ...waits.slice(-1), start];
}

/**
 * Returns the commands that back up the files of a node's stopped servers. Such a server may have been active, and
 * discards its rows when it starts as a backup.
 */
function backUpStoppedServers(
  labNode: ActiveBackupNode,
  activeNodes: ActiveNodeByDatabase,
  { view }: CurrentLabState,
): readonly NodeCommand[] {
  return activeBackupDatabases
    .filter(
      (database) =>
        activeNodes[database.id] !== labNode &&
        findReplica(findOvnDatabaseView(view, database), labNode.node)?.kind === 'stopped',
    )
    .map((database) => backUpDatabaseFile(labNode.node, database));
}

/** Whether both servers of the node are active. */
const isActiveForBoth = (labNode: ActiveBackupNode, activeNodes: ActiveNodeByDatabase) =>
  Object.values(getSources(labNode, activeNodes)).every((one) => one === null);

/** Returns the node from which each server of this node replicates, or null for a server that is active. */
function getSources(labNode: ActiveBackupNode, activeNodes: ActiveNodeByDatabase): ReplicationSources {
  const source = ({ id }: OvnDatabase) => (activeNodes[id].node === labNode.node ? null : activeNodes[id]);
  const [nb, sb] = activeBackupDatabases.map(source);
  return { nb: nb ?? null, sb: sb ?? null };
}

/**
 * Builds the command that saves a node's `ovn-ctl` options for its next start. On the node with the active Northbound,
 * the options include those for northd.
 */
export function saveNodeOptions(labNode: ActiveBackupNode, activeNodes: ActiveNodeByDatabase): NodeCommand {
  const northd = labNode.node === activeNodes.nb.node ? northdOptions(activeNodes.nb, activeNodes.sb) : [];
  return saveOptions(labNode.node, [...serverOptions(getSources(labNode, activeNodes)), ...northd]);
}

/**
 * Returns the commands that start northd on the node with the active Northbound, and optionally create the demo switch.
 */
function northdChain(
  activeNodes: ActiveNodeByDatabase,
  labNodes: readonly ActiveBackupNode[],
  createsDemo: boolean,
): readonly NodeCommand[] {
  const { node } = activeNodes.nb;
  return [
    startNorthd(node, activeNodes.nb, activeNodes.sb),
    ...(createsDemo ? [createDemoSwitch(node, labNodes)] : []),
  ];
}

/**
 * Chooses the active node of each database. In order of preference:
 * 1. the node that is already active;
 * 2. the only node with a stopped server, if all backups replicate from it;
 * 3. the first node, if no server has rows yet.
 * @throws LabError 'input/invalid' if the user must first decide which rows to keep: in a split brain, or if servers
 *   have rows and neither 1 nor 2 applies
 */
function chooseActiveNodes(labNodes: readonly ActiveBackupNode[], { view }: CurrentLabState): ActiveNodeByDatabase {
  const [firstNode] = labNodes;
  if (firstNode === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const chooseActiveNode = (database: OvnDatabase) => {
    const [activeNode, secondActiveNode] = listActiveNodes(view, database);
    if (secondActiveNode !== undefined) {
      throw new LabError('input/invalid', `${database.short} is split.`, {
        field: 'lab',
        fix: 'Repair the split first.',
      });
    }
    const replicas = labNodes.flatMap(
      (labNode) => findReplica(findOvnDatabaseView(view, database), labNode.node) ?? [],
    );
    const replicasWithRows = replicas.filter(({ kind }) => kind === 'stopped' || kind === 'standby');
    const stoppedNodes = replicasWithRows.filter(({ kind }) => kind === 'stopped').map((one) => one.node);
    const [stoppedNode, secondStoppedNode] = stoppedNodes;
    // Without an active server, the choice is only safe if one server is stopped and all backups replicate from it. Any
    // other choice would empty the server that has the rows, by making it a backup.
    const isUnambiguous =
      secondStoppedNode === undefined &&
      replicasWithRows.every((one) => (one.kind === 'stopped' ? one.node : one.sync?.node) === stoppedNode);
    const canUseStoppedNode = stoppedNode !== undefined && isUnambiguous;
    if (activeNode === undefined && replicasWithRows.length > 0 && !canUseStoppedNode) {
      const where = stoppedNodes.length === 0 ? '' : `: stopped on ${formatList(stoppedNodes)}`;
      throw new LabError('input/invalid', `${database.short} has no active copy${where}.`, {
        field: 'lab',
        fix: 'Start or promote the servers of the node whose rows you want to keep, then finish the lab.',
      });
    }
    return labNodes.find((labNode) => labNode.node === (activeNode ?? stoppedNode)) ?? firstNode;
  };
  const [nb = firstNode, sb = firstNode] = activeBackupDatabases.map(chooseActiveNode);
  return { nb, sb };
}

/**
 * Whether the servers of a node must still be started.
 * @throws LabError 'source/silent' if a server may be running but does not respond, because it must not be set up again
 */
function needsServerStart({ node }: ActiveBackupNode, { found, view }: CurrentLabState): boolean {
  const hasEverRun = found.nodes.some((one) => one.node === node && one.state !== 'created');
  if (!hasEverRun || view === null) return true;
  return activeBackupDatabases.some((database) => {
    const replica = findReplica(findOvnDatabaseView(view, database), node);
    // `none`: the node responds but has no replica. `stopped`: the node runs, but its server does not.
    if (replica?.kind === 'none' || replica?.kind === 'stopped') return true;
    if (replica?.answers === true) return false;
    throw new LabError('source/silent', `It is unknown whether the servers of ${node} run.`, {
      fix: `Restart ${node}, then finish the lab.`,
    });
  });
}

function isNorthdRunning({ view }: CurrentLabState, { node }: ActiveBackupNode): boolean {
  return view?.nodes.some(({ name, services }) => name === node && services.includes('northd')) === true;
}
