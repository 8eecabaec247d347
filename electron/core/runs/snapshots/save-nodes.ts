import pLimit from 'p-limit';
import { LabError } from '../../../../shared/errors.ts';
import type { Engine, StagedNode } from '../../../engines/engine.ts';
import type { FoundNode, SnapshotId } from '../../../engines/found-resources.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';

/** Limits the work that is done beside the running cluster, so that it leaves the cluster enough processor time. */
const maxConcurrentCopies = 4;

/** How the nodes of a lab were saved. */
export interface SaveOutcome {
  /** The time from the first request to pause a node until the last node was resumed. */
  readonly pausedMs: number;
  /** Why nodes could not be staged. Such a node was saved during the pause, which made the pause longer. */
  readonly stagingFailures: readonly string[];
}

/**
 * Saves all nodes of a lab as they are at one moment, and pauses the running nodes as briefly as possible: a cluster
 * notices a pause, since its clocks keep running, and starts elections. If the engine can stage nodes, their files are
 * copied before the pause, only the last changes are copied during it, and the copies are stored afterwards.
 */
export async function saveNodes(
  engine: Pick<Engine, 'nodes' | 'snapshots'>,
  nodes: readonly FoundNode[],
  snapshot: SnapshotId,
  signal: AbortSignal,
): Promise<SaveOutcome> {
  const limit = pLimit(maxConcurrentCopies);
  const runningIds = nodes.filter(({ state }) => state === 'running').map(({ id }) => id);
  const stagedById = new Map<string, StagedNode>();
  const stagingFailures: string[] = [];

  /** Runs a part of a node's staging. If the engine refuses it, the node is saved during the pause instead. */
  const stageOrGiveUp = async (id: string, work: () => Promise<void> | undefined) => {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof LabError && error.code === 'engine/refused')) throw error;
      stagingFailures.push(error.message);
      await stagedById.get(id)?.discard();
      stagedById.delete(id);
    }
  };
  const stage = (id: string) =>
    stageOrGiveUp(id, async () => {
      const stagedNode = await engine.snapshots.stage(id, snapshot, signal);
      if (stagedNode !== null) stagedById.set(id, stagedNode);
    });
  const update = (id: string, state: 'running' | 'paused') =>
    stageOrGiveUp(id, () => stagedById.get(id)?.update(state, signal));
  const saveDirectly = (id: string) => engine.snapshots.save(id, snapshot, signal);
  const captureWhilePaused = async (id: string) => {
    await update(id, 'paused');
    if (!stagedById.has(id)) await saveDirectly(id);
  };

  try {
    // A node that is not running does not change, so it needs no pause.
    await waitForAll(nodes.map(({ id }) => limit(() => (runningIds.includes(id) ? stage(id) : saveDirectly(id)))));
    // The first copy can take long, so catch up with what the nodes have written since.
    await waitForAll(runningIds.map((id) => limit(() => update(id, 'running'))));
    const pausedAt = performance.now();
    try {
      await waitForAll(runningIds.map((id) => engine.nodes.pause(id)));
      await waitForAll(runningIds.map(captureWhilePaused));
    } finally {
      await waitForAll(runningIds.map((id) => engine.nodes.unpause(id)));
    }
    const pausedMs = performance.now() - pausedAt;
    await waitForAll([...stagedById.values()].map((stagedNode) => limit(() => stagedNode.save(signal))));
    return { pausedMs, stagingFailures };
  } finally {
    await waitForAll([...stagedById.values()].map((stagedNode) => stagedNode.discard()));
  }
}
