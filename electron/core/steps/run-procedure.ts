import { LabError } from '../../../shared/errors.ts';
import { commandFailure } from './command-failure.ts';
import { inputOf } from './command-input.ts';
import { commandLine } from './command-line.ts';
import { addOutput, begin, end, freshCommand, type StepRecord } from './execution-record.ts';
import { idOf, type Execution } from './execution.ts';
import { known, largestOutput, type NodeCommand, type Operator, type Printed, type StepOf } from './step.ts';

/** Runs the function of a step, and records each of its commands when it starts. @throws LabError */
export async function runProcedure(step: StepOf<'procedure'>, record: StepRecord, execution: Execution): Promise<void> {
  const { captured } = execution.record;

  async function execute(
    nodeCommand: NodeCommand,
    how: 'run' | 'read' | 'attempt',
    onOutput?: (text: string) => void,
  ): Promise<Printed> {
    execution.signal.throwIfAborted();
    const { node, words } = nodeCommand;
    const command = freshCommand({ on: node, line: commandLine(nodeCommand, captured) }, false);
    record.commands.push(command);
    begin(command);
    execution.changed();
    try {
      const result = await execution.engine.exec(idOf(execution, node), known(words, captured), {
        timeout: step.timeout,
        signal: execution.signal,
        ...inputOf(nodeCommand, captured),
        ...(how === 'read' ? { outputLimit: largestOutput } : {}),
        onOutput: (text) => {
          if (how === 'read') return;
          onOutput?.(text);
          addOutput(command, text);
          execution.changed();
        },
      });
      if (how === 'read') addOutput(command, result.stderr);
      if (result.timedOut || (how !== 'attempt' && result.exitCode !== 0))
        throw commandFailure(step, nodeCommand, command, result);
      command.exitCode = result.exitCode;
      end(command);
      return result;
    } catch (error) {
      end(command, execution.signal.aborted ? new LabError('cancelled', 'Cancelled.') : error);
      throw error;
    } finally {
      execution.changed();
    }
  }

  record.commands = [];
  const operator: Operator = {
    run: async (command) => (await execute(command, 'run')).stdout.trim(),
    read: async (command) => (await execute(command, 'read')).stdout,
    attempt: (command, onOutput) => execute(command, 'attempt', onOutput),
    file: async (node, path) => {
      const content = await execution.engine.copyFrom(idOf(execution, node), path);
      return content === null ? null : new TextDecoder().decode(content);
    },
    names: (node, path) => execution.engine.namesIn(idOf(execution, node), path),
    folder: (node, path) => execution.engine.copyFolderFrom(idOf(execution, node), path),
  };
  const note = (words: string) => {
    record.note = words;
    execution.changed();
  };
  record.note = await step.run(operator, { signal: execution.signal, note });
}
