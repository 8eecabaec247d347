import type { Snapshot } from '../../../shared/model/snapshot.ts';
import type { StoredImage } from '../../../shared/model/stored-image.ts';

/** The node images, grouped by whether and why they can be removed. */
export interface ImageGroups {
  /** Unused images of other versions. */
  readonly old: readonly StoredImage[];
  /** Unused images that a later deploy would build again. */
  readonly idle: readonly StoredImage[];
  readonly kept: readonly StoredImage[];
}

/** Groups images, with the largest first in each group. */
export function groupImages(images: readonly StoredImage[]): ImageGroups {
  const sorted = images.toSorted((a, b) => (b.bytes ?? 0) - (a.bytes ?? 0));
  return {
    old: sorted.filter(({ isRemovable, isOld }) => isRemovable && isOld),
    idle: sorted.filter(({ isRemovable, isOld }) => isRemovable && !isOld),
    kept: sorted.filter(({ isRemovable }) => !isRemovable),
  };
}

/** Returns a key that identifies a snapshot among those of all labs. */
export const getSnapshotKey = ({ lab, name }: Snapshot): string => `${lab}/${name}`;

/** Whether an unfinished restore or proof still needs a snapshot to bring its lab back. */
export const isSnapshotNeeded = ({ restoring, proof }: Snapshot): boolean => restoring === true || proof === true;
