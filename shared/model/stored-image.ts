/** Identifies a node image in one engine. */
export interface ImageId {
  /** E.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  /** The name of the engine target that stores the image. Missing for the main engine. */
  readonly place?: string;
}

/** A node image that an engine stores, with the disk space that it uses. */
export interface StoredImage extends ImageId {
  /** Whether it was built from another version of Quorate or of a recipe. */
  readonly isOld: boolean;
  /** The containers, virtual machines and snapshots that are based on it. */
  readonly usedBy: readonly string[];
  /** Whether Quorate offers to remove it: nothing uses it, and it is old or can be built again. */
  readonly isRemovable: boolean;
  /**
   * Its disk space, or null if the engine could not measure it. A layer that several images share counts for only one
   * of them, and for one that stays if there is any. So the sum over the removable old images, or over all removable
   * images, is what their removal frees.
   */
  readonly bytes: number | null;
}

/** The result of removing one image. */
export interface RemovedImage extends ImageId {
  /** Why it could not be removed. Empty if it was removed. */
  readonly why: string;
}

/** The result of removing unused images. */
export interface ImageCleanup {
  readonly removed: readonly RemovedImage[];
  /** The difference between the measurements before and after the removal. Null if one of them has failed. */
  readonly freedBytes: number | null;
  /** Set if an engine can take up to 8 hours to return that space to the disk. */
  readonly isDelayed?: true;
}

/** How far the build of a recipe's node image has come. */
export interface ImageBuildProgress {
  /**
   * A node image is built on top of others, starting with Debian's base image. This is the position, from 1, of the
   * one that is being built.
   */
  readonly part: number;
  readonly partCount: number;
  /** The latest line of the build's output. Empty before the first one. */
  readonly line: string;
}

/** Checks whether two values identify the same image in the same engine. */
export const isSameImage = (a: ImageId, b: ImageId): boolean => a.tag === b.tag && a.place === b.place;
