import { posix } from 'node:path';
import { Readable } from 'node:stream';
import type { LargeFile } from '../node-access.ts';
import type { DockerApi } from './api.ts';

/** A tar archive consists of blocks of this size, and ends with two empty ones. */
const block = 512;

/**
 * See `NodeAccess.copyLargeInto`. The input of a command passes through containerd's shim, which doubles the processor
 * time.
 */
export async function copyLargeInto(api: DockerApi, id: string, file: LargeFile, signal: AbortSignal): Promise<true> {
  const { Header } = await import('tar/header');
  const { path, content, ...facts } = file;
  const { dir, base } = posix.parse(path);
  const header = Buffer.alloc(block);
  new Header({ ...facts, path: base, type: 'File', mtime: new Date() }).encode(header);
  function* chunks() {
    yield header;
    let missing = facts.size;
    for (const chunk of content) {
      missing -= chunk.length;
      yield chunk;
    }
    if (missing !== 0) throw new Error('The file has another size than was announced.');
    yield Buffer.alloc(((block - (facts.size % block)) % block) + 2 * block);
  }
  const archive = new Unbuffered(chunks());
  const call = { method: 'PUT', path: `/containers/${id}/archive`, query: { path: dir }, file: archive, signal };
  await api.json({ ...call, what: 'write a file into the node', timeout: 120_000 }).finally(() => archive.destroy());
  return true;
}

/**
 * Takes a chunk only when the one before is written, so that they can share a buffer. Collecting new ones would cost
 * more than all the rest.
 */
class Unbuffered extends Readable {
  constructor(private readonly chunks: Iterable<Uint8Array>) {
    super();
  }

  override pipe<To extends NodeJS.WritableStream>(to: To): To {
    const writeAll = async () => {
      for (const chunk of this.chunks) {
        const error = await new Promise((written) => to.write(chunk, written));
        // The request reports its own errors.
        if (error instanceof Error || this.destroyed) return;
      }
      to.end();
    };
    writeAll().catch((error: Error) => this.destroy(error));
    return to;
  }
}
