import type { LabView } from '../../../../../shared/model/lab.ts';
import type { NodeCommand, Step } from '../../../../core/steps/step.ts';
import type { ActionRequest } from '../../../../core/recipes/lab.ts';
import { commandsStep, nodeCommand } from '../../../../core/recipes/commands.ts';
import {
  ovsdbServerCommand,
  awaitNodeStartCommand,
  byAddress,
  getControlSocket,
  setNorthdAutostartCommands,
  northdOptions,
  ovnCentralOptionsFile,
  ovnCtl,
  formatOvsdbRemote,
  sourceOptions,
  syncFromOptions,
  startNorthdCommand,
  stopNorthdCommand,
  activeBackupDatabases,
  type OvnDatabase,
  type ActiveBackupNode,
  type ReplicationSources,
} from '../commands.ts';
import { listActiveNodes, findOvnDatabaseView } from '../server-state.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import { getNodeWithAddresses } from './guards.ts';
import { listNodesBeyondCut } from '../../../../core/recipes/across-cuts.ts';
import { getServerAccess } from '../server-ports.ts';
import { saveRoleOptionsCommand } from '../saved-options.ts';

/**
 * Builds the command that makes a server stop replicating and accept writes. The server also forgets its source for the
 * next start (ovn-ctl(8)).
 */
export const buildPromoteCommand = (node: string, { id }: OvnDatabase): NodeCommand =>
  nodeCommand(node, ovnCtl, `promote_ovn${id}`);

/**
 * Builds the command that makes an active server replicate from `source`. Rows that only this server has are lost as
 * soon as the source responds.
 */
export const buildDemoteCommand = (node: string, database: OvnDatabase, source: ActiveBackupNode): NodeCommand =>
  nodeCommand(node, ovnCtl, ...syncFromOptions(database, byAddress(source)), `demote_ovn${database.id}`);

/** Builds a command that succeeds if the server is a backup. */
export const buildBackupCheckCommand = (node: string, database: OvnDatabase): NodeCommand =>
  nodeCommand(
    node,
    'sh',
    '-c',
    `ovn-appctl -t ${getControlSocket(database)} ovsdb-server/sync-status | grep -x 'state: backup'`,
  );

/**
 * Builds the commands that make a backup replicate from a different source. In OVS 3.4 and later,
 * `connect-active-ovsdb-server` and `ovn-ctl demote_ovnnb` have no effect on a server that is already a backup. Setting
 * its excluded tables again makes it connect to the new source, and it never accepts writes in between.
 */
export function buildRepointCommands(
  view: LabView,
  node: string,
  database: OvnDatabase,
  source: ActiveBackupNode,
): readonly NodeCommand[] {
  const excludedTables = findReplica(findOvnDatabaseView(view, database), node)?.sync?.exclude ?? [];
  return [
    ovsdbServerCommand(node, database, 'set-active-ovsdb-server', formatOvsdbRemote(database, source)),
    ovsdbServerCommand(node, database, 'connect-active-ovsdb-server'),
    ovsdbServerCommand(node, database, 'set-sync-exclude-tables', excludedTables.join(',')),
  ];
}

/**
 * Builds the commands that make a server replicate from `source`. Its rows are replaced as soon as the source responds.
 * If `view` shows the server as active, an earlier step must have made it refuse writes, by turning it into a backup of
 * a source that does not exist.
 */
export function buildFollowCommands(
  view: LabView,
  node: string,
  database: OvnDatabase,
  source: ActiveBackupNode,
): readonly NodeCommand[] {
  const wasActive = findReplica(findOvnDatabaseView(view, database), node)?.leads === true;
  if (!wasActive) return buildRepointCommands(view, node, database, source);
  return [
    buildDemoteCommand(node, database, source),
    // The server is a backup by now, so it only reconnects when its excluded tables are set (see
    // `buildRepointCommands`).
    ovsdbServerCommand(node, database, 'set-sync-exclude-tables', ''),
  ];
}

/**
 * Returns the nodes from which a node's servers currently replicate. An entry is null for an active server, or if the
 * source is not a node of the lab.
 */
export function getCurrentSources(
  request: Pick<ActionRequest, 'subnets' | 'view'>,
  view: LabView,
  node: string,
): ReplicationSources {
  const findSource = (database: OvnDatabase) => {
    const sourceNode = findReplica(findOvnDatabaseView(view, database), node)?.sync?.node ?? null;
    return sourceNode === null ? null : getNodeWithAddresses(request, sourceNode);
  };
  const [nb, sb] = activeBackupDatabases.map(findSource);
  return { nb: nb ?? null, sb: sb ?? null };
}

/**
 * Builds the commands that save the roles of a node's servers for its next start, and whether northd starts then.
 * @param northdTargets the nodes of the active servers, to which northd connects. Null if northd does not run on this
 *   node
 */
export function buildSaveRolesCommands(
  view: LabView,
  node: string,
  sources: ReplicationSources,
  northdTargets: { nb: ActiveBackupNode; sb: ActiveBackupNode } | null,
): readonly NodeCommand[] {
  const optionsForNorthd = northdTargets === null ? [] : northdOptions(northdTargets.nb, northdTargets.sb);
  return [
    saveRoleOptionsCommand(node, [...sourceOptions(sources), ...optionsForNorthd], getServerAccess(view, node).ports),
    ...setNorthdAutostartCommands(view.nodes, node, northdTargets !== null),
  ];
}

/** A node on which northd has to stop. */
export interface NorthdNode {
  readonly node: string;
  /** If false, the node may still be starting, and be about to start northd. */
  readonly isNorthdObserved: boolean;
}

/**
 * Lists the running nodes on which northd runs or may be about to start. It may be about to start on a node with an
 * active Northbound, other than `newActiveNode`.
 */
function listNorthdNodes(view: LabView, newActiveNode: string): readonly NorthdNode[] {
  const activeNorthboundNodes = activeBackupDatabases.flatMap((database) =>
    database.id === 'nb' ? listActiveNodes(view, database) : [],
  );
  return view.nodes
    .filter(({ state }) => state === 'running')
    .map(({ name, services }) => ({ node: name, isNorthdObserved: services.includes('northd') }))
    .filter(
      ({ node, isNorthdObserved }) =>
        isNorthdObserved || (node !== newActiveNode && activeNorthboundNodes.includes(node)),
    );
}

/**
 * Returns a step that stops northd on these nodes, or no step if there are none. If the action fails, the rollback
 * starts northd again where it ran.
 */
export function stopNorthdStep(nodes: readonly NorthdNode[]): readonly Step[] {
  if (nodes.length === 0) return [];
  const startScript = `${ovnCtl} --ovn-manage-ovsdb=no $OVN_CTL_OPTS start_northd`;
  // Where northd was not observed, the rollback only starts it if the node's saved options configure it.
  const startIfConfiguredScript = `case $OVN_CTL_OPTS in *--ovn-northd-nb-db=*) ${startScript} ;; esac`;
  const stopCommands = nodes.flatMap(({ node, isNorthdObserved }) => [
    ...(isNorthdObserved ? [] : [awaitNodeStartCommand(node)]),
    stopNorthdCommand(node),
  ]);
  const undo = nodes.map(({ node, isNorthdObserved }) =>
    nodeCommand(
      node,
      'sh',
      '-c',
      `. ${ovnCentralOptionsFile} && ${isNorthdObserved ? startScript : startIfConfiguredScript}`,
    ),
  );
  return [
    commandsStep('stop-northd', 'Stop northd during the change', [stopCommands], { undo, undoesWithoutAsking: true }),
  ];
}

/**
 * Plans moving northd to `nb`, the node with the active Northbound. It is not stopped on nodes that a partition
 * separates from `nb`.
 */
export function planNorthdMove(
  view: LabView,
  nb: ActiveBackupNode,
  sb: ActiveBackupNode,
): { nodesToStop: NorthdNode[]; startCommands: NodeCommand[] } {
  const partitionedNodes = listNodesBeyondCut(view, nb.node);
  const stop = listNorthdNodes(view, nb.node).filter(({ node }) => !partitionedNodes.includes(node));
  return { nodesToStop: stop, startCommands: [startNorthdCommand(nb.node, nb, sb)] };
}

/**
 * Predicts the active node of each database after `promotedDatabases` have become active on `promotedNode`. Returns
 * null if a database would have no active node, or more than one.
 */
export function predictActiveNodes(
  request: Pick<ActionRequest, 'subnets' | 'view'>,
  view: LabView,
  promotedDatabases: readonly OvnDatabase[],
  promotedNode: ActiveBackupNode,
): { readonly nb: ActiveBackupNode; readonly sb: ActiveBackupNode } | null {
  return locateActiveNodes(request, view, (database) =>
    promotedDatabases.includes(database) ? promotedNode : undefined,
  );
}

/**
 * Returns the active node of each database: the one that `findNewActiveNode` names, or else the present one. Returns
 * null if a database has no active node, or more than one.
 */
export function locateActiveNodes(
  request: Pick<ActionRequest, 'subnets' | 'view'>,
  view: LabView,
  findNewActiveNode: (database: OvnDatabase) => ActiveBackupNode | undefined,
): { readonly nb: ActiveBackupNode; readonly sb: ActiveBackupNode } | null {
  const findPresentNode = (database: OvnDatabase) => {
    const [node, secondActiveNode] = listActiveNodes(view, database);
    return node === undefined || secondActiveNode !== undefined ? null : getNodeWithAddresses(request, node);
  };
  const [nb, sb] = activeBackupDatabases.map((database) => findNewActiveNode(database) ?? findPresentNode(database));
  return nb && sb ? { nb, sb } : null;
}
