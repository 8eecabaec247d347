import { LabError, toWireError } from '../../../../shared/errors.ts';
import { verdictWords } from '../../../../shared/experiment/report-words.ts';
import type { ExperimentView } from '../../../../shared/model/experiment.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { netImage } from '../../../engines/images/images.ts';
import { editLinks } from '../../../core/links/change-links.ts';
import { imageStep } from '../../../core/runs/node-images.ts';
import type { Step, Task } from '../../../core/steps/step.ts';
import type { ReadBack } from '../clients/rows.ts';
import { Actions, type PlanAction } from '../faults/actions.ts';
import { faultGuard, whenSafeToReturn, type Ending } from '../faults/guard.ts';
import { OwnData } from '../faults/own-data.ts';
import { Takeover } from '../faults/takeover.ts';
import type { Results } from '../results.ts';
import { runTrial, type Conducting } from '../run-trial.ts';
import type { Stage } from '../stage.ts';
import { leftWords, type Trial } from '../trial.ts';
import type { ScheduleStep } from './file/schedule.ts';
import { mayErase, type FittedExperiment } from './preview.ts';
import { reportOf, viewOf, type Progress } from './report.ts';
import { Steps } from './steps.ts';
import { Disks, type PlanReplace } from '../faults/disks.ts';

/**
 * `view`: how long the view is cached while the clients write, since building it checks the whole history. `read`: the
 * timeout for reading the rows at the end.
 */
const durationsMs = { view: 500, read: 60_000 } as const;

/** The services and options that an experiment needs. */
export interface ExperimentParts {
  readonly planAction: PlanAction;
  readonly planReplace: PlanReplace;
  readonly results: Pick<Results, 'keepExperiment'>;
  /** Whether the user accepts that their data may be erased. */
  readonly force: boolean;
}

/**
 * Runs an experiment: a trial in which a client on every node writes and reads while a schedule of faults from a file
 * is executed. At the end it undoes the faults, checks for lost writes and stores a report.
 */
export class ExperimentRun implements Conducting {
  readonly #progress: Progress = { at: null, stoppedAt: null, complete: false, read: null };
  #cachedView: { readonly value: ExperimentView; readonly until: number } | null = null;

  constructor(
    private readonly trial: Trial,
    private readonly fitted: FittedExperiment,
    private readonly parts: ExperimentParts,
  ) {}

  isBack(): boolean {
    return this.trial.isBack;
  }

  get view(): ExperimentView {
    if (this.#cachedView === null || Date.now() > this.#cachedView.until) {
      const value = viewOf(this.trial, this.fitted, this.#progress);
      this.#cachedView = { value, until: Date.now() + durationsMs.view };
    }
    return this.#cachedView.value;
  }

  /** Runs the experiment. Even after a cancellation or a failure, it checks the writes made so far. @throws LabError */
  async conduct(stage: Stage): Promise<void> {
    const { trial, parts } = this;
    const actions = new Actions(stage, trial, parts.planAction, parts.force);
    const disks = new Disks(stage, trial, parts.planReplace);
    const takeover = new Takeover(stage, trial, actions, disks);
    const waitUntilSafe = async (ending?: Ending) => {
      if (!parts.force) await whenSafeToReturn(trial, ending);
    };
    const steps = new Steps(stage, trial, {
      whenSafe: waitUntilSafe,
      actions,
      takeover,
      disks,
      force: parts.force,
      isViewOld: () => Date.now() > (this.#cachedView?.until ?? 0),
    });
    await stage.run(this.#buildGuardSteps());
    try {
      await runTrial(stage, trial, {
        schedule: () => this.#schedule(stage, steps),
        undo: async (attempt) => (await attempt('A node cannot come back', waitUntilSafe)) && takeover.undo(attempt),
        check: () => this.#check(stage),
      });
    } finally {
      await this.#storeReport();
    }
    if (!trial.isBack) throw new LabError('engine/refused', trial.left.map(leftWords).join(' '));
  }

  #buildGuardSteps(): readonly Step[] {
    const { steps } = this.fitted;
    const hasStepKind = (...kinds: readonly ScheduleStep['kind'][]) => steps.some(({ kind }) => kinds.includes(kind));
    return faultGuard(
      this.trial.lab,
      {
        promotes: ({ promotedBy }) =>
          promotedBy === undefined ? hasStepKind('failover') : hasStepKind('node', 'disk', 'link', 'partition'),
        afterFaults: true,
        crashes:
          hasStepKind('disk') ||
          steps.some((step) => step.kind === 'node' && ['kill', 'stop', 'restart'].includes(step.action)),
      },
      { force: this.parts.force, howToForce: 'start the experiment with `--force` in a shell' },
    );
  }

  async #schedule(stage: Stage, steps: Steps): Promise<void> {
    try {
      await this.#prepareLinks(stage);
      await this.#startClients(stage);
      for (const step of this.fitted.steps) await steps.run(step);
      this.#updateProgress({ complete: true });
    } catch (error) {
      // An 'input/*' error promises that nothing was changed, which does not hold once the schedule has begun.
      if (!(error instanceof LabError) || !error.code.startsWith('input/')) throw error;
      throw new LabError('command/failed', error.message, { ...toWireError(error), cause: error });
    } finally {
      if (this.#progress.at !== null) this.#updateProgress({ stoppedAt: Date.now() });
    }
  }

  async #prepareLinks(stage: Stage): Promise<void> {
    const { deps, name, faults } = this.trial;
    if (!this.fitted.steps.some(({ kind }) => kind === 'link' || kind === 'partition')) return;
    // Build the sidecar image in advance, or the first link fault would wait for the build.
    const image = { folder: netImage, tag: await deps.images.tag(netImage) };
    if (deps.engine.traits.hasSidecars === true && !(await deps.engine.images.has(image.tag)))
      await stage.run([{ ...imageStep(image), title: 'Prepare the image for faults of links' }]);
    // Record the existing link faults through an edit that changes nothing, because its result includes the links of
    // nodes that are down.
    await faults.aimAtLinks((await editLinks(deps, name, (currentLinks) => currentLinks)).links);
  }

  async #startClients(stage: Stage): Promise<void> {
    const { trial } = this;
    const { lab, rows, clients } = trial;
    const digestSpec = mayErase(lab.recipe, this.fitted.steps) ? lab.canary.byHand?.digest : undefined;
    const digest = digestSpec === undefined ? null : await new OwnData(stage, trial, digestSpec).read();
    await stage.work('clients', `Start a client on ${listed(trial.record.clients)}`, async (task) => {
      await rows.begin(task);
      await rows.refuseOthers(task);
      const isValid = digest !== null && (await rows.areCopied(task));
      await trial.note({ hasBegun: true, digest: isValid ? digest : null });
      this.#updateProgress({ at: Date.now() });
      for (const client of clients.onNodes) client.start({ reads: true });
    });
  }

  async #check(stage: Stage): Promise<void> {
    if (this.#progress.at === null) return;
    await stage.work('check', 'Check each acknowledged write', async (task) => {
      this.#updateProgress({ read: await this.#readBack(stage, task) });
      task.note(verdictWords(this.view) ?? '');
    });
  }

  /** Reads the rows, preferably from the leader. In a split brain, only the leader's side counts. */
  async #readBack(stage: Stage, task: Task): Promise<ReadBack> {
    const { trial } = this;
    const view = await stage.look();
    const [leader, leaders] = [trial.leaderIn(view), trial.leadersIn(view)];
    const servers = trial.clients.onNodes
      .map(({ server }) => server)
      .filter(({ node }) => leaders.length < 2 || (node === leader && trial.isTied(node)))
      .toSorted((a, b) => Number(b.node === leader) - Number(a.node === leader));
    if (servers.length === 0) return { why: `${listed(leaders)} each accept writes.` };
    return trial.rows.read(task, servers, durationsMs.read);
  }

  async #storeReport(): Promise<void> {
    const { trial, fitted, parts } = this;
    const { at, read } = this.#progress;
    this.#updateProgress({ read: read ?? (at === null ? null : { why: 'The rows could not be read.' }) });
    await parts.results.keepExperiment(reportOf(trial, fitted, this.#progress)).catch((error: unknown) => {
      trial.left.push({ what: 'The report was not stored', error: toWireError(error) });
    });
    this.#cachedView = null;
  }

  #updateProgress(change: Partial<Progress>): void {
    Object.assign(this.#progress, change);
    this.#cachedView = null;
  }
}
