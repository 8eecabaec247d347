import { LabError } from '../../../shared/errors.ts';
import type { NodeSources } from './node-sources.ts';
import type { ObservedLab, SourceOptions } from './observed-lab.ts';
import { PolledSource } from './polled-source.ts';
import { findPrograms, readRunningPrograms, type RunningPrograms } from './running-programs.ts';

const readTimeoutMs = 3000;
const pollIntervalMs = 5000;

/** The minimum interval between two polls, however often they are requested. */
const minPollIntervalMs = 500;

/**
 * Polls what runs and listens in each node.
 * @param names the programs of interest. The observer reports a change if their processes or any listeners change
 */
export const watchRunningPrograms = (lab: ObservedLab, names: readonly string[]): NodeSources<RunningProgramsSource> =>
  lab.openSources((options) => new RunningProgramsSource(options, names));

/** Polls the processes and listening sockets of one node. */
export class RunningProgramsSource extends PolledSource {
  #running: RunningPrograms | null = null;
  #failure: string | null = null;
  #polledAt = 0;
  #isRefreshRequested = false;

  constructor(
    private readonly options: SourceOptions,
    private readonly names: readonly string[],
  ) {
    super(options.now);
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
    if (!this.#isRefreshRequested) return pollIntervalMs;
    return Math.max(0, this.#polledAt + minPollIntervalMs - this.options.now());
  }

  protected afterPoll(): void {
    const running = this.#running;
    const programs = running && this.names.map((name) => findPrograms(running, name));
    if (this.hasResultChanged(programs, running?.listeners, this.#failure)) this.options.onChange();
  }
}
