import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { LabError } from '../../shared/errors.ts';
import { packBuildContext, readBuildContext } from '../lib/build-context.ts';
import { packageRoot } from '../lib/package-root.ts';
import type { EngineImages, ImageSource } from './engine.ts';

/** Where Debian moves a suite when its support ends. `resources/debian-archive/use-archive` has the same address. */
export const debianArchiveUrl = 'http://archive.debian.org/debian';

/** What apt 2.6 and 3.0, and debootstrap 1.0, print for a suite that a mirror has dropped or no longer updates. */
const missingSuitePattern =
  /(does not have|no longer has) a Release file|Release file for \S+ is expired|Failed to fetch \S+\s+404 |Failed getting release file/;

/** Checks whether a build or a bootstrap has failed because a Debian suite may have moved to the archive. */
export const isMissingSuiteError = (error: unknown): boolean =>
  error instanceof LabError && missingSuitePattern.test(error.detail ?? '');

/**
 * Returns the Debian mirror that the output of a failed bootstrap names, e.g. `http://mirror.example/debian`. Security
 * updates can come from a server of their own, which has no other suite, so that one is only the second choice.
 */
export function findFailedMirror(error: unknown): string | undefined {
  const output = error instanceof LabError ? (error.detail ?? '') : '';
  const [mirror] =
    /https?:\/\/[^\s/']+\/debian(?![\w-])/.exec(output) ?? /https?:\/\/[^\s/']+\/debian/.exec(output) ?? [];
  return mirror;
}

/** An image to build from a Dockerfile. */
export interface ImageBuild extends Omit<ImageSource, 'tar'> {
  readonly parentTag: string;
  /** Packs the build context, with this parent in its Dockerfile. */
  pack(parentTag: string): Promise<Buffer | Readable>;
}

/**
 * Builds an image. If a Debian suite has left the mirrors, builds it again on a variant of its parent whose apt falls
 * back on Debian's archive. This works for any Dockerfile and any parent that exists already, and changes no tag.
 * @throws LabError 'image/build-failed' | 'cancelled' | 'engine/*'
 */
export async function buildWithArchiveFallback(
  images: Pick<EngineImages, 'build' | 'remove'>,
  image: ImageBuild,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const build = (tag: string, context: Buffer | Readable) => {
    const tar = Buffer.isBuffer(context) ? Readable.from([context]) : context;
    return images.build({ tag, tar, ...(image.tidiesSteps && { tidiesSteps: true }) }, onLine, signal);
  };
  try {
    return await build(image.tag, await image.pack(image.parentTag));
  } catch (error) {
    if (!isMissingSuiteError(error)) throw error;
  }
  onLine("A Debian suite has left the mirrors. Build again with Debian's archive");
  // With this form of tag, `quorate doctor --clean` removes the variant if this process is killed.
  const variantTag = `quorate/base:${randomBytes(4).toString('hex')}`;
  const context = readBuildContext(join(packageRoot, 'resources', 'debian-archive'), 'debian-archive');
  // The variant depends on what the mirrors have today, so a unique file keeps the engine from using its cache.
  const files = [...context.files, { path: 'tag', content: Buffer.from(variantTag), mode: 0o644 }];
  await build(variantTag, await packBuildContext({ ...context, files }, image.parentTag));
  try {
    await build(image.tag, await image.pack(variantTag));
  } finally {
    // The engine can refuse while it still removes the container of a cancelled build. That must not hide the result.
    await images.remove(variantTag).catch((error: unknown) => onLine(`${variantTag} stays: ${String(error)}`));
  }
}
