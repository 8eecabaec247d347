import { relative } from 'node:path';
import type { Accelerator } from '../accelerator.ts';
import { getVolumeSerial } from './machine-settings.ts';
import type { StoredNode } from './stored-node.ts';

/**
 * The memory that a machine gets in addition to its node's limit, for its kernel. A container shares the host's kernel,
 * which its limit does not count.
 */
export const kernelMemoryMiB = 96;

/** The disk files of a virtual machine. */
export interface MachineDisks {
  /** The writable layer of the root disk. Paths are relative to this process's working directory. */
  readonly root: string;
  readonly volumes: readonly string[];
}

/**
 * The names of the sockets and files in a node's folder. QEMU is started in that folder, because socket paths are
 * limited to 107 bytes.
 */
export const machineFiles = {
  control: 'control.sock',
  agent: 'agent.sock',
  network: (index: number) => `network${index}.sock`,
  /** The file that receives the exit code of the node's main program. */
  end: 'end',
  settings: 'settings',
  console: 'console.log',
  /** Saved memory from which the next start resumes. */
  memory: 'memory',
} as const;

/**
 * Builds the arguments of `qemu-system-x86_64` for a node. In order: identity and sandbox, hardware, kernel, disks,
 * console and control socket, helper devices, and network interfaces.
 * @param folder the node's folder, where QEMU is started
 * @param resumes whether QEMU waits for saved memory to be loaded
 */
export function buildQemuArgs(
  node: StoredNode,
  folder: string,
  disks: MachineDisks,
  accelerator: Accelerator,
  resumes: boolean,
): readonly string[] {
  const { control, agent, network, end, settings, console } = machineFiles;
  const { quickStart = false, returnsMemory = false } = node.hardware;
  const socketArgs = (id: string, path: string) => ['-chardev', `socket,id=${id},path=${path},server=on,wait=off`];
  const diskArgs = (name: string, layerPath: string) => [
    ...['-blockdev', JSON.stringify(blockDevice(name, relative(folder, layerPath)))],
    ...['-device', `virtio-blk-pci,id=disk-${name},drive=${name},serial=${name}`],
  ];
  // `kit/` is the boot kit: the kernel, its modules and the agent.
  return [
    ...['-name', node.name, '-uuid', node.id, '-nodefaults', '-no-user-config', '-display', 'none', '-no-reboot'],
    ...['-sandbox', 'on,obsolete=deny,elevateprivileges=deny,spawn=deny,resourcecontrol=deny'],
    ...[
      '-machine',
      `${node.hardware.machine},usb=off,vmport=off,hpet=${quickStart ? 'on' : 'off'}`,
      '-cpu',
      node.hardware.cpu,
    ],
    ...(quickStart ? ['-bios', 'qboot.rom'] : []),
    ...[...accelerator.qemuArgs, '-m', `${node.memoryMiB + kernelMemoryMiB}`],
    ...['-kernel', 'kit/vmlinuz', '-initrd', 'kit/boot.cpio'],
    ...[
      '-append',
      `console=ttyS0 quiet panic=-1 mitigations=off tsc=reliable no_timer_check ${accelerator.kernelArgs}`,
    ],
    // The guest reads its settings through QEMU's firmware configuration device.
    ...['-fw_cfg', `name=opt/quorate/node,file=${settings}`],
    ...diskArgs('root', disks.root),
    ...[
      '-blockdev',
      JSON.stringify({ driver: 'raw', 'node-name': 'kit', 'read-only': true, file: fileBackend('kit/kit.img') }),
    ],
    ...['-device', 'virtio-blk-pci,drive=kit'],
    ...disks.volumes.flatMap((volume, index) => diskArgs(getVolumeSerial(index), volume)),
    ...['-chardev', `file,id=console,path=${console}`, '-serial', 'chardev:console'],
    ...[...socketArgs('control', control), '-mon', 'chardev=control,mode=control'],
    ...['-device', 'virtio-serial-pci', '-device', 'virtio-rng-pci'],
    ...['-device', `virtio-balloon-pci,id=balloon,free-page-reporting=${returnsMemory ? 'on' : 'off'}`],
    // Two serial ports: one for the agent's SSH connection, and one for the exit code of the main program.
    ...[...socketArgs('agent', agent), '-device', 'virtserialport,chardev=agent,name=quorate.agent'],
    ...['-chardev', `file,id=end,path=${end}`, '-device', 'virtserialport,chardev=end,name=quorate.end'],
    ...node.interfaces.flatMap(({ mac }, index) => [
      ...['-netdev', `stream,id=network${index},server=on,addr.type=unix,addr.path=${network(index)}`],
      ...['-device', `virtio-net-pci,id=card${index},netdev=network${index},mac=${mac},romfile=`],
    ]),
    ...(resumes ? ['-incoming', 'defer'] : []),
  ];
}

const fileBackend = (filename: string) => ({ driver: 'file', filename });

/**
 * Describes a qcow2 disk. Flushes are skipped: the host's page cache survives a killed machine, though not a crash of
 * the host.
 */
function blockDevice(name: string, filename: string): object {
  const cache = { direct: false, 'no-flush': true };
  return { driver: 'qcow2', 'node-name': name, discard: 'unmap', cache, file: fileBackend(filename) };
}
