import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import type { UploadPart, UploadStart, UploadTarget } from '../../../shared/model/upload.ts';
import type { LabListing } from '../engine.ts';
import type { NodeAccess } from '../node-access.ts';
import { CopyIn } from './copy-in.ts';
import { runningNodeOf } from './running-node.ts';
import { Upload } from './upload.ts';

/**
 * Milliseconds. `part`: for a page to send the next part, and for the node to read it. `end`: to move the files to
 * their place.
 */
const limits = { look: 15_000, part: 60_000, end: 600_000 } as const;

/** Arguments: the folder, and the names. It prints the numbers of those that exist. */
const look = `[ -d "$1" ] || exit 3
to=$1 at=0
shift
for name; do
  if [ -e "$to/$name" ] || [ -L "$to/$name" ]; then echo $at; fi
  at=$((at + 1))
done`;

/**
 * The files that pages are copying into nodes. An upload whose page has gone ends at a time limit, and changes nothing.
 */
export class Uploads {
  readonly #open = new Map<string, { readonly upload: Upload; readonly node: string; timer?: NodeJS.Timeout }>();

  constructor(private readonly engine: LabListing & Pick<NodeAccess, 'exec' | 'attach' | 'copyLargeInto'>) {}

  /** Those of the names that the folder has. @throws LabError 'input/*' | 'node/not-running' | 'command/failed' */
  async existing({ lab, node, folder, names }: UploadTarget, signal: AbortSignal): Promise<readonly string[]> {
    const { id } = await runningNodeOf(this.engine, lab, node);
    const words = ['sh', '-c', look, 'sh', folder, ...names];
    const { exitCode, stdout, stderr } = await this.engine.exec(id, words, { timeout: limits.look, signal });
    if (exitCode === 3) throw new LabError('input/invalid', `${node} has no folder ${folder}.`, { field: 'folder' });
    if (exitCode !== 0)
      throw new LabError('command/failed', `${folder} cannot be read on ${node}.`, { detail: stderr });
    const places = new Set(stdout.split('\n'));
    return names.filter((_name, at) => places.has(String(at)));
  }

  /** @returns the id for the other calls @throws LabError 'input/unknown' | 'node/not-running' */
  async start({ lab, node, folder, names, replace }: UploadStart): Promise<string> {
    const found = await runningNodeOf(this.engine, lab, node);
    const fresh = names.filter((name) => !replace.includes(name));
    // With the dot, a folder that is gone is not created.
    const copy = await CopyIn.start({ engine: this.engine, node: found }, { path: `${folder}/.`, name: '.', fresh });
    const id = randomUUID();
    this.#open.set(id, { upload: new Upload(copy), node });
    this.#limit(id, limits.part);
    return id;
  }

  /** @throws LabError, which ends the upload */
  async write({ id, ...part }: UploadPart): Promise<void> {
    await this.#use(id, limits.part, (upload) => upload.write(part));
  }

  /** @throws LabError */
  async end(id: string): Promise<void> {
    await this.#use(id, limits.end, (upload) => upload.end());
    clearTimeout(this.#open.get(id)?.timer);
    this.#open.delete(id);
  }

  /** Does nothing if it has ended. */
  async cancel(id: string): Promise<void> {
    const open = this.#open.get(id);
    this.#open.delete(id);
    clearTimeout(open?.timer);
    await open?.upload.cancel();
  }

  /** @param onLate called at the time limit */
  #limit(id: string, limit: number, onLate = () => {}): void {
    const open = this.#open.get(id);
    if (open === undefined) return;
    clearTimeout(open.timer);
    open.timer = setTimeout(() => {
      onLate();
      void this.cancel(id);
    }, limit).unref();
  }

  async #use(id: string, limit: number, work: (upload: Upload) => Promise<void>): Promise<void> {
    const open = this.#open.get(id);
    if (open === undefined) throw new LabError('input/unknown', 'The copy was interrupted. Nothing was changed.');
    try {
      await new Promise<void>((resolve, reject) => {
        const late = `${open.node} did not go on with the copy for ${limit / 1000} s.`;
        this.#limit(id, limit, () => reject(new LabError('command/timeout', late)));
        work(open.upload).then(resolve, reject);
      });
    } catch (error) {
      // The engine may not respond either.
      void this.cancel(id);
      throw error;
    }
  }
}
