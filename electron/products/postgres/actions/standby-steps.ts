import { LabError } from '../../../../shared/errors.ts';
import type { NodeCommand, Operator, StepOf } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import {
  asPostgres,
  buildPrimaryConninfo,
  psqlQueryCommand,
  restartPostgresImmediatelyCommand,
  stopPostgresCommand,
  type PostgresServer,
} from '../commands.ts';

/** Returns the step that stops these servers, and restarts them if the action fails later. */
export function stopServersStep(
  title: string,
  nodes: readonly string[],
  getCommandsBeforeStop: (node: string) => readonly NodeCommand[] = () => [],
): StepOf<'commands'> {
  const chains = nodes.map((node) => [...getCommandsBeforeStop(node), stopPostgresCommand(node)]);
  // The timeout exceeds the minute after which pg_ctl gives up with its own message.
  const options = { timeout: 70_000, undoesWithoutAsking: true, isUndoFailureHarmless: () => false } as const;
  // `isUndoFailureHarmless` is never true, so every failed restart is reported to the user.
  return commandsStep('stop', title, chains, { ...options, undo: nodes.map(restartPostgresImmediatelyCommand) });
}

/**
 * Tests whether a node can log in to its future primary for replication, as it will have to as a standby and for
 * `pg_rewind`.
 * @throws LabError 'input/invalid' with the message of the server or of libpq
 */
export async function checkReplicationLogin(operator: Operator, node: string, primary: PostgresServer): Promise<void> {
  const connection = `${buildPrimaryConninfo(primary)} replication=true connect_timeout=10`;
  const { exitCode, stderr } = await operator.attempt(
    asPostgres(node, 'psql', connection, '-XAtwc', 'IDENTIFY_SYSTEM'),
  );
  if (exitCode === 0) return;
  const reason = /failed: (?:FATAL: +)?(.*)/.exec(stderr)?.[1] ?? stderr.trim();
  throw new LabError('input/invalid', `${node} could not replicate from ${primary.node}: ${reason}.`, {
    detail: stderr,
    fix: `Check the network of ${node}, its /var/lib/postgresql/.pgpass, and pg_hba.conf on ${primary.node}.`,
  });
}

/**
 * Creates the replication slot that a standby is configured to use, unless its primary has it. Slots are not
 * replicated, so a new primary has none.
 * @returns the slot's name, or null if the standby uses none
 */
export async function ensureReplicationSlot(
  operator: Operator,
  standby: string,
  primary: string,
): Promise<string | null> {
  const slot = await operator.run(psqlQueryCommand(standby, 'SHOW primary_slot_name'));
  // An empty name means no slot. Slot names only have these characters (PostgreSQL 17 documentation, 26.2.6.1).
  if (!/^[a-z0-9_]+$/.test(slot)) return null;
  const isMissingCondition = `NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '${slot}')`;
  await operator.run(
    psqlQueryCommand(
      primary,
      `SELECT pg_create_physical_replication_slot('${slot}', true) WHERE ${isMissingCondition}`,
    ),
  );
  return slot;
}
