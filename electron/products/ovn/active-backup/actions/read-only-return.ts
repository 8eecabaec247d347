import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { commandsStep } from '../../../../core/recipes/commands.ts';
import { planIsolatedRestart } from '../../../../core/recipes/isolated-restart.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { respondsWithRole } from '../../../../core/recipes/manual-promotion.ts';
import type { Step } from '../../../../core/steps/step.ts';
import { nonexistentSocket } from '../../observe/sync/held.ts';
import {
  activeBackupDatabases,
  awaitNodeStartCommand,
  ovnCentralOptionsFile,
  startServerUnitsCommand,
  stopNorthdCommand,
} from '../commands.ts';
import { getServerAccess } from '../server-ports.ts';
import { replaceRoleOptions, saveRoleOptionsCommand } from '../saved-options.ts';
import { findOvnDatabaseView } from '../server-state.ts';
import { holdWritesStep } from './keep-rows.ts';

/**
 * Plans the return of a former active node with both servers *held*: as backups of a source that does not exist, they
 * refuse writes but keep their rows. A stopped, paused or disconnected node only gets its network back after that.
 * @throws LabError 'node/not-running' if the node does not run, and cannot be started without its network
 */
export function planReadOnlyReturn(request: NodeActionRequest, view: LabView): readonly Step[] {
  const { node } = request;
  const databaseViews = activeBackupDatabases.map((database) => findOvnDatabaseView(view, database));
  // For a former active node that is out of service, `wake` brings it back without its network, and `reconnectStep`
  // reconnects it. A node that has to be started gets the edited file first, so that its servers start held.
  const restartPlan = planIsolatedRestart(request, databaseViews, {
    file: {
      path: ovnCentralOptionsFile,
      mode: 0o644,
      edit: (text) => replaceRoleOptions(text, heldOptions, getServerAccess(view, node).ports),
    },
  });
  const isNodeRunning = view.nodes.some(({ name, state }) => name === node && state === 'running');
  if (restartPlan === null && !isNodeRunning)
    throw new LabError('node/not-running', `${node} does not run.`, { field: 'node', fix: `Start ${node}.` });
  // Starting the node also starts its servers. On a node that keeps running, a server that is down needs a command.
  const startsNode = restartPlan?.startsServers === true;
  const needsServerStart = !startsNode && !databaseViews.every((database) => respondsWithRole(database, node));
  return [
    ...(restartPlan?.wake ?? []),
    ...(startsNode ? [waitForServersStep(node)] : []),
    ...holdServersSteps(view, node, needsServerStart),
    ...(restartPlan === null ? [] : [restartPlan.reconnectStep]),
  ];
}

/** The steps that hold both servers of a node, first for their next start and then now, and stop its northd. */
function holdServersSteps(view: LabView, node: string, needsServerStart: boolean): readonly Step[] {
  const servers = activeBackupDatabases.map((database) => ({ node, database }));
  return [
    commandsStep('save-held', `Keep ${node} from starting as active`, [
      [
        saveRoleOptionsCommand(node, heldOptions, getServerAccess(view, node).ports),
        ...(needsServerStart ? [startServerUnitsCommand(view.nodes, node)] : []),
      ],
    ]),
    // Only the commands of `holdWritesStep` are used, without its rollback. Another server is already active, so a
    // failure must not let this one accept writes again.
    commandsStep('hold', `Refuse writes on ${node}`, [
      ...holdWritesStep(servers).chains,
      [awaitNodeStartCommand(node), stopNorthdCommand(node)],
    ]),
  ];
}

/** The options with which both servers of a node start held. ovn-ctl joins those of a source into `PROTO:ADDR:PORT`. */
const heldOptions = activeBackupDatabases.flatMap(({ id }) => [
  `--db-${id}-sync-from-proto=unix`,
  `--db-${id}-sync-from-addr=${nonexistentSocket}`,
]);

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
