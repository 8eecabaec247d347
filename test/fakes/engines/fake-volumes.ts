import type { NodeSpec } from '../../../electron/engines/specs.ts';
import { labelKeys } from '../../../electron/engines/labels.ts';
import { fakeConflictError, type FakeNode } from './fake-node.ts';

interface Volume {
  readonly lab: string;
  readonly node: string;
  /** The labels of the container that the volume was created with. */
  readonly labels: Readonly<Record<string, string>>;
  /** The files that the volume held when its container was removed. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

/** The volumes of a FakeEngine, by name. */
export class FakeVolumes {
  private readonly volumes = new Map<string, Volume>();

  /**
   * Creates the volumes of a new node, or reuses existing ones if the spec has `takesOver`.
   * @returns the files in the reused volumes, and the labels that the node inherits from them
   */
  createOrReuse({ lab, node, labels, volumes = [], takesOver }: NodeSpec): {
    readonly files: Map<string, Uint8Array>;
    readonly labels: Readonly<Record<string, string>>;
  } {
    const files = new Map<string, Uint8Array>();
    const inherited: Record<string, string> = {};
    for (const { name } of volumes) {
      const existing = this.volumes.get(name);
      if (existing !== undefined && (existing.lab !== lab || existing.node !== node)) {
        throw fakeConflictError(`A volume named ${name} already exists.`);
      }
      if (existing !== undefined && takesOver === true) {
        existing.files.forEach((content, path) => files.set(path, content));
        const added = existing.labels[labelKeys.isAddedLater];
        if (added !== undefined) inherited[labelKeys.isAddedLater] = added;
      } else this.volumes.set(name, { lab, node, labels, files: new Map() });
    }
    return { files, labels: inherited };
  }

  /** Keeps or removes the volumes of a node whose container is removed. */
  release({ spec, files }: FakeNode, keep: boolean): void {
    for (const { name, path } of spec.volumes ?? []) {
      const kept = new Map([...files].filter(([file]) => file.startsWith(`${path}/`)));
      const { lab, node } = spec;
      const { labels } = this.volumes.get(name) ?? spec;
      if (keep) this.volumes.set(name, { lab, node, labels, files: kept });
      else this.volumes.delete(name);
    }
  }

  listNames(lab: string): readonly string[] {
    return [...this.volumes].flatMap(([name, volume]) => (volume.lab === lab ? [name] : []));
  }

  remove(name: string, nodes: Iterable<FakeNode>): void {
    if ([...nodes].some(({ spec }) => spec.volumes?.some((volume) => volume.name === name))) {
      throw fakeConflictError(`The volume ${name} is in use.`);
    }
    this.volumes.delete(name);
  }
}
