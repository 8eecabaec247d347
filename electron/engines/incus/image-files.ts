import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { packageRoot } from '../../lib/package-root.ts';
import type { EngineImages, ImageFiles } from '../engine.ts';
import { packTar } from '../../lib/tar.ts';
import { toIncusArchitecture } from './architecture.ts';

/** The part of an OCI image configuration that says how to start its program. */
interface ImageConfig {
  /** E.g. `["PGUSER=postgres"]`. */
  readonly Env?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
}

/**
 * Returns the environment variables of an image, except PATH: Incus sets the same default PATH as container engines.
 */
function getImageEnvironment({ Env: variables }: ImageConfig): Readonly<Record<string, string>> {
  const entries = (variables ?? []).map((variable) => [
    variable.slice(0, variable.indexOf('=')),
    variable.slice(variable.indexOf('=') + 1),
  ]);
  return Object.fromEntries(entries.filter(([name]) => name !== 'PATH')) as Record<string, string>;
}

/** The size of the two zero blocks that end a tar archive. */
const tarTrailerBytes = 1024;

/** The path of the Perl program that runs as `/sbin/init` in Incus nodes. */
export const initProgramPath = join(packageRoot, 'resources', 'node-programs', 'init.pl');

/**
 * Packs the files that an Incus node needs in addition to the container image: the init program, and a file that tells
 * it what to run. That file holds the user, the working folder and the argv, each terminated by a NUL byte.
 * The init program goes into `/usr/sbin`, because Debian's `/sbin` is a link to that folder.
 */
export async function packInitFiles(config: ImageConfig): Promise<Buffer> {
  const argv = [...(config.Entrypoint ?? []), ...(config.Cmd ?? [])];
  const fields = [config.User ?? '', config.WorkingDir || '/', ...argv];
  return packTar([
    {
      path: 'usr/sbin/init',
      content: await readFile(initProgramPath),
      mode: 0o755,
    },
    {
      path: 'usr/lib/quorate/program',
      content: Buffer.from(fields.map((field) => `${field}\0`).join('')),
      mode: 0o644,
    },
  ]);
}

/** The properties that Quorate stores on an image in Incus, apart from its description. */
export interface ImageProperties {
  /** E.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** Opens an image in the local container engine for export. @throws LabError 'image/unavailable' */
export async function getContainerImageFiles(containerImages: EngineImages, tag: string): Promise<ImageFiles> {
  const files = await containerImages.openFiles?.(tag);
  if (files === undefined) throw new LabError('image/unavailable', `There is no container engine with ${tag}.`);
  return files;
}

/** The multipart body of a request that creates an image in Incus. */
export interface ImageUpload {
  readonly content: Readable;
  readonly headers: Readonly<Record<string, string>>;
  /** Stops the export from the container engine, which would otherwise block forever after a failed request. */
  close(): Promise<void>;
}

/**
 * Converts a container image into the upload of an Incus container image, by prepending the init files to its root file
 * system.
 */
export function packImage(tag: string, files: ImageFiles, signal: AbortSignal): Promise<ImageUpload> {
  const writeRootfs = async (target: NodeJS.WritableStream) => {
    // Leave out the trailer of the init files' archive, so that it and the image's archive form a single one.
    target.write((await packInitFiles(files.config)).subarray(0, -tarTrailerBytes));
    await files.writeTo(target, signal);
  };
  return packUpload({
    tag,
    architecture: files.architecture,
    config: files.config,
    rootfsPartName: 'rootfs',
    writeRootfs,
  });
}

interface ImageToUpload {
  readonly tag: string;
  /** See `ImageFiles.architecture`. */
  readonly architecture: string;
  readonly config: ImageConfig;
  /** `rootfs`: a tar for containers. `rootfs.img`: a disk for virtual machines. */
  readonly rootfsPartName: 'rootfs' | 'rootfs.img';
  readonly writeRootfs: (target: NodeJS.WritableStream) => Promise<void>;
  readonly properties?: Readonly<Record<string, string>>;
  /** A template file that Incus renders into the instance at each start. */
  readonly template?: { readonly path: string; readonly name: string; readonly text: string };
}

/**
 * Builds an image upload ("Split tarballs" in Incus's doc/reference/image_format.md). It is a multipart body with two
 * parts: a tar of metadata, and the root file system or disk. The second part is streamed from `image.writeRootfs`
 * while the request is sent.
 */
export async function packUpload(image: ImageToUpload): Promise<ImageUpload> {
  const { tag, architecture, config, rootfsPartName, writeRootfs, properties, template } = image;
  // Incus expects YAML, of which JSON is a subset.
  const metadata = JSON.stringify({
    architecture: toIncusArchitecture(architecture),
    creation_date: Math.floor(Date.now() / 1000),
    properties: {
      description: `Node image ${tag}`,
      'quorate.tag': tag,
      'quorate.environment': JSON.stringify(getImageEnvironment(config)),
      ...properties,
    },
    templates: template && { [template.path]: { when: ['start'], template: template.name } },
  });
  const toTarEntry = (path: string, text: string) => ({ path, content: Buffer.from(text), mode: 0o644 });
  const templates = template === undefined ? [] : [toTarEntry(`templates/${template.name}`, template.text)];
  const boundary = 'quorate-image';
  const formatPartHeader = (name: string) =>
    `--${boundary}\r\nContent-Disposition: form-data; name="${name}"; filename="${name}"\r\n` +
    'Content-Type: application/octet-stream\r\n\r\n';
  const leadingPieces = [
    formatPartHeader('metadata'),
    await packTar([toTarEntry('metadata.yaml', metadata), ...templates]),
    `\r\n${formatPartHeader(rootfsPartName)}`,
  ];
  const content = new PassThrough();
  for (const piece of leadingPieces) content.write(piece);
  const rootfsStream = new PassThrough();
  rootfsStream.on('end', () => content.end(`\r\n--${boundary}--\r\n`)).pipe(content, { end: false });
  // Without a listener, an error before the HTTP client starts reading would be unhandled. The client still finds it in
  // `content.errored`.
  content.on('error', () => undefined);
  const writeFinished = writeRootfs(rootfsStream).catch((error: unknown) => void content.destroy(error as Error));
  const close = () => {
    rootfsStream.destroy();
    return writeFinished;
  };
  return { content, headers: { 'content-type': `multipart/form-data; boundary=${boundary}` }, close };
}
