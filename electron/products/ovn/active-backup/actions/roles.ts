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
  buildSaveRolesCommand,
  planNorthdMove,
  buildFollowCommands,
  getCurrentSources,
  predictActiveNodes,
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
 * Plans `demote` or `repoint`, which both give a node's servers a new source to replicate from. The steps are:
 * 1. For each of the node's servers that may have the only copy of a write, compare its rows with those of the source.
 * 2. For a demotion: stop northd if it has to move, make the servers read-only, and save the rows that the source
 *    lacks.
 * 3. Let the servers follow the source, start northd if it moves, and wait until the servers replicate.
 * @param isDemotion whether the node's active servers get the new source, rather than its backups
 */
function planSourceChange(request: NodeActionRequest, isDemotion: boolean): readonly Step[] {
  const { node } = request;
  const source = getNodeWithAddresses(request, resolveSourceNode(request, 'source', node));
  const selectedDatabases = getSelectedDatabases(request);
  const view = requireRespondingServers(request, node, selectedDatabases);
  const isActiveOnNode = (database: OvnDatabase) =>
    findReplica(findOvnDatabaseView(view, database), node)?.leads === true;
  const changedDatabases = selectedDatabases.filter((database) =>
    isDemotion ? isActiveOnNode(database) : !isActiveOnNode(database),
  );
  if (changedDatabases.length === 0) {
    const titles = formatList(selectedDatabases.map(({ short }) => short));
    throw new LabError('input/invalid', `${node} is not ${isDemotion ? 'active' : 'a backup'} for ${titles}.`, {
      field: 'node',
      fix: isDemotion ? 'Change its source instead.' : 'Demote it instead.',
    });
  }
  for (const database of changedDatabases)
    refuseCutSource(view.name, findOvnDatabaseView(view, database), node, source.node);
  if (isDemotion) assertOtherActiveServer(view, node, changedDatabases, source.node);
  // In a demotion, or without an active server, the node may have the only copy of some rows. The source must then
  // respond, and must not replicate from this node.
  if (isDemotion || changedDatabases.some((database) => listActiveNodes(view, database).length === 0)) {
    requireRespondingServers(request, source.node, changedDatabases);
    assertNoReplicationCycle(view, node, changedDatabases, source.node);
  }
  const sourcesByDatabase = {
    ...getCurrentSources(request, view, node),
    ...Object.fromEntries(changedDatabases.map(({ id }) => [id, source])),
  };
  // The active node of each database after the change. Null if a database would have none, or several. northd must run
  // on the node of the active Northbound.
  const activeNodesAfterChange = predictActiveNodes(request, view, changedDatabases, source);
  const givesUpNorthd = isDemotion && changedDatabases.some(({ id }) => id === 'nb');
  const northdMove =
    givesUpNorthd && activeNodesAfterChange !== null
      ? planNorthdMove(view, activeNodesAfterChange.nb, activeNodesAfterChange.sb)
      : null;
  const runsNorthdAfterChange =
    !givesUpNorthd && activeNodesAfterChange !== null && activeNodesAfterChange.nb.node === node;
  const servers = changedDatabases.map((database) => ({ node, database }));
  const consentSettings = { source: source.node, database: String(request.settings['database']) };
  const serversToCompare = servers.filter(({ database }) => mayHaveOnlyCopy(view, database, node));
  return [
    ...(serversToCompare.length === 0
      ? []
      : [
          compareRowsStep(
            'compare',
            view,
            serversToCompare,
            source.node,
            getActionConsent('repoint', request, consentSettings),
          ),
        ]),
    ...stopNorthdStep(northdMove?.nodesToStop ?? []),
    ...(isDemotion ? [holdWritesStep(servers), saveRowsStep(servers, source.node)] : []),
    commandsStep(
      isDemotion ? 'demote' : 'repoint',
      `Let ${node} replicate from ${source.node}`,
      [
        [
          ...changedDatabases.flatMap((database) => buildFollowCommands(view, node, database, source)),
          buildSaveRolesCommand(node, sourcesByDatabase, runsNorthdAfterChange ? activeNodesAfterChange : null),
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
 * Whether a node's server may have the only copy of a write: the database has no active server, or this server is held
 * read-only.
 */
function mayHaveOnlyCopy(view: LabView, database: OvnDatabase, node: string): boolean {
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
    const upstreamNodes = new Set([source]);
    // The loop also visits the nodes that it adds, so it follows the chain of sources to its end.
    for (const upstreamNode of upstreamNodes) {
      const nextSource = findReplica(findOvnDatabaseView(view, database), upstreamNode)?.sync?.node ?? null;
      if (nextSource !== null) upstreamNodes.add(nextSource);
    }
    if (!upstreamNodes.has(node)) continue;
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
