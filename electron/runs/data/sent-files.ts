import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { largestDataFile, type SentFile } from '../../../shared/model/data.ts';
import { tooLargeToLoad } from '../../../shared/rpc/send-data.ts';
import type { DataFile } from '../../recipes/data.ts';

/** Milliseconds for which a file is kept after its last part. Its user may be reading the question. */
const kept = 30 * 60_000;

interface Parts {
  readonly parts: Buffer[];
  readonly timer: NodeJS.Timeout;
  size: number;
}

/** The files that clients have sent in order to load them. They are only in memory. */
export class SentFiles {
  readonly #files = new Map<string, Parts>();

  /** @param id missing for the first part @returns the id @throws LabError 'input/*' */
  add(base64: string, id: string = this.#begin()): string {
    const file = this.#need(id);
    const part = Buffer.from(base64, 'base64');
    file.size += part.length;
    if (file.size > largestDataFile) {
      this.discard(id);
      throw tooLargeToLoad('The file');
    }
    file.parts.push(part);
    file.timer.refresh();
    return id;
  }

  /** @throws LabError 'input/unknown' */
  read({ id, name }: Pick<SentFile, 'id' | 'name'>): DataFile {
    return { name, content: Buffer.concat(this.#need(id).parts) };
  }

  /** Does nothing if it is gone. */
  discard(id: string): void {
    clearTimeout(this.#files.get(id)?.timer);
    this.#files.delete(id);
  }

  #begin(): string {
    const id = randomUUID();
    this.#files.set(id, { parts: [], size: 0, timer: setTimeout(() => this.discard(id), kept).unref() });
    return id;
  }

  #need(id: string): Parts {
    const file = this.#files.get(id);
    if (file !== undefined) return file;
    throw new LabError('input/unknown', 'Quorate no longer has the file. Nothing was changed.', {
      fix: 'Load it again.',
    });
  }
}
