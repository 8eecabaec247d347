import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { packageRoot } from '../../package-root.ts';
import type { ImageFiles } from '../engine.ts';
import { packTar } from '../tar.ts';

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

/**
 * What a node needs beside the files of the container image, as the beginning of a tar that these files can follow. `/sbin` is a link to `/usr/sbin`
 * in Debian.
 */
async function initFiles(config: ImageConfig): Promise<Buffer> {
  const program = [...(config.Entrypoint ?? []), ...(config.Cmd ?? [])];
  const fields = [config.User ?? '', config.WorkingDir || '/', ...program];
  const files = await packTar([
    {
      path: 'usr/sbin/init',
      content: await readFile(join(packageRoot, 'resources', 'node-programs', 'init.pl')),
      mode: 0o755,
    },
    {
      path: 'usr/lib/quorate/program',
      content: Buffer.from(fields.map((field) => `${field}\0`).join('')),
      mode: 0o644,
    },
  ]);
  return files.subarray(0, -endOfTar);
}

/** Properties of an image in Incus, beside those that are shown to people. */
export interface ImageProperties {
  /** E.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * A container image as an image of Incus: the body of an upload with a tar of metadata and one of the files (doc/reference/image_format.md, "Split
 * tarballs").
 */
export async function packImage(
  tag: string,
  files: ImageFiles,
  signal: AbortSignal,
): Promise<{ readonly content: Readable; readonly headers: Readonly<Record<string, string>> }> {
  const config: ImageConfig = files.config;
  const { tag: name, environment }: ImageProperties = { tag, environment: imageEnvironment(config) };
  // JSON is also YAML.
  const metadata = JSON.stringify({
    architecture: process.arch === 'arm64' ? 'aarch64' : 'x86_64',
    creation_date: Math.floor(Date.now() / 1000),
    properties: {
      description: `Node image ${tag}`,
      'quorate.tag': name,
      'quorate.environment': JSON.stringify(environment),
    },
  });
  const boundary = 'quorate-image';
  const part = (field: string) =>
    `--${boundary}\r\nContent-Disposition: form-data; name="${field}"; filename="${field}.tar"\r\n` +
    'Content-Type: application/octet-stream\r\n\r\n';
  const head = [
    part('metadata'),
    await packTar([{ path: 'metadata.yaml', content: Buffer.from(metadata), mode: 0o644 }]),
    `\r\n${part('rootfs')}`,
    await initFiles(config),
  ];
  const content = new PassThrough();
  for (const piece of head) content.write(piece);
  const exported = new PassThrough();
  exported.on('end', () => content.end(`\r\n--${boundary}--\r\n`)).pipe(content, { end: false });
  // Whoever reads it gets the error (`errored`), maybe only later.
  content.on('error', () => undefined);
  files.writeTo(exported, signal).catch((error: unknown) => content.destroy(error as Error));
  return { content, headers: { 'content-type': `multipart/form-data; boundary=${boundary}` } };
}
