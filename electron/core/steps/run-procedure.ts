import { LabError } from '../../../shared/errors.ts';
import { buildCommandError } from './command-failure.ts';
import { resolveCommandInput } from './command-input.ts';
import { formatCommandLine } from './command-line.ts';
import {
  appendCommandOutput,
  markStarted,
  markEnded,
  createCommandRecord,
  type StepRecord,
} from './execution-record.ts';
import { getNodeId, type ExecutionContext } from './execution.ts';
import {
  resolveArguments,
  maxReadOutputChars,
  type NodeCommand,
  type Operator,
  type NodeCommandResult,
  type StepOf,
} from './step.ts';
import { execPatiently } from './patience.ts';
import { fillCommand } from './lab-secrets.ts';

/**
 * Runs a step of the kind `procedure`: calls its function with an operator that runs commands in nodes, and adds each
 * command to the step's record as it starts.
 * @throws LabError
 */
export async function runProcedure(
  step: StepOf<'procedure'>,
  stepRecord: StepRecord,
  execution: ExecutionContext,
): Promise<void> {
  const { capturedOutputs, labSecrets, secrets } = execution.record;

  // Runs one command and records it. The modes are the methods of the operator:
  // - `run` throws on a non-zero exit code.
  // - `read` also throws, and does not copy stdout into the record.
  // - `attempt` returns a non-zero exit code.
  async function execute(
    nodeCommand: NodeCommand,
    mode: 'run' | 'read' | 'attempt',
    onOutput?: (text: string) => void,
  ): Promise<NodeCommandResult> {
    execution.signal.throwIfAborted();
    const filled = fillCommand(nodeCommand, labSecrets);
    const { node, words } = filled;
    const printsSecret = false;
    const commandRecord = createCommandRecord(
      { on: node, line: formatCommandLine(nodeCommand, capturedOutputs) },
      printsSecret,
    );
    stepRecord.commands.push(commandRecord);
    markStarted(commandRecord);
    execution.notifyChange();
    try {
      const argv = resolveArguments(words, capturedOutputs);
      const result = await execPatiently(execution, stepRecord, getNodeId(execution, node), argv, {
        timeoutMs: step.timeout,
        signal: execution.signal,
        ...resolveCommandInput(filled, capturedOutputs),
        ...(mode === 'read' ? { maxOutputCharacters: maxReadOutputChars } : {}),
        onOutput: (text) => {
          if (mode === 'read') return;
          onOutput?.(text);
          appendCommandOutput(commandRecord, text);
          execution.notifyChange();
        },
      });
      if (mode === 'read') appendCommandOutput(commandRecord, result.stderr);
      if (result.timedOut || (mode !== 'attempt' && result.exitCode !== 0))
        throw buildCommandError(step, nodeCommand, commandRecord, result, secrets);
      commandRecord.exitCode = result.exitCode;
      markEnded(commandRecord);
      return result;
    } catch (error) {
      markEnded(commandRecord, execution.signal.aborted ? new LabError('cancelled', 'Cancelled.') : error);
      throw error;
    } finally {
      execution.notifyChange();
    }
  }

  // Drop the commands of an earlier attempt.
  stepRecord.commands = [];
  const operator: Operator = {
    run: async (command) => (await execute(command, 'run')).stdout.trim(),
    runWithLargeOutput: async (command) => (await execute(command, 'read')).stdout,
    attempt: (command, onOutput) => execute(command, 'attempt', onOutput),
    readFile: async (node, path) => {
      const content = await execution.engine.copyFrom(getNodeId(execution, node), path);
      return content === null ? null : new TextDecoder().decode(content);
    },
    listFolder: (node, path) => execution.engine.listFolder(getNodeId(execution, node), path),
    readFolder: (node, path) => execution.engine.copyFolderFrom(getNodeId(execution, node), path),
  };
  const note = (text: string) => {
    stepRecord.note = text;
    execution.notifyChange();
  };
  stepRecord.note = await step.run(operator, { signal: execution.signal, note });
}
