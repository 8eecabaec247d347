import { posix } from 'node:path';
import { Readable } from 'node:stream';
import type { LargeFile } from '../node-access.ts';
import type { DockerApi } from './api.ts';

/** A tar archive consists of blocks of this size, and ends with two empty ones. */
const blockBytes = 512;

/**
 * Uploads a large file into a container as a streamed tar, through the engine's archive API. Piping the file into a
 * command would pass it through containerd's shim, which doubles the CPU time. Returns true, which tells the caller of
 * `Engine.copyLargeInto` that the file was copied.
 */
export async function copyLargeInto(api: DockerApi, id: string, file: LargeFile, signal: AbortSignal): Promise<true> {
  const { Header } = await import('tar/header');
  const { path, content, ...metadata } = file;
  const { dir, base } = posix.parse(path);
  const header = Buffer.alloc(blockBytes);
  new Header({ ...metadata, path: base, type: 'File', mtime: new Date() }).encode(header);
  function* generateTarChunks() {
    yield header;
    let remainingBytes = metadata.size;
    for (const chunk of content) {
      remainingBytes -= chunk.length;
      yield chunk;
    }
    if (remainingBytes !== 0) throw new Error('The file has another size than was announced.');
    const paddingBytes = (blockBytes - (metadata.size % blockBytes)) % blockBytes;
    yield Buffer.alloc(paddingBytes + 2 * blockBytes);
  }
  const archive = new UnbufferedStream(generateTarChunks());
  const uploadRequest = {
    method: 'PUT',
    path: `/containers/${id}/archive`,
    query: { path: dir },
    file: archive,
    signal,
  };
  await api
    .json({ ...uploadRequest, purpose: 'write a file into the node', timeout: 120_000 })
    .finally(() => archive.destroy());
  return true;
}

/**
 * A stream that takes the next chunk only after the previous one has been written, so that the source can reuse one
 * buffer for all chunks. Allocating and garbage-collecting a buffer for each would cost more than the transfer itself.
 * Only `pipe` is supported.
 */
class UnbufferedStream extends Readable {
  constructor(private readonly chunks: Iterable<Uint8Array>) {
    super();
  }

  override pipe<Request extends NodeJS.WritableStream>(request: Request): Request {
    const writeAll = async () => {
      for (const chunk of this.chunks) {
        const error = await new Promise((resolve) => request.write(chunk, resolve));
        // A write error is not passed on, because the HTTP request reports it too.
        if (error instanceof Error || this.destroyed) return;
      }
      request.end();
    };
    writeAll().catch((error: Error) => this.destroy(error));
    return request;
  }
}
