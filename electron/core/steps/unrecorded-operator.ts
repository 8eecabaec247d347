import { LabError } from '../../../shared/errors.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { ExecOptions, NodeAccess } from '../../engines/node-access.ts';
import { createOutOfMemoryError } from '../../engines/nodes/out-of-memory.ts';
import { resolveCommandInput } from './command-input.ts';
import { resolveArguments, maxReadOutputChars, type NodeCommand, type Operator } from './step.ts';

/**
 * Creates an operator (an object that runs commands in nodes) for use outside a step, so its commands are not recorded.
 * Without `signal` it cannot be cancelled, which is what an undo needs.
 */
export function createUnrecordedOperator(
  engine: NodeAccess,
  { nodes }: Pick<FoundResources, 'nodes'>,
  signal?: AbortSignal,
  timeoutMs = 60_000,
): Operator {
  // The outputs of earlier commands by the name of their `capture`, for later commands to use.
  const captured = new Map<string, string>();
  const getNode = (node: string) => {
    const found = nodes.find((one) => one.node === node);
    if (found === undefined) throw new LabError('engine/not-found', `${node} does not exist.`);
    return found;
  };
  /** Runs a command, and throws on a timeout. A non-zero exit code is returned. */
  const attempt = async (command: NodeCommand, options: Pick<ExecOptions, 'outputLimit' | 'onOutput'> = {}) => {
    const { id, timeoutFactor = 1 } = getNode(command.node);
    const argv = resolveArguments(command.words, captured);
    const scaledTimeoutMs = timeoutMs * timeoutFactor;
    const result = await engine.exec(id, argv, {
      timeout: scaledTimeoutMs,
      ...options,
      ...(signal && { signal }),
      ...resolveCommandInput(command, captured),
    });
    if (result.timedOut)
      throw new LabError(
        'command/timeout',
        `"${argv.join(' ')}" on ${command.node} timed out after ${scaledTimeoutMs / 1000} s.`,
        {
          detail: `${result.stdout}${result.stderr}`,
        },
      );
    if (command.capture !== undefined) captured.set(command.capture.name, result.stdout.trim());
    return result;
  };
  /** Runs a command that must succeed, and returns its whole stdout. */
  const read = async (command: NodeCommand) => {
    const { exitCode, stdout, stderr, outOfMemory } = await attempt(command, { outputLimit: maxReadOutputChars });
    if (exitCode === 0) return stdout;
    const line = resolveArguments(command.words, captured).join(' ');
    if (outOfMemory) throw createOutOfMemoryError(`"${line}"`, getNode(command.node), exitCode, stderr);
    throw new LabError('command/failed', `"${line}" failed on ${command.node} with exit code ${exitCode}.`, {
      detail: `${stdout}${stderr}`,
    });
  };
  return {
    attempt: (command, onOutput) => attempt(command, onOutput && { onOutput }),
    read,
    run: async (command) => (await read(command)).trim(),
    file: async (node, path) => {
      const content = await engine.copyFrom(getNode(node).id, path);
      return content === null ? null : new TextDecoder().decode(content);
    },
    listFolder: (node, path) => engine.listFolder(getNode(node).id, path),
    folder: (node, path) => engine.copyFolderFrom(getNode(node).id, path),
  };
}
