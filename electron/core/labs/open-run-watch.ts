import type { Warning } from '../../../shared/model/warning.ts';
import { isChangedByOtherProcess } from '../../../shared/verdict/other-process.ts';
import { Poller } from '../../lib/poller.ts';
import { tryRead } from '../../lib/try-read.ts';

/**
 * The poll interval while a lab has an open run. Polling is needed because no engine event reports the end of such a
 * run.
 */
const pollIntervalMs = 3000;

/**
 * Tracks whether an observed lab has an open run: an unfinished trial or change that either belongs to another process,
 * or was interrupted. While there is none, it only polls when `poll` is called, which the caller does when nodes or
 * links change.
 */
export class OpenRunWatch {
  /** The warning about the open run, or null if there is none. Undefined while that is not known yet. */
  warning: Warning | null | undefined;
  readonly #poller: Poller;

  /** @param initialWarning pass null to assume that there is no open run until the initial poll has finished */
  constructor(readWarning: () => Promise<Warning | null>, onChange: () => void, initialWarning?: null) {
    this.warning = initialWarning;
    this.#poller = new Poller(async () => {
      const warning = await tryRead(readWarning());
      // After a failed read, the view already shows that the engine does not respond.
      this.warning = warning === undefined ? (this.warning ?? null) : warning;
      return this.warning === null ? null : pollIntervalMs;
    }, onChange);
  }

  get settled(): boolean {
    return this.warning !== undefined;
  }

  /**
   * Whether another process is changing the lab, which the view of a complete lab does not say. Null while a poll may
   * still find such a run.
   */
  get isChangedByOtherProcess(): boolean | null {
    if (this.warning != null) return isChangedByOtherProcess({ warnings: [this.warning] });
    return this.warning === undefined || this.#poller.isPolling ? null : false;
  }

  /** Polls now, or again after the poll that is in progress. */
  poll(): void {
    this.#poller.request();
  }

  close(): void {
    this.#poller.close();
  }
}
