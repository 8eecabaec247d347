import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { DataRequest } from '../../../../shared/model/data.ts';
import type { RunsDeps } from '../deps.ts';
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
  /** The services that are bound to the lab for which the transfer was opened. */
  readonly deps: RunsDeps;
  idleTimer?: NodeJS.Timeout;
  /** Set once a load has been started. Resolves when its run has ended. */
  loadEnded?: Promise<void>;
}

/**
 * The registry of open data transfers (saves and loads), by id. A client drives a transfer through several RPC calls.
 */
export class DataTransfers {
  readonly #transfersById = new Map<string, OpenTransfer>();

  constructor(
    private readonly runs: Pick<Runs, 'getLabDeps' | 'beginChange' | 'watch' | 'refuseBusy'>,
    private readonly stateFolder: string,
  ) {}

  /** Opens a transfer. @returns its id @throws LabError 'input/*' */
  async open(request: DataRequest, signal: AbortSignal): Promise<string> {
    const isLoad = request.inputs.length > 0;
    if (isLoad) this.runs.refuseBusy(request.lab);
    const id = randomUUID();
    const deps = await this.runs.getLabDeps(request.lab);
    this.#transfersById.set(id, { transfer: await DataTransfer.open(deps, request), deps });
    // A call that does nothing still starts the idle timer, and closes the transfer if `signal` was aborted meanwhile.
    return this.withTransfer(id, signal, async () => id);
  }

  /**
   * Runs one call on a transfer, and restarts its idle timer. Aborting `signal` closes the whole transfer.
   * @throws LabError
   */
  async withTransfer<T>(id: string, signal: AbortSignal, call: (transfer: DataTransfer) => Promise<T>): Promise<T> {
    const entry = this.#requireEntry(id);
    // Ignore a failure to close. If the client is still connected, its own call to close the transfer reports the
    // error.
    const closeQuietly = () => void entry.transfer.close().catch(() => undefined);
    clearTimeout(entry.idleTimer);
    signal.addEventListener('abort', closeQuietly);
    if (signal.aborted) closeQuietly();
    try {
      return await call(entry.transfer);
    } finally {
      signal.removeEventListener('abort', closeQuietly);
      entry.idleTimer = setTimeout(() => void this.close(id).catch(() => undefined), idleTimeoutMs).unref();
    }
  }

  /** Subscribes to a transfer's progress messages; see {@link DataTransfer.watchProgress}. */
  watch(id: string, listener: (text: string | null) => void): () => void {
    listener(null); // A subscription sends a value at once, and there is no message yet.
    return this.#requireEntry(id).transfer.watchProgress(listener);
  }

  /**
   * Starts the run that loads the transfer's files into the lab. The client has already had them checked.
   * @returns the id of the run
   * @throws LabError 'input/*' before anything is changed
   */
  async load(id: string, ignoreErrors: boolean): Promise<string> {
    const entry = this.#requireEntry(id);
    const { transfer } = entry;
    const options = { ignoreErrors, stateFolder: this.stateFolder };
    const runIdPromise = this.runs.beginChange(describeLoadRun(transfer), async (_plans, deps) => {
      // The lab may have been replaced while the user read the preview.
      await entry.deps.labs.requireResources(transfer.request.lab);
      return planLoad(deps, transfer, options);
    });
    entry.loadEnded = runIdPromise.then(
      (runId) => this.#waitForRunEnd(runId),
      // The caller gets this error through `runIdPromise`.
      () => undefined,
    );
    return runIdPromise;
  }

  /**
   * Closes a transfer, after waiting for its load to end if one has started. Does nothing for an unknown id.
   * @throws LabError 'command/*'
   */
  async close(id: string): Promise<void> {
    const entry = this.#transfersById.get(id);
    this.#transfersById.delete(id);
    clearTimeout(entry?.idleTimer);
    await entry?.loadEnded;
    await entry?.transfer.close();
  }

  async #waitForRunEnd(runId: string): Promise<void> {
    let unwatch = () => {};
    await new Promise<void>((resolve) => {
      unwatch = this.runs.watch(runId, (run) => {
        if (run.endedAt !== null) resolve();
      });
    });
    unwatch();
  }

  #requireEntry(id: string): OpenTransfer {
    const entry = this.#transfersById.get(id);
    if (entry !== undefined) return entry;
    throw new LabError('input/unknown', 'Quorate no longer has the file. Nothing was changed.', {
      fix: 'Load it again.',
    });
  }
}
