import { isAbsolute } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { LabLayer } from '../../../shared/model/layer.ts';
import { isPackageFile } from '../../../shared/model/request.ts';
import { escapeControlCharacters } from '../../../shared/text/printable.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import { describeFileError } from '../../lib/files/folder-entries.ts';
import { hashText } from './file-digests.ts';
import {
  checkLayerDockerfile,
  readLayerFolder,
  readPackageFile,
  type LayerFolder,
  type LayerPart,
} from './layer-parts.ts';

/** The content of a lab's layer, as it is on this machine now. */
export interface LayerContent {
  /** The SHA-256 of all of it. Labs store it as `layerVersion`, so the algorithm must never change. */
  readonly version: string;
  readonly packageNames: readonly string[];
  readonly packageFiles: readonly LayerPart[];
  readonly folder: LayerFolder | null;
}

const maxPackages = 100;

/**
 * A name as in Debian Policy 5.6.1, optionally with `=VERSION`. It cannot end in `-`, which tells apt to remove the
 * package.
 */
const packageNamePattern = /^[a-z0-9][a-z0-9+.-]{0,120}[a-z0-9+](=\d[A-Za-z0-9.+:~-]{0,120}(?<!-))?$/;

/** Lists the parts of a layer that are code. */
export const listLayerParts = ({ packageFiles, folder }: LayerContent): readonly LayerPart[] =>
  folder === null ? packageFiles : [...packageFiles, folder];

/**
 * Validates and hashes a layer, without running any of it. Its `layerVersion` is ignored.
 * @throws LabError 'input/invalid' with the field `packages.INDEX` or `layer`, and with the further errors in `others`
 */
export function readLayerContent({ packages = [], layer }: LabLayer): LayerContent {
  if (packages.length > maxPackages)
    throw new LabError('input/invalid', `A lab can have at most ${maxPackages} packages.`, { field: 'packages' });
  const errors = new ErrorCollector();
  const entries = [...new Set(packages)];
  const getField = (entry: string) => `packages.${packages.indexOf(entry)}`;
  const packageNames = entries.filter((entry) => !isPackageFile(entry)).toSorted();
  for (const name of packageNames.filter((one) => !packageNamePattern.test(one)))
    errors.add(
      new LabError('input/invalid', `"${escapeControlCharacters(name.slice(0, 80))}" is not the name of a package.`, {
        field: getField(name),
        fix: 'Write NAME or NAME=VERSION in lower case, or the path of a `.deb` file.',
      }),
    );
  const packageFiles = entries
    .filter(isPackageFile)
    .flatMap((path) => errors.attempt(() => [readPath(getField(path), path, readPackageFile)], []));
  const folder = layer === undefined ? null : errors.attempt(() => readPath('layer', layer, readLayerFolder), null);
  for (const { line, message, fix } of folder === null ? [] : checkLayerDockerfile(folder.dockerfile))
    errors.add(
      new LabError('input/invalid', `Line ${line} of the layer's Dockerfile: ${message}`, {
        field: 'layer',
        fix: fix ?? '',
      }),
    );
  errors.throwIfAny();
  const fileDigests = packageFiles.map(({ digest }) => digest).toSorted();
  const version = hashText(JSON.stringify([packageNames, fileDigests, folder?.digest ?? null]));
  return { version, packageNames, packageFiles, folder };
}

/** Returns the content of a layer, or null if this machine does not have it with the hash `layerVersion`. */
export function findLayerContent(layer: LabLayer): LayerContent | null {
  try {
    const content = readLayerContent(layer);
    return content.version === layer.layerVersion ? content : null;
  } catch (error) {
    if (error instanceof LabError) return null;
    throw error;
  }
}

/**
 * Returns the layer that a request gets, with its hash.
 * @throws LabError as {@link readLayerContent}, and if the input has a `layerVersion` that the files no longer have
 */
export function readLayer({ packages = [], layer, layerVersion }: LabLayer): LabLayer {
  if (packages.length === 0 && layer === undefined) return {};
  const fields = {
    ...(packages.length > 0 && { packages: [...new Set(packages)] }),
    ...(layer !== undefined && { layer }),
  };
  const { version } = readLayerContent(fields);
  if (layerVersion !== undefined && layerVersion !== version)
    throw new LabError('input/invalid', 'The files of the layer have changed since they were read.', {
      field: layer === undefined ? 'packages' : 'layer',
      fix: 'Try again.',
    });
  return { ...fields, layerVersion: version };
}

function readPath<T>(field: string, path: string, read: (path: string) => T): T {
  const refuse = (reason: string, fix: string) => {
    const message = `${path || '""'} is not a ${field === 'layer' ? 'layer' : 'package'}: ${reason}.`;
    return new LabError('input/invalid', escapeControlCharacters(message), { field, fix });
  };
  // Even a look at such a path would make Windows log in to that host.
  if (/^([/\\]{2}|[/\\]\?\?[/\\])/.test(path)) throw refuse('it is on a network share', 'Copy it to this machine.');
  if (!isAbsolute(path))
    throw refuse(
      'it is not known which folder the path is relative to',
      'Write the absolute path. A relative one only works on the command line.',
    );
  try {
    return read(path);
  } catch (error) {
    const layerFix = 'A layer is a folder with a Dockerfile that begins with `ARG BASE` and `FROM ${BASE}`.';
    throw refuse(describeFileError(error), field === 'layer' ? layerFix : 'Check the path.');
  }
}
