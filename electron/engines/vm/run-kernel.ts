import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

/** What selects KVM or emulation. */
export interface AcceleratorWords {
  /** Arguments of QEMU that choose it. */
  readonly words: readonly string[];
  /** Words for the kernel's command line. */
  readonly kernelWords: string;
  /** Argument of QEMU's `-cpu`. */
  readonly cpu: string;
}

export interface KernelRun {
  /** Folder with the kernel. */
  readonly kit: string;
  readonly accelerator: AcceleratorWords;
  /** A word for the kernel's command line that tells `resources/vm/boot` what to do. */
  readonly task: string;
  /** Further arguments for QEMU. */
  readonly words: readonly string[];
  /** Milliseconds after which the machine is killed. */
  readonly timeout: number;
  readonly signal?: AbortSignal;
}

/**
 * Starts a machine that does one task without a node.
 * @returns what it printed on its serial port, and what QEMU printed
 */
export async function runKernel(run: KernelRun): Promise<string> {
  const { kit, accelerator, task, words, timeout, signal } = run;
  const child = spawn(
    'qemu-system-x86_64',
    [
      ...['-nodefaults', '-no-user-config', '-display', 'none', '-no-reboot', '-serial', 'stdio', '-m', '512'],
      ...['-machine', 'q35', '-bios', 'qboot.rom', ...accelerator.words, '-cpu', accelerator.cpu],
      ...['-kernel', join(kit, 'vmlinuz'), '-initrd', join(kit, 'boot.cpio')],
      ...[
        '-append',
        `console=ttyS0 quiet panic=-1 mitigations=off no_timer_check ${accelerator.kernelWords} ${task}`,
        ...words,
      ],
    ],
    { stdio: ['ignore', 'pipe', 'pipe'], timeout, killSignal: 'SIGKILL', ...(signal === undefined ? {} : { signal }) },
  );
  const ended = new Promise<void>((resolve, reject) => child.once('error', reject).once('close', () => resolve()));
  const [printed, errors] = await Promise.all([text(child.stdout), text(child.stderr), ended]);
  return printed + errors;
}
