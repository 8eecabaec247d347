import { assertNever, LabError, toWireError } from '../../../shared/errors.ts';
import { verdictWords } from '../../../shared/experiment/report-words.ts';
import type { ExperimentView } from '../../../shared/model/experiment.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { stepWords, type ScheduleStep } from './file/schedule.ts';
import { netImage } from '../../images/images.ts';
import type { Step, Task } from '../../steps/step.ts';
import { imageStep } from '../../runs/node-images.ts';
import type { Conducted, Conductor } from '../../runs/run-plan.ts';
import type { Actions } from './actions.ts';
import { Faults } from './faults.ts';
import { OwnData } from './own-data.ts';
import { mayErase, type FittedExperiment } from './preview.ts';
import { putBack } from './put-back.ts';
import { reportOf, viewOf, type Progress } from './report.ts';
import { Roles } from './roles.ts';
import { Rows, type ReadBack } from './rows.ts';
import type { Stage } from './stage.ts';
import { Takeover } from './takeover.ts';

/** While the clients write, the view is at most this old, in ms. Each one checks the whole history. */
const viewAge = 500;

/** Runs the schedule of an experiment while its clients write, checks their writes, and puts the lab back. */
export class ExperimentRun implements Conducted {
  readonly #progress: Progress = { at: null, stoppedAt: null, complete: false, read: null, left: [] };
  readonly #faults: Faults;
  readonly #roles: Roles;
  readonly #takeover: Takeover;
  #view: { readonly value: ExperimentView; readonly until: number } | null = null;
  isBack = true;

  constructor(
    private readonly stage: Stage,
    private readonly actions: Actions,
    private readonly fitted: FittedExperiment,
    /** They can refuse the experiment, before anything is changed. */
    private readonly guard: readonly Step[],
  ) {
    this.#faults = new Faults(stage);
    this.#roles = new Roles(stage);
    this.#takeover = new Takeover(stage, actions);
  }

  get view(): ExperimentView {
    if (this.#view === null || Date.now() > this.#view.until) {
      const value = viewOf(this.stage, this.fitted, this.#progress);
      this.#view = { value, until: Date.now() + viewAge };
    }
    return this.#view.value;
  }

  /** After a cancel or a failure, too, it checks the writes so far. @throws LabError */
  async conduct(conductor: Conductor): Promise<void> {
    const { stage } = this;
    stage.open(conductor);
    if (this.guard.length > 0) await stage.run(this.guard);
    await stage.deps.experiments?.open.begin(stage.name, stage.lab.found, stage.record);
    this.isBack = false;
    try {
      await this.#prepare();
      for (const step of this.fitted.steps) await this.#run(step);
      this.#advance({ complete: true });
    } catch (error) {
      // A refusal means that nothing was changed, which is no longer true.
      if (!(error instanceof LabError) || !error.code.startsWith('input/')) throw error;
      throw new LabError('command/failed', error.message, { ...toWireError(error), cause: error });
    } finally {
      await this.#end().finally(() => stage.close());
    }
    if (!this.isBack) throw new LabError('engine/refused', this.#progress.left.join(' '));
  }

  async #prepare(): Promise<void> {
    const { stage, fitted } = this;
    const { deps, clients, record } = stage;
    if (fitted.steps.some(({ kind }) => kind === 'link' || kind === 'partition')) {
      // Otherwise the first fault would wait for the build.
      const image = { folder: netImage, tag: await deps.images.tag(netImage) };
      if (deps.engine.traits.hasSidecars === true && !(await deps.engine.images.has(image.tag)))
        await stage.run([{ ...imageStep(image), title: 'Prepare the image for faults of links' }]);
      await this.#faults.noteLinks();
    }
    const isNeeded = stage.lab.canary.byHand?.digest !== undefined && mayErase(stage.lab.recipe, fitted.steps);
    const digest = isNeeded ? await new OwnData(stage).read() : null;
    await stage.work('clients', `Start a client on ${listed(record.clients)}`, async (task) => {
      const rows = new Rows(stage);
      await rows.begin(task);
      const isValid = digest !== null && (await rows.areCopied(task));
      await stage.note({ hasBegun: true, digest: isValid ? digest : null });
      this.#advance({ at: Date.now() });
      clients.start({ reads: true });
    });
  }

  async #run(step: ScheduleStep): Promise<void> {
    const { stage } = this;
    const { flows } = stage.lab.recipe.info;
    const title = stepWords(step, flows);
    const named = async <S extends ScheduleStep>(own: S, task: Task): Promise<S> => {
      const nodes = await this.#roles.nodesOf(own, task);
      if (nodes.join() !== own.nodes.join()) task.note(listed(nodes));
      return { ...own, nodes };
    };
    switch (step.kind) {
      case 'wait':
        return stage.work('wait', title, (task) => this.#wait(task, step.ms));
      case 'node':
        return stage.work(step.action, title, async (task, onCommand) => {
          for (const node of (await named(step, task)).nodes) await this.#faults.onNode(node, step.action, onCommand);
        });
      case 'link':
      case 'partition':
        return stage.work(step.kind, title, async (task, onCommand) =>
          this.#faults.onLinks(await named(step, task), onCommand),
        );
      case 'action': {
        const { nodes } = await stage.work('do', title, (task) => named(step, task));
        return this.actions.run({ flow: step.action, node: nodes[0], settings: step.settings });
      }
      case 'heal':
        return stage.work('heal', title, (_task, onCommand) => this.#faults.heal(onCommand));
      case 'failover':
        return this.#takeover.failover(title);
      case 'recover':
        return this.#recover(title);
      default:
        return assertNever(step);
    }
  }

  /** As an operator would, it keeps the clients away from an old primary until that follows the new one. */
  async #recover(title: string): Promise<void> {
    const { stage } = this;
    const { leaders } = stage.record;
    const held = stage.clients.all.filter(({ node }) => leaders.includes(node) && node !== leaders.at(-1));
    for (const client of held) client.isHeld = true;
    await this.#takeover.startServers();
    await stage.work('recover', title, (_task, onCommand) => this.#faults.end(onCommand));
    await this.#takeover.settle();
    await this.#takeover.reunite();
    for (const client of held) client.isHeld = false;
  }

  async #wait(task: Task, ms: number): Promise<void> {
    const end = Date.now() + ms;
    const wake = setTimeout(() => this.stage.changes.notify(), ms);
    const isOver = () => {
      if (Date.now() > (this.#view?.until ?? 0)) task.changed();
      return Date.now() >= end;
    };
    await this.stage.changes.until(task, Infinity, String, isOver).finally(() => clearTimeout(wake));
  }

  async #end(): Promise<void> {
    const { stage } = this;
    const hasWritten = this.#progress.at !== null;
    if (hasWritten) this.#advance({ stoppedAt: Date.now() });
    const onRead = (read: ReadBack) => {
      this.#advance({ read });
      return verdictWords(this.view) ?? '';
    };
    const { left, isOpen } = await putBack(stage, this.#takeover, hasWritten ? onRead : undefined);
    this.isBack = !isOpen;
    this.#advance({ left, read: this.#progress.read ?? (hasWritten ? { why: 'The rows could not be read.' } : null) });
    await stage.deps.experiments?.keep(reportOf(stage, this.fitted, this.#progress)).catch((error: unknown) => {
      this.#advance({ left: [...left, `The report was not stored: ${toWireError(error).message}`] });
    });
  }

  #advance(change: Partial<Progress>): void {
    Object.assign(this.#progress, change);
    this.#view = null;
  }
}
