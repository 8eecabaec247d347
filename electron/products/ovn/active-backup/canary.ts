import { createHash } from 'node:crypto';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeCommand, Operator } from '../../../core/steps/step.ts';
import type { CanarySpec, DrillRequest } from '../../../core/recipes/recipe.ts';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import { createNorthboundClient } from '../client/test-client.ts';
import { ovnDrillWorkloads } from '../client/workloads.ts';
import type { OvsdbRowDigests } from '../observe/sync/rows.ts';
import { readOvsdbRows, excludeTestRows } from '../ovsdb-replica-comparer.ts';
import {
  getControlSocket,
  activeBackupDatabases,
  northdPidFile,
  startWithSavedOptionsCommand,
  startNorthdCommand,
  stopNorthdCommand,
  type OvnDatabase,
  type ActiveBackupNode,
} from './commands.ts';
import { getNodeWithAddresses } from './actions/guards.ts';
import {
  predictActiveNodes,
  buildFollowCommands,
  buildSaveRolesCommands,
  buildPromoteCommand,
  buildRepointCommands,
  getCurrentSources,
} from './actions/change.ts';
import { listActiveNodes, isNodeReachable } from './server-state.ts';
import { buildHoldCommands } from './actions/keep-rows.ts';

/** The columns in which northd reports the state of the Southbound (ovn-nb(5)). They change without any client. */
const statusColumns: Readonly<Record<string, readonly string[]>> = {
  NB_Global: ['nb_cfg_timestamp', 'sb_cfg', 'sb_cfg_timestamp', 'hv_cfg', 'hv_cfg_timestamp'],
  Logical_Switch_Port: ['up'],
  Logical_Router_Port: ['status'],
};

/**
 * Returns {@link computeNorthboundDigest} for the server on a node. The Southbound is left out, because northd derives
 * it from the Northbound.
 * @throws LabError 'command/*' | 'source/unreadable'
 */
const readDigest = async (operator: Operator, node: string): Promise<string> =>
  computeNorthboundDigest(await readOvsdbRows(operator, node, { id: 'nb', short: 'OVN NB' }));

/**
 * Tells drills how to write to, kill and fail over the Northbound of the active-backup recipe. The test client knows
 * all servers, and backups refuse its writes.
 * Nothing fails over automatically, so a drill runs the commands that an administrator would run:
 * `buildPromoteCommands` makes a backup (the *successor*) active, and `buildRejoinCommands` later makes the lost node
 * its backup. The *lost node* is the drill's target. With the fault `process`, it keeps running, and only its
 * Northbound server is killed.
 */
export const activeBackupCanary: CanarySpec = {
  database: 'nb',
  createClient: (from) => createNorthboundClient(from, /* tls */ null),
  workloads: ovnDrillWorkloads,
  buildKillServerCommand: (node) => ({ node, words: ['pkill', '-KILL', '-F', '/var/run/ovn/ovnnb_db.pid'] }),
  buildStartServerCommand: startWithSavedOptionsCommand,
  manualFailover: {
    promoteActionId: 'promote',
    // Chooses the action that makes `node` follow `survivor`, the node that stays active. If `node` is still active
    // too, the database is split, and `mend` repairs that by keeping the survivor's rows. A backup only has to change
    // its source, the server from which it replicates.
    chooseFollowAction: (node, survivor, isActive) =>
      isActive ? { action: 'mend', node: survivor } : { action: 'repoint', node, settings: { source: survivor } },
    replicaOverwritingActionIds: ['mend', 'demote'],
    digester: readDigest,
    buildWriteBlockCommands: (node, promotion) => {
      const databases =
        promotion === undefined
          ? [activeBackupDatabases[0]]
          : listPromotedDatabases(promotion.drill, promotion.executedCommands);
      const holds = databases.map((database) => buildHoldCommands({ node, database }));
      return {
        // The node may still be starting, and only the Northbound's server is known to respond.
        block: [
          nodeCommand(node, 'wait-for', ...databases.map(getControlSocket)),
          ...holds.flatMap(({ block }) => block),
        ],
        unblock: holds.flatMap(({ unblock }) => unblock),
      };
    },
  },
  chooseCandidate: (drill) => planPromotion(drill)?.successor ?? null,
  buildPromoteCommands: (drill) => {
    const promotion = planPromotion(drill);
    return promotion === null ? [] : buildPromotionCommands(drill, promotion);
  },
  buildRejoinCommands: (drill, executed) => {
    const promotion = planPromotion(drill);
    return promotion === null ? [] : buildRejoinCommands(drill, promotion, executed);
  },
};

interface Promotion {
  readonly successor: string;
  /** The databases that the successor takes over. */
  readonly promotedDatabases: readonly OvnDatabase[];
}

/**
 * Plans which backup takes over the databases for which the lost node was active. Returns null if it was active for
 * none, or if no backup is in sync. If only the Northbound server was killed, the Southbound stays on its node.
 */
function planPromotion({ view, target, fault }: DrillRequest): Promotion | null {
  const isOnlyServerKilled = fault === 'process';
  const wasTargetOnlyActiveNode = (database: OvnDatabase) => listActiveNodes(view, database).join() === target;
  const promotedDatabases = activeBackupDatabases.filter(
    (database) => wasTargetOnlyActiveNode(database) && (!isOnlyServerKilled || database.id === 'nb'),
  );
  // The successor must be a complete backup of every promoted database.
  const [candidates = [], ...candidatesOfOtherDatabases] = promotedDatabases.map((database) =>
    listCompleteBackups(view, database),
  );
  const successor = candidates.find((node) => candidatesOfOtherDatabases.every((nodes) => nodes.includes(node)));
  return successor === undefined ? null : { successor, promotedDatabases };
}

/** Lists the databases that a drill has promoted, from the commands that it has run so far. */
function listPromotedDatabases(drill: DrillRequest, executed: readonly NodeCommand[]): readonly OvnDatabase[] {
  const promotion = planPromotion(drill);
  const executedKeys = new Set(executed.map((command) => JSON.stringify(command)));
  const isPromoted = (database: OvnDatabase, successor: string) =>
    executedKeys.has(JSON.stringify(buildPromoteCommand(successor, database)));
  return promotion?.promotedDatabases.filter((database) => isPromoted(database, promotion.successor)) ?? [];
}

/**
 * Predicts the lab's state after a promotion, and returns builders for the commands that depend on that state. A node's
 * roles are *saved* so that its servers have them again at their next start.
 */
function predictStateAfterPromotion(drill: DrillRequest, { successor, promotedDatabases }: Promotion) {
  const successorServer = getNodeWithAddresses(drill, successor);
  const activeNodes = predictActiveNodes(drill, drill.view, promotedDatabases, successorServer);
  // northd moves to the successor if the Northbound is active there. It connects to the active nodes of both databases.
  const movesNorthd = activeNodes?.nb.node === successor;
  const northdTargets = movesNorthd ? activeNodes : null;
  /** Returns the server from which a node replicates each database. An active server has the source null. */
  const getSourcesAfterPromotion = (node: string, newSource: ActiveBackupNode | null) => {
    const newSources = Object.fromEntries(promotedDatabases.map(({ id }) => [id, newSource]));
    return { ...getCurrentSources(drill, drill.view, node), ...newSources };
  };
  return {
    successorServer,
    movesNorthd,
    /** Empty unless northd moves. */
    buildStartNorthd: () =>
      northdTargets === null ? [] : [startNorthdCommand(successor, northdTargets.nb, northdTargets.sb)],
    buildSaveSuccessorRoles: () =>
      buildSaveRolesCommands(drill.view, successor, getSourcesAfterPromotion(successor, null), northdTargets),
    buildSaveBackupRoles: (node: string) =>
      buildSaveRolesCommands(
        drill.view,
        node,
        getSourcesAfterPromotion(node, successorServer),
        /* northdTargets */ null,
      ),
  };
}

/**
 * Returns the commands that promote the successor, let the other backups replicate from it, move northd to it, and save
 * the new roles.
 */
function buildPromotionCommands(
  drill: DrillRequest,
  { successor, promotedDatabases }: Promotion,
): readonly NodeCommand[] {
  const { view, nodes, target: lostNode, fault } = drill;
  const isOnlyServerKilled = fault === 'process';
  const { successorServer, movesNorthd, buildStartNorthd, buildSaveSuccessorRoles, buildSaveBackupRoles } =
    predictStateAfterPromotion(drill, { successor, promotedDatabases });
  // Skip nodes that are unreachable, since commands cannot run on them.
  const otherBackups = nodes.filter((node) => node !== successor && node !== lostNode && isNodeReachable(view, node));
  const stopOldNorthd = isOnlyServerKilled ? [stopNorthdCommand(lostNode)] : [];
  return [
    ...promotedDatabases.map((database) => buildPromoteCommand(successor, database)),
    ...otherBackups.flatMap((node) =>
      promotedDatabases.flatMap((database) => buildRepointCommands(view, node, database, successorServer)),
    ),
    ...(movesNorthd ? [...stopOldNorthd, ...buildStartNorthd()] : []),
    ...buildSaveSuccessorRoles(),
    ...otherBackups.flatMap((node) => buildSaveBackupRoles(node)),
    // If the lost node still runs, the role for its server's next start can be saved at once.
    ...(isOnlyServerKilled ? buildSaveBackupRoles(lostNode) : []),
  ];
}

/**
 * Returns the commands that make the lost node a backup of the databases that were promoted. If the promotion was
 * interrupted, the list ends with the successor's commands that have not run yet.
 * @param executed the commands that the drill has already run
 */
function buildRejoinCommands(
  drill: DrillRequest,
  { successor }: Promotion,
  executed: readonly NodeCommand[],
): readonly NodeCommand[] {
  const { target: lostNode, fault } = drill;
  const isOnlyServerKilled = fault === 'process';
  const executedKeys = new Set(executed.map((command) => JSON.stringify(command)));
  const isDone = (command: NodeCommand) => executedKeys.has(JSON.stringify(command));
  const alreadyPromoted = listPromotedDatabases(drill, executed);
  const { successorServer, movesNorthd, buildStartNorthd, buildSaveSuccessorRoles, buildSaveBackupRoles } =
    predictStateAfterPromotion(drill, { successor, promotedDatabases: alreadyPromoted });
  // Nothing remains to be done if no database was promoted, or if only the server was killed and its new role was
  // saved, so that it has started as a backup.
  if (alreadyPromoted.length === 0 || (isOnlyServerKilled && buildSaveBackupRoles(lostNode).every(isDone))) return [];
  const northdPidFiles = movesNorthd ? [northdPidFile] : [];
  const successorCommands = [...buildStartNorthd(), ...buildSaveSuccessorRoles()];
  return [
    // Unless only its server was killed, the lost node is still starting, so wait for its servers. If its northd has to
    // be stopped, wait for that too, because only a running northd can be stopped.
    ...(isOnlyServerKilled
      ? []
      : [nodeCommand(lostNode, 'wait-for', ...alreadyPromoted.map(getControlSocket), ...northdPidFiles)]),
    ...(movesNorthd ? [stopNorthdCommand(lostNode)] : []),
    ...alreadyPromoted.flatMap((database) => buildFollowCommands(drill.view, lostNode, database, successorServer)),
    ...buildSaveBackupRoles(lostNode),
    ...successorCommands.filter((command) => !isDone(command)),
  ];
}

/**
 * Lists the backups that replicate all tables. Promoting one that excludes tables would empty those tables on every
 * node.
 */
function listCompleteBackups(view: LabView, { id }: OvnDatabase): readonly string[] {
  const database = view.databases.find((one) => one.id === id);
  const replicatesAllTables = (node: string) =>
    database?.replicas.find((one) => one.node === node)?.sync?.exclude.length === 0;
  return database === undefined ? [] : listFailoverReadyNodes(database).filter(replicatesAllTables);
}

/**
 * Returns a hash of what clients other than the test client have written to the Northbound.
 * @param rows the result of `parseOvsdbDump`
 */
export function computeNorthboundDigest(rows: OvsdbRowDigests): string {
  const lines = [...excludeTestRows(rows)].map(([uuid, { table, hash }]) => {
    // Despite its name, `hash` is the JSON of the row's columns.
    const columns = JSON.parse(hash) as readonly (readonly [string, unknown])[];
    const clientColumns = columns.filter(([name]) => statusColumns[table]?.includes(name) !== true);
    return `${uuid} ${JSON.stringify(clientColumns)}`;
  });
  return createHash('sha256').update(lines.toSorted().join('\n')).digest('hex');
}
