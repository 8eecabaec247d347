import { LabError } from '../../../../shared/errors.ts';
import { hasVotes } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Operator, Step, NodeCommand } from '../../../core/steps/step.ts';
import { commandsStep, procedureStep, on } from '../../../core/recipes/commands.ts';
import type { Change } from '../../../core/recipes/guard/changes.ts';
import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { guard, guardSteps } from '../../../core/recipes/guard/guard.ts';
import type { Consent } from '../../../core/recipes/losses.ts';
import { catchUp, notCopied, ovsdbCopies } from '../ovsdb-copies.ts';

/** The only way to the active server while its clients are kept away. */
const heldSocket = (id: string): string => `/var/run/ovn/ovn${id}_held.sock`;

const serverFunction = (id: string) =>
  `server() { ovn-appctl -T 5 -t /var/run/ovn/ovn${id}_db.ctl "ovsdb-server/$@"; }`;

/**
 * For an action that makes Pacemaker promote another node. Pacemaker only checks that a server runs, and the old active
 * one then copies the new. So a backup that lacks rows would erase them everywhere, and so would one that misses the
 * last writes.
 * @param move `from` a node that gives up its roles, to any other; or `to` one node
 */
export function compareSteps(
  view: LabView | null,
  move: { readonly from: string } | { readonly to: string },
  consent: Consent,
): readonly Step[] {
  const moved = (view?.databases ?? []).flatMap((database) => {
    const { leader: active } = quorumOf(database);
    return hasVotes(database) || active === null || ('from' in move && move.from !== active)
      ? []
      : [{ database, active }];
  });
  if (moved.length === 0) return [];
  const changes = moved.map(({ database }): Change => ({
    does: 'promote',
    database,
    ...('to' in move ? { heir: move.to } : {}),
  }));
  const instead = 'Repair its replication, or put that node in standby so that it is not promoted.';
  const title = 'Check that the next active server has every write';
  const guarded = { changes, copies: ovsdbCopies, consent, instead };
  const actives = listed([...new Set(moved.map(({ active }) => active))]);
  const hold = moved.map(({ active, database }) => holdWrites(active, database.id));
  const release = moved.map(({ active, database }) => releaseWrites(active, database.id));
  const compareHeld = async (operator: Operator, left = retries): Promise<string> => {
    try {
      return (await guard(operator, { ...guarded, copies: heldCopies })) ?? 'No write is at risk.';
    } catch (error) {
      if (left === 0 || !(error instanceof LabError) || error.code !== 'input/invalid') throw error;
    }
    for (const command of release) await operator.run(command);
    await guard(operator, { ...guarded, copies: releasedCopies });
    for (const command of hold) await operator.run(command);
    return compareHeld(operator, left - 1);
  };
  return [
    ...guardSteps('compare', guarded, title),
    commandsStep('hold', `Keep clients away from ${actives}`, [hold], {
      note: 'Pacemaker takes the address from the backups while the server still acknowledges writes.',
      undo: release,
      undoAtOnce: true,
    }),
    procedureStep('compare-again', 'Check that it has the last writes', (operator) => compareHeld(operator)),
  ];
}

/** The hold also closes the connections of the backups, and can do so just before the last write is sent to them. */
const retries = 3;

/** A backup that has lost its connection waits up to 8 s before it tries again (`RECONNECT_DEFAULT_MAX_BACKOFF`). */
const releasedCopies: Copies = {
  lacks: (operator, { database, source, keeper }) =>
    notCopied(operator, database, source, keeper, { timeout: 8000 + catchUp.limit }),
};

const heldCopies: Copies = {
  lacks: (operator, { database, source, keeper }) =>
    notCopied(operator, database, source, keeper, { timeout: catchUp.held, socket: heldSocket(database.id) }),
};

/**
 * Closes all listeners and connections of an active server. Making it a backup would stop writes, too, but Pacemaker's
 * monitor would take that for a failure. The node opens them again by itself, also if Quorate is killed: when the
 * server is a backup, or after two minutes. The local socket (`punix:`) is closed first, so that the backups still get
 * what was written to it.
 */
function holdWrites(node: string, id: string): NodeCommand {
  const held = heldSocket(id);
  const script = `${serverFunction(id)}
remotes=$(server list-remotes | grep -vxF punix:${held} | sort -r) && [ -n "$remotes" ] && server add-remote punix:${held} || exit
# The server opens the socket after it has responded. Without the socket, the hold would end at once.
until [ -S ${held} ]; do [ $SECONDS -lt 10 ] || { echo '${held} does not appear.' >&2; exit 1; }; sleep 0.02; done
reopen() {
  while [ -S ${held} ] && [ $SECONDS -lt 120 ] && ! server sync-status | grep -q '^state: backup'; do sleep 0.2; done
  for remote in $remotes; do server add-remote "$remote"; done
  server remove-remote punix:${held}
}
export remotes && export -f server reopen && setsid -f bash -c reopen </dev/null >/dev/null 2>&1
for remote in $remotes; do server remove-remote "$remote" || exit; done`;
  return { ...on(node, 'bash'), stdin: [script] };
}

/** Ends {@link holdWrites} early, and waits until the node has done that. */
function releaseWrites(node: string, id: string): NodeCommand {
  const held = heldSocket(id);
  const script = `${serverFunction(id)}; rm -f ${held}; while server list-remotes | grep -qxF punix:${held}; do sleep 0.1; done`;
  return on(node, 'timeout', '10', 'sh', '-c', script);
}
