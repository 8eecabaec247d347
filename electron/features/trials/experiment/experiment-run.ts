import { LabError, toWireError } from '../../../../shared/errors.ts';
import { describeExperimentVerdict } from '../../../../shared/experiment/report-text.ts';
import type { ExperimentView } from '../../../../shared/model/experiment.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { netImage } from '../../../engines/images/images.ts';
import { editLinks } from '../../../core/links/change-links.ts';
import { imageStep } from '../../../core/runs/node-images.ts';
import type { Step, StepTaskContext } from '../../../core/steps/step.ts';
import type { RowReadResult } from '../clients/trial-rows.ts';
import { TrialActions, type PlanAction } from '../faults/trial-actions.ts';
import { buildFaultGuardSteps, waitUntilSafeToEndFaults, type EndingFaults } from '../faults/guard.ts';
import { UserDataChecker } from '../faults/user-data-checker.ts';
import { FailoverDriver } from '../faults/failover-driver.ts';
import type { Results } from '../results.ts';
import { runTrial, type TrialConductor } from '../run-trial.ts';
import type { TrialStage } from '../trial-stage.ts';
import { describeRollbackFailure, type Trial } from '../trial.ts';
import type { ScheduleStep } from './file/schedule.ts';
import { canEraseData, type ResolvedExperiment } from './preview.ts';
import { buildExperimentReport, buildExperimentView, type ExperimentProgress } from './report.ts';
import { ScheduleStepRunner } from './step-runner.ts';
import { TrialDisks, type PlanReplace } from '../faults/trial-disks.ts';

/**
 * `view`: how long the view is cached while the clients write, since building it checks the whole history. `read`: the
 * timeout for reading the rows at the end.
 */
const durationsMs = { view: 500, read: 60_000 } as const;

/** The services and options that an experiment needs. */
export interface ExperimentRunDependencies {
  readonly planAction: PlanAction;
  readonly planReplace: PlanReplace;
  readonly results: Pick<Results, 'storeExperiment'>;
  /** Whether the user accepts that their data may be erased. */
  readonly force: boolean;
}

/**
 * Runs an experiment: a trial in which a client on every node writes and reads while a schedule of faults from a file
 * is executed. At the end it undoes the faults, checks for lost writes and stores a report.
 */
export class ExperimentRun implements TrialConductor {
  /**
   * `at`: when the clients started. `stoppedAt`: when the schedule stopped. `complete`: whether all its steps have run.
   * `read`: the result of the final read of the rows.
   */
  readonly #progress: ExperimentProgress = { at: null, stoppedAt: null, complete: false, read: null };
  #cachedView: { readonly value: ExperimentView; readonly until: number } | null = null;

  constructor(
    private readonly trial: Trial,
    private readonly experiment: ResolvedExperiment,
    private readonly parts: ExperimentRunDependencies,
  ) {}

  isRolledBack(): boolean {
    return this.trial.isRolledBack;
  }

  get view(): ExperimentView {
    if (this.#cachedView === null || Date.now() > this.#cachedView.until) {
      const value = buildExperimentView(this.trial, this.experiment, this.#progress);
      this.#cachedView = { value, until: Date.now() + durationsMs.view };
    }
    return this.#cachedView.value;
  }

  /** Runs the experiment. Even after a cancellation or a failure, it checks the writes made so far. @throws LabError */
  async conduct(stage: TrialStage): Promise<void> {
    const { trial, parts } = this;
    const actions = new TrialActions(stage, trial, parts.planAction, parts.force);
    const disks = new TrialDisks(stage, trial, parts.planReplace);
    const failover = new FailoverDriver(stage, trial, actions, disks);
    // Ending a fault brings a node back, which can lose data. Unless the user accepts that, wait until it is safe.
    const waitUntilSafe = async (ending?: EndingFaults) => {
      if (!parts.force) await waitUntilSafeToEndFaults(trial, ending);
    };
    const stepRunner = new ScheduleStepRunner(stage, trial, {
      waitUntilSafe,
      actions,
      failoverDriver: failover,
      disks,
      force: parts.force,
      isViewOld: () => Date.now() > (this.#cachedView?.until ?? 0),
    });
    await stage.run(this.#buildGuardSteps());
    try {
      await runTrial(stage, trial, {
        schedule: () => this.#schedule(stage, stepRunner),
        undo: async (attempt) => {
          // `attempt` runs one part of the undo, and returns whether it succeeded. The text describes a failure.
          const isSafeToEndFaults = await attempt('A node cannot come back', waitUntilSafe);
          return isSafeToEndFaults && failover.undo(attempt);
        },
        check: () => this.#check(stage),
      });
    } finally {
      await this.#storeReport();
    }
    if (!trial.isRolledBack)
      throw new LabError('engine/refused', trial.cleanupFailures.map(describeRollbackFailure).join(' '));
  }

  /**
   * Builds the steps that check in advance whether the schedule's promotions and crashes could lose the user's data.
   */
  #buildGuardSteps(): readonly Step[] {
    const { steps } = this.experiment;
    const hasStepKind = (...kinds: readonly ScheduleStep['kind'][]) => steps.some(({ kind }) => kinds.includes(kind));
    return buildFaultGuardSteps(
      this.trial.lab,
      {
        // Without a failover manager, only a `failover` step promotes. With one, any fault can cause a promotion.
        canPromote: ({ promotedBy }) =>
          promotedBy === undefined ? hasStepKind('failover') : hasStepKind('node', 'disk', 'link', 'partition'),
        // Other faults can be in place at the promotion, and may have taken the newest replica away.
        afterFaults: true,
        crashesServers:
          hasStepKind('disk') ||
          steps.some((step) => step.kind === 'node' && ['kill', 'stop', 'restart'].includes(step.action)),
      },
      { force: this.parts.force, howToForce: 'start the experiment with `--force` in a shell' },
    );
  }

  async #schedule(stage: TrialStage, stepRunner: ScheduleStepRunner): Promise<void> {
    try {
      await this.#prepareLinks(stage);
      await this.#startClients(stage);
      for (const step of this.experiment.steps) await stepRunner.run(step);
      this.#updateProgress({ complete: true });
    } catch (error) {
      // An 'input/*' error promises that nothing was changed, which does not hold once the schedule has begun.
      if (!(error instanceof LabError) || !error.code.startsWith('input/')) throw error;
      throw new LabError('command/failed', error.message, { ...toWireError(error), cause: error });
    } finally {
      if (this.#progress.at !== null) this.#updateProgress({ stoppedAt: Date.now() });
    }
  }

  /** If the schedule has link faults, prepares their image, and records the existing link faults for the rollback. */
  async #prepareLinks(stage: TrialStage): Promise<void> {
    const { deps, name, faults } = this.trial;
    if (!this.experiment.steps.some(({ kind }) => kind === 'link' || kind === 'partition')) return;
    // Build the sidecar image in advance, or the first link fault would wait for the build.
    const image = { folder: netImage, tag: await deps.images.tag(netImage) };
    if (deps.engine.traits.hasSidecars === true && !(await deps.engine.images.has(image.tag)))
      await stage.run([{ ...imageStep(image), title: 'Prepare the image for faults of links' }]);
    // Read the existing link faults through an edit that changes nothing, because the result of an edit also includes
    // the links of nodes that are down.
    const { links: existingLinks } = await editLinks(deps, name, (currentLinks) => currentLinks);
    await faults.prepareLinkFaults(existingLinks);
  }

  /**
   * Starts the clients. If the schedule can erase a replica, it first takes a digest of the user's data, which later
   * shows whether the user has written anything since.
   */
  async #startClients(stage: TrialStage): Promise<void> {
    const { trial } = this;
    const { lab, rows, clients } = trial;
    const digestSpec = canEraseData(lab.recipe, this.experiment.steps) ? lab.canary.byHand?.digest : undefined;
    const digest = digestSpec === undefined ? null : await new UserDataChecker(stage, trial, digestSpec).read();
    await stage.runStep('clients', `Start a client on ${formatList(trial.record.clients)}`, async (task) => {
      await rows.begin(task);
      await rows.assertNoOtherTrial(task);
      const isDigestOnAllNodes = digest !== null && (await rows.waitUntilReplicated(task));
      await trial.updateRecord({ hasBegun: true, digest: isDigestOnAllNodes ? digest : null });
      this.#updateProgress({ at: Date.now() });
      for (const client of clients.nodeClients) client.start({ reads: true });
    });
  }

  async #check(stage: TrialStage): Promise<void> {
    if (this.#progress.at === null) return;
    await stage.runStep('check', 'Check each acknowledged write', async (task) => {
      this.#updateProgress({ read: await this.#readBack(stage, task) });
      task.note(describeExperimentVerdict(this.view) ?? '');
    });
  }

  /**
   * Reads the rows, preferably from the leader. In a split brain, it only reads through the client on the leader's
   * node, and only if that client is pinned to its own node's server.
   */
  async #readBack(stage: TrialStage, task: StepTaskContext): Promise<RowReadResult> {
    const { trial } = this;
    const view = await stage.inspectLab();
    const leader = trial.findLeader(view);
    const leaders = trial.listLeaders(view);
    const isSplit = leaders.length > 1;
    const servers = trial.clients.nodeClients
      .map(({ server }) => server)
      .filter(({ node }) => !isSplit || (node === leader && trial.isClientPinned(node)))
      .toSorted((a, b) => Number(b.node === leader) - Number(a.node === leader));
    if (servers.length === 0) return { why: `${formatList(leaders)} each accept writes.` };
    return trial.rows.read(task, servers, durationsMs.read);
  }

  /**
   * Stores the report. A failure to do so is added to `trial.cleanupFailures`, the list of what the rollback could not
   * do.
   */
  async #storeReport(): Promise<void> {
    const { trial, experiment, parts } = this;
    const { at, read } = this.#progress;
    const haveClientsStarted = at !== null;
    const missingRead = haveClientsStarted ? { why: 'The rows could not be read.' } : null;
    this.#updateProgress({ read: read ?? missingRead });
    await parts.results
      .storeExperiment(buildExperimentReport(trial, experiment, this.#progress))
      .catch((error: unknown) => {
        trial.cleanupFailures.push({ summary: 'The report was not stored', error: toWireError(error) });
      });
    this.#cachedView = null;
  }

  #updateProgress(change: Partial<ExperimentProgress>): void {
    Object.assign(this.#progress, change);
    this.#cachedView = null;
  }
}
