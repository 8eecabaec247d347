import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { DataRequest } from '../../../../shared/model/data.ts';
import type { Runs } from '../runs.ts';
import { loadRun, planLoad } from './plan-load.ts';
import { DataTransfer } from './transfer.ts';

/** How long a transfer waits for the next call. Its user may be reading the question, or may have closed the page. */
const idleTimeoutMs = 30 * 60_000;

interface OpenTransfer {
  readonly transfer: DataTransfer;
  idleTimer?: NodeJS.Timeout;
  /** Resolves when the run that loads its files has ended. */
  loaded?: Promise<void>;
}

/** The saves and loads that clients have begun, by id. */
export class DataTransfers {
  readonly #open = new Map<string, OpenTransfer>();

  constructor(
    private readonly runs: Pick<Runs, 'depsOf' | 'change' | 'watch' | 'refuseBusy'>,
    private readonly stateFolder: string,
  ) {}

  /** @returns its id @throws LabError 'input/*' */
  async open(request: DataRequest, signal: AbortSignal): Promise<string> {
    if (request.inputs.length > 0) this.runs.refuseBusy(request.lab);
    const id = randomUUID();
    this.#open.set(id, { transfer: await DataTransfer.open(await this.runs.depsOf(request.lab), request) });
    return this.use(id, signal, async () => id);
  }

  /** Runs one call of a transfer. Its signal ends the whole transfer. @throws LabError */
  async use<T>(id: string, signal: AbortSignal, call: (transfer: DataTransfer) => Promise<T>): Promise<T> {
    const open = this.#find(id);
    // If the client is still there, its `data.close` gets the error.
    const abandon = () => void open.transfer.close().catch(() => undefined);
    clearTimeout(open.idleTimer);
    signal.addEventListener('abort', abandon);
    if (signal.aborted) abandon();
    try {
      return await call(open.transfer);
    } finally {
      signal.removeEventListener('abort', abandon);
      open.idleTimer = setTimeout(() => void this.close(id).catch(() => undefined), idleTimeoutMs).unref();
    }
  }

  /** See {@link DataTransfer.watch}. */
  watch(id: string, listener: (text: string | null) => void): () => void {
    listener(null);
    return this.#find(id).transfer.watch(listener);
  }

  /**
   * Starts the run that loads the checked files.
   * @returns its id
   * @throws LabError 'input/*' before anything is changed
   */
  async load(id: string, ignoreErrors: boolean): Promise<string> {
    const open = this.#find(id);
    const { transfer } = open;
    const options = { ignoreErrors, stateFolder: this.stateFolder };
    const starting = this.runs.change(loadRun(transfer), (_plans, deps) => planLoad(deps, transfer, options));
    open.loaded = starting.then(
      (runId) => this.#whenEnded(runId),
      // The caller gets this error.
      () => undefined,
    );
    return starting;
  }

  /** Waits for the end of its load, if there is one. Does nothing for an unknown id. @throws LabError 'command/*' */
  async close(id: string): Promise<void> {
    const open = this.#open.get(id);
    this.#open.delete(id);
    clearTimeout(open?.idleTimer);
    await open?.loaded;
    await open?.transfer.close();
  }

  async #whenEnded(runId: string): Promise<void> {
    let unwatch = () => {};
    await new Promise<void>((ended) => (unwatch = this.runs.watch(runId, (run) => run.endedAt !== null && ended())));
    unwatch();
  }

  #find(id: string): OpenTransfer {
    const open = this.#open.get(id);
    if (open !== undefined) return open;
    throw new LabError('input/unknown', 'Quorate no longer has the file. Nothing was changed.', {
      fix: 'Load it again.',
    });
  }
}
