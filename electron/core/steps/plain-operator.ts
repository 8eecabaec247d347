import { LabError } from '../../../shared/errors.ts';
import type { Found } from '../../engines/found.ts';
import type { ExecOptions, NodeAccess } from '../../engines/node-access.ts';
import { outOfMemoryError } from '../../engines/nodes/out-of-memory.ts';
import { inputOf } from './command-input.ts';
import { known, largestOutput, type NodeCommand, type Operator } from './step.ts';

/**
 * Creates an operator (an object that runs commands in nodes) for use outside a step, so its commands are not recorded.
 * Without `signal` it cannot be cancelled, which is what an undo needs.
 */
export function plainOperator(
  engine: NodeAccess,
  { nodes }: Pick<Found, 'nodes'>,
  signal?: AbortSignal,
  timeoutMs = 60_000,
): Operator {
  const captured = new Map<string, string>();
  const getNode = (node: string) => {
    const found = nodes.find((one) => one.node === node);
    if (found === undefined) throw new LabError('engine/not-found', `${node} does not exist.`);
    return found;
  };
  const attempt = async (command: NodeCommand, options: Pick<ExecOptions, 'outputLimit' | 'onOutput'> = {}) => {
    const { id, timeoutFactor = 1 } = getNode(command.node);
    const [argv, scaledTimeoutMs] = [known(command.words, captured), timeoutMs * timeoutFactor];
    const result = await engine.exec(id, argv, {
      timeout: scaledTimeoutMs,
      ...options,
      ...(signal && { signal }),
      ...inputOf(command, captured),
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
  const read = async (command: NodeCommand) => {
    const { exitCode, stdout, stderr, outOfMemory } = await attempt(command, { outputLimit: largestOutput });
    if (exitCode === 0) return stdout;
    const line = known(command.words, captured).join(' ');
    if (outOfMemory) throw outOfMemoryError(`"${line}"`, getNode(command.node), exitCode, stderr);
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
    names: (node, path) => engine.namesIn(getNode(node).id, path),
    folder: (node, path) => engine.copyFolderFrom(getNode(node).id, path),
  };
}
