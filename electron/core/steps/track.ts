import { LabError } from '../../../shared/errors.ts';
import { addOutput, begin, end, type CommandRecord } from './execution-record.ts';
import type { Execution } from './execution.ts';

/** Runs `work` as one command of a step, and records the command's times, result and error output. */
export async function track(
  command: CommandRecord | undefined,
  execution: Execution,
  work: (command: CommandRecord) => Promise<unknown>,
): Promise<void> {
  if (command === undefined) throw new LabError('internal', 'A step has fewer commands than it runs.');
  begin(command);
  execution.changed();
  try {
    await work(command);
    command.exitCode ??= 0;
    end(command);
  } catch (error) {
    if (error instanceof LabError && command.output === '' && error.detail !== undefined)
      addOutput(command, error.detail);
    end(command, error);
    throw error;
  } finally {
    execution.changed();
  }
}

/** Marks a command as skipped, because its result already exists. */
export async function skipCommand(command: CommandRecord | undefined): Promise<void> {
  if (command !== undefined) command.state = 'skipped';
}
