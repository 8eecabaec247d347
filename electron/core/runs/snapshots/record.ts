import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { SnapshotNode } from '../../../../shared/model/snapshot.ts';
import type { FoundSnapshot } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import type { NetworkSpec, NodeSpec } from '../../../engines/specs.ts';
import type { SettledState } from './settled.ts';
import type { OwnerProcess } from '../../../lib/process-liveness.ts';

/**
 * Everything needed to restore a lab, apart from its disks. It is stored with the snapshot as JSON. Later versions of
 * Quorate must be able to read it, so a change to this format needs a new version number and a migration.
 */
export interface SnapshotRecord {
  /**
   * The format version. It is 2 for a snapshot of a single node (see `replaced`), so that earlier releases do not
   * mistake it for one of the whole lab.
   */
  readonly version: 1 | 2;
  /**
   * The node that `member replace` is replacing. If set, the snapshot contains only that node's disk, and is retained
   * until the new node works.
   */
  readonly replaced?: string;
  /** Set if `replaced` is being moved to another image. Only the move removes the snapshot, and only if it works. */
  readonly isMove?: true;
  /** Set if it holds the old lab of a `deploy --replace`, until the new one works. */
  readonly isSetAside?: true;
  /** When the snapshot was taken, in epoch milliseconds. */
  readonly takenAt: number;
  readonly request: LabRequest;
  readonly networks: readonly NetworkSpec[];
  readonly nodes: readonly SnapshotNodeRecord[];
  /** What was working in the lab. A restore waits until all of it works again. */
  readonly settled: SettledState;
  /** The link faults without an expiry that the lab had. Absent if there were none. */
  readonly links?: readonly LabLink[];
  /** The process that paused the nodes to take the snapshot. Absent in snapshots from earlier versions. */
  readonly taker?: OwnerProcess;
  /**
   * Set if a proof took the snapshot: the process that runs the proof, and removes the snapshot when it ends. If
   * `notesKills` is set, the proof has a trial record, which tells `quorate finish` the nodes that it has killed.
   */
  readonly proof?: { readonly host: string; readonly pid: number; readonly notesKills?: true };
}

/** A node as it was when the snapshot was taken. */
export interface SnapshotNodeRecord {
  readonly spec: NodeSpec;
  readonly state: SnapshotNode['state'];
  /** The full names of the networks that the node was disconnected from. */
  readonly cut: readonly string[];
}

/** Checks only the most important properties, because Quorate itself writes these records. */
const recordSchema = v.object({
  version: v.picklist([1, 2]),
  takenAt: v.number(),
  request: v.object({ name: v.string(), recipe: v.string() }),
  networks: v.array(v.object({ name: v.string(), subnet: v.string() })),
  nodes: v.array(v.object({ spec: v.object({ node: v.string() }), state: v.string(), cut: v.array(v.string()) })),
  settled: v.object({ leading: v.array(v.string()) }),
});

/**
 * Parses a snapshot's record. Returns null if there is none, because taking the snapshot was interrupted, or if it has
 * an unknown version.
 */
export function parseSnapshotRecord(text: string | null): SnapshotRecord | null {
  if (text === null) return null;
  try {
    const value: unknown = JSON.parse(text);
    return v.is(recordSchema, value) ? (value as unknown as SnapshotRecord) : null;
  } catch {
    return null;
  }
}

/** Returns the id of the lab that a snapshot was taken of. Snapshots of earlier releases have none. */
export const readSavedLabId = (record: Pick<SnapshotRecord, 'networks'> | null): string | undefined =>
  record?.networks.map(({ labels }) => labels[labelKeys.labId]).find(Boolean);

/**
 * Like `parseSnapshotRecord`, but throws instead of returning null.
 * @throws LabError 'source/unreadable' if this version of Quorate cannot read the record
 */
export function requireSnapshotRecord(labName: string, snapshotName: string, text: string | null): SnapshotRecord {
  const record = parseSnapshotRecord(text);
  if (record !== null) return record;
  throw new LabError('source/unreadable', `The description of snapshot ${snapshotName} of ${labName} cannot be read.`, {
    fix: 'A newer version of Quorate may have taken it. Update Quorate, or remove the snapshot.',
  });
}

/** Returns the snapshot of the lab that was set aside last. */
export function findSetAsideSnapshot(snapshots: readonly FoundSnapshot[]): FoundSnapshot | undefined {
  const getTime = ({ record }: FoundSnapshot) => parseSnapshotRecord(record)?.takenAt ?? 0;
  return snapshots
    .filter(({ record }) => parseSnapshotRecord(record)?.isSetAside === true)
    .toSorted((a, b) => getTime(b) - getTime(a))[0];
}
