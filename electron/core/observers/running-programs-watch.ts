import { LabError } from '../../../shared/errors.ts';
import type { SourceOptions } from './observed-lab.ts';
import { PolledSource } from './polled-source.ts';
import { findPrograms, readRunningPrograms, type RunningPrograms } from './running-programs.ts';

const readTimeoutMs = 3000;
/** Reading all of `/proc` is costly, and a probe that fails requests a poll anyway. */
const pollIntervalsMs = { afterChange: 5000, steady: 30_000 };

/** The minimum interval between two polls, however often they are requested. */
const minPollIntervalMs = 500;

/** Polls the processes and listening sockets of one node. */
export class RunningProgramsSource extends PolledSource {
  #running: RunningPrograms | null = null;
  #failure: string | null = null;
  #polledAt = 0;
  #hasChanged = true;
  #isRefreshRequested = false;

  /** @param names the programs of interest. A change of their processes, or of any listener, is reported */
  constructor(
    private readonly options: SourceOptions,
    private readonly names: readonly string[],
  ) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  /** The last result, which is kept if a poll fails or the node stops. Null if there has been none. */
  get running(): RunningPrograms | null {
    return this.#running;
  }

  /** Why the last poll failed, or null if it succeeded. */
  get failure(): string | null {
    return this.#failure;
  }

  /** Polls within half a second. Call it when a server has restarted, or a probe has failed. */
  refresh(): void {
    if (this.#isRefreshRequested) return;
    this.#isRefreshRequested = true;
    this.scheduleNextPoll();
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, now } = this.options;
    this.#isRefreshRequested = false;
    this.#polledAt = now();
    try {
      this.#running = await readRunningPrograms(sockets, readTimeoutMs * sockets.timeoutFactor);
      this.#failure = null;
      this.recordResponse();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#failure = error.message;
      this.recordNoResponse();
    }
  }

  protected getPollIntervalMs(): number {
    if (!this.#isRefreshRequested) return pollIntervalsMs[this.#hasChanged ? 'afterChange' : 'steady'];
    return Math.max(0, this.#polledAt + minPollIntervalMs - this.options.now());
  }

  protected afterPoll(): void {
    const running = this.#running;
    const programs = running && this.names.map((name) => findPrograms(running, name));
    this.#hasChanged = this.hasResultChanged(programs, running?.listeners, this.#failure);
    if (this.#hasChanged) this.options.onChange();
  }
}
