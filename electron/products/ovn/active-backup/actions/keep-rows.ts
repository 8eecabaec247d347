import type { LabView } from '../../../../../shared/model/lab.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { Step, StepOf } from '../../../../core/steps/step.ts';
import { diffOvsdbRows, describeOvsdbRows } from '../../observe/sync/row-lag.ts';
import { isHeldReadOnly, nonexistentSocket } from '../../observe/sync/held.ts';
import { commandsStep, nodeCommand, procedureStep } from '../../../../core/recipes/commands.ts';
import type { GuardedChange } from '../../../../core/recipes/guard/changes.ts';
import { runGuard } from '../../../../core/recipes/guard/guard.ts';
import type { LossConsent } from '../../../../core/recipes/losses.ts';
import { buildOvsdbDumpArgv, ovsdbReplicaComparer, readOvsdbRows } from '../../ovsdb-replica-comparer.ts';
import { ovsdbServerCommand, type OvnDatabase } from '../commands.ts';
import { listActiveNodes, findOvnDatabaseView } from '../server-state.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import { listNodesBeyondCut } from '../../../../core/recipes/across-cuts.ts';

/** The server of one database on one node. */
export interface DatabaseOnNode {
  readonly node: string;
  readonly database: OvnDatabase;
}

/**
 * A guard step for actions that make servers replicate from `survivor`. It refuses if that would erase writes, unless
 * the user has consented.
 * @param replacedServers the servers whose rows will be replaced or deleted
 */
export function compareRowsStep(
  id: string,
  view: LabView,
  replacedServers: readonly DatabaseOnNode[],
  survivor: string,
  consent: LossConsent,
): Step {
  const partitionedNodes = listNodesBeyondCut(view, survivor);
  const changes = replacedServers.flatMap(({ node, database }): readonly GuardedChange[] => {
    // Ignore other active servers that a partition separates from the survivor.
    const activeNodes = listActiveNodes(view, database).filter(
      (one) => !partitionedNodes.includes(one) || one === node,
    );
    const databaseView = findOvnDatabaseView(view, database);
    // A backup only has rows that it received from the active server, so it needs no comparison. An active server that
    // Quorate has made read-only looks like a backup, but must be compared.
    const isBackup =
      activeNodes.length > 0 && !activeNodes.includes(node) && !isHeldReadOnly(findReplica(databaseView, node));
    if (databaseView === undefined || isBackup) return [];
    return [{ kind: 'replace', database: databaseView, source: node, survivor }];
  });
  const replacedNodeNames = formatList([...new Set(replacedServers.map(({ node }) => node))]);
  const alternativeAdvice = `Let ${survivor} replicate everything first, or promote the node that has the rows.`;
  return procedureStep(id, `Check that ${survivor} has every write`, async (operator) => {
    const lostWritesReport = await runGuard(operator, {
      changes,
      comparer: ovsdbReplicaComparer,
      consent,
      advice: alternativeAdvice,
    });
    return lostWritesReport ?? `${survivor} lacks no write of ${replacedNodeNames}.`;
  });
}

/**
 * Returns the commands that make an active server refuse writes (`hold`) and accept them again (`release`). Holding
 * makes it a backup of a source that does not exist: it keeps its rows, and still serves its own backups.
 */
export const buildHoldCommands = ({ node, database }: DatabaseOnNode) => ({
  block: [
    ovsdbServerCommand(node, database, 'set-active-ovsdb-server', `unix:${nonexistentSocket}`),
    ovsdbServerCommand(node, database, 'connect-active-ovsdb-server'),
  ],
  unblock: [ovsdbServerCommand(node, database, 'disconnect-active-ovsdb-server')],
});

/**
 * A step that makes these servers refuse writes, so that no write is acknowledged after their rows were last compared.
 */
export function holdWritesStep(servers: readonly DatabaseOnNode[]): StepOf<'commands'> {
  return commandsStep(
    'hold',
    `Refuse writes on ${formatList([...new Set(servers.map(({ node }) => node))])}`,
    servers.map((server) => buildHoldCommands(server).block),
    {
      note: 'A backup whose source does not exist can only be read.',
      undo: servers.flatMap((server) => buildHoldCommands(server).unblock),
      undoesWithoutAsking: true,
      isUndoFailureHarmless: () => false,
    },
  );
}

/**
 * A step for the side of a split brain that the user has chosen to discard. If a server has rows that `survivor` lacks,
 * the step saves its whole database to a file, because nothing shows which differences are its own writes. The servers
 * must already refuse writes.
 */
export function saveRowsStep(servers: readonly DatabaseOnNode[], survivor: string): Step {
  return procedureStep('save', `Save the rows that ${survivor} lacks`, async (operator) => {
    const sentences: string[] = [];
    // E.g. 20270103T012636Z.
    const timestamp = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
    for (const { node, database } of servers) {
      const serverRows = await readOvsdbRows(operator, node, database);
      const { missing, changed } = diffOvsdbRows(serverRows, await readOvsdbRows(operator, survivor, database));
      if (missing.length + changed.length === 0) continue;
      const file = `/var/lib/ovn/ovn${database.id}_db.${timestamp}.backup`;
      await operator.run(nodeCommand(node, 'sh', '-c', `${buildOvsdbDumpArgv(database).join(' ')} >${file}`));
      sentences.push(
        `${database.short} on ${node} gives up ${describeOvsdbRows([...missing, ...changed])}. They are kept in ${file}.`,
      );
    }
    return sentences.join(' ') || `${survivor} has every row.`;
  });
}
