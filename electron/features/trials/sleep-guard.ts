import { LabError } from '../../../shared/errors.ts';
import type { Step } from '../../core/steps/step.ts';
import { describeSuspension, suspensions, type Suspension } from '../../lib/suspensions.ts';

/**
 * Ends a trial that the computer has slept through. Its clients would report the time asleep as downtime, and its
 * faults and timeouts would no longer follow the schedule.
 */
export class SleepGuard {
  readonly #woken = new AbortController();
  readonly close = suspensions.subscribe(() => this.#woken.abort());
  readonly #sleepBeforeTrial = suspensions.findLatest();
  #sleep: Suspension | null = null;

  /** The first sleep since the trial began, or null. */
  get sleep(): Suspension | null {
    const latest = suspensions.findLatest();
    if (latest !== this.#sleepBeforeTrial) this.#sleep ??= latest;
    return this.#sleep;
  }

  /**
   * Runs `work`, unless the computer has slept. If it sleeps meanwhile, the result or the error of `work` is void.
   * @throws LabError 'step/timeout' that names the sleep
   */
  async run(work: () => Promise<void>): Promise<void> {
    this.#throwIfSlept();
    await work().finally(() => this.#throwIfSlept());
  }

  /** Makes a step that waits or measures in the backend end as soon as the computer wakes up. */
  guardStep(step: Step): Step {
    if (step.kind !== 'work') return step;
    const run: typeof step.run = (task, onCommand) =>
      this.run(() => step.run({ ...task, signal: AbortSignal.any([task.signal, this.#woken.signal]) }, onCommand));
    return { ...step, run };
  }

  #throwIfSlept(): void {
    const { sleep } = this;
    if (sleep !== null)
      throw new LabError('step/timeout', `${describeSuspension(sleep)}, so nothing was measured from then on.`, {
        fix: 'That time is not downtime of the cluster. Run it again, and keep the computer awake.',
      });
  }
}
