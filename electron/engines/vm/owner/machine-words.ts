import { relative } from 'node:path';
import type { Accelerator } from '../accelerator.ts';
import { volumeSerial } from './machine-settings.ts';
import type { StoredNode } from './stored-node.ts';

/**
 * MiB that a machine has in addition to the memory limit of its node: the kernel of a container belongs to the host,
 * and is not counted there.
 */
export const kernelMemoryMiB = 96;

export interface MachineDisks {
  /** The layer that is written. Paths are relative to the folder of this process. */
  readonly root: string;
  readonly volumes: readonly string[];
}

/**
 * Sockets and files in the folder of a node. QEMU is started there, because paths of sockets can only have 107 bytes.
 */
export const machineFiles = {
  control: 'control.sock',
  agent: 'agent.sock',
  network: (index: number) => `network${index}.sock`,
  /** The exit code of the first program. */
  end: 'end',
  settings: 'settings',
  console: 'console.log',
  /** Saved memory that the next start continues from. */
  memory: 'memory',
} as const;

/**
 * The arguments of `qemu-system-x86_64` for a node.
 * @param folder of the node, where QEMU is started
 * @param resumes whether it waits for saved memory
 */
export function machineWords(
  node: StoredNode,
  folder: string,
  disks: MachineDisks,
  accelerator: Accelerator,
  resumes: boolean,
): readonly string[] {
  const { control, agent, network, end, settings, console } = machineFiles;
  const { quickStart = false, returnsMemory = false } = node.hardware;
  const socket = (id: string, path: string) => ['-chardev', `socket,id=${id},path=${path},server=on,wait=off`];
  const disk = (name: string, file: string) => [
    ...['-blockdev', JSON.stringify(blockDevice(name, relative(folder, file)))],
    ...['-device', `virtio-blk-pci,id=disk-${name},drive=${name},serial=${name}`],
  ];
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
    ...[...accelerator.words, '-m', `${node.memoryMiB + kernelMemoryMiB}`],
    ...['-kernel', 'kit/vmlinuz', '-initrd', 'kit/boot.cpio'],
    ...[
      '-append',
      `console=ttyS0 quiet panic=-1 mitigations=off tsc=reliable no_timer_check ${accelerator.kernelWords}`,
    ],
    ...['-fw_cfg', `name=opt/quorate/node,file=${settings}`],
    ...disk('root', disks.root),
    ...[
      '-blockdev',
      JSON.stringify({ driver: 'raw', 'node-name': 'kit', 'read-only': true, file: file('kit/kit.img') }),
    ],
    ...['-device', 'virtio-blk-pci,drive=kit'],
    ...disks.volumes.flatMap((volume, index) => disk(volumeSerial(index), volume)),
    ...['-chardev', `file,id=console,path=${console}`, '-serial', 'chardev:console'],
    ...[...socket('control', control), '-mon', 'chardev=control,mode=control'],
    ...['-device', 'virtio-serial-pci', '-device', 'virtio-rng-pci'],
    ...['-device', `virtio-balloon-pci,id=balloon,free-page-reporting=${returnsMemory ? 'on' : 'off'}`],
    ...[...socket('agent', agent), '-device', 'virtserialport,chardev=agent,name=quorate.agent'],
    ...['-chardev', `file,id=end,path=${end}`, '-device', 'virtserialport,chardev=end,name=quorate.end'],
    ...node.interfaces.flatMap(({ mac }, index) => [
      ...['-netdev', `stream,id=network${index},server=on,addr.type=unix,addr.path=${network(index)}`],
      ...['-device', `virtio-net-pci,id=card${index},netdev=network${index},mac=${mac},romfile=`],
    ]),
    ...(resumes ? ['-incoming', 'defer'] : []),
  ];
}

const file = (filename: string) => ({ driver: 'file', filename });

/** A disk. The host's page cache is enough: it outlives a killed machine, though not a crash of the host. */
function blockDevice(name: string, filename: string): object {
  const cache = { direct: false, 'no-flush': true };
  return { driver: 'qcow2', 'node-name': name, discard: 'unmap', cache, file: file(filename) };
}
