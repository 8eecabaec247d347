import type { StagedNode } from '../../../electron/engines/engine.ts';
import type { FoundSnapshot, SnapshotId, SnapshotOperation } from '../../../electron/engines/found-resources.ts';
import type { NodeSpec } from '../../../electron/engines/specs.ts';
import { LabError } from '../../../shared/errors.ts';
import type { FakeCalls } from './fake-calls.ts';
import { assertFakeCallNotCancelled, fakeConflictError, type FakeNode } from './fake-node.ts';

type Files = ReadonlyMap<string, Uint8Array>;

interface StoredSnapshot extends SnapshotId {
  readonly record: string;
  /** Files of each saved node, by its short name. */
  readonly disks: Map<string, Files>;
}

/**
 * The snapshot store of a FakeEngine. Holds a copy of each saved node's files, and for each lab the snapshot operation
 * in progress.
 */
export class FakeSnapshots {
  private readonly snapshots = new Map<string, StoredSnapshot>();
  private readonly underWay = new Map<string, { readonly name: string; readonly work: SnapshotOperation }>();

  begin({ lab, name }: SnapshotId, record: string): void {
    const key = `${lab} ${name}`;
    if (this.snapshots.has(key)) throw fakeConflictError(`${lab} has a snapshot named ${name}.`);
    this.snapshots.set(key, { lab, name, record, disks: new Map() });
  }

  replaceRecord({ lab, name }: SnapshotId, record: string): void {
    const stored = this.snapshots.get(`${lab} ${name}`);
    if (stored !== undefined) this.snapshots.set(`${lab} ${name}`, { ...stored, record });
  }

  save({ spec, files }: Pick<FakeNode, 'spec' | 'files'>, { lab, name }: SnapshotId): void {
    this.snapshots.get(`${lab} ${name}`)?.disks.set(spec.node, new Map(files));
  }

  /** Stages a node. The copy holds the node's files as of its last update. */
  stage(node: FakeNode, snapshot: SnapshotId, calls: FakeCalls): StagedNode {
    let files = new Map(node.files);
    const { name } = node.spec;
    return {
      update: (state) => calls.run('updateStaged', [name, state], () => void (files = new Map(node.files))),
      save: (signal) =>
        calls.run('saveStaged', [name], () => {
          assertFakeCallNotCancelled(signal);
          this.save({ spec: node.spec, files }, snapshot);
        }),
      discard: () => calls.run('discardStaged', [name], () => undefined),
    };
  }

  list(lab?: string): readonly FoundSnapshot[] {
    const matching = [...this.snapshots.values()].filter((one) => lab === undefined || one.lab === lab);
    return matching.map(({ disks, ...rest }) => ({
      ...rest,
      savedNodes: [...disks].map(([node, files]) => ({
        node,
        bytes: [...files.values()].reduce((sum, content) => sum + content.byteLength, 0),
      })),
      operationInProgress:
        this.underWay.get(rest.lab)?.name === rest.name ? (this.underWay.get(rest.lab)?.work ?? null) : null,
    }));
  }

  remove({ lab, name }: SnapshotId): void {
    this.snapshots.delete(`${lab} ${name}`);
  }

  note({ lab, name }: SnapshotId, work: SnapshotOperation | null): void {
    if (work === null) this.underWay.delete(lab);
    else this.underWay.set(lab, { name, work });
  }

  /**
   * Returns the saved files for a node that is created from a snapshot, and no files for any other node.
   * @throws LabError 'image/unavailable' if the node was not saved
   */
  getSavedFiles({ lab, node, snapshot }: NodeSpec): Files {
    if (snapshot === undefined) return new Map();
    const files = this.snapshots.get(`${lab} ${snapshot}`)?.disks.get(node);
    if (files === undefined) throw new LabError('image/unavailable', `The snapshot ${snapshot} does not have ${node}.`);
    return files;
  }
}
