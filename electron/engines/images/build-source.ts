import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { hashBuildContext, packBuildContext, readBuildContext } from '../../lib/build-context.ts';
import type { EngineImages } from '../engine.ts';

/** A node image that is built on a parent image. */
interface ChildImage {
  /** The name of its parent image. */
  readonly parent: string;
  /** Returns the image's tag, which contains a hash of its files and its parent's tag. */
  tag(parentTag: string): string;
}

/** The files and the parent image from which a node image is built. */
export interface BuildSource extends ChildImage {
  /** Packs the build context as a tar. @throws LabError if the image cannot or must not be built */
  pack(parentTag: string): Promise<Buffer>;
}

/** A node image that takes more than one build. */
export interface CompoundBuildSource extends ChildImage {
  /** Builds the image. The engine has its parent. @throws LabError */
  build(
    images: Pick<EngineImages, 'build' | 'remove'>,
    tags: { readonly tag: string; readonly parentTag: string },
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<void>;
}

/** Provides the images that have no folder in `resources/images`, such as those of recipe folders. */
export interface ExternalImageSources {
  /** Returns the source of an image, or undefined if it is not one of these. */
  findBuildSource(name: string): BuildSource | CompoundBuildSource | undefined;
  /** Lists the names of the images that are still current, and so must not be cleaned up. */
  listCurrentNames(): readonly string[];
}

/** Reads the build source of an image from its folder within `imagesFolder`. @throws LabError 'input/unknown' */
export function readImageFolder(imagesFolder: string, name: string): BuildSource {
  if (!/^[a-z0-9][a-z0-9-]*$/.test(name)) throw new LabError('input/unknown', `There is no image "${name}".`);
  const context = readBuildContext(join(imagesFolder, name), name);
  return {
    parent: context.parent,
    tag: (parentTag) => `quorate/${name}:${hashBuildContext(context, parentTag)}`,
    pack: (parentTag) => packBuildContext(context, parentTag),
  };
}
