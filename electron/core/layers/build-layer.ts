import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import { buildWithArchiveFallback } from '../../engines/debian-archive.ts';
import { addBuildFix, findBuildCause } from '../../engines/images/build-fix.ts';
import type { CompoundBuildSource } from '../../engines/images/build-source.ts';
import { packageRoot } from '../../lib/package-root.ts';
import type { TarFile } from '../../lib/tar.ts';
import { tryRead } from '../../lib/try-read.ts';
import { setBaseImage, type LayerEntry } from './layer-parts.ts';
import { packLayerContext } from './pack-layer.ts';
import type { LayerContent } from './read-layer.ts';

type BuildArguments = Parameters<CompoundBuildSource['build']>;

/** One of the two builds of a layer. */
interface LayerBuild {
  readonly entries: readonly LayerEntry[];
  listOwnFiles(parentTag: string): readonly TarFile[];
  /** How its error begins. */
  readonly failure: string;
  readonly fix: string;
}

const toFile = (path: string, text: string): TarFile => ({ path, content: Buffer.from(text), mode: 0o644 });

/**
 * Builds the image of a layer: its packages, and then its Dockerfile. If either fails, no image remains.
 * @throws LabError 'image/build-failed' with the end of the log | 'cancelled' | 'engine/*'
 */
export async function buildLayerImage(content: LayerContent, ...args: BuildArguments): Promise<void> {
  const [images, { tag, parentTag }, onLine, signal] = args;
  const [first, second] = [...listPackageBuilds(content), ...listFolderBuilds(content)];
  if (first === undefined) throw new LabError('internal', 'The layer is empty.');
  if (second === undefined) return runBuild(first, ...args);
  // With this form of tag, `quorate doctor --clean` removes the image if this process is killed.
  const stageTag = `quorate/stage:${randomBytes(4).toString('hex')}`;
  await runBuild(first, images, { tag: stageTag, parentTag }, onLine, signal);
  try {
    await runBuild(second, images, { tag, parentTag: stageTag }, onLine, signal);
  } finally {
    await tryRead(images.remove(stageTag));
  }
}

function listPackageBuilds({ packageNames, packageFiles }: LayerContent): readonly LayerBuild[] {
  if (packageNames.length + packageFiles.length === 0) return [];
  const entries = [...new Map(packageFiles.map((part) => [part.digest, part.entries])).values()].flat();
  const script = readFileSync(join(packageRoot, 'resources', 'layer', 'install-layer-packages'), 'utf8');
  const command = ['sh', '/tmp/packages/install', ...packageNames, ...entries.map(({ path }) => `/tmp/${path}`)];
  const listOwnFiles = (parentTag: string) => [
    toFile('packages/install', script),
    toFile('Dockerfile', `FROM ${parentTag}\nCOPY packages/ /tmp/packages/\nRUN ${JSON.stringify(command)}\n`),
  ];
  const fix = "Check the names. The node image's release of Debian must have the packages, and all that they need.";
  return [{ entries, listOwnFiles, failure: 'The packages could not be installed', fix }];
}

function listFolderBuilds({ folder }: LayerContent): readonly LayerBuild[] {
  if (folder === null) return [];
  const listOwnFiles = (parentTag: string) => [toFile('Dockerfile', setBaseImage(folder.dockerfile, parentTag))];
  const failure = `The layer ${folder.path} could not be built`;
  return [
    { entries: folder.entries, listOwnFiles, failure, fix: 'Correct its Dockerfile or its files, and try again.' },
  ];
}

async function runBuild(build: LayerBuild, ...[images, tags, onLine, signal]: BuildArguments): Promise<void> {
  const changed = new AbortController();
  const contexts: Readable[] = [];
  const pack = async (parentTag: string) => {
    const context = packLayerContext(build.entries, build.listOwnFiles(parentTag), ({ source }) =>
      changed.abort(source),
    );
    contexts.push(context);
    return context;
  };
  try {
    const image = { ...tags, pack, tidiesSteps: true } as const;
    await buildWithArchiveFallback(images, image, onLine, AbortSignal.any([signal, changed.signal]));
  } catch (error) {
    if (changed.signal.aborted && !signal.aborted)
      throw new LabError('image/build-failed', `${String(changed.signal.reason)} has changed during the build.`, {
        fix: 'Try again.',
      });
    if (!(error instanceof LabError) || error.code !== 'image/build-failed') throw error;
    const { code, detail = '' } = error;
    const message = `${build.failure}: ${escapeControlCharacters(findBuildCause(detail).slice(0, 300))}`;
    throw addBuildFix(new LabError(code, message, { cause: error, detail }), build.fix);
  } finally {
    // Closes the file that an unfinished context was reading.
    for (const context of contexts) context.destroy();
  }
}
