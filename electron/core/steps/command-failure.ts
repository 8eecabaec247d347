import { LabError } from '../../../shared/errors.ts';
import { killedCode, type ExecResult } from '../../engines/node-access.ts';
import { outOfMemoryError } from '../../engines/nodes/out-of-memory.ts';
import type { CommandRecord } from './execution-record.ts';
import type { NodeCommand, StepOf } from './step.ts';

/**
 * Whether the program itself refused. It did not if it never ran (126 and 127) or was killed together with its node
 * (128 + SIGKILL).
 */
export const isRefusal = (exitCode: number): boolean => ![0, 126, 127, killedCode].includes(exitCode);

/** A killed command prints nothing, and its exit code alone would look like an error of the command itself. */
const endedWith = (exitCode: number) =>
  exitCode === killedCode
    ? `was killed (exit code ${killedCode}). Its node may have stopped`
    : `ended with exit code ${exitCode}`;

/** The error for a command that has failed or timed out, with its output as detail. */
export function commandFailure(
  step: Pick<StepOf<'commands'>, 'timeout' | 'explain' | 'isCheck'>,
  nodeCommand: NodeCommand,
  command: CommandRecord,
  result: Pick<ExecResult, 'exitCode' | 'timedOut' | 'outOfMemory'>,
): LabError {
  const detail = command.output;
  const explained = step.explain?.(detail, nodeCommand, result.timedOut) ?? null;
  const options = { detail, ...(explained?.fix === undefined ? {} : { fix: explained.fix }) };
  const typed = nodeCommand.stdin === undefined ? command.line : command.line.split(' <<')[0];
  if (result.outOfMemory) return outOfMemoryError(`\`${typed}\``, { node: command.on }, result.exitCode, detail);
  if (result.timedOut) {
    const seconds = Math.round(step.timeout / 1000);
    const plain = `\`${typed}\` on ${command.on} did not finish within ${seconds} s.`;
    return new LabError('command/timeout', explained?.message ?? plain, options);
  }
  command.exitCode ??= result.exitCode;
  const plain =
    nodeCommand.refused === true && command.exitCode === 0
      ? `\`${typed}\` on ${command.on} was expected to fail, but it succeeded.`
      : `\`${typed}\` on ${command.on} ${endedWith(command.exitCode)}.`;
  return new LabError(step.isCheck === true ? 'input/invalid' : 'command/failed', explained?.message ?? plain, options);
}
