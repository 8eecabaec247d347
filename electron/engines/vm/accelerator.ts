import { constants } from 'node:fs';
import { access, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runKernel, type AcceleratorWords } from './run-kernel.ts';

/** How this computer runs virtual machines. */
export interface Accelerator extends AcceleratorWords {
  readonly kind: 'kvm' | 'emulated';
  /** MiB that QEMU itself uses for each machine. */
  readonly memoryMiB: number;
  /** How many times as long as in containers work can take. All limits are multiplied by this. */
  readonly timeoutFactor: number;
  /** Why machines are emulated; empty with KVM. */
  readonly why: string;
  /** KVM is there, but the user may not use it. */
  readonly isDenied?: true;
  /** KVM is there, but there is no kernel yet to try it with. Machines may turn out to be emulated. */
  readonly isUntried?: true;
}

const kvm: Accelerator = {
  kind: 'kvm',
  words: ['-accel', 'kvm'],
  kernelWords: '',
  cpu: 'host',
  memoryMiB: 40,
  timeoutFactor: 1.5,
  why: '',
};

/**
 * QEMU's own emulation. `tb-size` limits the cache for translated code, in MiB: without it, each machine can use up to
 * 1 GB. A deploy of ovn-raft took 3 to 4 times as long as in containers, on a busy computer 10 times.
 */
const emulated = {
  kind: 'emulated',
  words: ['-accel', 'tcg,tb-size=192'],
  // With random addresses, QEMU translates a program again each time it is started, which more than doubles that time.
  kernelWords: 'norandmaps cryptomgr.notests init_on_alloc=0 i8042.noaux i8042.nokbd',
  // With newer models, programs copy memory by `rep movsb`, which QEMU emulates byte by byte.
  cpu: 'Westmere',
  memoryMiB: 240,
  timeoutFactor: 5,
} as const;

/**
 * Lets the time of an emulated machine pass with its work, a nanosecond for each instruction, so that the time limits
 * of its programs also hold on a busy computer. Its kernel must not measure its clocks then: those loops would take two
 * thirds of its start.
 */
export function withWaitingClock(accelerator: Accelerator): Accelerator {
  if (accelerator.kind !== 'emulated') return accelerator;
  return {
    ...accelerator,
    words: [...accelerator.words, '-icount', 'shift=0,sleep=on'],
    kernelWords: `${accelerator.kernelWords} quorate.emulated nolapic_timer tsc_early_khz=1000000`,
  };
}

/** Milliseconds that a kernel gets for its first line. With KVM it takes less than one second. */
const probeTimeout = 5000;

/**
 * Whether KVM works is tried: inside other virtual machines, the device can exist although guests crash. The answer is
 * kept until the computer starts again.
 * @param kit folder with the kernel to try
 */
export async function findAccelerator(kit: string, device = '/dev/kvm'): Promise<Accelerator> {
  const problem = await access(device, constants.R_OK | constants.W_OK).then(
    () => null,
    ({ code }: NodeJS.ErrnoException) => code,
  );
  if (problem === 'ENOENT') return { ...emulated, why: 'this computer has no /dev/kvm' };
  if (problem !== null) return { ...emulated, why: 'you have no permission to use /dev/kvm', isDenied: true };
  const hasKit = await access(join(kit, 'vmlinuz')).then(
    () => true,
    () => false,
  );
  if (!hasKit) return { ...kvm, timeoutFactor: emulated.timeoutFactor, isUntried: true };
  const file = join(kit, 'kvm');
  const boot = await readFile('/proc/sys/kernel/random/boot_id', 'utf8');
  const known = await readFile(file, 'utf8').catch(() => '');
  const works = known.startsWith(boot) ? known.endsWith('works') : await bootsKernel(kit, kvm);
  if (!known.startsWith(boot)) await writeFile(file, `${boot}${works ? 'works' : 'fails'}`);
  return works ? kvm : { ...emulated, why: 'a virtual machine with KVM does not start here' };
}

/** Starts a kernel without a disk, and waits for the first line of its first program. */
async function bootsKernel(kit: string, accelerator: Accelerator): Promise<boolean> {
  const run = { kit, accelerator, task: 'quorate.probe', words: [], timeout: probeTimeout };
  return (await runKernel(run)).includes('quorate: boots');
}
