import { join } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { hashContext, packContext, readContext } from '../../lib/build-context.ts';

/** What an image is built from. */
export interface BuildSource {
  /** The name of its parent image. */
  readonly parent: string;
  /** Changes with its files and its parent. */
  tag(parentTag: string): string;
  /** The build context as a tar. @throws LabError if it cannot or must not be built */
  pack(parentTag: string): Promise<Buffer>;
}

/** Images that have no folder in `resources/images`. */
export interface OtherImages {
  /** Undefined if it is not one of these. */
  find(name: string): BuildSource | undefined;
  /** The names of those that are not old. */
  wanted(): readonly string[];
}

/** @throws LabError 'input/unknown' */
export async function readImageFolder(resources: string, name: string): Promise<BuildSource> {
  if (!/^[a-z0-9][a-z0-9-]*$/.test(name)) throw new LabError('input/unknown', `There is no image "${name}".`);
  const context = await readContext(join(resources, name), name);
  return {
    parent: context.parent,
    tag: (parentTag) => `quorate/${name}:${hashContext(context, parentTag)}`,
    pack: (parentTag) => packContext(context, parentTag),
  };
}
