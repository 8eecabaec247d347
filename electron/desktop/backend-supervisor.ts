import type { DesktopNotice } from '../../shared/model/desktop-notice.ts';
import type { Work } from '../backend/work-in-progress.ts';
import { explainExit, type BackendExit, type BackendProcess } from './backend-process.ts';

/** A backend that exits within this time has crashed at its start. */
const startUpMs = 30_000;
/** After this many consecutive crashes at the start, the backend is only restarted at the user's request. */
const maxStartUpCrashes = 3;

/** The part of a {@link BackendProcess} that the supervisor uses. */
export type SupervisedProcess = Pick<BackendProcess, 'exited' | 'end' | 'work'>;

/**
 * Starts the desktop app's backend when a page needs it, which is also how it is restarted after a crash. It gives up
 * on a backend that keeps crashing at its start.
 */
export class BackendSupervisor<Process extends SupervisedProcess> {
  #process: Process | null = null;
  #startUpCrashCount = 0;
  #isEnding = false;
  /** The request of the page that waits for {@link allowRestart}. The app has only one page. */
  #waitingRequest: ((process: Process) => void) | null = null;

  /** @param onCrash called when the backend has exited without being told to */
  constructor(
    private readonly start: () => Process,
    private readonly onCrash: (notice: DesktopNotice) => void,
  ) {}

  /** The process that is running, or null. */
  get process(): Process | null {
    return this.#process;
  }

  /** The work in progress. */
  get work(): readonly Work[] {
    return this.#process?.work ?? [];
  }

  /** Calls back with a running backend: at once, or after {@link allowRestart} if the supervisor has given up. */
  request(onRunning: (process: Process) => void): void {
    if (this.#process !== null) onRunning(this.#process);
    else if (this.#isEnding || this.#hasGivenUp) this.#waitingRequest = onRunning;
    else onRunning(this.#startProcess());
  }

  /** Returns a running backend, even if the supervisor has given up. @throws Error if the app is quitting */
  ensureRunning(): Process {
    if (this.#isEnding) throw new Error('Quorate is quitting.');
    return this.#process ?? this.#startProcess();
  }

  /** Allows one more start after the supervisor has given up. @returns whether it had given up */
  allowRestart(): boolean {
    if (!this.#hasGivenUp) return false;
    this.#startUpCrashCount--;
    const waitingRequest = this.#waitingRequest;
    this.#waitingRequest = null;
    if (waitingRequest !== null) this.request(waitingRequest);
    return true;
  }

  /** Ends the backend for good; see {@link BackendProcess.end}. */
  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#process?.end();
  }

  get #hasGivenUp(): boolean {
    return this.#startUpCrashCount >= maxStartUpCrashes;
  }

  #startProcess(): Process {
    const process = this.start();
    this.#process = process;
    void process.exited.then((exit) => {
      this.#process = null;
      if (this.#isEnding) return;
      this.#startUpCrashCount = exit.uptimeMs < startUpMs ? this.#startUpCrashCount + 1 : 0;
      this.onCrash(buildCrashNotice(exit, this.#hasGivenUp));
    });
    return process;
  }
}

function buildCrashNotice(exit: BackendExit, hasGivenUp: boolean): DesktopNotice {
  const titles = [...new Set(exit.interruptedWork.map(({ title }) => title))];
  const sentences = [
    hasGivenUp
      ? `The Quorate backend keeps crashing at its start (${explainExit(exit)}).`
      : `The Quorate backend stopped unexpectedly (${explainExit(exit)}).`,
    ...(titles.length === 0 ? [] : [`This was interrupted: ${titles.join('; ')}.`]),
    hasGivenUp ? 'Labs keep running, but this page cannot update.' : 'Labs keep running.',
  ];
  return {
    subject: 'backend',
    severity: hasGivenUp ? 'error' : 'warning',
    text: sentences.join(' '),
    buttons: [
      { action: 'save-diagnostics', label: 'Save diagnostics…' },
      hasGivenUp ? { action: 'restart-backend', label: 'Try again' } : { action: 'dismiss', label: 'Dismiss' },
    ],
  };
}
