import { readFile } from 'node:fs/promises';
import type { Accelerator } from '../accelerator.ts';
import { readProcessUsage } from './machine-process.ts';
import { kernelMemoryMiB } from './qemu-args.ts';
import type { MachineNode } from './node.ts';
import { OwnerApiError } from './api-error.ts';
import type { StoredNode } from './stored-node.ts';

/** The memory that is left free for other programs. */
const reserveMiB = 256;

const sum = (list: readonly number[]) => list.reduce((total, one) => total + one, 0);

/**
 * Asserts that new virtual machines fit into this computer's memory.
 * @param pendingNodes all nodes of the lab that have not started yet
 * @param existingNodes nodes whose machines may be running, and can still grow to their full size
 * @throws OwnerApiError 500 that says how much memory is needed, and how much is free
 */
export async function assertMachinesFitInMemory(
  pendingNodes: readonly StoredNode[],
  existingNodes: readonly MachineNode[],
  { overheadMiB: qemuOverheadMiB }: Accelerator,
): Promise<void> {
  const getFullSizeMiB = ({ memoryMiB }: StoredNode) => memoryMiB + kernelMemoryMiB + qemuOverheadMiB;
  const possibleGrowthMiB = existingNodes.map(({ storedDescription: storedNode, machine }) => {
    const usage = machine === null ? null : readProcessUsage(machine.pid);
    return usage === null ? 0 : Math.max(0, getFullSizeMiB(storedNode) - usage.memoryBytes / (1024 * 1024));
  });
  const freeMiB = Math.floor((await readAvailableMiB()) - sum(possibleGrowthMiB) - reserveMiB);
  const neededMiB = sum(pendingNodes.map(getFullSizeMiB));
  if (neededMiB <= freeMiB) return;
  const subjectAndVerb =
    pendingNodes.length === 1
      ? 'its virtual machine needs'
      : `the ${pendingNodes.length} virtual machines of this lab need`;
  throw new OwnerApiError(
    500,
    `not enough memory: ${subjectAndVerb} ${neededMiB} MiB, and ${Math.max(0, freeMiB)} MiB are free`,
  );
}

/** Reads how much memory programs can get without swapping (proc(5), `MemAvailable`). */
async function readAvailableMiB(): Promise<number> {
  const [, kibibytes] = /^MemAvailable:\s+(\d+)/m.exec(await readFile('/proc/meminfo', 'utf8')) ?? [];
  return Number(kibibytes) / 1024;
}
