import { LabError } from '../../../../shared/errors.ts';
import { formatDiskSize } from '../../../../shared/text/disk-size.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import type { Operator } from '../../steps/step.ts';

/** The disk space that must stay free after a load, because database servers stop when their disk is full. */
const reserveBytes = 64 * 2 ** 20;

/** A file system, and the nodes that write to it. */
export interface SharedDisk {
  readonly nodes: readonly string[];
  readonly freeBytes: number;
}

/**
 * Measures the free disk space of nodes, grouped by the file system that they share. Containers with the same kernel
 * (boot id) and the same file system size are taken to share one disk. Each virtual machine has its own.
 */
export async function readDisks(
  operator: Pick<Operator, 'run'>,
  nodes: readonly string[],
): Promise<readonly SharedDisk[]> {
  // Prints the number of free blocks, the block size, and an id of the disk: `TOTAL_BLOCKS-BOOT_ID`.
  const script = 'stat --file-system --format "%a %S %b-$(cat /proc/sys/kernel/random/boot_id)" /var/tmp';
  const lines = await Promise.all(nodes.map((node) => operator.run(nodeCommand(node, 'sh', '-c', script))));
  const disks = new Map<string, SharedDisk>();
  for (const [index, node] of nodes.entries()) {
    const [freeBlocks, blockSize, diskId = ''] = lines[index]?.split(' ') ?? [];
    disks.set(diskId, {
      nodes: [...(disks.get(diskId)?.nodes ?? []), node],
      freeBytes: Number(freeBlocks) * Number(blockSize),
    });
  }
  return [...disks.values()];
}

/**
 * Checks that there is enough disk space to load a file.
 * @throws LabError 'input/invalid' unless each node can write `bytesPerNode` more
 */
export function refuseFullDisk(fileName: string, bytesPerNode: number, disks: readonly SharedDisk[]): void {
  for (const { nodes, freeBytes } of disks) {
    const neededBytes = bytesPerNode * nodes.length + reserveBytes;
    if (neededBytes <= freeBytes) continue;
    throw new LabError(
      'input/invalid',
      `Loading ${fileName} needs about ${formatDiskSize(neededBytes)} on the disk of ${formatList(nodes)}, which has ${formatDiskSize(freeBytes)} free. Nothing was changed.`,
      { field: 'file', fix: 'Free some disk space on the engine, or load less.' },
    );
  }
}
