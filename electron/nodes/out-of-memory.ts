import { LabError } from '../../shared/errors.ts';
import type { FoundNode } from '../engines/found.ts';
import type { NodeAccess } from '../engines/node-access.ts';

/** The exit code of a program that got SIGKILL. */
export const killedCode = 137;

/** Each has a line `oom_kill COUNT`: that of cgroup v2, and that of v1. */
const counters = ['/sys/fs/cgroup/memory.events', '/sys/fs/cgroup/memory/memory.oom_control'];

/** The error for a program that has ended with {@link killedCode}. It only blames the memory for certain if the node's kernel has counted a kill. */
export async function explainKill(
  engine: Pick<NodeAccess, 'exec'>,
  { id, node, memoryMiB, timeoutFactor = 1 }: FoundNode,
  program: string,
  signal: AbortSignal,
): Promise<LabError> {
  const words = ['grep', '-qsE', '^oom_kill [1-9]', ...counters];
  const { exitCode } = await engine.exec(id, words, { timeout: 10_000 * timeoutFactor, signal });
  const why = exitCode === 0 ? ', because the node has too little memory' : '. The node may have too little memory';
  return new LabError('command/failed', `${program} on ${node} was killed${why} (${memoryMiB} MiB).`, {
    fix: `Deploy a lab with more, e.g. \`--memory ${4 * memoryMiB}\`.`,
  });
}
