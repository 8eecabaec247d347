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
import { commandsStep, nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import {
  activeBackupDatabases,
  backUpDatabaseFileCommand,
  createDemoSwitchCommand,
  activeBackupNetworks,
  northdOptions,
  sourceOptions,
  serverUnits,
  startNorthdCommand,
  startWithSavedOptionsCommand,
  type OvnDatabase,
  type ActiveBackupNode,
  type ReplicationSources,
  ovnCentralOptionsFile,
  northdPidFile,
} from './commands.ts';
import { createOptionsFileCommand, saveRoleOptionsCommand } from './saved-options.ts';
import { activeBackupHealthStep } from './health-step.ts';
import { listActiveNodes, findOvnDatabaseView, getActiveBackupNodes } from './server-state.ts';
import { hasOlderImage, type KnownNodes } from '../../../core/recipes/service-commands.ts';
import { ovnServices } from '../services.ts';
import { bootstrapOf, guided, joinOf, onlyByProbe } from '../../../core/steps/guide.ts';
import { shellProbe, shouldFormCluster } from '../../../core/recipes/by-hand.ts';
import { createNoResponseError } from '../../../core/recipes/no-response.ts';

/** Declares the container of an active-backup node. */
export const activeBackupNodeKind = (image: string): NodeKind => ({
  image,
  networks: activeBackupNetworks,
  needs: ['root'],
  maxProcesses: 256,
});

/** The active node of each database. */
export type ActiveNodeByDatabase = Readonly<Record<'nb' | 'sb', ActiveBackupNode>>;

/**
 * Plans the deploy of an active-backup lab, or the completion of an interrupted one. Each node runs two servers, one
 * for the Northbound (`nb`) and one for the Southbound (`sb`). Each database has one active server, which is the
 * *source* from which its backups replicate. The plan creates the nodes, starts their servers in these roles, starts
 * northd beside the active Northbound, and waits until the backups are in sync. Nodes whose servers respond are not
 * changed.
 */
export function planActiveBackupDeploy(lab: LabContext): readonly Step[] {
  const { request, subnets, image } = lab;
  const labNodes = getActiveBackupNodes(listNodesToDeploy(lab), subnets, lab.view);
  const buildInfrastructureSteps = (nodeToStartFirst?: string) => [
    ...imageAndNetworkSteps(request, subnets, 'ovn-active-backup', activeBackupNodeKind(image)),
    nodesStep(request, labNodes, activeBackupNodeKind(image), nodeToStartFirst),
  ];
  if (!shouldFormCluster(request)) return buildInfrastructureSteps();
  const activeNodes = chooseActiveNodes(labNodes, lab);
  const unstartedNodes = labNodes.filter((labNode) => needsServerStart(labNode, lab));
  const hasNorthd = isNorthdRunning(lab, activeNodes.nb);
  const startChains = unstartedNodes.map((labNode) => [
    ...saveFilesOfStoppedServers(labNode, activeNodes, lab),
    ...buildServerStartChain(lab.resources.nodes, labNode, activeNodes),
    ...(labNode === activeNodes.nb && request.settings['demo'] === true
      ? [createDemoSwitchCommand(labNode.node, labNodes)]
      : []),
  ]);
  // If the servers of the active node already run, northd may still be missing. The demo is not created in that case.
  const northdOnlyChains =
    unstartedNodes.includes(activeNodes.nb) || hasNorthd
      ? []
      : [[startNorthdCommand(activeNodes.nb.node, activeNodes.nb, activeNodes.sb)]];
  return [
    ...buildInfrastructureSteps(activeNodes.nb.node),
    commandsStep(
      'form',
      `Start the servers with ${activeNodes.nb.node} as the active one`,
      [...startChains, ...northdOnlyChains],
      {
        runsAsEachNodeStarts: true,
      },
    ),
    activeBackupHealthStep(labNodes),
  ];
}

/**
 * Returns the commands that save a node's options, and start its servers in these roles, now and with the node. Beside
 * the active Northbound, they also start northd.
 */
export function buildServerStartChain(
  nodes: KnownNodes,
  labNode: ActiveBackupNode,
  activeNodes: ActiveNodeByDatabase,
): readonly NodeCommand[] {
  const { node } = labNode;
  const sources = getSources(labNode, activeNodes);
  const hostsNorthd = node === activeNodes.nb.node;
  const awaitSourceCommands = activeBackupDatabases.flatMap(({ id, port }) => {
    const source = sources[id];
    return source === null
      ? []
      : [
          withOwnTimeout(
            nodeCommand(node, 'await-server', source.addressByRole.mgmt, String(source.ports?.[id] ?? port)),
          ),
        ];
  });
  const roleOptions = [
    ...sourceOptions(sources),
    ...(hostsNorthd ? northdOptions(activeNodes.nb, activeNodes.sb) : []),
  ];
  const isNewLab = nodes.length === 0;
  const units = [...serverUnits, ...(hostsNorthd ? [ovnServices.northd.unit] : [])];
  const ownOf = hostsNorthd ? bootstrapOf : joinOf;
  const optionsGuide = {
    ...ownOf(node, 'options'),
    title: hostsNorthd ? `Make ${node} the active server` : `Make ${node} a backup`,
    explanation: hostsNorthd
      ? 'A server without a source is active. These options let it listen for clients and backups.'
      : `These options name ${activeNodes.nb.node} as the source from which both servers replicate.`,
    probe: nodeCommand(
      node,
      'grep',
      '-q',
      hostsNorthd ? '^[^#]*create-insecure-remote' : '^[^#]*sync-from-addr',
      ovnCentralOptionsFile,
    ),
  };
  const startGuide = {
    ...ownOf(node, 'servers'),
    title: `Start the servers of ${node}`,
    explanation: hostsNorthd
      ? 'ovn-ctl creates both databases, and serves them.'
      : 'Each backup copies all rows, then follows every change. It accepts no writes.',
    probe: shellProbe(
      node,
      activeBackupDatabases.map(({ id }) => `pgrep -F /var/run/ovn/ovn${id}_db.pid`).join(' && '),
    ),
  };
  const northdGuide = {
    ...ownOf(node, 'northd'),
    title: 'Start ovn-northd',
    explanation: 'It translates the Northbound into the Southbound, so it runs beside the active servers.',
    probe: nodeCommand(node, 'pgrep', '-F', northdPidFile),
    isDone: onlyByProbe,
  };
  return [
    ...guided(optionsGuide, [
      isNewLab ? createOptionsFileCommand(node, roleOptions) : saveRoleOptionsCommand(node, roleOptions, labNode.ports),
    ]),
    ...guided(startGuide, [
      ...(hasOlderImage(nodes, node) ? [] : [nodeCommand(node, 'systemctl', 'enable', ...units)]),
      // A backup waits for its source, because after connecting too early it would take a second to retry. If both
      // servers are backups, only the last one's source is awaited.
      ...awaitSourceCommands.slice(-1),
      // `enable --now` would run ovn-ctl once for each unit, which takes half as long again.
      startWithSavedOptionsCommand(node),
    ]),
    ...(hostsNorthd ? guided(northdGuide, [startNorthdCommand(node, activeNodes.nb, activeNodes.sb)]) : []),
  ];
}

/**
 * Returns the commands that save the database files of the node's stopped servers that will become backups. Such a
 * server may have been active, and discards its rows when it starts as a backup.
 */
function saveFilesOfStoppedServers(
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
    .map((database) => backUpDatabaseFileCommand(labNode.node, database));
}

/** Returns the node from which each server of this node replicates, or null for a server that is active. */
function getSources(labNode: ActiveBackupNode, activeNodes: ActiveNodeByDatabase): ReplicationSources {
  const getSource = ({ id }: OvnDatabase) => (activeNodes[id].node === labNode.node ? null : activeNodes[id]);
  const [nb, sb] = activeBackupDatabases.map(getSource);
  return { nb: nb ?? null, sb: sb ?? null };
}

/**
 * Chooses the active node of each database. In order of preference:
 * 1. the node that is already active;
 * 2. the only node with a stopped server, if all backups replicate from it;
 * 3. the first node, if no server has rows yet.
 * @throws LabError 'input/invalid' if the user must first decide which rows to keep: in a split brain, or if servers
 *   have rows and neither 1 nor 2 applies
 */
function chooseActiveNodes(labNodes: readonly ActiveBackupNode[], lab: CurrentLabState): ActiveNodeByDatabase {
  const [firstNode] = labNodes;
  if (firstNode === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const [nb = firstNode, sb = firstNode] = activeBackupDatabases.map((database) => {
    const nodeToKeep = findNodeWithRowsToKeep(database, labNodes, lab);
    return labNodes.find(({ node }) => node === nodeToKeep) ?? firstNode;
  });
  return { nb, sb };
}

/**
 * Returns the node that has to be active so that a database keeps its rows, or undefined if no server has rows yet. It
 * throws rather than guesses, because a server that starts as a backup discards its rows.
 */
function findNodeWithRowsToKeep(
  database: OvnDatabase,
  labNodes: readonly ActiveBackupNode[],
  { view }: CurrentLabState,
): string | undefined {
  const [activeNode, secondActiveNode] = listActiveNodes(view, database);
  if (secondActiveNode !== undefined) {
    throw new LabError('input/invalid', `${database.short} is split.`, {
      field: 'lab',
      fix: 'Repair the split first.',
    });
  }
  if (activeNode !== undefined) return activeNode;
  const replicas = labNodes.flatMap((labNode) => findReplica(findOvnDatabaseView(view, database), labNode.node) ?? []);
  const stoppedNodes = replicas.filter(({ kind }) => kind === 'stopped').map(({ node }) => node);
  const backups = replicas.filter(({ kind }) => kind === 'standby');
  if (stoppedNodes.length === 0 && backups.length === 0) return undefined;
  // `sync.node` is a backup's source. If all backups point at the only stopped server, that one was the active server.
  const [stoppedNode] = stoppedNodes;
  if (stoppedNodes.length === 1 && backups.every(({ sync }) => sync?.node === stoppedNode)) return stoppedNode;
  const stoppedClause = stoppedNodes.length === 0 ? '' : `: stopped on ${formatList(stoppedNodes)}`;
  throw new LabError('input/invalid', `${database.short} has no active copy${stoppedClause}.`, {
    field: 'lab',
    fix: 'Start or promote the servers of the node whose rows you want to keep, then finish the lab.',
  });
}

/**
 * Whether the servers of a node must still be started.
 * @throws LabError 'source/silent' if a server may be running but does not respond, because it must not be set up again
 */
function needsServerStart({ node }: ActiveBackupNode, { resources, view }: CurrentLabState): boolean {
  const hasEverRun = resources.nodes.some((foundNode) => foundNode.node === node && foundNode.state !== 'created');
  if (!hasEverRun || view === null) return true;
  return activeBackupDatabases.some((database) => {
    const replica = findReplica(findOvnDatabaseView(view, database), node);
    // `none`: the node responds but has no replica. `stopped`: the node runs, but its server does not.
    if (replica?.kind === 'none' || replica?.kind === 'stopped') return true;
    if (replica?.answers === true) return false;
    throw createNoResponseError(view, [node], 'whether its servers run');
  });
}

function isNorthdRunning({ view }: CurrentLabState, { node }: ActiveBackupNode): boolean {
  return view?.nodes.some(({ name, services }) => name === node && services.includes('northd')) === true;
}
