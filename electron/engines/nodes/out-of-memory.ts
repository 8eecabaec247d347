import { LabError } from '../../../shared/errors.ts';
import { memoryLimits } from '../../../shared/model/request.ts';
import { sigkillExitCode } from '../node-access.ts';

/** Returns the advice for a node with too little memory. @param memoryMiB the node's memory; 0 if unknown */
export const suggestMoreMemory = (memoryMiB = 0): string => {
  const suggestedMemoryArgument = memoryMiB === 0 ? '' : ` ${Math.min(4 * memoryMiB, memoryLimits.max)}`;
  return `Deploy a lab with more memory per node, on Home or with \`--memory${suggestedMemoryArgument}\`.`;
};

/**
 * Creates the error for a command that failed while its node ran out of memory. The kernel may have killed another
 * process, such as the database server, rather than the command itself.
 */
export function createOutOfMemoryError(
  command: string,
  { node, memoryMiB }: { readonly node: string; readonly memoryMiB?: number },
  exitCode: number,
  detail: string,
): LabError {
  const outcome = exitCode === sigkillExitCode ? 'was killed' : 'failed, and a program was killed meanwhile';
  const limitSuffix = memoryMiB ? ` (${memoryMiB} MiB)` : '';
  return new LabError(
    'command/failed',
    `${command} on ${node} ${outcome}, because the node ran out of memory${limitSuffix}.`,
    {
      detail,
      fix: suggestMoreMemory(memoryMiB),
    },
  );
}
