import type { ImageSource } from '../../../electron/engines/engine.ts';
import type { FoundImage } from '../../../electron/engines/found-resources.ts';
import { LabError } from '../../../shared/errors.ts';
import { assertFakeCallNotCancelled, fakeConflictError, discardStream, type FakeNode } from './fake-node.ts';

/** The image store of a FakeEngine, which records only tags. Images can be built or imported, but every pull fails. */
export class FakeImages {
  readonly tags = new Set<string>();

  constructor(private readonly nodes: () => readonly FakeNode[]) {}

  pull(tag: string, signal: AbortSignal): void {
    assertFakeCallNotCancelled(signal);
    throw new LabError('image/unavailable', `The image ${tag} could not be pulled.`);
  }

  async add(source: ImageSource, signal: AbortSignal): Promise<void> {
    await discardStream(source.tar, signal);
    this.tags.add(source.tag);
  }

  remove(tag: string): void {
    if (this.listNodesUsing(tag).length > 0) throw fakeConflictError(`The image ${tag} is in use.`);
    this.tags.delete(tag);
  }

  list(): readonly FoundImage[] {
    return [...this.tags]
      .filter((tag) => tag.startsWith('quorate/'))
      .toSorted((a, b) => a.localeCompare(b, 'en'))
      .map((tag) => ({ tag, usedBy: this.listNodesUsing(tag) }));
  }

  private listNodesUsing(tag: string): readonly string[] {
    const users = this.nodes().filter(({ spec }) => spec.image === tag);
    return users.map(({ found }) => found.name).toSorted();
  }
}
