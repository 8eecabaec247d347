import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import { packageRoot } from '../../lib/package-root.ts';
import type { EngineImages, ImageFiles } from '../engine.ts';
import { packTar } from '../../lib/tar.ts';
import { incusArchitecture } from './architecture.ts';

/** The part of an OCI image configuration that says how to start its program. */
interface ImageConfig {
  /** E.g. `["PGUSER=postgres"]`. */
  readonly Env?: readonly string[] | null;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
}

/** The variables of an image. Incus sets the same PATH as container engines do by default. */
function imageEnvironment({ Env: variables }: ImageConfig): Readonly<Record<string, string>> {
  const entries = (variables ?? []).map((one) => [one.slice(0, one.indexOf('=')), one.slice(one.indexOf('=') + 1)]);
  return Object.fromEntries(entries.filter(([name]) => name !== 'PATH')) as Record<string, string>;
}

/** Two blocks of zeros end a tar. */
const endOfTar = 1024;

export const initProgram = join(packageRoot, 'resources', 'node-programs', 'init.pl');

/** A tar with what a node needs beside the files of the container image. `/sbin` is a link to `/usr/sbin` in Debian. */
export async function initFiles(config: ImageConfig): Promise<Buffer> {
  const program = [...(config.Entrypoint ?? []), ...(config.Cmd ?? [])];
  const fields = [config.User ?? '', config.WorkingDir || '/', ...program];
  return packTar([
    {
      path: 'usr/sbin/init',
      content: await readFile(initProgram),
      mode: 0o755,
    },
    {
      path: 'usr/lib/quorate/program',
      content: Buffer.from(fields.map((field) => `${field}\0`).join('')),
      mode: 0o644,
    },
  ]);
}

/** Properties of an image in Incus, beside those that are shown to people. */
export interface ImageProperties {
  /** E.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** @throws LabError 'image/unavailable' */
export async function filesOf(containers: EngineImages, tag: string): Promise<ImageFiles> {
  const files = await containers.files?.(tag);
  if (files === undefined) throw new LabError('image/unavailable', `There is no container engine with ${tag}.`);
  return files;
}

/** The body of a request that creates an image. */
export interface Upload {
  readonly content: Readable;
  readonly headers: Readonly<Record<string, string>>;
  /** Ends the export from the container engine, which would wait for ever after a failed request. */
  close(): Promise<void>;
}

/** A container image as an image for containers of Incus. */
export function packImage(tag: string, files: ImageFiles, signal: AbortSignal): Promise<Upload> {
  const write = async (target: NodeJS.WritableStream) => {
    target.write((await initFiles(files.config)).subarray(0, -endOfTar));
    await files.writeTo(target, signal);
  };
  return packUpload({ tag, architecture: files.architecture, config: files.config, field: 'rootfs', write });
}

interface UploadedImage {
  readonly tag: string;
  /** See `ImageFiles.architecture`. */
  readonly architecture: string;
  readonly config: ImageConfig;
  /** `rootfs`: a tar for containers. `rootfs.img`: a disk for virtual machines. */
  readonly field: 'rootfs' | 'rootfs.img';
  readonly write: (target: NodeJS.WritableStream) => Promise<void>;
  readonly properties?: Readonly<Record<string, string>>;
  /** A file that Incus writes at each start. */
  readonly template?: { readonly path: string; readonly name: string; readonly text: string };
}

/** A tar of metadata, then the files (doc/reference/image_format.md, "Split tarballs"). */
export async function packUpload(image: UploadedImage): Promise<Upload> {
  const { tag, architecture, config, field, write, properties, template } = image;
  // JSON is also YAML.
  const metadata = JSON.stringify({
    architecture: incusArchitecture(architecture),
    creation_date: Math.floor(Date.now() / 1000),
    properties: {
      description: `Node image ${tag}`,
      'quorate.tag': tag,
      'quorate.environment': JSON.stringify(imageEnvironment(config)),
      ...properties,
    },
    templates: template && { [template.path]: { when: ['start'], template: template.name } },
  });
  const file = (path: string, text: string) => ({ path, content: Buffer.from(text), mode: 0o644 });
  const templates = template === undefined ? [] : [file(`templates/${template.name}`, template.text)];
  const boundary = 'quorate-image';
  const part = (name: string) =>
    `--${boundary}\r\nContent-Disposition: form-data; name="${name}"; filename="${name}"\r\n` +
    'Content-Type: application/octet-stream\r\n\r\n';
  const head = [part('metadata'), await packTar([file('metadata.yaml', metadata), ...templates]), `\r\n${part(field)}`];
  const content = new PassThrough();
  for (const piece of head) content.write(piece);
  const exported = new PassThrough();
  exported.on('end', () => content.end(`\r\n--${boundary}--\r\n`)).pipe(content, { end: false });
  // Whoever reads it gets the error (`errored`), maybe only later.
  content.on('error', () => undefined);
  const written = write(exported).catch((error: unknown) => void content.destroy(error as Error));
  const close = () => {
    exported.destroy();
    return written;
  };
  return { content, headers: { 'content-type': `multipart/form-data; boundary=${boundary}` }, close };
}
