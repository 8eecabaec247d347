import { LabError } from '../../../shared/errors.ts';
import { memoryLimits } from '../../../shared/model/request.ts';
import { killedCode } from '../node-access.ts';

/** The advice for a node with too little memory. @param memoryMiB what it has; 0 if that is not known */
export const moreMemory = (memoryMiB = 0): string =>
  `Deploy a lab with more memory per node, on Home or with \`--memory${memoryMiB === 0 ? '' : ` ${Math.min(4 * memoryMiB, memoryLimits.max)}`}\`.`;

/**
 * The error for a command that has ended with `ExecResult.outOfMemory`. The kernel may have killed its server instead.
 */
export function outOfMemoryError(
  command: string,
  { node, memoryMiB }: { readonly node: string; readonly memoryMiB?: number },
  exitCode: number,
  detail: string,
): LabError {
  const what = exitCode === killedCode ? 'was killed' : 'failed, and a program was killed meanwhile';
  const limit = memoryMiB ? ` (${memoryMiB} MiB)` : '';
  return new LabError('command/failed', `${command} on ${node} ${what}, because the node ran out of memory${limit}.`, {
    detail,
    fix: moreMemory(memoryMiB),
  });
}
