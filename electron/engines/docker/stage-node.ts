import type { StagedNode } from '../engine.ts';
import type { SnapshotId } from '../found-resources.ts';
import { labelKeys } from '../labels.ts';
import type { DockerApi } from './api.ts';
import { commitDisk, createVolumeCopies, inspectNodeToSave } from './save-node.ts';
import { StagingContainer } from './staging-container.ts';
import { removeVolume } from './volumes.ts';

/**
 * Begins to save a running node, by copying it into a staging container. That container is later committed in place of
 * the node, because a commit reads and, on the containerd image store, compresses every file that the node has ever
 * changed. That takes seconds, and a cluster that is paused for so long elects new leaders.
 * @throws LabError 'engine/refused' if the node cannot be copied. Nothing is left behind then
 */
export async function stageNode(
  api: DockerApi,
  id: string,
  snapshot: SnapshotId,
  signal: AbortSignal,
): Promise<StagedNode> {
  const node = await inspectNodeToSave(api, id, signal);
  const volumeCopies = await createVolumeCopies(api, node, snapshot);
  const staging = new StagingContainer(api, node);
  let isSaved = false;
  const stagedNode: StagedNode = {
    update: (nodeState, updateSignal) => staging.copyChanges(nodeState, updateSignal),
    save: async (saveSignal) => {
      saveSignal.throwIfAborted();
      // The image gets the node's command and labels, as if the node itself had been committed.
      const { Config: nodeConfig } = node.container;
      const config = { ...nodeConfig, Labels: { ...nodeConfig.Labels, [labelKeys.isStaging]: '' } };
      await commitDisk(api, node, snapshot, { containerId: staging.id, config });
      isSaved = true;
      await staging.remove();
    },
    discard: async () => {
      if (isSaved) return;
      await staging.remove();
      for (const { targetVolume } of volumeCopies) await removeVolume(api, targetVolume);
    },
  };
  try {
    await staging.start(snapshot, volumeCopies);
    await stagedNode.update('running', signal);
    return stagedNode;
  } catch (error) {
    await stagedNode.discard();
    throw error;
  }
}
