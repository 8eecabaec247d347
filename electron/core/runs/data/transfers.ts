import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { DataRequest } from '../../../../shared/model/data.ts';
import type { Runs } from '../runs.ts';
import { describeLoadRun, planLoad } from './plan-load.ts';
import { DataTransfer } from './transfer.ts';

/**
 * How long an idle transfer waits for the next call before it is closed. The user may be reading the confirmation
 * prompt, or may have closed the page.
 */
const idleTimeoutMs = 30 * 60_000;

interface OpenTransfer {
  readonly transfer: DataTransfer;
  idleTimer?: NodeJS.Timeout;
  /** Resolves when the run that loads the transfer's files has ended. */
  loaded?: Promise<void>;
}

/**
 * The registry of open data transfers (saves and loads), by id. A client drives a transfer through several RPC calls.
 */
export class DataTransfers {
  readonly #transfersById = new Map<string, OpenTransfer>();

  constructor(
    private readonly runs: Pick<Runs, 'getLabDeps' | 'change' | 'watch' | 'refuseBusy'>,
    private readonly stateFolder: string,
  ) {}

  /** Opens a transfer. @returns its id @throws LabError 'input/*' */
  async open(request: DataRequest, signal: AbortSignal): Promise<string> {
    if (request.inputs.length > 0) this.runs.refuseBusy(request.lab);
    const id = randomUUID();
    this.#transfersById.set(id, {
      transfer: await DataTransfer.open(await this.runs.getLabDeps(request.lab), request),
    });
    // An empty call starts the idle timer, and closes the transfer if `signal` was aborted meanwhile.
    return this.use(id, signal, async () => id);
  }

  /**
   * Runs one call on a transfer, and restarts its idle timer. Aborting `signal` closes the whole transfer.
   * @throws LabError
   */
  async use<T>(id: string, signal: AbortSignal, call: (transfer: DataTransfer) => Promise<T>): Promise<T> {
    const entry = this.#find(id);
    // Ignore a failure to close. If the client is still connected, its `data.close` call reports the error.
    const abandon = () => void entry.transfer.close().catch(() => undefined);
    clearTimeout(entry.idleTimer);
    signal.addEventListener('abort', abandon);
    if (signal.aborted) abandon();
    try {
      return await call(entry.transfer);
    } finally {
      signal.removeEventListener('abort', abandon);
      entry.idleTimer = setTimeout(() => void this.close(id).catch(() => undefined), idleTimeoutMs).unref();
    }
  }

  /** Subscribes to a transfer's progress messages; see {@link DataTransfer.watch}. */
  watch(id: string, listener: (text: string | null) => void): () => void {
    listener(null); // A subscription sends a value at once, and there is no message yet.
    return this.#find(id).transfer.watch(listener);
  }

  /**
   * Starts the run that loads the checked files.
   * @returns the id of the run
   * @throws LabError 'input/*' before anything is changed
   */
  async load(id: string, ignoreErrors: boolean): Promise<string> {
    const entry = this.#find(id);
    const { transfer } = entry;
    const options = { ignoreErrors, stateFolder: this.stateFolder };
    const starting = this.runs.change(describeLoadRun(transfer), (_plans, deps) => planLoad(deps, transfer, options));
    entry.loaded = starting.then(
      (runId) => this.#whenEnded(runId),
      // The caller gets this error through `starting`.
      () => undefined,
    );
    return starting;
  }

  /**
   * Closes a transfer, after waiting for its load to end if one has started. Does nothing for an unknown id.
   * @throws LabError 'command/*'
   */
  async close(id: string): Promise<void> {
    const entry = this.#transfersById.get(id);
    this.#transfersById.delete(id);
    clearTimeout(entry?.idleTimer);
    await entry?.loaded;
    await entry?.transfer.close();
  }

  async #whenEnded(runId: string): Promise<void> {
    let unwatch = () => {};
    await new Promise<void>((resolve) => {
      unwatch = this.runs.watch(runId, (run) => {
        if (run.endedAt !== null) resolve();
      });
    });
    unwatch();
  }

  #find(id: string): OpenTransfer {
    const entry = this.#transfersById.get(id);
    if (entry !== undefined) return entry;
    throw new LabError('input/unknown', 'Quorate no longer has the file. Nothing was changed.', {
      fix: 'Load it again.',
    });
  }
}
