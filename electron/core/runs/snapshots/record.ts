import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { SnapshotNode } from '../../../../shared/model/snapshot.ts';
import type { NetworkSpec, NodeSpec } from '../../../engines/specs.ts';
import type { Settled } from './settled.ts';
import type { Owner } from '../../../lib/is-alive.ts';

/**
 * Everything except the disks that is needed to restore a lab. It is stored with the snapshot as JSON. Later versions
 * of Quorate must be able to read it, so a change of this format needs a new version number and a migration.
 */
export interface SnapshotRecord {
  /** 2 with `replaced`, so that earlier releases do not restore one node in place of the whole lab. */
  readonly version: 1 | 2;
  /** It only has the disk of this node, which `member replace` keeps until the new node works. */
  readonly replaced?: string;
  /** Milliseconds since 1970. */
  readonly takenAt: number;
  readonly request: LabRequest;
  readonly networks: readonly NetworkSpec[];
  readonly nodes: readonly SavedNode[];
  readonly settled: Settled;
  /** The faults of links that had no end. Missing if there were none. */
  readonly links?: readonly LabLink[];
  /** The process that has paused the nodes for it. Missing in snapshots of earlier versions. */
  readonly taker?: Owner;
  /**
   * The process whose proof took it, and removes it at its end. With `notesKills`, `finish` can undo a kill without
   * restoring it.
   */
  readonly proof?: { readonly host: string; readonly pid: number; readonly notesKills?: true };
}

export interface SavedNode {
  readonly spec: NodeSpec;
  readonly state: SnapshotNode['state'];
  /** Full names of the networks it was disconnected from. */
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

/** Null if there is no record, because taking the snapshot was interrupted, or if it has an unknown version. */
export function parseRecord(text: string | null): SnapshotRecord | null {
  if (text === null) return null;
  try {
    const value: unknown = JSON.parse(text);
    return v.is(recordSchema, value) ? (value as unknown as SnapshotRecord) : null;
  } catch {
    return null;
  }
}

/** @throws LabError 'source/unreadable' if this version of Quorate cannot read it */
export function readRecord(lab: string, name: string, text: string | null): SnapshotRecord {
  const record = parseRecord(text);
  if (record !== null) return record;
  throw new LabError('source/unreadable', `The description of snapshot ${name} of ${lab} cannot be read.`, {
    fix: 'A newer version of Quorate may have taken it. Update Quorate, or remove the snapshot.',
  });
}
