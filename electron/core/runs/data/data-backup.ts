import { mkdir, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { removePath } from '../../../lib/file-in-use.ts';
import { LabError } from '../../../../shared/errors.ts';
import { hasFsErrorCode, replaceFile } from '../../../lib/files/drafts.ts';
import type { ByteChunks } from '../../../engines/nodes/stream-file.ts';

const getBackupFolder = (stateFolder: string): string => join(stateFolder, 'earlier-data');

/**
 * The backup of the data that a load (`quorate data`) replaces, with which the user can undo it. It is stored as
 * `earlier-data/LAB-MILLISECONDS.db` in the state folder.
 */
export class DataBackup {
  readonly path: string;
  isWritten = false;

  constructor(
    private readonly stateFolder: string,
    private readonly lab: string,
    readonly id: string = String(Date.now()),
  ) {
    this.path = join(getBackupFolder(stateFolder), `${lab}-${id}.db`);
  }

  /** Writes the backup atomically: the file appears only when it is complete. @throws LabError */
  async write(content: ByteChunks): Promise<void> {
    try {
      await mkdir(getBackupFolder(this.stateFolder), { recursive: true, mode: 0o700 });
      await replaceFile(this.path, content, 0o600);
      const file = await open(this.path, 'r+');
      await file.sync().finally(() => file.close());
    } catch (cause) {
      if (cause instanceof LabError) throw cause;
      const message = `The current data could not be backed up to ${this.path}: ${(cause as Error).message}.`;
      throw new LabError('command/failed', message, { cause });
    }
    this.isWritten = true;
  }

  /** Deletes the backup, for a load that did not replace the data after all. */
  async remove(): Promise<void> {
    await removePath(this.path);
    this.isWritten = false;
  }

  /** Deletes the backups of the lab's earlier loads. */
  removeOlder(): Promise<void> {
    return removeDataBackups(this.stateFolder, this.lab, this.path);
  }
}

/** Deletes the data backups of a lab. @param except the path of a backup to retain */
export async function removeDataBackups(stateFolder: string, lab: string, except?: string): Promise<void> {
  const folder = getBackupFolder(stateFolder);
  const names = await readdir(folder).catch((error: unknown) => {
    if (hasFsErrorCode(error, 'ENOENT', 'ENOTDIR')) return [];
    throw error;
  });
  for (const name of names) {
    const path = join(folder, name);
    // Matches `LAB-MILLISECONDS.db`, and the same with `.next`, which an interrupted write leaves behind.
    const labOfBackup = /^(.+)-\d+\.db(?:\.next)?$/.exec(name)?.[1];
    if (labOfBackup === lab && path !== except) await removePath(path);
  }
}
