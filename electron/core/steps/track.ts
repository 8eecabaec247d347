import { LabError } from '../../../shared/errors.ts';
import { appendCommandOutput, markStarted, markEnded, type CommandRecord } from './execution-record.ts';
import type { ExecutionContext } from './execution.ts';

/** Runs `work` as one command of a step, and records the command's times, result and error output. */
export async function trackCommand(
  command: CommandRecord | undefined,
  execution: ExecutionContext,
  work: (command: CommandRecord) => Promise<unknown>,
): Promise<void> {
  if (command === undefined) throw new LabError('internal', 'A step has fewer commands than it runs.');
  markStarted(command);
  execution.notifyChange();
  try {
    await work(command);
    command.exitCode ??= 0;
    markEnded(command);
  } catch (error) {
    if (error instanceof LabError && command.output === '' && error.detail !== undefined)
      appendCommandOutput(command, error.detail);
    markEnded(command, error);
    throw error;
  } finally {
    execution.notifyChange();
  }
}

/** Marks a command as skipped, because its result already exists. */
export async function skipCommand(command: CommandRecord | undefined): Promise<void> {
  if (command !== undefined) command.state = 'skipped';
}
