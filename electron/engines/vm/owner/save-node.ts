import { basename, relative } from 'node:path';
import { addLayer, linkOrCopyFile, linkFolderFiles } from './disk.ts';
import { fileExists } from './json-file.ts';
import { getVolumeSerial } from './machine-settings.ts';
import { machineFiles } from './qemu-args.ts';
import type { QemuMachine } from './machine.ts';
import { saveMemory } from './memory-file.ts';
import type { MachineNode } from './node.ts';
import type { QmpClient } from './qmp.ts';
import { savedFiles } from './saved-nodes.ts';
import { volumeDisk } from './volumes.ts';

interface SavedDisk {
  /** The name by which QEMU knows the disk. */
  readonly name: string;
  readonly folder: string;
  /** The folder that receives the disk's layers. */
  readonly to: string;
}

/**
 * Saves the disks of a virtual machine node and, if it runs, its memory, pausing it meanwhile. A disk is a folder of
 * copy-on-write layers. Only the memory is copied: the existing layers are hard-linked, and the node continues on new
 * layers.
 */
export function saveNode(node: MachineNode, to: string): Promise<void> {
  return node.runExclusively(async () => {
    await linkFolderFiles(`${node.folder}/kit`, `${to}/${savedFiles.kit}`);
    const volumes = node.stored.volumes.map(({ name }, index) => ({
      name: getVolumeSerial(index),
      folder: volumeDisk(name),
      to: `${to}/${savedFiles.volume(index)}`,
    }));
    const disks = [{ name: 'root', folder: `${node.folder}/root`, to: `${to}/${savedFiles.root}` }, ...volumes];
    const memoryFile = `${to}/${savedFiles.memory}`;
    if (node.machine !== null) return saveRunning(node.machine, node.folder, disks, memoryFile);
    for (const disk of disks) {
      await linkFolderFiles(disk.folder, disk.to);
      await addLayer(disk.folder);
    }
    // A node that was restored and has not run since still has its saved memory.
    const restoredMemory = `${node.folder}/${machineFiles.memory}`;
    if (await fileExists(restoredMemory)) await linkOrCopyFile(restoredMemory, memoryFile);
  });
}

async function saveRunning(
  { qmp, agent }: QemuMachine,
  folder: string,
  disks: readonly SavedDisk[],
  memoryFile: string,
): Promise<void> {
  const { running, status } = await qmp.run<{ readonly running: boolean; readonly status: string }>('query-status');
  // QEMU saves memory only once per pause, so a machine that was already saved has to run briefly first.
  if (status === 'postmigrate') await qmp.run('cont');
  if (running || status === 'postmigrate') await qmp.run('stop');
  try {
    await saveDisks(qmp, folder, disks);
    await saveMemory(qmp, folder, memoryFile);
  } finally {
    if (running) await qmp.run('cont');
  }
  // Correct the guest's clock, which did not advance during the pause.
  if (running) await agent.wake();
}

/** Switches all disks of the machine to new layers, in one atomic transaction. */
async function saveDisks(qmp: QmpClient, folder: string, disks: readonly SavedDisk[]): Promise<void> {
  const blocks =
    await qmp.run<readonly { readonly qdev?: string; readonly inserted?: { readonly 'node-name': string } }[]>(
      'query-block',
    );
  const actions = disks.map(async (disk) => {
    await linkFolderFiles(disk.folder, disk.to);
    const layer = await addLayer(disk.folder);
    const currentNodeName = blocks.find(({ qdev }) => qdev?.includes(`/disk-${disk.name}/`) === true)?.inserted?.[
      'node-name'
    ];
    const data = {
      'node-name': currentNodeName,
      'snapshot-node-name': `${disk.name}-${basename(layer, '.qcow2')}`,
      'snapshot-file': relative(folder, layer),
      format: 'qcow2',
      mode: 'existing',
    };
    return { type: 'blockdev-snapshot-sync', data };
  });
  await qmp.run('transaction', { actions: await Promise.all(actions) });
}
