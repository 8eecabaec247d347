import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { NodeCommand, Step, StepOf } from '../../../../core/steps/step.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../../core/recipes/commands.ts';
import {
  activeBackupDatabases,
  syncFromOptions,
  ovnCtlWithSavedOptions,
  type ActiveBackupNode,
  type OvnDatabase,
  type ReplicationSources,
} from '../commands.ts';
import { activeBackupHealthStep, syncStatusCommands } from '../health-step.ts';
import {
  listActiveNodes,
  findOvnDatabaseView,
  getActiveBackupNodes,
  requireActiveBackupView,
} from '../server-state.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import { requireRespondingServers, getSelectedDatabases, databaseParameter, getNodeWithAddresses } from './guards.ts';
import {
  predictActiveNodes,
  buildFollowCommands,
  buildSaveRolesCommands,
  planNorthdMove,
  getCurrentSources,
  stopNorthdStep,
} from './change.ts';
import { holdWritesStep, saveRowsStep } from './keep-rows.ts';
import { refuseCutSource } from '../../../../core/recipes/across-cuts.ts';

/**
 * The action `start-active`: provokes a split brain by restarting a backup as an active server, although it still has a
 * source (a server to replicate from).
 */
export const startActiveAction = nodeAction({
  info: {
    id: 'start-active',
    title: 'Restart NODE with --active',
    help: 'Restarts the server with its source, but as active: it accepts writes until it is demoted. While another server is active, this causes split brain.',
    group: 'Splits',
    parameters: [databaseParameter],
    splits: true,
    loses: 'Nothing now. When the split is repaired, the writes on one of the two servers.',
  },
  plan: (request) => planRestartAsActive(request, /* keepsSource */ true),
});

/**
 * The action `restart-alone`: restarts a server without its source, which is how a former active server returns after a
 * failure.
 */
export const restartAloneAction = nodeAction({
  info: {
    id: 'restart-alone',
    title: 'Restart NODE without --sync-from',
    help: 'Restarts the server without a source, like an old active server that comes back. While another server is active, both accept writes.',
    group: 'Splits',
    parameters: [databaseParameter],
    splits: true,
    loses: 'Nothing now. When the split is repaired, the writes on one of the two servers.',
  },
  plan: (request) => planRestartAsActive(request, /* keepsSource */ false),
});

/** Plans restarting a node's servers as active, without changing their saved roles. */
function planRestartAsActive(request: NodeActionRequest, keepsSource: boolean): readonly Step[] {
  const { node } = request;
  const affectedDatabases = getSelectedDatabases(request);
  const view = requireRespondingServers(request, node, affectedDatabases);
  const sources = getCurrentSources(request, view, node);
  return [
    commandsStep('restart', `Restart the servers of ${node}`, [
      affectedDatabases.map((database) => {
        const { id } = database;
        const source = keepsSource ? sources[id] : null;
        const syncFromFlags = source === null ? [`--db-${id}-sync-from-addr=`] : syncFromOptions(database, source);
        // A server with a source needs `--active` to start as active. ovn-ctl only passes it on after `--`.
        const activeFlag = source === null ? [] : ['--', '--active'];
        return ovnCtlWithSavedOptions(node, ...syncFromFlags, `restart_${id}_ovsdb`, ...activeFlag);
      }),
    ]),
    waitUntilActiveStep(node, affectedDatabases),
  ];
}

/** A step that waits until the node is active for these databases, and reports any split brain. */
function waitUntilActiveStep(node: string, affectedDatabases: readonly OvnDatabase[]): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'active',
    title: `Wait until ${node} is active`,
    node,
    timeout: 20_000,
    unmet: (view) => {
      const inactiveDatabase = affectedDatabases.find((database) => !listActiveNodes(view, database).includes(node));
      return inactiveDatabase === undefined ? null : `${inactiveDatabase.short} on ${node} is not active`;
    },
    describeResult: (view) => {
      const splitDatabases = affectedDatabases.filter((database) => listActiveNodes(view, database).length > 1);
      if (splitDatabases.length === 0) return `${node} is active.`;
      const splitTexts = splitDatabases.map(
        (database) => `${database.short}: ${formatList(listActiveNodes(view, database))}`,
      );
      return `${formatList(splitTexts)} accept writes.`;
    },
    exportedCommands: syncStatusCommands(node),
  };
}

/**
 * The action `mend`: repairs a split brain. The chosen node keeps its rows, and the other active servers become its
 * backups.
 */
export const repairSplitAction = nodeAction({
  info: {
    id: 'mend',
    title: 'Keep the rows of NODE',
    help: 'Repairs a split: this node keeps its rows, and every other active server replicates from it. The warning about the split lists the rows that only one of them has.',
    group: 'Splits',
    parameters: [databaseParameter],
    loses:
      'Clients no longer see the rows that only other active servers have. They are kept in a file on those nodes.',
  },
  plan: planSplitRepair,
});

/**
 * Plans the repair of a split brain, in which the rows of the chosen node (the survivor) are kept. The Northbound and
 * the Southbound can be split independently, and only the selected databases that are split are repaired.
 * 1. Stop northd, and make the other active servers read-only.
 * 2. Save their rows to files, if the survivor lacks any.
 * 3. Let them replicate from the survivor, and save the new roles on all these nodes.
 * 4. Start northd beside the active Northbound, and wait until the backups are in sync.
 */
function planSplitRepair(request: NodeActionRequest): readonly Step[] {
  const { node } = request;
  const view = requireActiveBackupView(request);
  const splitDatabases = requireRepairableSplits(request, view);
  const survivor = getNodeWithAddresses(request, node);
  const serversToDemote = splitDatabases.flatMap((database) =>
    listActiveNodes(view, database)
      .filter((other) => other !== node)
      .map((other) => ({ node: other, database })),
  );
  const nodesToDemote = [...new Set(serversToDemote.map((server) => server.node))];
  // northd connects to the active servers of both databases. If a database that is not repaired has no single active
  // node, this is null, and northd is left alone.
  const activeAfterRepair = predictActiveNodes(request, view, splitDatabases, survivor);
  const northdMove =
    activeAfterRepair === null ? null : planNorthdMove(view, activeAfterRepair.nb, activeAfterRepair.sb);
  // The survivor's saved options name those servers only if it will run northd, i.e. has the active Northbound.
  const survivorNorthdTargets = activeAfterRepair?.nb.node === node ? activeAfterRepair : null;
  // In the split databases, the survivor stays active, so it has no source.
  const survivorSources = withSource(getCurrentSources(request, view, node), splitDatabases, null);
  // Refuse the repair if a cut link would keep a server from replicating from the survivor.
  for (const server of serversToDemote)
    refuseCutSource(view.name, findOvnDatabaseView(view, server.database), server.node, node);
  return [
    ...stopNorthdStep(northdMove?.nodesToStop ?? []),
    holdWritesStep(serversToDemote),
    saveRowsStep(serversToDemote, node),
    commandsStep(
      'demote',
      `Let ${formatList(nodesToDemote)} replicate from ${node}`,
      [
        buildSaveRolesCommands(view, node, survivorSources, survivorNorthdTargets),
        ...nodesToDemote.map((other) => buildDemoteChain(request, view, other, splitDatabases, survivor)),
      ],
      // A point of no return: earlier steps are not undone after it, and a cancellation waits for it to finish.
      { irreversible: { defersCancellation: true } },
    ),
    ...(activeAfterRepair === null || northdMove === null
      ? []
      : [commandsStep('start-northd', `Start northd on ${activeAfterRepair.nb.node}`, [northdMove.startCommands])]),
    {
      ...activeBackupHealthStep(getActiveBackupNodes(listRepairedNodes(view, node, nodesToDemote), request.subnets)),
      id: 'settled',
    },
  ];
}

/**
 * Returns those of the selected databases that are split.
 * @throws LabError if there is none, or if the chosen node does not respond or is not active in each of them
 */
function requireRepairableSplits(request: NodeActionRequest, view: LabView): readonly OvnDatabase[] {
  const { node } = request;
  const splitDatabases = getSelectedDatabases(request).filter((database) => listActiveNodes(view, database).length > 1);
  if (splitDatabases.length === 0) throw new LabError('input/invalid', 'There is no split.', { field: 'database' });
  requireRespondingServers(request, node, splitDatabases);
  const inactiveDatabase = splitDatabases.find(
    (database) => findReplica(findOvnDatabaseView(view, database), node)?.leads !== true,
  );
  if (inactiveDatabase !== undefined) {
    const activeNodesText = formatList(listActiveNodes(view, inactiveDatabase), 'or');
    throw new LabError('input/invalid', `${node} is not active for ${inactiveDatabase.short}.`, {
      field: 'node',
      fix: `Keep the rows of ${activeNodesText}.`,
    });
  }
  return splitDatabases;
}

/** Returns the commands that make a node's active servers in the split databases backups of the survivor. */
function buildDemoteChain(
  request: NodeActionRequest,
  view: LabView,
  node: string,
  splitDatabases: readonly OvnDatabase[],
  survivor: ActiveBackupNode,
): readonly NodeCommand[] {
  const databases = splitDatabases.filter((database) => listActiveNodes(view, database).includes(node));
  const sources = withSource(getCurrentSources(request, view, node), databases, survivor);
  return [
    ...databases.flatMap((database) => buildFollowCommands(view, node, database, survivor)),
    ...buildSaveRolesCommands(view, node, sources, /* northdTargets */ null),
  ];
}

/** Returns a node's sources, with that of each of these databases replaced by `source`. */
function withSource(
  sources: ReplicationSources,
  databases: readonly OvnDatabase[],
  source: ActiveBackupNode | null,
): ReplicationSources {
  return { ...sources, ...Object.fromEntries(databases.map(({ id }) => [id, source])) };
}

/**
 * Lists the nodes to wait for after the repair: those that were active, and those whose servers both have the survivor
 * (`node`) as their source (`sync.node`).
 */
function listRepairedNodes(view: LabView, node: string, demotedNodes: readonly string[]): readonly string[] {
  const backupsOfSurvivor = view.nodes
    .map(({ name }) => name)
    .filter((name) =>
      activeBackupDatabases.every(
        (database) => findReplica(findOvnDatabaseView(view, database), name)?.sync?.node === node,
      ),
    );
  return [...new Set([node, ...demotedNodes, ...backupsOfSurvivor])];
}
