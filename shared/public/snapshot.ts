import type { Millis } from './common.ts';

/** A saved lab: all nodes at the same moment, with their disks and data volumes. */
export interface Snapshot {
  readonly lab: string;
  /** Unique in its lab, e.g. `before-upgrade`. */
  readonly name: string;
  /** When the nodes were paused to save them. */
  readonly takenAt: Millis;
  readonly recipe: string;
  readonly recipeTitle: string;
  readonly nodes: readonly SnapshotNode[];
  /**
   * Disk space that it uses in addition to the node images, in bytes. Null if the engine could not measure it in time.
   */
  readonly bytes: number | null;
  /** False if taking the snapshot was interrupted. Then it cannot be restored. */
  readonly complete: boolean;
  /** Set while the lab is being restored from it, or after such a restore was interrupted. */
  readonly restoring?: true;
  /**
   * Set if it belongs to a proof that is still running or was interrupted. `quorate finish` ends that proof.
   */
  readonly proof?: true;
}

/** The state of a node when the snapshot was taken. A restore returns it to this state. */
export interface SnapshotNode {
  /** Short name, e.g. `node-1`. */
  readonly name: string;
  readonly state: 'running' | 'paused' | 'stopped';
  /** Whether it was disconnected from a network. */
  readonly cut: boolean;
}
