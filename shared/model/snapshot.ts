import type { Millis } from './observed.ts';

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
  /** Set while it is being restored, or after a restore of it was interrupted. */
  readonly restoring?: true;
  /**
   * Set if a proof that is still running or was interrupted took this snapshot. `quorate finish` restores and removes
   * it.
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

/** Title of the run that takes a snapshot. */
export const formatTakeSnapshotTitle = (lab: string, name: string): string => `Take snapshot ${name} of ${lab}`;

/** Title of the run that restores a snapshot. */
export const formatRestoreSnapshotTitle = (lab: string, name: string): string => `Restore ${lab} to ${name}`;

/** Title of the run that completes an interrupted restore. */
export const formatFinishRestoreTitle = (lab: string, name: string): string => `Finish restoring ${lab} to ${name}`;

/**
 * A walkthrough takes a snapshot at the start of a step, with a name such as `step-3-1a2b3c`. Returns the step's
 * number, or null for any other snapshot.
 */
export function parseSnapshotStep(name: string): number | null {
  const step = /^step-(\d+)-[0-9a-f]{6}$/.exec(name)?.[1];
  return step === undefined ? null : Number(step);
}

/** How the name of the snapshot begins in which `deploy --replace` keeps the old lab. */
export const setAsidePrefix = 'before-replace';

/** Names both ways to restore a snapshot, as the subject of a sentence. */
export const formatRestoreAdvice = (lab: string, name: string): string =>
  `Restoring the snapshot ${name}, in the app or with \`quorate snapshot restore ${lab} ${name}\`,`;

/** Says how to roll back a replacement. @param name the snapshot of the old lab */
export const formatRollbackAdvice = (lab: string, name: string): string =>
  `${formatRestoreAdvice(lab, name)} brings the old lab back.`;
