import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Observed } from '../../../../../shared/model/observed.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { listSilentNodes } from '../../../../../shared/verdict/unobserved.ts';
import type { FoundResources } from '../../../../engines/found-resources.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { describeSuspension, type Suspension } from '../../../../lib/suspensions.ts';
import { findEngineInterruption } from '../../engine-interruptions.ts';
import { hasNewFault, hasRecovered, wasThereBefore, type Excuse } from './excuse.ts';
import type { StartAfterRestart } from './start-after-restart.ts';

/** The times that count from the moment of waking up. */
const afterWakingMs = {
  /** The servers' own timers can still expire, so a lab that looks recovered can get worse again. */
  unsteady: 5000,
  /** Whatever is still wrong is shown as the cluster's fault. */
  recoveryTimeout: 30_000,
  /** The notice disappears. */
  notice: 60_000,
};

interface Waking {
  readonly sleep: Suspension;
  /** The last complete view before the sleep, or null if there is none. */
  readonly before: LabView | null;
  hasEnded: boolean;
}

/**
 * Excuses the consequences of an interruption by one warning that names it. In order of precedence,
 * the interruptions are: the engine is away or was restarted, the lab is starting after that, and the computer has
 * just woken up.
 */
export class Interruptions {
  #lastCompleteView: LabView | null = null;
  #waking: Waking | null = null;
  #isTransient = false;
  #stopTimers: readonly (() => void)[] = [];

  constructor(
    private readonly start: StartAfterRestart,
    private readonly onChange: () => void,
  ) {}

  /** Whether the last view's warnings are worth waiting for, because they may be excused only for the moment. */
  get isWaiting(): boolean {
    return this.#isTransient;
  }

  /** Excuses the views from now on, until the lab is as it was before the sleep. */
  handleSleep(sleep: Suspension): void {
    this.#waking = { sleep, before: this.#lastCompleteView, hasEnded: false };
    for (const stop of this.#stopTimers) stop();
    this.#stopTimers = Object.values(afterWakingMs).map((ms) => nodeTimers.after(ms + 1, this.onChange));
  }

  /**
   * @param isSettled whether every source has responded or timed out
   * @param isCertain whether, in addition, no problem is still being timed
   */
  findExcuse(view: LabView, listing: FoundResources, isSettled: boolean, isCertain: boolean): Excuse | null {
    this.#isTransient = false;
    // A run explains what happens meanwhile, and its waits need to see everything.
    if (view.runId !== null) return null;
    const engineWarning = findEngineInterruption(listing);
    if (engineWarning !== null) return { announce: (shown) => withNotice(shown, engineWarning) };
    if (!view.observed) return null;
    const waking = this.#waking;
    const sleepText = waking === null ? '' : describeSuspension(waking.sleep);
    const startWarning = this.start.findWarning(view, isSettled);
    const isWaking = startWarning === null && waking !== null && this.#isRecovering(waking, view, isSettled, isCertain);
    const notice: Warning | null = isWaking
      ? {
          code: 'computer/waking',
          message: `${sleepText}. Quorate is waiting for the servers to find each other again.`,
        }
      : startWarning;
    if (notice !== null) {
      this.#isTransient = true;
      return {
        announce: (shown) => withPendingPolls(withNotice(shown, notice)),
        explains: (warning) => !isWaking || !wasThereBefore(warning, waking.before),
      };
    }
    if (isSettled && listSilentNodes(view).length === 0) this.#lastCompleteView = view;
    if (waking === null || view.at - waking.sleep.to >= afterWakingMs.notice) return null;
    const message = `${sleepText}. Nothing was observed meanwhile, and that time counts as no outage.`;
    return { announce: (shown) => withNotice(shown, { code: 'computer/slept', message }), explains: () => false };
  }

  close(): void {
    for (const stop of this.#stopTimers) stop();
  }

  /** Whether the sleep can still explain that a view is worse than the one before it. */
  #isRecovering(waking: Waking, view: LabView, isSettled: boolean, isCertain: boolean): boolean {
    const { sleep, before } = waking;
    const awakeMs = view.at - sleep.to;
    waking.hasEnded ||= hasNewFault(before, view) || awakeMs >= afterWakingMs.recoveryTimeout;
    if (waking.hasEnded) return false;
    const isRecovered = isSettled && hasRecovered(before, view);
    waking.hasEnded = isRecovered && isCertain && awakeMs >= afterWakingMs.unsteady;
    return !isRecovered;
  }
}

/** Shows the polls that have timed out as if they were still waiting for their first response. */
function withPendingPolls(view: LabView): LabView {
  const asPending = <T extends Observed>(polled: T): T => (polled.answers ? polled : { ...polled, asking: true });
  return {
    ...view,
    nodes: view.nodes.map((node) => (node.state === 'running' ? { ...node, answers: asPending(node.answers) } : node)),
    databases: view.databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((replica) => (replica.kind === 'unknown' ? asPending(replica) : replica)),
    })),
  };
}

/** Adds a notice, and marks the nodes that the engine has stopped as such. Its last events look like a kill. */
function withNotice(view: LabView, notice: Warning): LabView {
  const nodes = view.nodes.map((node) =>
    notice.stoppedNodes?.includes(node.name) === true ? { ...node, ended: 'stopped' as const } : node,
  );
  return { ...view, nodes, warnings: [...view.warnings, notice] };
}
