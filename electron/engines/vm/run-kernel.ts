import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

/** The QEMU and kernel options that select KVM or emulation. */
export interface AcceleratorOptions {
  /** The QEMU arguments that select the accelerator. */
  readonly qemuArgs: readonly string[];
  /** Parameters for the kernel's command line. */
  readonly kernelArgs: string;
  /** Argument of QEMU's `-cpu`. */
  readonly cpu: string;
}

export interface RunKernelOptions {
  readonly kernelFolder: string;
  readonly accelerator: AcceleratorOptions;
  /** Tells `resources/vm/boot` which task to perform. */
  readonly taskKernelArg: string;
  readonly extraQemuArgs: readonly string[];
  /** The machine is killed after this time. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/**
 * Boots a temporary virtual machine that performs one task and exits, such as testing KVM or unpacking an image.
 * @returns its serial console output, followed by QEMU's stderr
 */
export async function runKernel(options: RunKernelOptions): Promise<string> {
  const { kernelFolder, accelerator, taskKernelArg, extraQemuArgs, timeoutMs, signal } = options;
  const child = spawn(
    'qemu-system-x86_64',
    [
      ...['-nodefaults', '-no-user-config', '-display', 'none', '-no-reboot', '-serial', 'stdio', '-m', '512'],
      ...['-machine', 'q35', '-bios', 'qboot.rom', ...accelerator.qemuArgs, '-cpu', accelerator.cpu],
      ...['-kernel', join(kernelFolder, 'vmlinuz'), '-initrd', join(kernelFolder, 'boot.cpio')],
      ...[
        '-append',
        `console=ttyS0 quiet panic=-1 mitigations=off no_timer_check ${accelerator.kernelArgs} ${taskKernelArg}`,
        ...extraQemuArgs,
      ],
    ],
    {
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
      ...(signal === undefined ? {} : { signal }),
    },
  );
  const exited = new Promise<void>((resolve, reject) => child.once('error', reject).once('close', () => resolve()));
  const [consoleOutput, stderr] = await Promise.all([text(child.stdout), text(child.stderr), exited]);
  return consoleOutput + stderr;
}
