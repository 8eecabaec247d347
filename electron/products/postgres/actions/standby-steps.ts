import { LabError } from '../../../../shared/errors.ts';
import type { NodeCommand, Operator, StepOf } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { asPostgres, connectionTo, query, restartServer, stopServer } from '../commands.ts';

/** Stops servers, and starts them again if the action fails later. @param first what to run on each before */
export function stopStep(
  title: string,
  nodes: readonly string[],
  first: (node: string) => readonly NodeCommand[] = () => [],
): StepOf<'commands'> {
  const chains = nodes.map((node) => [...first(node), stopServer(node)]);
  // pg_ctl gives up after a minute, and says so.
  const more = { timeout: 70_000, undoAtOnce: true, nothingToUndo: () => false } as const;
  return commandsStep('stop', title, chains, { ...more, undo: nodes.map(restartServer) });
}

/**
 * Logs in from a node to its future primary, as its standby and `pg_rewind` will.
 * @throws LabError 'input/invalid' with the server's or libpq's own words
 */
export async function checkLogin(operator: Operator, node: string, primary: string, host: string): Promise<void> {
  const connection = `${connectionTo(host)} replication=true connect_timeout=10`;
  const { exitCode, stderr } = await operator.attempt(
    asPostgres(node, 'psql', connection, '-XAtwc', 'IDENTIFY_SYSTEM'),
  );
  if (exitCode === 0) return;
  const reason = /failed: (?:FATAL: +)?(.*)/.exec(stderr)?.[1] ?? stderr.trim();
  throw new LabError('input/invalid', `${node} could not replicate from ${primary}: ${reason}.`, {
    detail: stderr,
    fix: `Check the network of ${node}, its /var/lib/postgresql/.pgpass, and pg_hba.conf on ${primary}.`,
  });
}

/**
 * Creates the replication slot that a standby asks for, unless its primary has it. Slots are not replicated, so a new
 * primary has none.
 * @returns the name if the standby uses a slot
 */
export async function provideSlot(operator: Operator, standby: string, primary: string): Promise<string | null> {
  const slot = await operator.run(query(standby, 'SHOW primary_slot_name'));
  // The server accepts no other names (PostgreSQL 17 documentation, 26.2.6.1).
  if (!/^[a-z0-9_]+$/.test(slot)) return null;
  const missing = `NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '${slot}')`;
  await operator.run(query(primary, `SELECT pg_create_physical_replication_slot('${slot}', true) WHERE ${missing}`));
  return slot;
}
