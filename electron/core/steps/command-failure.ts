import { LabError } from '../../../shared/errors.ts';
import { sigkillExitCode, type ExecResult } from '../../engines/node-access.ts';
import { createOutOfMemoryError } from '../../engines/nodes/out-of-memory.ts';
import type { CommandRecord } from './execution-record.ts';
import type { NodeCommand, StepOf } from './step.ts';
import { SecretMasker } from './secrets.ts';

/**
 * Whether an exit code means that the program itself reported a failure. That is not so if it never ran (126 and 127)
 * or was killed together with its node (128 + SIGKILL).
 */
export const isProgramFailure = (exitCode: number): boolean => ![0, 126, 127, sigkillExitCode].includes(exitCode);

/**
 * Describes how a command exited. A kill is named explicitly, because a killed command prints nothing, and its exit
 * code alone would look like an error of the command itself.
 */
const describeExit = (exitCode: number) =>
  exitCode === sigkillExitCode
    ? `was killed (exit code ${sigkillExitCode}). Its node may have stopped`
    : `ended with exit code ${exitCode}`;

/** Returns the fix for a command that `systemctl` has refused because a user has masked its unit. */
function adviseUnmasking(output: string, node: string): string | undefined {
  const unit = /\bUnit ([\w:.@-]+) is masked\./.exec(output)?.[1];
  return unit === undefined ? undefined : `Run \`systemctl unmask ${unit}\` on ${node}, and try again.`;
}

/**
 * Builds the error for a command that ran out of memory, timed out, or had an unexpected exit code. The command's
 * output becomes the detail. The step's `explainFailure` hook can replace the message and add a fix.
 * @param plannedCommand the command as it was planned
 * @param record the record of its execution. An unexpected exit code is stored in it
 */
export function buildCommandError(
  step: Pick<StepOf<'commands'>, 'timeout' | 'explainFailure' | 'isCheck'>,
  plannedCommand: NodeCommand,
  record: CommandRecord,
  result: Pick<ExecResult, 'exitCode' | 'timedOut' | 'outOfMemory'>,
  secrets = new SecretMasker(),
): LabError {
  const { on: node } = record;
  // Secrets are masked first, because an explanation that shortens a line may keep only a part of one.
  const detail = secrets.mask(record.output);
  const explanation =
    step.explainFailure?.(detail, plannedCommand, result.timedOut) ??
    (result.timedOut ? null : plannedCommand.explainFailure?.(detail));
  const fix = explanation?.fix ?? adviseUnmasking(detail, node);
  const options = { detail, ...(fix === undefined ? {} : { fix }) };
  // Leave out the here-document of a command with stdin, and the plumbing around any other.
  const displayLine =
    plannedCommand.stdin === undefined
      ? (plannedCommand.formatMainLine?.(new Map()) ?? record.line)
      : record.line.split(' <<')[0];
  if (result.outOfMemory) return createOutOfMemoryError(`\`${displayLine}\``, { node }, result.exitCode, detail);
  if (result.timedOut) {
    const seconds = Math.round(step.timeout / 1000);
    const defaultMessage = `\`${displayLine}\` on ${node} did not finish within ${seconds} s.`;
    return new LabError('command/timeout', explanation?.message ?? defaultMessage, options);
  }
  record.exitCode ??= result.exitCode;
  const hasSucceededUnexpectedly = plannedCommand.expectsFailure === true && record.exitCode === 0;
  const defaultMessage = hasSucceededUnexpectedly
    ? `\`${displayLine}\` on ${node} was expected to fail, but it succeeded.`
    : `\`${displayLine}\` on ${node} ${describeExit(record.exitCode)}.`;
  // A failed precondition check is reported as a refusal of the user's request.
  return new LabError(
    step.isCheck === true ? 'input/invalid' : 'command/failed',
    explanation?.message ?? defaultMessage,
    options,
  );
}
