import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import type { UploadPart, UploadStart, UploadTarget } from '../../../shared/model/upload.ts';
import type { LabListing } from '../engine.ts';
import type { NodeAccess } from '../node-access.ts';
import { InboundCopy } from './inbound-copy.ts';
import { requireRunningNode } from './running-node.ts';
import { FolderUpload } from './upload.ts';

const nameCheckTimeoutMs = 15_000;
/** The time for the user interface to send the next part, and for the node to read it. */
const partTimeoutMs = 60_000;
/** The time for moving the files to their destination. */
const completionTimeoutMs = 600_000;

/**
 * A shell script that takes a folder and names, and prints the indexes of the names that exist in the folder. It exits
 * with 3 if the folder is missing.
 */
const findExistingScript = `[ -d "$1" ] || exit 3
to=$1 at=0
shift
for name; do
  if [ -e "$to/$name" ] || [ -L "$to/$name" ]; then echo $at; fi
  at=$((at + 1))
done`;

/**
 * Tracks the uploads from the user interface into nodes. The user interface calls `findExistingNames` to learn what it
 * would replace, then `start`, `write` for each part, and `end`. An upload that is abandoned, e.g. by closing the
 * window, times out and changes nothing.
 */
export class Uploads {
  readonly #activeUploads = new Map<
    string,
    { readonly upload: FolderUpload; readonly node: string; timer?: NodeJS.Timeout }
  >();

  constructor(private readonly engine: LabListing & Pick<NodeAccess, 'exec' | 'attach' | 'copyLargeInto'>) {}

  /**
   * Returns those of `names` that already exist in the node's folder.
   * @throws LabError 'input/*' | 'node/not-running' | 'command/failed'
   */
  async findExistingNames({ lab, node, folder, names }: UploadTarget, signal: AbortSignal): Promise<readonly string[]> {
    const { id } = await requireRunningNode(this.engine, lab, node);
    const argv = ['sh', '-c', findExistingScript, 'sh', folder, ...names];
    const { exitCode, stdout, stderr } = await this.engine.exec(id, argv, { timeoutMs: nameCheckTimeoutMs, signal });
    const isFolderMissing = exitCode === 3;
    if (isFolderMissing) throw new LabError('input/invalid', `${node} has no folder ${folder}.`, { field: 'folder' });
    if (exitCode !== 0)
      throw new LabError('command/failed', `${folder} cannot be read on ${node}.`, { detail: stderr });
    const existingIndexes = new Set(stdout.split('\n'));
    return names.filter((_name, index) => existingIndexes.has(String(index)));
  }

  /** Starts an upload. @returns the id for the other calls @throws LabError 'input/unknown' | 'node/not-running' */
  async start({ lab, node, folder, names, replace: namesToReplace }: UploadStart): Promise<string> {
    const runningNode = await requireRunningNode(this.engine, lab, node);
    const namesThatMustNotExist = names.filter((name) => !namesToReplace.includes(name));
    // The trailing dot makes the copy fail if the folder is gone, instead of creating it.
    const copy = await InboundCopy.start(
      { engine: this.engine, node: runningNode },
      { path: `${folder}/.`, name: '.', mustNotExist: namesThatMustNotExist },
    );
    const id = randomUUID();
    this.#activeUploads.set(id, { upload: new FolderUpload(copy), node });
    this.#resetTimeout(id, partTimeoutMs);
    return id;
  }

  /** Forwards one part of an upload. @throws LabError, which cancels the upload */
  async write({ id, ...part }: UploadPart): Promise<void> {
    await this.#runWithTimeout(id, partTimeoutMs, (upload) => upload.write(part));
  }

  /** Completes an upload. @throws LabError */
  async end(id: string): Promise<void> {
    await this.#runWithTimeout(id, completionTimeoutMs, (upload) => upload.end());
    clearTimeout(this.#activeUploads.get(id)?.timer);
    this.#activeUploads.delete(id);
  }

  /** Cancels an upload. Does nothing if it has already ended. */
  async cancel(id: string): Promise<void> {
    const entry = this.#activeUploads.get(id);
    this.#activeUploads.delete(id);
    clearTimeout(entry?.timer);
    await entry?.upload.cancel();
  }

  /** Restarts the timer that cancels an upload. @param onTimeout called when it expires */
  #resetTimeout(id: string, timeoutMs: number, onTimeout = () => {}): void {
    const entry = this.#activeUploads.get(id);
    if (entry === undefined) return;
    clearTimeout(entry.timer);
    entry.timer = setTimeout(() => {
      onTimeout();
      void this.cancel(id);
    }, timeoutMs).unref();
  }

  /**
   * Runs one step of an upload, and cancels the upload if the step fails or times out. The timer keeps running
   * afterwards, so the upload is also cancelled if no further step comes.
   */
  async #runWithTimeout(id: string, timeoutMs: number, work: (upload: FolderUpload) => Promise<void>): Promise<void> {
    const entry = this.#activeUploads.get(id);
    if (entry === undefined) throw new LabError('input/unknown', 'The copy was interrupted. Nothing was changed.');
    try {
      await new Promise<void>((resolve, reject) => {
        const timeoutMessage = `${entry.node} did not go on with the copy for ${timeoutMs / 1000} s.`;
        this.#resetTimeout(id, timeoutMs, () => reject(new LabError('command/timeout', timeoutMessage)));
        work(entry.upload).then(resolve, reject);
      });
    } catch (error) {
      // The cancellation is not awaited, because the engine may be unresponsive too.
      void this.cancel(id);
      throw error;
    }
  }
}
