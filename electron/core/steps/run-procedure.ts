import { LabError } from '../../../shared/errors.ts';
import { commandFailure } from './command-failure.ts';
import { inputOf } from './command-input.ts';
import { commandLine } from './command-line.ts';
import { addOutput, begin, end, freshCommand, type StepRecord } from './execution-record.ts';
import { idOf, type Execution } from './execution.ts';
import { known, largestOutput, type NodeCommand, type Operator, type Printed, type StepOf } from './step.ts';

/**
 * Runs a step of the kind `procedure`: calls its function with an operator that runs commands in nodes, and adds each
 * command to the step's record as it starts.
 * @throws LabError
 */
export async function runProcedure(step: StepOf<'procedure'>, record: StepRecord, execution: Execution): Promise<void> {
  const { captured } = execution.record;

  // `run` and `read` fail on a non-zero exit code, `attempt` does not. `read` does not copy stdout into the record.
  async function execute(
    nodeCommand: NodeCommand,
    mode: 'run' | 'read' | 'attempt',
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
        ...(mode === 'read' ? { outputLimit: largestOutput } : {}),
        onOutput: (text) => {
          if (mode === 'read') return;
          onOutput?.(text);
          addOutput(command, text);
          execution.changed();
        },
      });
      if (mode === 'read') addOutput(command, result.stderr);
      if (result.timedOut || (mode !== 'attempt' && result.exitCode !== 0))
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
  const note = (text: string) => {
    record.note = text;
    execution.changed();
  };
  record.note = await step.run(operator, { signal: execution.signal, note });
}
