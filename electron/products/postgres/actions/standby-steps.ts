import { LabError } from '../../../../shared/errors.ts';
import type { NodeCommand, Operator, StepOf } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import {
  asPostgres,
  buildPrimaryConninfo,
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
