import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis, Observed } from '../../../../../shared/model/observed.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import type { FoundResources } from '../../../../engines/found-resources.ts';
import type { NodeAccess } from '../../../../engines/node-access.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { describeSuspension, type Suspension } from '../../../../lib/suspensions.ts';
import { findEngineInterruption } from '../../engine-interruptions.ts';
import { OverloadCheck } from './overload-check.ts';
import { fingerprintFaults, hasRecovered } from './snapshot.ts';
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

/** Matches the codes of the warnings that no interruption can cause: injected faults, lack of memory, open runs. */
const independentCodePattern = /^(?:link|disk|host)\/|^node\/out-of-memory$|\/(?:interrupted|running)$/;

interface Waking {
  readonly sleep: Suspension;
  /** The last complete view before the sleep, or null if there is none. */
  readonly before: LabView | null;
  hasEnded: boolean;
}

/**
 * Replaces the consequences of an interruption in a lab's views by one warning that names it. In order of precedence,
 * the interruptions are: the engine is away or was restarted, the lab is starting after that, the computer has just
 * woken up, and it is overloaded.
 */
export class InterruptionMask {
  readonly #overload: OverloadCheck;
  #lastCompleteView: LabView | null = null;
  #waking: Waking | null = null;
  #isTransient = false;
  #isCausePending = false;
  #stopTimers: readonly (() => void)[] = [];

  constructor(
    engine: Pick<NodeAccess, 'exec'>,
    now: () => Millis,
    private readonly start: StartAfterRestart,
    private readonly onChange: () => void,
  ) {
    this.#overload = new OverloadCheck(engine, now, onChange);
  }

  /**
   * Whether the last view's warnings are worth waiting for: they may be masked only for the moment, or soon will be.
   */
  get isWaiting(): boolean {
    return this.#isTransient || this.#isCausePending;
  }

  /** True if the last view has timeouts whose cause is still being found out. It must not be sent. */
  get isCausePending(): boolean {
    return this.#isCausePending;
  }

  /** Masks the views from now on, until the lab is as it was before the sleep. */
  handleSleep(sleep: Suspension): void {
    this.#waking = { sleep, before: this.#lastCompleteView, hasEnded: false };
    for (const stop of this.#stopTimers) stop();
    this.#stopTimers = Object.values(afterWakingMs).map((ms) => nodeTimers.after(ms + 1, this.onChange));
  }

  /** @param isSettled whether every source has responded or timed out */
  maskView(view: LabView, listing: FoundResources, isSettled: boolean): LabView {
    this.#isTransient = this.#isCausePending = false;
    // A run explains what happens meanwhile, and its waits need to see everything.
    if (view.runId !== null || view.saving !== undefined) return view;
    const engineWarning = findEngineInterruption(listing);
    if (engineWarning !== null) return withOnlyWarning(withStoppedNodes(view, engineWarning), engineWarning, []);
    if (!view.observed) return view;
    const startWarning = this.start.findWarning(view, isSettled);
    if (startWarning !== null) {
      this.#isTransient = true;
      return withOnlyWarning(withPendingPolls(withStoppedNodes(view, startWarning)), startWarning, []);
    }
    const waking = this.#waking;
    if (waking !== null && this.#isRecovering(waking, view, isSettled)) {
      const message = `${describeSuspension(waking.sleep)}. Quorate is waiting for the servers to find each other again.`;
      this.#isTransient = true;
      return withOnlyWarning(
        withPendingPolls(view),
        { code: 'computer/waking', message },
        waking.before?.warnings ?? [],
      );
    }
    const overloadWarning = this.#overload.findWarning(view, listing.nodes);
    if (overloadWarning !== null) {
      this.#isTransient = true;
      return withOnlyWarning(withPendingPolls(view), overloadWarning, []);
    }
    this.#isCausePending = this.#overload.isUndecided;
    if (isSettled && !this.#isCausePending) this.#lastCompleteView = view;
    if (waking === null || view.at - waking.sleep.to >= afterWakingMs.notice) return view;
    const message = `${describeSuspension(waking.sleep)}. Nothing was observed meanwhile, and that time counts as no outage.`;
    return { ...view, warnings: [...view.warnings, { code: 'computer/slept', message }] };
  }

  close(): void {
    this.#overload.close();
    for (const stop of this.#stopTimers) stop();
  }

  /** Whether the sleep can still explain that a view is worse than the one before it. */
  #isRecovering(waking: Waking, view: LabView, isSettled: boolean): boolean {
    const { sleep, before } = waking;
    const awakeMs = view.at - sleep.to;
    // A split brain loses data with each second, and sleep neither stops nodes nor cuts links.
    const hasOtherCause =
      view.warnings.some(({ code }) => code === 'database/split') ||
      (before !== null && fingerprintFaults(before) !== fingerprintFaults(view));
    waking.hasEnded ||= hasOtherCause || awakeMs >= afterWakingMs.recoveryTimeout;
    if (waking.hasEnded) return false;
    const isRecovered = isSettled && hasRecovered(before, view);
    waking.hasEnded = isRecovered && awakeMs >= afterWakingMs.unsteady;
    return !isRecovered;
  }
}

/** Drops the warnings that an interruption may have caused, unless they were there before it, and adds its own. */
function withOnlyWarning(view: LabView, notice: Warning, earlierWarnings: readonly Warning[]): LabView {
  const isIndependent = ({ code, node }: Warning) =>
    independentCodePattern.test(code) ||
    earlierWarnings.some((earlier) => earlier.code === code && earlier.node === node);
  return { ...view, warnings: [...view.warnings.filter(isIndependent), notice] };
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

/** Marks the nodes that the engine has stopped as such. Its last events before a shutdown look like a kill. */
function withStoppedNodes(view: LabView, { stoppedNodes = [] }: Warning): LabView {
  const nodes = view.nodes.map((node) =>
    stoppedNodes.includes(node.name) ? { ...node, ended: 'stopped' as const } : node,
  );
  return { ...view, nodes };
}
