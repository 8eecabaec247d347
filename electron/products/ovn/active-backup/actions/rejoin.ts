import { LabError } from '../../../../../shared/errors.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { willReturnAsPrimary } from '../../../../../shared/verdict/second-primary.ts';
import { refuseCutSource } from '../../../../core/recipes/across-cuts.ts';
import { commandsStep, procedureStep } from '../../../../core/recipes/commands.ts';
import { runGuard } from '../../../../core/recipes/guard/guard.ts';
import { getActionConsent, forceParameter } from '../../../../core/recipes/losses.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import type { Step } from '../../../../core/steps/step.ts';
import { isHeldReadOnly } from '../../observe/sync/held.ts';
import { ovsdbServerCommand, activeBackupDatabases, byAddress, formatOvsdbRemote } from '../commands.ts';
import type { OvnDatabase } from '../commands.ts';
import { describeUnsyncedBackup, syncStatusCommands } from '../health-step.ts';
import { listActiveNodes, findOvnDatabaseView, requireActiveBackupView } from '../server-state.ts';
import { buildSaveRolesCommands } from './change.ts';
import { getNodeWithAddresses } from './guards.ts';
import { saveRowsStep } from './keep-rows.ts';
import { formerActiveComparer } from './later-rows.ts';
import { planReadOnlyReturn } from './read-only-return.ts';

/**
 * The action `rejoin`: turns a former active server into a backup of the current one, whatever the state of its node.
 * The server is kept read-only while its rows are compared, so that it never causes a split brain.
 */
export const rejoinAsBackupAction = nodeAction({
  info: {
    id: 'rejoin',
    title: 'Make NODE a backup',
    help: 'Lets an old active server replicate from the current one, even if its node is stopped, paused or disconnected. It accepts no writes meanwhile. Refused if it has rows that the active server lacks.',
    group: 'Roles',
    whichNode: 'The node that was active.',
    repairs: 'old primary',
    parameters: [forceParameter],
    loses: 'With Force, the rows that only this node has. They are kept in a file on it.',
  },
  plan: planRejoin,
});

/**
 * Plans the rejoin of a former active node, which has one server for the Northbound and one for the Southbound. Both
 * are first *held*: they become backups of a source that does not exist, so that they refuse writes but keep their
 * rows. The steps are:
 * 1. Bring the node back without its network, if it is stopped, paused or cut.
 * 2. Hold its servers, now and for their next start, and stop its northd.
 * 3. Reconnect the node, and check that the active servers lack none of its writes. With `force`, save its rows to a
 *    file.
 * 4. Let its servers replicate from the active ones, and wait until they are in sync.
 */
function planRejoin(request: NodeActionRequest): readonly Step[] {
  const { node } = request;
  const view = requireActiveBackupView(request);
  const sources = activeBackupDatabases.map((database) => ({
    database,
    source: getOtherActiveNode(view, database, node),
  }));
  const databaseViews = activeBackupDatabases.map((database) => findOvnDatabaseView(view, database));
  assertMayHaveBeenActive(databaseViews, node);
  const saveRowsSteps = sources.map(({ database, source }) => ({
    ...saveRowsStep([{ node, database }], source),
    id: `save-${database.id}`,
  }));
  return [
    ...planReadOnlyReturn(request, view),
    compareRowsStep(request, view, sources),
    ...(request.settings['force'] === true ? saveRowsSteps : []),
    replicateStep(request, sources),
    waitForSyncStep(node, sources),
  ];
}

/** A database, and the node of its active server, from which the rejoining node is going to replicate. */
interface DatabaseSource {
  readonly database: OvnDatabase;
  readonly source: string;
}

const formatSourceNodes = (sources: readonly DatabaseSource[]): string =>
  formatList([...new Set(sources.map(({ source }) => source))]);

/** @throws LabError 'input/invalid' unless a server of the node is or was active, is held, or has an unknown role */
function assertMayHaveBeenActive(databaseViews: readonly (DatabaseView | undefined)[], node: string): void {
  const replicas = databaseViews.flatMap((database) => findReplica(database, node) ?? []);
  // `willReturnAsPrimary` is null if the role is unknown.
  const mayHaveBeenActive = replicas.some(
    (replica) => willReturnAsPrimary(replica) !== false || isHeldReadOnly(replica),
  );
  if (!mayHaveBeenActive)
    throw new LabError('input/invalid', `${node} was not active.`, {
      field: 'node',
      fix: 'Start it, or change its source if it does not replicate.',
    });
}

/** A step in which the guard refuses to go on without `force` if the node has writes that an active server lacks. */
function compareRowsStep(request: NodeActionRequest, view: LabView, sources: readonly DatabaseSource[]): Step {
  const { node } = request;
  const activeNodeNames = formatSourceNodes(sources);
  return procedureStep('compare', `Check what only ${node} has`, async (operator) => {
    const lostWritesNote = await runGuard(operator, {
      // To the guard, `source` is the origin of the writes at risk: the rejoining node, whose replica is replaced by
      // that of `survivor`.
      changes: sources.flatMap(({ database, source: activeNode }) =>
        view.databases
          .filter(({ id }) => id === database.id)
          .map((one) => ({ kind: 'replace', database: one, source: node, survivor: activeNode }) as const),
      ),
      comparer: formerActiveComparer,
      consent: getActionConsent('rejoin', request),
      advice: `${node} keeps its rows, and can only be read. Add them on ${activeNodeNames} first.`,
    });
    return lostWritesNote ?? `${activeNodeNames} lacks no write of ${node}.`;
  });
}

/** A step that points the node's servers at the active ones, now and for their next start. It replaces their rows. */
function replicateStep(request: NodeActionRequest, sources: readonly DatabaseSource[]): Step {
  const { node } = request;
  const [nbSource = null, sbSource = null] = sources.map(({ source }) => getNodeWithAddresses(request, source));
  const repointCommands = sources.flatMap(({ database, source }) => [
    ovsdbServerCommand(
      node,
      database,
      'set-active-ovsdb-server',
      formatOvsdbRemote(database, byAddress(getNodeWithAddresses(request, source))),
    ),
    // A backup only connects to its new source when its list of excluded tables is set, even to an empty one.
    ovsdbServerCommand(node, database, 'set-sync-exclude-tables', ''),
  ]);
  return commandsStep(
    'follow',
    `Let ${node} replicate from ${formatSourceNodes(sources)}`,
    [
      [
        ...repointCommands,
        ...buildSaveRolesCommands(
          requireActiveBackupView(request),
          node,
          { nb: nbSource, sb: sbSource },
          /* northd */ null,
        ),
      ],
    ],
    { irreversible: { defersCancellation: true } },
  );
}

const waitForSyncStep = (node: string, sources: readonly DatabaseSource[]): Step => ({
  kind: 'wait',
  id: 'settled',
  title: `Wait until ${node} replicates from ${formatSourceNodes(sources)}`,
  node,
  timeout: 30_000,
  unmet: (view) =>
    view.databases.flatMap((database) => {
      const syncProblem = describeUnsyncedBackup(database, node);
      return syncProblem === null ? [] : [`${database.short} on ${node}: ${syncProblem}`];
    })[0] ?? null,
  exportedCommands: syncStatusCommands(node),
});

/**
 * Returns the only other node that is active for a database.
 * @throws LabError 'input/invalid' with field `node` if there is none or more than one
 */
function getOtherActiveNode(view: LabView, database: OvnDatabase, node: string): string {
  const [source, secondActiveNode] = listActiveNodes(view, database).filter((one) => one !== node);
  const createRefusal = (why: string, fix: string) =>
    new LabError('input/invalid', `${node} cannot become a backup, because ${why} for ${database.short}.`, {
      field: 'node',
      fix,
    });
  if (source === undefined)
    throw createRefusal('no other server is active', `Promote a backup for ${database.short} first.`);
  if (secondActiveNode !== undefined)
    throw createRefusal(`both ${source} and ${secondActiveNode} are active`, 'Repair the split first.');
  refuseCutSource(view.name, findOvnDatabaseView(view, database), node, source);
  return source;
}
