import { LabError } from '../../../../../shared/errors.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { Parameter } from '../../../../../shared/model/request.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { isNumberedNodeName, findRole } from '../../../../../shared/model/role-words.ts';
import type { Step } from '../../../../core/steps/step.ts';
import type { ActionRequest, NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../../core/recipes/commands.ts';
import { getActionConsent, forceParameter } from '../../../../core/recipes/losses.ts';
import type { OvnDatabase } from '../commands.ts';
import { isHeldReadOnly } from '../../observe/sync/held.ts';
import { syncStatusCommands, describeUnsyncedBackup } from '../health-step.ts';
import { listActiveNodes, findOvnDatabaseView } from '../server-state.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import {
  requireRespondingServers,
  getSelectedDatabases,
  databaseParameter,
  resolveSourceNode,
  getNodeWithAddresses,
} from './guards.ts';
import {
  buildSaveRolesCommands,
  planNorthdMove,
  buildFollowCommands,
  getCurrentSources,
  locateActiveNodes,
  stopNorthdStep,
} from './change.ts';
import { compareRowsStep, holdWritesStep, saveRowsStep } from './keep-rows.ts';
import { refuseCutSource } from '../../../../core/recipes/across-cuts.ts';
import { ovsdbSync } from '../../traits.ts';

const sourceParameter: Parameter = {
  key: 'source',
  title: 'Source',
  help: 'The node to replicate from.',
  type: 'text',
  default: 'node-1',
  max: 20,
  required: true,
};

/** The action `demote`: makes an active server a backup of another one. */
export const demoteAction = nodeAction({
  info: {
    id: 'demote',
    title: 'Demote NODE',
    help: 'Makes the active server on this node a backup of another. Its rows are replaced by those of the other. This repairs a split.',
    group: 'Roles',
    parameters: [sourceParameter, databaseParameter],
    loses: 'Clients no longer see the rows that only this server has. They are kept in a file on its node.',
  },
  check: checkSource,
  plan: (request) => planSourceChange(request, /* isDemotion */ true),
});

/** The action `repoint`: makes a backup replicate from a different server. */
export const repointAction = nodeAction({
  info: {
    id: 'repoint',
    title: 'Change the source of NODE',
    help: 'Makes the backup on this node replicate from a different server. If that server is a backup too, it passes on only the rows that it has received.',
    group: 'Roles',
    parameters: [sourceParameter, databaseParameter, forceParameter],
  },
  check: checkSource,
  plan: (request) => planSourceChange(request, /* isDemotion */ false),
});

/**
 * Checks that the setting `source` has the form of a node name or role. It cannot check more, because the action may be
 * planned before its nodes exist.
 * @throws LabError 'input/unknown' with field `settings.source`
 */
function checkSource({ settings }: Pick<ActionRequest, 'settings'>): void {
  const name = String(settings[sourceParameter.key] ?? '').trim();
  const databases = ['nb', 'sb'].map((id) => ({ id, ...ovsdbSync }));
  if (isNumberedNodeName(name) || findRole(name, databases) !== undefined) return;
  throw new LabError('input/unknown', `There is no node "${name.slice(0, 40)}".`, {
    field: `settings.${sourceParameter.key}`,
    fix: 'Use the name of a node, e.g. node-1, or a role, e.g. active.',
  });
}

/**
 * Plans `demote` or `repoint`, which both give a node's servers a new source to replicate from. A server that follows a
 * source loses its own rows, so each action protects them first. The steps are:
 * 1. For `repoint`: if a backup may have the only copy of a write, refuse unless the source has its rows or the user
 *    forces the change.
 * 2. For `demote`: stop northd if it has to move, make the servers read-only, and save the rows that the source lacks
 *    to a file.
 * 3. Let the servers follow the source, start northd if it moves, and wait until the servers replicate.
 * @param isDemotion whether the node's active servers get the new source, rather than its backups
 */
function planSourceChange(request: NodeActionRequest, isDemotion: boolean): readonly Step[] {
  const { node } = request;
  const source = getNodeWithAddresses(request, resolveSourceNode(request, 'source', node));
  const selectedDatabases = getSelectedDatabases(request);
  const view = requireRespondingServers(request, node, selectedDatabases);
  const changedDatabases = selectChangedDatabases(view, node, selectedDatabases, isDemotion);
  assertUsableSource(request, view, changedDatabases, source.node, isDemotion);
  const sourcesByDatabase = {
    ...getCurrentSources(request, view, node),
    ...Object.fromEntries(changedDatabases.map(({ id }) => [id, source])),
  };
  // northd must run on the node of the active Northbound, and connects to both active servers. These are null if a
  // database that does not change has no active node, or several.
  const activeNodesAfterChange = locateActiveNodes(request, view, (database) =>
    changedDatabases.includes(database)
      ? getNodeWithAddresses(request, findActiveNodeBehind(view, database, source.node, node))
      : undefined,
  );
  // If the node's Northbound is demoted, northd moves to the source.
  const givesUpNorthd = isDemotion && changedDatabases.some(({ id }) => id === 'nb');
  const northdMove =
    givesUpNorthd && activeNodesAfterChange !== null
      ? planNorthdMove(view, activeNodesAfterChange.nb, activeNodesAfterChange.sb)
      : null;
  // If the node keeps the active Northbound, the options saved for its next start must include northd's targets.
  const keepsNorthd = !givesUpNorthd && activeNodesAfterChange?.nb.node === node;
  const savedNorthdTargets = keepsNorthd ? activeNodesAfterChange : null;
  const servers = changedDatabases.map((database) => ({ node, database }));
  const backupsToCompare = servers.filter(({ database }) => mayBackupHaveOnlyCopy(view, database, node));
  return [
    ...planRowComparison(request, view, backupsToCompare, source.node),
    ...stopNorthdStep(northdMove?.nodesToStop ?? []),
    ...(isDemotion ? [holdWritesStep(servers), saveRowsStep(servers, source.node)] : []),
    commandsStep(
      isDemotion ? 'demote' : 'repoint',
      `Let ${node} replicate from ${source.node}`,
      [
        [
          ...changedDatabases.flatMap((database) => buildFollowCommands(view, node, database, source)),
          ...buildSaveRolesCommands(view, node, sourcesByDatabase, savedNorthdTargets),
        ],
      ],
      // Once this step has had its effect, earlier steps are not undone. A cancellation only takes effect in the final
      // `wait` step.
      { irreversible: { defersCancellation: true } },
    ),
    ...(northdMove === null
      ? []
      : [
          commandsStep('start-northd', `Start northd on ${activeNodesAfterChange?.nb.node}`, [
            northdMove.startCommands,
          ]),
        ]),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} replicates from ${source.node}`,
      node,
      timeout: 30_000,
      unmet: (latestView) => describeUnfinishedChange(latestView, node, changedDatabases, source.node),
      exportedCommands: syncStatusCommands(node),
    },
  ];
}

/**
 * Returns those of the selected databases for which the node is active (in a demotion) or a backup (otherwise).
 * @throws LabError 'input/invalid' with field `node` if there are none
 */
function selectChangedDatabases(
  view: LabView,
  node: string,
  selectedDatabases: readonly OvnDatabase[],
  isDemotion: boolean,
): readonly OvnDatabase[] {
  const isActiveOnNode = (database: OvnDatabase) =>
    findReplica(findOvnDatabaseView(view, database), node)?.leads === true;
  const changedDatabases = selectedDatabases.filter((database) =>
    isDemotion ? isActiveOnNode(database) : !isActiveOnNode(database),
  );
  if (changedDatabases.length > 0) return changedDatabases;
  const titles = formatList(selectedDatabases.map(({ short }) => short));
  throw new LabError('input/invalid', `${node} is not ${isDemotion ? 'active' : 'a backup'} for ${titles}.`, {
    field: 'node',
    fix: isDemotion ? 'Change its source instead.' : 'Demote it instead.',
  });
}

/** Refuses a source that the node cannot reach, or with which all rows could be lost. @throws LabError */
function assertUsableSource(
  request: NodeActionRequest,
  view: LabView,
  changedDatabases: readonly OvnDatabase[],
  source: string,
  isDemotion: boolean,
): void {
  const { node } = request;
  for (const database of changedDatabases)
    refuseCutSource(view.name, findOvnDatabaseView(view, database), node, source);
  if (isDemotion) assertOtherActiveServer(view, node, changedDatabases, source);
  // An ordinary backup can get its rows from the active server again. In a demotion, or without an active server, it
  // depends on the source. That must then respond, and must not replicate from this node.
  if (isDemotion || changedDatabases.some((database) => listActiveNodes(view, database).length === 0)) {
    requireRespondingServers(request, source, changedDatabases);
    assertNoReplicationCycle(view, node, changedDatabases, source);
  }
}

/**
 * Plans the guard, which refuses if the source lacks rows of these backups. Its refusal suggests the same `repoint`
 * command with `force`. A demotion changes no backups, and so has no guard.
 */
function planRowComparison(
  request: NodeActionRequest,
  view: LabView,
  backups: readonly { readonly node: string; readonly database: OvnDatabase }[],
  source: string,
): readonly Step[] {
  if (backups.length === 0) return [];
  const consent = getActionConsent('repoint', request, { source, database: String(request.settings['database']) });
  return [compareRowsStep('compare', view, backups, source, consent)];
}

/**
 * Whether a backup may have the only copy of a write. Normally the active server has all its rows. That is not so if
 * there is no active server, or if this one is held: it was active until an action made it read-only.
 */
function mayBackupHaveOnlyCopy(view: LabView, database: OvnDatabase, node: string): boolean {
  return (
    listActiveNodes(view, database).length === 0 ||
    isHeldReadOnly(findReplica(findOvnDatabaseView(view, database), node))
  );
}

/**
 * Refuses to demote the only active server: all servers would replicate from each other and lose their rows.
 * @throws LabError 'input/invalid' with field `node`
 */
function assertOtherActiveServer(
  view: LabView,
  node: string,
  changedDatabases: readonly OvnDatabase[],
  source: string,
): void {
  const solelyActiveDatabases = changedDatabases.filter((database) =>
    listActiveNodes(view, database).every((name) => name === node),
  );
  if (solelyActiveDatabases.length === 0) return;
  throw new LabError(
    'input/invalid',
    `${node} is the only active server of ${formatList(solelyActiveDatabases.map(({ short }) => short))}.`,
    { field: 'node', fix: `Promote ${source} instead. ${node} then replicates from it.` },
  );
}

/** Lists a node, the source of its server, the source of that one, and so on. */
function listUpstreamNodes(view: LabView, database: OvnDatabase, firstNode: string): readonly string[] {
  const upstreamNodes = new Set([firstNode]);
  // The loop also visits the nodes that it adds, so it follows the chain of sources to its end.
  for (const upstreamNode of upstreamNodes) {
    const nextSource = findReplica(findOvnDatabaseView(view, database), upstreamNode)?.sync?.node ?? null;
    if (nextSource !== null) upstreamNodes.add(nextSource);
  }
  return [...upstreamNodes];
}

/**
 * Returns the node that takes the writes once `node` replicates from `source`, which may be a backup itself. That is
 * the only other active node. With none or several, it is the one from which the source gets its rows.
 */
function findActiveNodeBehind(view: LabView, database: OvnDatabase, source: string, node: string): string {
  const otherActiveNodes = listActiveNodes(view, database).filter((name) => name !== node);
  return (
    (otherActiveNodes.length === 1 ? otherActiveNodes : listUpstreamNodes(view, database, source)).at(-1) ?? source
  );
}

/**
 * Refuses a source that replicates from this node, directly or indirectly: each would empty the other.
 * @throws LabError 'input/invalid' with field `settings.source`
 */
function assertNoReplicationCycle(
  view: LabView,
  node: string,
  changedDatabases: readonly OvnDatabase[],
  source: string,
): void {
  for (const database of changedDatabases) {
    if (!listUpstreamNodes(view, database, source).includes(node)) continue;
    throw new LabError(
      'input/invalid',
      `${database.short} on ${source} replicates from ${node}, so both would lose all rows.`,
      {
        field: 'settings.source',
        fix: `Choose an active server, or promote ${source}.`,
      },
    );
  }
}

/**
 * Returns null once the node replicates from `source`, and otherwise what is missing. Being in sync is only required if
 * the source is a reachable active server, since a backup of a backup never counts as in sync.
 */
function describeUnfinishedChange(
  view: LabView,
  node: string,
  changedDatabases: readonly OvnDatabase[],
  source: string,
): string | null {
  for (const { id, short } of changedDatabases) {
    const database = view.databases.find((one) => one.id === id);
    const replica = database?.replicas.find((one) => one.node === node);
    if (database === undefined || replica?.answers !== true) return `${short} on ${node} does not respond`;
    if (replica.leads !== false) return `${short} on ${node} is still active`;
    if (replica.sync?.node !== source) return `${short} on ${node} replicates from ${replica.sync?.from ?? 'nowhere'}`;
    const sourceReplica = database.replicas.find((one) => one.node === source);
    const isSourceActiveAndReachable =
      sourceReplica?.leads === true && sourceReplica.answers && sourceReplica.cut !== true;
    if (isSourceActiveAndReachable) {
      const syncProblem = describeUnsyncedBackup(database, node);
      if (syncProblem !== null) return `${short} on ${node}: ${syncProblem}`;
    }
  }
  return null;
}
