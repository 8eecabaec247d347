import { LabError } from '../../../shared/errors.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { ExecOptions, NodeAccess } from '../../engines/node-access.ts';
import { createOutOfMemoryError } from '../../engines/nodes/out-of-memory.ts';
import { resolveCommandInput } from './command-input.ts';
import { resolveArguments, maxReadOutputChars, type NodeCommand, type Operator } from './step.ts';

/**
 * Creates an operator for use outside a step, so its commands are not recorded. Without `signal` it cannot be
 * cancelled, which is what a rollback needs.
 */
export function createUnrecordedOperator(
  engine: NodeAccess,
  { nodes }: Pick<FoundResources, 'nodes'>,
  signal?: AbortSignal,
  timeoutMs = 60_000,
): Operator {
  // A command can store its output under a name (`capture`), for later commands to use.
  const capturedOutputs = new Map<string, string>();
  const requireNode = (node: string) => {
    const found = nodes.find((one) => one.node === node);
    if (found === undefined) throw new LabError('engine/not-found', `${node} does not exist.`);
    return found;
  };
  /** Runs a command, and returns its result even if the exit code is not 0. Throws on a timeout. */
  const tryRun = async (command: NodeCommand, options: Pick<ExecOptions, 'maxOutputCharacters' | 'onOutput'> = {}) => {
    const { id, timeoutFactor = 1 } = requireNode(command.node);
    const argv = resolveArguments(command.words, capturedOutputs);
    const scaledTimeoutMs = timeoutMs * timeoutFactor;
    const result = await engine.exec(id, argv, {
      timeoutMs: scaledTimeoutMs,
      ...options,
      ...(signal === undefined ? {} : { signal }),
      ...resolveCommandInput(command, capturedOutputs),
    });
    if (result.timedOut)
      throw new LabError(
        'command/timeout',
        `"${argv.join(' ')}" on ${command.node} timed out after ${scaledTimeoutMs / 1000} s.`,
        {
          detail: `${result.stdout}${result.stderr}`,
        },
      );
    if (command.capture !== undefined) capturedOutputs.set(command.capture.name, result.stdout.trim());
    return result;
  };
  /** Runs a command that must succeed, and returns its whole stdout. */
  const readStdout = async (command: NodeCommand) => {
    const { exitCode, stdout, stderr, outOfMemory } = await tryRun(command, {
      maxOutputCharacters: maxReadOutputChars,
    });
    if (exitCode === 0) return stdout;
    const commandLine = resolveArguments(command.words, capturedOutputs).join(' ');
    if (outOfMemory) throw createOutOfMemoryError(`"${commandLine}"`, requireNode(command.node), exitCode, stderr);
    throw new LabError('command/failed', `"${commandLine}" failed on ${command.node} with exit code ${exitCode}.`, {
      detail: `${stdout}${stderr}`,
    });
  };
  return {
    attempt: (command, onOutput) => tryRun(command, onOutput === undefined ? {} : { onOutput }),
    runWithLargeOutput: readStdout,
    run: async (command) => (await readStdout(command)).trim(),
    readFile: async (node, path) => {
      const content = await engine.copyFrom(requireNode(node).id, path);
      return content === null ? null : new TextDecoder().decode(content);
    },
    listFolder: (node, path) => engine.listFolder(requireNode(node).id, path),
    readFolder: (node, path) => engine.copyFolderFrom(requireNode(node).id, path),
  };
}
