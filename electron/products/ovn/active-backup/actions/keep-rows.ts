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
 * A guard step for actions that make servers replicate from `survivor`, the node whose rows are kept. It refuses if
 * that would erase writes, unless the user has consented.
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
    const databaseView = findOvnDatabaseView(view, database);
    if (databaseView === undefined || !mayHaveOwnRows(view, { node, database }, partitionedNodes)) return [];
    // The guard checks that `survivor` has every write of `source`, the replica that is replaced.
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
 * Whether a server may have rows that no other server has, and so must be compared before it is replaced. An ordinary
 * backup does not, because the active server has all its rows. That leaves three cases:
 * - The server is active itself.
 * - No server is active on the survivor's side of a partition, or at all.
 * - The server only looks like a backup: it was active until Quorate held it; see {@link buildHoldCommands}.
 * @param partitionedNodes the nodes that a partition separates from the survivor
 */
function mayHaveOwnRows(
  view: LabView,
  { node, database }: DatabaseOnNode,
  partitionedNodes: readonly string[],
): boolean {
  const activeNodes = listActiveNodes(view, database);
  if (activeNodes.includes(node)) return true;
  const hasActiveOnSurvivorSide = activeNodes.some((one) => !partitionedNodes.includes(one));
  return !hasActiveOnSurvivorSide || isHeldReadOnly(findReplica(findOvnDatabaseView(view, database), node));
}

/**
 * Returns the commands that make an active server refuse writes (`block`) and accept them again (`unblock`). In
 * between, the server is *held*: it is told to replicate from a socket that does not exist. That makes it a read-only
 * backup, which keeps its rows and still serves its own backups.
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
      // Report every failure of the undo, since the server would go on refusing writes.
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
