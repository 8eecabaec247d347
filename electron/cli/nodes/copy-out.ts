import type { CopyEndpoint } from '../../engines/nodes/copy-program.ts';
import { readCopyFrames } from '../../engines/nodes/outbound-copy.ts';
import type { LocalCopyTarget } from './copy-target.ts';

/**
 * Copies a file or a folder out of a node for `quorate cp`. The target is closed afterwards.
 * @throws LabError, and the errors of `node:fs`
 */
export async function copyOutOfNode(
  endpoint: CopyEndpoint,
  path: string,
  target: LocalCopyTarget,
  signal: AbortSignal,
): Promise<void> {
  try {
    for await (const frame of readCopyFrames(endpoint, path, signal)) await target.receiveFrame(...frame);
  } finally {
    await target.close();
  }
}
