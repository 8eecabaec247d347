import { relative } from 'node:path';
import type { Accelerator } from '../accelerator.ts';
import { getVolumeSerial } from './machine-settings.ts';
import type { StoredNode } from './stored-node.ts';

/**
 * The memory that a virtual machine gets for its kernel, in addition to its node's memory limit. A container needs
 * none, because it shares the host's kernel.
 */
export const kernelMemoryMiB = 96;

/**
 * The disk files of a virtual machine. Paths are relative to the working directory of the owner process, not of QEMU.
 */
export interface MachineDisks {
  /** The writable layer of the root disk. */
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
  exitCode: 'end',
  settings: 'settings',
  console: 'console.log',
  /** Saved memory from which the next start resumes. */
  savedMemory: 'memory',
} as const;

/**
 * Builds the arguments of `qemu-system-x86_64` for a node. In order: identity and sandbox, hardware, kernel, disks,
 * console and control socket, helper devices, and network interfaces.
 * @param folder the node's folder, where QEMU is started
 */
export function buildQemuArgs(
  node: StoredNode,
  folder: string,
  disks: MachineDisks,
  accelerator: Accelerator,
  resumesFromSavedMemory: boolean,
): readonly string[] {
  const { control, agent, network, exitCode, settings, console } = machineFiles;
  const { quickStart = false, returnsMemory = false } = node.hardware;
  const buildSocketArgs = (id: string, path: string) => ['-chardev', `socket,id=${id},path=${path},server=on,wait=off`];
  const buildDiskArgs = (name: string, layerPath: string) => [
    ...['-blockdev', JSON.stringify(describeQcow2Disk(name, relative(folder, layerPath)))],
    ...['-device', `virtio-blk-pci,id=disk-${name},drive=${name},serial=${name}`],
  ];
  // The folder `kit/` holds what every machine boots from: the kernel, its modules and the agent.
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
    ...buildDiskArgs('root', disks.root),
    ...[
      '-blockdev',
      JSON.stringify({
        driver: 'raw',
        'node-name': 'kit',
        'read-only': true,
        file: describeFileBackend('kit/kit.img'),
      }),
    ],
    ...['-device', 'virtio-blk-pci,drive=kit'],
    ...disks.volumes.flatMap((volume, index) => buildDiskArgs(getVolumeSerial(index), volume)),
    ...['-chardev', `file,id=console,path=${console}`, '-serial', 'chardev:console'],
    ...[...buildSocketArgs('control', control), '-mon', 'chardev=control,mode=control'],
    ...['-device', 'virtio-serial-pci', '-device', 'virtio-rng-pci'],
    ...['-device', `virtio-balloon-pci,id=balloon,free-page-reporting=${returnsMemory ? 'on' : 'off'}`],
    // Two serial ports: one for the agent's SSH connection, and one for the exit code of the main program.
    ...[...buildSocketArgs('agent', agent), '-device', 'virtserialport,chardev=agent,name=quorate.agent'],
    ...['-chardev', `file,id=end,path=${exitCode}`, '-device', 'virtserialport,chardev=end,name=quorate.end'],
    ...node.interfaces.flatMap(({ mac }, index) => [
      ...['-netdev', `stream,id=network${index},server=on,addr.type=unix,addr.path=${network(index)}`],
      ...['-device', `virtio-net-pci,id=card${index},netdev=network${index},mac=${mac},romfile=`],
    ]),
    ...(resumesFromSavedMemory ? ['-incoming', 'defer'] : []),
  ];
}

const describeFileBackend = (filename: string) => ({ driver: 'file', filename });

/**
 * Describes a qcow2 disk. Flushes are skipped: the host's page cache survives a killed machine, though not a crash of
 * the host.
 */
function describeQcow2Disk(name: string, filename: string): object {
  const cache = { direct: false, 'no-flush': true };
  return { driver: 'qcow2', 'node-name': name, discard: 'unmap', cache, file: describeFileBackend(filename) };
}
