import { readRequestOrGuess } from '../../labs/lab-view.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import { diskFaultFiles, parseDiskFaults } from '../../../engines/nodes/disk-files.ts';
import { areDiskFaultsEnabled } from '../../recipes/disk.ts';
import type { RunsDeps } from '../deps.ts';

/**
 * Clears the injected disk faults of a lab. Each node has a file that lists its faults, which is emptied. This works
 * even on nodes that are stopped or paused.
 * @param onlyNodes the nodes to heal; by default all
 * @returns the nodes that had a fault
 * @throws LabError 'engine/*'
 */
export async function healDisks(
  { engine, labs }: Pick<RunsDeps, 'engine'> & { readonly labs: Pick<RunsDeps['labs'], 'requireResources'> },
  lab: string,
  onlyNodes?: readonly string[],
): Promise<readonly string[]> {
  const found = await labs.requireResources(lab);
  if (!areDiskFaultsEnabled(readRequestOrGuess(lab, found))) return [];
  const healedNodes: string[] = [];
  const healing = found.nodes
    .filter(({ node }) => onlyNodes === undefined || onlyNodes.includes(node))
    .map(async ({ id, node }) => {
      const file = await engine.copyFrom(id, diskFaultFiles.faults);
      if (file === null || parseDiskFaults(Buffer.from(file).toString()) === null) return;
      await engine.copyInto(id, [{ path: diskFaultFiles.faults, content: '', mode: 0o644 }]);
      healedNodes.push(node);
    });
  await waitForAll(healing);
  return healedNodes.toSorted();
}
