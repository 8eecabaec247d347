import type { FoundSnapshot, SnapshotId, SnapshotWork } from '../../../electron/engines/found.ts';
import type { NodeSpec } from '../../../electron/engines/specs.ts';
import { LabError } from '../../../shared/errors.ts';
import { conflict, type FakeNode } from './fake-node.ts';

type Files = ReadonlyMap<string, Uint8Array>;

interface Kept extends SnapshotId {
  readonly record: string;
  /** Files of each saved node, by its short name. */
  readonly disks: Map<string, Files>;
}

/** The snapshots of a FakeEngine. */
export class FakeSnapshots {
  private readonly kept = new Map<string, Kept>();
  private readonly underWay = new Map<string, { readonly name: string; readonly work: SnapshotWork }>();

  begin({ lab, name }: SnapshotId, record: string): void {
    const key = `${lab} ${name}`;
    if (this.kept.has(key)) throw conflict(`${lab} has a snapshot named ${name}.`);
    this.kept.set(key, { lab, name, record, disks: new Map() });
  }

  save({ spec, files }: FakeNode, { lab, name }: SnapshotId): void {
    this.kept.get(`${lab} ${name}`)?.disks.set(spec.node, new Map(files));
  }

  list(lab?: string): readonly FoundSnapshot[] {
    const ours = [...this.kept.values()].filter((one) => lab === undefined || one.lab === lab);
    return ours.map(({ disks, ...rest }) => ({
      ...rest,
      saved: [...disks].map(([node, files]) => ({
        node,
        bytes: [...files.values()].reduce((sum, content) => sum + content.byteLength, 0),
      })),
      underWay: this.underWay.get(rest.lab)?.name === rest.name ? (this.underWay.get(rest.lab)?.work ?? null) : null,
    }));
  }

  remove({ lab, name }: SnapshotId): void {
    this.kept.delete(`${lab} ${name}`);
  }

  note({ lab, name }: SnapshotId, work: SnapshotWork | null): void {
    if (work === null) this.underWay.delete(lab);
    else this.underWay.set(lab, { name, work });
  }

  /**
   * The files of a node that is created from a snapshot.
   * @throws LabError 'image/unavailable' if the node was not saved
   */
  filesFor({ lab, node, snapshot }: NodeSpec): Files {
    if (snapshot === undefined) return new Map();
    const files = this.kept.get(`${lab} ${snapshot}`)?.disks.get(node);
    if (files === undefined) throw new LabError('image/unavailable', `The snapshot ${snapshot} does not have ${node}.`);
    return files;
  }
}
