import { toWireError, type WireError } from '../../../shared/errors.ts';
import { uploadLimits } from '../../../shared/model/upload.ts';
import type { Client } from '../../../shared/rpc/client.ts';
import { namesOf, type Picked } from '../../lib/picked-files.ts';
import { labWords } from '../words.ts';
import { sendFiles } from './send-files.ts';

/** Files for a node, from their choice to the end of the copy. */
export class Upload {
  #picked = $state.raw<readonly Picked[]>([]);
  #folder = $state('/root');
  /** `listing`: dropped folders are being read. `placing`: all has arrived. */
  #stage = $state<'asking' | 'listing' | 'sending' | 'placing'>('asking');
  #existing = $state.raw<readonly string[]>([]);
  #sent = $state(0);
  #error = $state.raw<WireError | null>(null);
  readonly #canceller = new AbortController();

  constructor(
    private readonly client: Client,
    private readonly lab: string,
    readonly node: string,
  ) {}

  get picked(): readonly Picked[] {
    return this.#picked;
  }
  get stage() {
    return this.#stage;
  }
  /** The names that the folder has already. The next {@link copy} replaces them. */
  get existing(): readonly string[] {
    return this.#existing;
  }
  /** Bytes. */
  get sent(): number {
    return this.#sent;
  }
  get error(): WireError | null {
    return this.#error;
  }
  /** In the node. */
  get folder(): string {
    return this.#folder;
  }
  set folder(folder: string) {
    this.#folder = folder;
    this.#existing = [];
    this.#error = null;
  }

  /** Takes other files. None leave the choice as it is. */
  async take(picking: Promise<readonly Picked[]>): Promise<void> {
    await this.#attempt('listing', async () => {
      const picked = await picking;
      if (namesOf(picked).length > uploadLimits.names) throw new Error(labWords.upload.tooMany(uploadLimits.names));
      if (picked.length === 0) return;
      this.#picked = picked;
      this.#existing = [];
    });
  }

  /** @returns false if it has failed, or has found names that exist and that the user has not seen yet */
  copy(): Promise<boolean> {
    return this.#attempt('sending', async () => {
      const { signal } = this.#canceller;
      const target = { lab: this.lab, node: this.node, folder: this.#folder, names: namesOf(this.#picked) };
      const agreed = this.#existing;
      this.#sent = 0;
      const replace = [...(await this.client.call('upload.existing', target, signal))];
      this.#existing = replace;
      if (replace.some((name) => !agreed.includes(name))) return false;
      await sendFiles(this.client, { ...target, replace }, this.#picked, {
        onProgress: (bytes) => (this.#sent = bytes),
        onArrived: () => (this.#stage = 'placing'),
        signal,
      });
      return true;
    });
  }

  cancel(): void {
    this.#canceller.abort();
  }

  async #attempt(stage: 'listing' | 'sending', work: () => Promise<boolean | undefined>): Promise<boolean> {
    if (this.#stage !== 'asking') return false;
    this.#stage = stage;
    this.#error = null;
    try {
      return (await work()) === true;
    } catch (thrown) {
      this.#error = toWireError(thrown);
      return false;
    } finally {
      this.#stage = 'asking';
    }
  }
}
