import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Accelerator } from '../accelerator.ts';

/** What is stored about a node, in `node.json` of its folder. It is written before anything of the node starts. */
export interface StoredNode {
  readonly version: 1;
  /** A UUID. The command line of its machine has it. */
  readonly id: string;
  readonly name: string;
  readonly hostname: string;
  /** Other hosts, as `NAME:ADDRESS`. */
  readonly hosts?: readonly string[];
  /** ISO 8601 */
  readonly created: string;
  readonly image: string;
  readonly labels: Readonly<Record<string, string>>;
  /** `NAME=VALUE`, of the image and of the node. */
  readonly environment: readonly string[];
  readonly directory: string;
  /** The first program with its arguments. */
  readonly command: readonly string[];
  readonly memoryMiB: number;
  /** In the order of the interfaces. The CIDR of the address has the length of the network's prefix. */
  readonly interfaces: readonly { readonly network: string; readonly cidr: string; readonly mac: string }[];
  /** Networks that it is disconnected from. */
  readonly cut: readonly string[];
  readonly volumes: readonly { readonly name: string; readonly path: string }[];
  /** ISO 8601; null if it never ran. */
  readonly started: string | null;
  readonly finished: string | null;
  /** Null if it never ended, or runs. */
  readonly exitCode: number | null;
  /** Model of the machine, which stays the same so that saved memory fits. */
  readonly hardware: Hardware;
}

export interface Hardware {
  /** E.g. `pc-q35-7.2`. */
  readonly machine: string;
  readonly cpu: string;
  /** With a timer chip (HPET) and a minimal firmware, which start faster. */
  readonly quickStart?: true;
  /** Gives free memory back to the host, so that snapshots do not contain it. */
  readonly returnsMemory?: true;
}

/** The newest model that this QEMU has. Its versions keep all names of earlier ones. */
export async function newHardware({ cpu }: Accelerator): Promise<Hardware> {
  const { stdout } = await promisify(execFile)('qemu-system-x86_64', ['-machine', 'help']);
  // E.g. `q35                  Standard PC (Q35 + ICH9, 2009) (alias of pc-q35-7.2)`.
  return {
    machine: /^q35 .*\(alias of ([^)]+)\)/m.exec(stdout)?.[1] ?? 'q35',
    cpu,
    quickStart: true,
    returnsMemory: true,
  };
}
