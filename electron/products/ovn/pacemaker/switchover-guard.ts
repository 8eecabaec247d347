import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { Operator, Step, NodeCommand } from '../../../core/steps/step.ts';
import { commandsStep, procedureStep, nodeCommand } from '../../../core/recipes/commands.ts';
import type { GuardedChange } from '../../../core/recipes/guard/changes.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { runGuard, buildGuardSteps } from '../../../core/recipes/guard/guard.ts';
import type { LossConsent } from '../../../core/recipes/losses.ts';
import {
  backupCatchUpTimeoutsMs,
  describeUnreplicatedWrites,
  ovsdbReplicaComparer,
} from '../ovsdb-replica-comparer.ts';

/** Returns the path of the socket through which the active server can still be read while its clients are shut out. */
const getHoldSocketPath = (databaseId: string): string => `/var/run/ovn/ovn${databaseId}_held.sock`;

/** Returns the definition of the shell function `server`, which sends a command to a database's ovsdb-server. */
const defineServerShellFunction = (databaseId: string) =>
  `server() { ovn-appctl -T 5 -t /var/run/ovn/ovn${databaseId}_db.ctl "ovsdb-server/$@"; }`;

/**
 * Plans the guard steps of an action that makes Pacemaker promote another node. Pacemaker only checks that a server
 * runs, and the former active server then replicates from the new one. So promoting a backup that lacks rows would
 * erase those rows everywhere.
 * One comparison is not enough. Pacemaker first removes the virtual IP address, through which the backups replicate,
 * while the active server still acknowledges writes. So the steps compare the rows, start a *hold* that shuts clients
 * out of the active server, and compare again.
 * @param move `from` names a node that gives up its active roles. `to` names the node that gets all active roles
 */
export function pacemakerSwitchoverGuardSteps(
  view: LabView | null,
  move: { readonly from: string } | { readonly to: string },
  consent: LossConsent,
): readonly Step[] {
  const movedDatabases = listMovedDatabases(view, 'from' in move ? move.from : undefined);
  if (movedDatabases.length === 0) return [];
  const changes = movedDatabases.map(({ database }): GuardedChange => ({
    kind: 'promote',
    database,
    ...('to' in move ? { candidate: move.to } : {}),
  }));
  const refusalAdvice = 'Repair its replication, or put that node in standby so that it is not promoted.';
  const title = 'Check that the next active server has every write';
  const guardInput = { changes, comparer: ovsdbReplicaComparer, consent, advice: refusalAdvice };
  const activeNodeNames = formatList([...new Set(movedDatabases.map(({ activeNode }) => activeNode))]);
  const holdCommands = movedDatabases.map(({ activeNode, database }) => buildHoldCommand(activeNode, database.id));
  const releaseCommands = movedDatabases.map(({ activeNode, database }) =>
    buildReleaseCommand(activeNode, database.id),
  );
  // Compares the rows during the hold, and returns the step's result text.
  const compareDuringHold = async (operator: Operator, retriesLeft = maxRetries): Promise<string> => {
    try {
      return (await runGuard(operator, { ...guardInput, comparer: comparerDuringHold })) ?? 'No write is at risk.';
    } catch (error) {
      if (retriesLeft === 0 || !(error instanceof LabError) || error.code !== 'input/invalid') throw error;
    }
    // The guard has refused, because a backup lacks writes. The hold has disconnected that backup too. So release the
    // hold, wait until the backup has caught up (the guard throws if it does not), and try again.
    for (const command of releaseCommands) await operator.run(command);
    await runGuard(operator, { ...guardInput, comparer: comparerAfterRelease });
    for (const command of holdCommands) await operator.run(command);
    return compareDuringHold(operator, retriesLeft - 1);
  };
  return [
    ...buildGuardSteps('compare', guardInput, title),
    commandsStep('hold', `Keep clients away from ${activeNodeNames}`, [holdCommands], {
      note: 'Pacemaker takes the address from the backups while the server still acknowledges writes.',
      undo: releaseCommands,
      undoesWithoutAsking: true,
    }),
    procedureStep('compare-again', 'Check that it has the last writes', (operator) => compareDuringHold(operator)),
  ];
}

/**
 * Lists the databases whose active role may move, each with its current active node. \n
 * @param leavingNode if given, only the databases that are active on this node
 */
function listMovedDatabases(
  view: LabView | null,
  leavingNode: string | undefined,
): readonly { readonly database: DatabaseView; readonly activeNode: string }[] {
  return (view?.databases ?? []).flatMap((database) => {
    const { leader: activeNode } = getQuorum(database);
    // The view also lists Corosync's membership as a database. It has elections, and no rows to lose.
    if (hasElections(database) || activeNode === null) return [];
    const staysOnItsNode = leavingNode !== undefined && leavingNode !== activeNode;
    return staysOnItsNode ? [] : [{ database, activeNode }];
  });
}

/** How often the hold is released and started again if a backup has missed the last writes. */
const maxRetries = 3;

/**
 * Compares after the hold was released. A disconnected backup takes up to 8 s to reconnect
 * (`RECONNECT_DEFAULT_MAX_BACKOFF`), which is added to the timeout.
 */
const comparerAfterRelease: ReplicaComparer = {
  findMissingWrites: (operator, { database, source, survivor }) =>
    describeUnreplicatedWrites(operator, database, source, survivor, {
      timeoutMs: 8000 + backupCatchUpTimeoutsMs.normal,
    }),
};

/** Compares during the hold. */
const comparerDuringHold: ReplicaComparer = {
  findMissingWrites: (operator, { database, source, survivor }) =>
    describeUnreplicatedWrites(operator, database, source, survivor, {
      timeoutMs: backupCatchUpTimeoutsMs.duringHold,
      socket: getHoldSocketPath(database.id),
    }),
};

/**
 * Builds a command that starts the hold: it stops writes by closing all listeners (remotes) of an active server. Making
 * the server a backup would stop writes too, but Pacemaker's monitor would take that for a failure. The script has
 * three parts.
 * 1. It saves the list of listeners, and opens the held socket, through which the rows are compared.
 * 2. It starts `reopen` in the background, so that the hold ends even if Quorate is killed. That function restores the
 *    listeners once the server is a backup, the held socket is deleted, or two minutes have passed.
 * 3. It closes the listeners. `sort -r` puts the local socket (`punix:`) first, so that the backups still get what was
 *    written to it.
 */
function buildHoldCommand(node: string, databaseId: string): NodeCommand {
  const socket = getHoldSocketPath(databaseId);
  const script = `${defineServerShellFunction(databaseId)}
remotes=$(server list-remotes | grep -vxF punix:${socket} | sort -r) && [ -n "$remotes" ] && server add-remote punix:${socket} || exit
# The server opens the socket after it has responded. Without the socket, the hold would end at once.
until [ -S ${socket} ]; do [ $SECONDS -lt 10 ] || { echo '${socket} does not appear.' >&2; exit 1; }; sleep 0.02; done
reopen() {
  while [ -S ${socket} ] && [ $SECONDS -lt 120 ] && ! server sync-status | grep -q '^state: backup'; do sleep 0.2; done
  for remote in $remotes; do server add-remote "$remote"; done
  server remove-remote punix:${socket}
}
export remotes && export -f server reopen && setsid -f bash -c reopen </dev/null >/dev/null 2>&1
for remote in $remotes; do server remove-remote "$remote" || exit; done`;
  return { ...nodeCommand(node, 'bash'), stdin: [script] };
}

/** Builds a command that ends {@link buildHoldCommand} early, and waits until the node has reopened its listeners. */
function buildReleaseCommand(node: string, databaseId: string): NodeCommand {
  const socket = getHoldSocketPath(databaseId);
  const script = `${defineServerShellFunction(databaseId)}; rm -f ${socket}; while server list-remotes | grep -qxF punix:${socket}; do sleep 0.1; done`;
  return nodeCommand(node, 'timeout', '10', 'sh', '-c', script);
}
