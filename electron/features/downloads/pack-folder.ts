import { pipeline } from 'node:stream/promises';
import { pack, type Pack } from 'tar-stream';
import { LabError } from '../../../shared/errors.ts';
import type { CopyEntry } from './copy-entries.ts';

/** The most bytes that are held in memory to find the size of a file. Tar needs the size before the content. */
const maxMeasuredFileBytes = 64 * 1024 * 1024;

/**
 * Streams a folder as a tar archive, whose only top-level entry is `name`.
 * @param root the folder's own entry
 * @param entries the folder's contents
 * @throws LabError
 */
export async function* packFolder(
  name: string,
  root: CopyEntry,
  entries: AsyncIterable<CopyEntry>,
): AsyncGenerator<Buffer> {
  const archive = pack();
  const fillArchive = async () => {
    await addEntry(archive, name, root);
    for await (const entry of entries) await addEntry(archive, `${name}/${entry.path}`, entry);
    archive.finalize();
  };
  // The reader of the archive receives the error.
  fillArchive().catch((error: unknown) => archive.destroy(error as Error));
  yield* archive as AsyncIterable<Buffer>;
}

/** Adds one entry, and resolves when the archive's reader is ready for more. */
async function addEntry(archive: Pack, name: string, entry: CopyEntry): Promise<void> {
  const header = { name, type: entry.type, mode: entry.mode };
  if (entry.type === 'file' && entry.bytes !== null)
    return pipeline(entry.content, archive.entry({ ...header, size: entry.bytes }));
  const content = entry.type === 'file' ? await readWholeFile(name, entry.content) : Buffer.alloc(0);
  const linkname = entry.type === 'symlink' ? entry.linkTarget : null;
  await new Promise<void>((resolve, reject) => {
    archive.entry({ ...header, linkname }, content, (error) => (error ? reject(error) : resolve())).on('error', reject);
  });
}

async function readWholeFile(name: string, content: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of content) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > maxMeasuredFileBytes)
      throw new LabError('source/unreadable', `${name} is much larger than the size that it reports.`, {
        fix: 'Copy that file by itself.',
      });
  }
  return Buffer.concat(chunks);
}
