import { LabError, toWireError } from '../../../../shared/errors.ts';
import { describeExperimentVerdict } from '../../../../shared/experiment/report-text.ts';
import type { ExperimentView } from '../../../../shared/model/experiment.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { sidecarImageName } from '../../../engines/images/images.ts';
import { editLinks } from '../../../core/links/change-links.ts';
import { imageStep } from '../../../core/runs/node-images.ts';
import type { Step, StepTaskContext } from '../../../core/steps/step.ts';
import type { RowReadResult } from '../clients/trial-rows.ts';
import { TrialActions, type PlanAction } from '../faults/trial-actions.ts';
import { buildFaultGuardSteps, waitUntilSafeToEndFaults, type EndingFaults } from '../faults/guard.ts';
import { UserDataChecker } from '../faults/user-data-checker.ts';
import { FailoverDriver } from '../faults/failover-driver.ts';
import { readChangedTimers } from '../read-timers.ts';
import type { Results } from '../results.ts';
import { runTrial, type TrialConductor } from '../run-trial.ts';
import type { TrialStage } from '../trial-stage.ts';
import { describeRollbackFailure, type Trial } from '../trial.ts';
import type { ScheduleStep } from './file/schedule.ts';
import { canEraseData, type ResolvedExperiment } from './preview.ts';
import { buildExperimentReport, buildExperimentView, type ExperimentProgress } from './report.ts';
import { ClientSilences } from './silences.ts';
import { ScheduleStepRunner } from './step-runner.ts';
import { TrialDisks, type PlanReplace } from '../faults/trial-disks.ts';
import { requireConsentForLosses } from '../../../core/recipes/guard/accept.ts';
import { describeUnheldWrites } from '../../../core/recipes/guard/test-rows.ts';
import type { Application } from '../../applications/application.ts';
import { ApplicationSteps } from './application-steps.ts';
import { createRolloutRunner } from './rollout.ts';

/** How long the experiment's view is cached while the clients write, since building it checks the whole history. */
const viewCacheMs = 500;
const finalReadTimeoutMs = 60_000;

/** The services and options that an experiment needs. */
export interface ExperimentRunDependencies {
  readonly planAction: PlanAction;
  readonly planReplace: PlanReplace;
  readonly results: Pick<Results, 'storeExperiment'>;
  /** Whether the user accepts that their data may be erased. */
  readonly force: boolean;
  /** The user's application, which then runs from before the first step until after the rollback. */
  readonly application?: Application | undefined;
}

/**
 * Runs an experiment: a trial in which a client on every node writes and reads while a schedule of faults from a file
 * is executed. At the end it undoes the faults, checks for lost writes and stores a report.
 * `trial` holds the lab, the clients and what has to be rolled back. `stage` runs steps, and shows them to the user.
 */
export class ExperimentRun implements TrialConductor {
  readonly #progress: ExperimentProgress;
  #cachedView: { readonly value: ExperimentView; readonly expiresAt: number } | null = null;

  constructor(
    private readonly trial: Trial,
    private readonly experiment: ResolvedExperiment,
    private readonly dependencies: ExperimentRunDependencies,
  ) {
    const { application } = dependencies;
    this.#progress = { startedAt: null, stoppedAt: null, isScheduleComplete: false, finalRead: null, application };
    // The actions of the rollback are no faults that an application could miss.
    application?.trackFaults(() =>
      trial.timeline.listSpans(0).filter(({ from }) => from < (this.#progress.stoppedAt ?? Infinity)),
    );
  }

  isRolledBack(): boolean {
    return this.trial.isRolledBack;
  }

  get #haveClientsStarted(): boolean {
    return this.#progress.startedAt !== null;
  }

  get view(): ExperimentView {
    if (this.#cachedView === null || Date.now() > this.#cachedView.expiresAt) {
      const value = buildExperimentView(this.trial, this.experiment, this.#progress);
      this.#cachedView = { value, expiresAt: Date.now() + viewCacheMs };
    }
    return this.#cachedView.value;
  }

  /** Runs the experiment. Even after a cancellation or a failure, it checks the writes made so far. @throws LabError */
  async conduct(stage: TrialStage): Promise<void> {
    const { trial, dependencies } = this;
    const actions = new TrialActions(stage, trial, dependencies.planAction, dependencies.force);
    const disks = new TrialDisks(stage, trial, dependencies.planReplace);
    const failoverDriver = new FailoverDriver(stage, trial, actions, disks);
    // Ending a fault brings a node back, which can lose data. Unless the user accepts that, wait until it is safe.
    const waitUntilSafe = async (endingFaults?: EndingFaults) => {
      if (!dependencies.force) await trial.timeline.recordCheck(() => waitUntilSafeToEndFaults(trial, endingFaults));
    };
    const stepRunner = new ScheduleStepRunner(stage, trial, {
      waitUntilSafe,
      actions,
      failoverDriver,
      disks,
      force: dependencies.force,
      // While it waits, the step runner has the view refreshed whenever it has expired.
      isViewExpired: () => Date.now() > (this.#cachedView?.expiresAt ?? 0),
    });
    const applicationSteps = dependencies.application && new ApplicationSteps(stage, trial, dependencies.application);
    const { rollout } = this.experiment;
    const runStep =
      rollout === undefined
        ? (step: ScheduleStep) => stepRunner.run(step)
        : createRolloutRunner(stage, trial, rollout, stepRunner);
    await stage.runSteps([...this.#buildGuardSteps(), ...(rollout?.buildSteps ?? [])]);
    this.#updateProgress(await readChangedTimers(trial.deps, trial.lab));
    try {
      await runTrial(stage, trial, {
        runSchedule: () => this.#runSchedule(stage, runStep, applicationSteps),
        endFaults: async (tryUndoPart) => {
          // If the schedule has ended early, there is no verdict to wait for, so the application must stop writing.
          if (!this.#progress.isScheduleComplete) await applicationSteps?.remove();
          // `tryUndoPart` runs one part of the rollback, and returns whether it succeeded. If not, it records the
          // failure under the given text.
          const isSafeToEndFaults = await tryUndoPart('A node cannot come back', waitUntilSafe);
          // `undo` ends all faults, and makes all servers follow one leader again.
          return isSafeToEndFaults && failoverDriver.undo(tryUndoPart);
        },
        checkRows: () => this.#checkWrites(stage),
      });
      if (this.#progress.isScheduleComplete) await applicationSteps?.awaitVerdict();
    } finally {
      this.#progress.silences?.close();
      await applicationSteps?.remove();
      await this.#storeReport();
    }
    if (!trial.isRolledBack)
      throw new LabError('engine/refused', trial.rollbackFailures.map(describeRollbackFailure).join(' '));
  }

  /**
   * Builds the steps that check in advance whether the schedule's promotions and crashes could lose the user's data.
   */
  #buildGuardSteps(): readonly Step[] {
    const { steps } = this.experiment;
    const hasStepKind = (...kinds: readonly ScheduleStep['kind'][]) => steps.some(({ kind }) => kinds.includes(kind));
    const consent = { force: this.dependencies.force, howToForce: 'start the experiment with `--force` in a shell' };
    const { manualFailover } = this.trial.lab.canary;
    const promotes = steps.some(
      (step) => step.kind === 'failover' || (step.kind === 'action' && step.action === manualFailover?.promoteActionId),
    );
    // The repair at the end would be refused, and leave the lab split.
    if (promotes && manualFailover !== undefined && manualFailover.buildWriteBlockCommands === undefined) {
      const advice = 'Add `holdWrites` and `releaseWrites` to the recipe.';
      requireConsentForLosses([{ description: describeUnheldWrites('an old primary'), advice }], consent, null);
    }
    return buildFaultGuardSteps(
      this.trial.lab,
      {
        // Without a failover manager, only a `failover` step promotes. With one, any fault can cause a promotion.
        mayPromoteStandby: ({ promotedBy: failoverManager }) =>
          failoverManager === undefined ? hasStepKind('failover') : hasStepKind('node', 'disk', 'link', 'partition'),
        // Other faults can be in place at the promotion, and may have taken the newest replica away.
        followsOtherFaults: true,
        crashesServers:
          hasStepKind('disk') ||
          steps.some((step) => step.kind === 'node' && ['kill', 'stop', 'restart'].includes(step.action)),
      },
      consent,
    );
  }

  async #runSchedule(
    stage: TrialStage,
    runStep: (step: ScheduleStep) => Promise<void>,
    applicationSteps: ApplicationSteps | undefined,
  ): Promise<void> {
    const { application } = this.dependencies;
    const { steps } = this.experiment;
    const firstFault = steps.find(({ kind }) => kind !== 'wait');
    try {
      await this.#prepareLinkImage(stage);
      await this.#startClients(stage);
      if (firstFault !== undefined) application?.expectFault();
      await applicationSteps?.start();
      // Another run may have taken the name since this one was planned.
      application?.assertNamedBy(steps.flatMap(({ nodes }) => nodes));
      await this.#recordExistingLinkFaults();
      for (const [index, step] of steps.entries()) {
        // Faults that the application never meets would test nothing.
        if (application?.hasEnded === true && (index === 0 || step === firstFault)) return;
        if (step === firstFault) application?.markFaultBegun();
        await runStep(step);
        if (step === firstFault) application?.markFaultInPlace();
      }
      this.#updateProgress({ isScheduleComplete: true });
    } catch (error) {
      // An 'input/*' error promises that nothing was changed, which does not hold once the schedule has begun.
      if (!(error instanceof LabError) || !error.code.startsWith('input/')) throw error;
      throw new LabError('command/failed', error.message, { ...toWireError(error), cause: error });
    } finally {
      const { startedAt } = this.#progress;
      const { sleep } = stage;
      if (startedAt !== null)
        this.#updateProgress(
          sleep === null ? { stoppedAt: Date.now() } : { stoppedAt: Math.max(startedAt, sleep.from), sleep },
        );
    }
  }

  get #hasLinkFaults(): boolean {
    return this.experiment.steps.some(({ kind }) => kind === 'link' || kind === 'partition');
  }

  /** Builds the sidecar image in advance, or the first link fault would wait for the build. */
  async #prepareLinkImage(stage: TrialStage): Promise<void> {
    const { deps } = this.trial;
    if (!this.#hasLinkFaults) return;
    const image = { folder: sidecarImageName, tag: await deps.images.tag(sidecarImageName) };
    if (deps.engine.traits.hasSidecars === true && !(await deps.engine.images.exists(image.tag)))
      await stage.runSteps([{ ...imageStep(image), title: 'Prepare the image for faults of links' }]);
  }

  /** If the schedule has link faults, records the existing ones for the rollback, including the application's. */
  async #recordExistingLinkFaults(): Promise<void> {
    const { deps, name: labName, faults } = this.trial;
    if (!this.#hasLinkFaults) return;
    // Read the existing link faults through an edit that changes nothing. Unlike a plain listing, an edit also returns
    // the faults of nodes that are down.
    const { links: existingLinks } = await editLinks(deps, labName, (currentLinks) => currentLinks);
    await faults.prepareLinkFaults(existingLinks);
  }

  /**
   * Starts the clients. If the schedule can erase a replica, a digest of the user's data is taken first. A replica that
   * still has this digest later holds no unique user data, and may be erased.
   */
  async #startClients(stage: TrialStage): Promise<void> {
    const { trial } = this;
    const { lab, rows, clients } = trial;
    // Only recipes with manual failover can have a digester, the function that computes a digest.
    const digester = canEraseData(lab.recipe, this.experiment.steps) ? lab.canary.manualFailover?.digester : undefined;
    const digest = digester === undefined ? null : await new UserDataChecker(stage, trial, digester).readDigest();
    await stage.runStep('clients', `Start a client on ${formatList(trial.record.clients)}`, async (task) => {
      await rows.prepareForWrites(task);
      await rows.assertNoOtherTrial(task);
      // The digest only proves that data is safe if all nodes have received that data.
      const isDigestedDataReplicated = digest !== null && (await rows.waitUntilReplicated(task));
      await trial.updateRecord({ hasBegun: true, digest: isDigestedDataReplicated ? digest : null });
      this.#updateProgress({ startedAt: Date.now(), silences: new ClientSilences(trial) });
      for (const client of clients.nodeClients) client.start({ withReads: true });
    });
  }

  async #checkWrites(stage: TrialStage): Promise<void> {
    if (!this.#haveClientsStarted) return;
    await stage.runStep('check', 'Check each acknowledged write', async (task) => {
      this.#updateProgress({ finalRead: await this.#readFinalRows(stage, task) });
      task.note(describeExperimentVerdict(this.view) ?? '');
    });
  }

  /** Reads the rows that the writes are checked against, preferably from the leader. */
  async #readFinalRows(stage: TrialStage, task: StepTaskContext): Promise<RowReadResult> {
    const { trial } = this;
    const labView = await stage.inspectLab();
    const leader = trial.findLeader(labView);
    const leaders = trial.listLeaders(labView);
    const isSplit = leaders.length > 1;
    // In a split brain the sides have different rows, so the read must certainly reach `leader`. Only the client on its
    // node does, and only if it always connects to its own node rather than discovering a server.
    const certainlyReachesLeader = (node: string) => node === leader && trial.hasClientOfOwnServer(node);
    const connectionsLeaderFirst = trial.clients.nodeClients
      .map(({ writeConnection }) => writeConnection)
      .filter(({ node }) => !isSplit || certainlyReachesLeader(node))
      .toSorted((a, b) => Number(b.node === leader) - Number(a.node === leader));
    if (connectionsLeaderFirst.length === 0) return { failureReason: `${formatList(leaders)} each accept writes.` };
    return trial.rows.stopClientsAndRead(task, connectionsLeaderFirst, finalReadTimeoutMs);
  }

  /** Stores the report. If that fails, the failure is reported together with those of the rollback. */
  async #storeReport(): Promise<void> {
    const { trial, experiment, dependencies } = this;
    const hasMissedFinalRead = this.#haveClientsStarted && this.#progress.finalRead === null;
    this.#updateProgress({
      finalRead: hasMissedFinalRead ? { failureReason: 'The rows could not be read.' } : this.#progress.finalRead,
    });
    await dependencies.results
      .storeExperiment(buildExperimentReport(trial, experiment, this.#progress))
      .catch((error: unknown) => {
        trial.rollbackFailures.push({ summary: 'The report was not stored', error: toWireError(error) });
      });
    this.#cachedView = null;
  }

  #updateProgress(change: Partial<ExperimentProgress>): void {
    Object.assign(this.#progress, change);
    this.#cachedView = null;
  }
}
