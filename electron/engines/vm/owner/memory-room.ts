import { readFile } from 'node:fs/promises';
import type { Accelerator } from '../accelerator.ts';
import { usageOf } from './machine-process.ts';
import { kernelMemoryMiB } from './machine-words.ts';
import type { Node } from './node.ts';
import { Refusal } from './refusal.ts';
import type { StoredNode } from './stored-node.ts';

/** MiB that stay free for other programs. */
const reserve = 256;

const sum = (list: readonly number[]) => list.reduce((total, one) => total + one, 0);

/**
 * Refuses machines that do not fit into the memory of this computer.
 * @param coming all nodes of the lab that have not started yet
 * @param others nodes whose machines may run, and then can still use more than they do now
 * @throws Refusal 500 with the figures
 */
export async function refuseTooLarge(
  coming: readonly StoredNode[],
  others: readonly Node[],
  { memoryMiB: own }: Accelerator,
): Promise<void> {
  const whole = ({ memoryMiB }: StoredNode) => memoryMiB + kernelMemoryMiB + own;
  const promised = others.map(({ stored, machine }) => {
    const usage = machine === null ? null : usageOf(machine.pid);
    return usage === null ? 0 : Math.max(0, whole(stored) - usage.bytes / (1024 * 1024));
  });
  const free = Math.floor((await availableMiB()) - sum(promised) - reserve);
  const needed = sum(coming.map(whole));
  if (needed <= free) return;
  const machines =
    coming.length === 1 ? 'its virtual machine needs' : `the ${coming.length} virtual machines of this lab need`;
  throw new Refusal(500, `not enough memory: ${machines} ${needed} MiB, and ${Math.max(0, free)} MiB are free`);
}

/** MiB that programs can get without swapping (proc(5), `MemAvailable`). */
async function availableMiB(): Promise<number> {
  const [, kibibytes] = /^MemAvailable:\s+(\d+)/m.exec(await readFile('/proc/meminfo', 'utf8')) ?? [];
  return Number(kibibytes) / 1024;
}
