import { labelledRequest } from '../../labs/lab-view.ts';
import { allEnded } from '../../../lib/all-ended.ts';
import { diskFiles, readFaults } from '../../../engines/nodes/disk-files.ts';
import { hasDiskFaults } from '../../recipes/disk.ts';
import type { RunsDeps } from '../deps.ts';

/**
 * Clears the injected disk faults of a lab by emptying each node's fault file. This works even on nodes that are
 * stopped or paused.
 * @param only the nodes to heal; by default all
 * @returns the nodes that had a fault
 * @throws LabError 'engine/*'
 */
export async function healDisks(
  { engine, labs }: Pick<RunsDeps, 'engine'> & { readonly labs: Pick<RunsDeps['labs'], 'find'> },
  lab: string,
  only?: readonly string[],
): Promise<readonly string[]> {
  const found = await labs.find(lab);
  if (!hasDiskFaults(labelledRequest(lab, found))) return [];
  const healed: string[] = [];
  const healing = found.nodes
    .filter(({ node }) => only?.includes(node) !== false)
    .map(async ({ id, node }) => {
      const file = await engine.copyFrom(id, diskFiles.faults);
      if (file === null || readFaults(Buffer.from(file).toString()) === null) return;
      await engine.copyInto(id, [{ path: diskFiles.faults, content: '', mode: 0o644 }]);
      healed.push(node);
    });
  await allEnded(healing);
  return healed.toSorted();
}
