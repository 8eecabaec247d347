import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { willReturnAsPrimary } from '../../../../../shared/verdict/second-primary.ts';
import { refuseCutSource } from '../../../../core/recipes/across-cuts.ts';
import { planIsolatedRestart } from '../../../../core/recipes/isolated-restart.ts';
import { commandsStep, nodeCommand, procedureStep } from '../../../../core/recipes/commands.ts';
import { runGuard } from '../../../../core/recipes/guard/guard.ts';
import { getActionConsent, forceParameter } from '../../../../core/recipes/losses.ts';
import { findReplica, respondsWithRole } from '../../../../core/recipes/manual-promotion.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import type { Step } from '../../../../core/steps/step.ts';
import { isHeldReadOnly, nonexistentSocket } from '../../observe/sync/held.ts';
import {
  ovsdbServerCommand,
  awaitNodeStartCommand,
  activeBackupDatabases,
  ovnCentralOptionsFile,
  formatOvsdbRemote,
  startWithSavedOptionsCommand,
  stopNorthdCommand,
} from '../commands.ts';
import type { OvnDatabase } from '../commands.ts';
import { describeUnsyncedBackup, syncStatusCommands } from '../health-step.ts';
import { listActiveNodes, findOvnDatabaseView, requireActiveBackupView } from '../server-state.ts';
import { buildSaveRolesCommand } from './change.ts';
import { getNodeWithAddresses } from './guards.ts';
import { holdWritesStep, saveRowsStep } from './keep-rows.ts';
import { formerActiveComparer } from './later-rows.ts';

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
 * Plans the rejoin of a former active node. Its servers are first *held*: they become backups of a source that does not
 * exist, so that they refuse writes but keep their rows. The steps are:
 * 1. Bring the node back without its network, if it is stopped, paused or cut.
 * 2. Hold its servers, now and for their next start, and stop its northd.
 * 3. Reconnect the node, and check that the active servers lack none of its writes. With `force`, save its rows to a
 *    file.
 * 4. Let its servers replicate from the active ones, and wait until they are in sync.
 */
function planRejoin(request: NodeActionRequest): readonly Step[] {
  const { node } = request;
  const view = requireActiveBackupView(request);
  const activeNodePerDatabase = activeBackupDatabases.map((database) => ({
    database,
    source: getOtherActiveNode(view, database, node),
  }));
  const servers = activeBackupDatabases.map((database) => ({ node, database }));
  const databaseViews = activeBackupDatabases.map((database) => findOvnDatabaseView(view, database));
  const replicas = databaseViews.flatMap((database) => findReplica(database, node) ?? []);
  // A server whose role is unknown (null) may have been active.
  const mayHaveBeenActive = replicas.some(
    (replica) => willReturnAsPrimary(replica) !== false || isHeldReadOnly(replica),
  );
  if (!mayHaveBeenActive)
    throw new LabError('input/invalid', `${node} was not active.`, {
      field: 'node',
      fix: 'Start it, or change its source if it does not replicate.',
    });
  // Has the steps that bring the node back and reconnect it. Null if the node runs and is connected.
  const restartPlan = planIsolatedRestart(request, databaseViews, {
    file: { path: ovnCentralOptionsFile, mode: 0o644, edit: (text) => `${text}\n${startHeldOptionsLine}\n` },
  });
  const isNodeRunning = view.nodes.some(({ name, state }) => name === node && state === 'running');
  if (restartPlan === null && !isNodeRunning)
    throw new LabError('node/not-running', `${node} does not run.`, { field: 'node', fix: `Start ${node}.` });
  const activeNodeNames = formatList([...new Set(activeNodePerDatabase.map(({ source }) => source))]);
  const [nbSource = null, sbSource = null] = activeNodePerDatabase.map(({ source }) =>
    getNodeWithAddresses(request, source),
  );
  const needsServerStart =
    restartPlan?.startsServers !== true && !databaseViews.every((database) => respondsWithRole(database, node));
  const saveRowsSteps = activeNodePerDatabase.map(({ database, source }) => ({
    ...saveRowsStep([{ node, database }], source),
    id: `save-${database.id}`,
  }));
  return [
    ...(restartPlan?.wake ?? []),
    ...(restartPlan?.startsServers === true ? [waitForServersStep(node)] : []),
    commandsStep('save-held', `Keep ${node} from starting as active`, [
      [
        { ...nodeCommand(node, 'tee', '-a', ovnCentralOptionsFile), stdin: [startHeldOptionsLine] },
        ...(needsServerStart ? [startWithSavedOptionsCommand(node)] : []),
      ],
    ]),
    // Only the commands of `holdWritesStep` are used, without its rollback. Another server is already active, so a
    // failure must not let this one accept writes again.
    commandsStep('hold', `Refuse writes on ${node}`, [
      ...holdWritesStep(servers).chains,
      [awaitNodeStartCommand(node), stopNorthdCommand(node)],
    ]),
    ...(restartPlan === null ? [] : [restartPlan.reconnectStep]),
    procedureStep('compare', `Check what only ${node} has`, async (operator) => {
      const lostWritesNote = await runGuard(operator, {
        changes: activeNodePerDatabase.flatMap(({ database, source: survivor }) =>
          view.databases
            .filter(({ id }) => id === database.id)
            .map((one) => ({ kind: 'replace', database: one, source: node, survivor }) as const),
        ),
        comparer: formerActiveComparer,
        consent: getActionConsent('rejoin', request),
        advice: `${node} keeps its rows, and can only be read. Add them on ${activeNodeNames} first.`,
      });
      return lostWritesNote ?? `${activeNodeNames} lacks no write of ${node}.`;
    }),
    ...(request.settings['force'] === true ? saveRowsSteps : []),
    commandsStep(
      'follow',
      `Let ${node} replicate from ${activeNodeNames}`,
      [
        [
          ...activeNodePerDatabase.flatMap(({ database, source }) => [
            ovsdbServerCommand(
              node,
              database,
              'set-active-ovsdb-server',
              formatOvsdbRemote(database, getNodeWithAddresses(request, source)),
            ),
            // A backup only connects to its new source when its excluded tables are set (see `buildRepointCommands`).
            ovsdbServerCommand(node, database, 'set-sync-exclude-tables', ''),
          ]),
          buildSaveRolesCommand(node, { nb: nbSource, sb: sbSource }, /* northd */ null),
        ],
      ],
      { irreversible: { defersCancellation: true } },
    ),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} replicates from ${activeNodeNames}`,
      node,
      timeout: 30_000,
      unmet: (latestView) =>
        latestView.databases.flatMap((database) => {
          const syncProblem = describeUnsyncedBackup(database, node);
          return syncProblem === null ? [] : [`${database.short} on ${node}: ${syncProblem}`];
        })[0] ?? null,
      exportedCommands: syncStatusCommands(node),
    },
  ];
}

/**
 * A line for ovn-central's options file, which makes both servers start held. ovn-ctl joins the options into
 * `PROTO:ADDR:PORT`.
 */
const startHeldOptionsLine = `OVN_CTL_OPTS="${activeBackupDatabases
  .flatMap(({ id }) => [
    `--db-${id}-sync-from-proto=unix`,
    `--db-${id}-sync-from-addr=${nonexistentSocket}`,
    `--db-${id}-create-insecure-remote=yes`,
  ])
  .join(' ')}"`;

/** A step that waits until both servers of a node report their roles. */
const waitForServersStep = (node: string): Step => ({
  kind: 'wait',
  id: 'responds',
  title: `Wait until the servers of ${node} respond`,
  node,
  timeout: 30_000,
  unmet: (view) => {
    const unresponsiveDatabase = activeBackupDatabases.find(
      (database) => !respondsWithRole(findOvnDatabaseView(view, database), node),
    );
    return unresponsiveDatabase === undefined ? null : `${unresponsiveDatabase.short} on ${node} does not respond`;
  },
  exportedCommands: [],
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
