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
  /** The folder in the snapshot that receives the disk's layers. */
  readonly targetFolder: string;
}

/**
 * Saves the disks of a virtual machine node and, if it runs, its memory, pausing it meanwhile. A disk is a folder of
 * copy-on-write layers. Only the memory is copied: the existing layers are hard-linked, and the node continues on new
 * layers.
 */
export function saveNode(node: MachineNode, snapshotFolder: string): Promise<void> {
  return node.runExclusively(async () => {
    // The boot kit has the kernel, modules and agent with which the machine boots.
    await linkFolderFiles(`${node.folder}/kit`, `${snapshotFolder}/${savedFiles.kit}`);
    const volumes = node.storedDescription.volumes.map(({ name }, index) => ({
      name: getVolumeSerial(index),
      folder: volumeDisk(name),
      targetFolder: `${snapshotFolder}/${savedFiles.volume(index)}`,
    }));
    const disks = [
      { name: 'root', folder: `${node.folder}/root`, targetFolder: `${snapshotFolder}/${savedFiles.root}` },
      ...volumes,
    ];
    const memoryFile = `${snapshotFolder}/${savedFiles.memory}`;
    if (node.machine !== null) return saveRunningMachine(node.machine, node.folder, disks, memoryFile);
    for (const disk of disks) {
      await linkFolderFiles(disk.folder, disk.targetFolder);
      await addLayer(disk.folder);
    }
    // A node that was restored and has not run since still has its saved memory.
    const restoredMemory = `${node.folder}/${machineFiles.savedMemory}`;
    if (await fileExists(restoredMemory)) await linkOrCopyFile(restoredMemory, memoryFile);
  });
}

/**
 * Pauses a machine through QMP (QEMU's control protocol), saves its disks and memory, and resumes it if it was running.
 */
async function saveRunningMachine(
  { qmp, agent }: QemuMachine,
  nodeFolder: string,
  disks: readonly SavedDisk[],
  memoryFile: string,
): Promise<void> {
  const { running: wasRunning, status } = await qmp.run<{ readonly running: boolean; readonly status: string }>(
    'query-status',
  );
  // QEMU saves the memory only once per pause. If it has already done so, the machine has to run briefly first.
  const wasSavedInThisPause = status === 'postmigrate';
  if (wasSavedInThisPause) await qmp.run('cont');
  if (wasRunning || wasSavedInThisPause) await qmp.run('stop');
  try {
    await saveDisks(qmp, nodeFolder, disks);
    await saveMemory(qmp, nodeFolder, memoryFile);
  } finally {
    if (wasRunning) await qmp.run('cont');
  }
  // The guest's clock did not advance during the pause.
  if (wasRunning) await agent.wake();
}

/**
 * Links each disk's layers into the snapshot, adds a new layer to each disk, and switches the machine to the new layers
 * in one atomic transaction.
 */
async function saveDisks(qmp: QmpClient, nodeFolder: string, disks: readonly SavedDisk[]): Promise<void> {
  const blockDevices =
    await qmp.run<readonly { readonly qdev?: string; readonly inserted?: { readonly 'node-name': string } }[]>(
      'query-block',
    );
  const actions = disks.map(async (disk) => {
    await linkFolderFiles(disk.folder, disk.targetFolder);
    const layer = await addLayer(disk.folder);
    // In QMP, a "node" is a layer of a block device, and `inserted` is the device's current top layer.
    const device = blockDevices.find(({ qdev }) => qdev?.includes(`/disk-${disk.name}/`) === true);
    const topLayerName = device?.inserted?.['node-name'];
    const data = {
      'node-name': topLayerName,
      'snapshot-node-name': `${disk.name}-${basename(layer, '.qcow2')}`,
      'snapshot-file': relative(nodeFolder, layer),
      format: 'qcow2',
      mode: 'existing',
    };
    return { type: 'blockdev-snapshot-sync', data };
  });
  await qmp.run('transaction', { actions: await Promise.all(actions) });
}
