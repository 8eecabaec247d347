import { LabError } from '../../shared/errors.ts';
import { commandFailure } from './command-failure.ts';
import { commandLine } from './command-line.ts';
import { addOutput, begin, end, freshCommand, type StepRecord } from './execution-record.ts';
import { idOf, type Flow } from './execution.ts';
import { ended } from './here-document.ts';
import { known, type NodeCommand, type Printed, type StepOf } from './step.ts';

/** Runs the function of a step, and records each of its commands when it starts. @throws LabError */
export async function runProcedure(step: StepOf<'procedure'>, record: StepRecord, flow: Flow): Promise<void> {
  const { captured } = flow.record;

  async function execute(nodeCommand: NodeCommand, how: 'run' | 'read' | 'attempt'): Promise<Printed> {
    flow.signal.throwIfAborted();
    const { node, words, stdin } = nodeCommand;
    const command = freshCommand({ on: node, line: commandLine(nodeCommand, captured) }, false);
    record.commands.push(command);
    begin(command);
    flow.changed();
    try {
      const result = await flow.engine.exec(idOf(flow, node), known(words, captured), {
        timeout: step.timeout,
        signal: flow.signal,
        ...(stdin === undefined ? {} : { stdin: ended(known(stdin, captured).join('')) }),
        onOutput: (text) => {
          if (how === 'read') return;
          addOutput(command, text);
          flow.changed();
        },
      });
      if (how === 'read') addOutput(command, result.stderr);
      if (result.timedOut || (how !== 'attempt' && result.exitCode !== 0))
        throw commandFailure(step, nodeCommand, command, result);
      command.exitCode = result.exitCode;
      end(command);
      return result;
    } catch (error) {
      end(command, flow.signal.aborted ? new LabError('cancelled', 'Cancelled.') : error);
      throw error;
    } finally {
      flow.changed();
    }
  }

  record.commands = [];
  record.note = await step.run({
    run: async (command) => (await execute(command, 'run')).stdout.trim(),
    read: async (command) => (await execute(command, 'read')).stdout,
    attempt: (command) => execute(command, 'attempt'),
    file: async (node, path) => {
      const content = await flow.engine.copyFrom(idOf(flow, node), path);
      return content === null ? null : new TextDecoder().decode(content);
    },
  });
}
