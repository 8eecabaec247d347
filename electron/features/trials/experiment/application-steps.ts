import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { Application } from '../../applications/application.ts';
import { workStep, type TrialStage } from '../trial-stage.ts';
import type { Trial } from '../trial.ts';

/** The time that a step has beyond the application's own time limit. */
const stepMarginMs = 60_000;

/** Adds the steps that start, await and remove the user's application to an experiment. */
export class ApplicationSteps {
  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly application: Application,
  ) {}

  /** Starts the application, and waits until it is ready or has ended. @throws LabError */
  async start(): Promise<void> {
    const { stage, application } = this;
    await stage.runStep('application', `Start ${application.client.name}`, ({ signal }, onCommand) =>
      application.start(signal, onCommand),
    );
    await this.#runWait('ready', `Wait until ${application.client.name} is ready`, (signal) =>
      application.waitUntilReady(signal),
    );
  }

  /**
   * Tells the application that the faults are over, and gives it time to check its data and exit.
   * @throws LabError 'cancelled' | 'engine/*'
   */
  async awaitVerdict(): Promise<void> {
    const { application } = this;
    await application.requestExit();
    await this.#runWait('verdict', `Wait until ${application.client.name} exits`, (signal) =>
      application.waitForExit(signal, application.timeoutMs),
    );
  }

  /** Removes the client node. A failure is reported together with those of the rollback. */
  async remove(): Promise<void> {
    await this.application.remove().catch((error: unknown) => {
      const summary = `${this.application.client.name} was not removed`;
      this.trial.rollbackFailures.push({ summary, error: toWireError(error) });
    });
  }

  /** Runs a wait as a step. If the application fails meanwhile, so does the step, but the experiment goes on. */
  async #runWait(id: string, title: string, wait: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
    const { stage, application } = this;
    let hasFailed = false;
    const step = workStep(id, title, async (task) => {
      // The view has the application's lines, so it is sent again while they arrive.
      const refreshTimer = setInterval(() => task.notifyChange(), 1000);
      await wait(task.signal).finally(() => clearInterval(refreshTimer));
      const { outcome = null, summary = null } = application.buildReport() ?? {};
      task.note(summary ?? '');
      hasFailed = outcome !== null && outcome !== 'passed';
      if (hasFailed) throw new LabError('command/failed', `${summary}.`);
    });
    await stage.runSteps([{ ...step, timeout: application.timeoutMs + stepMarginMs }]).catch((error: unknown) => {
      // The report has the outcome.
      if (!hasFailed) throw error;
    });
  }
}
