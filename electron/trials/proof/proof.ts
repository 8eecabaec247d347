import { LabError, toWireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import {
  worstOf,
  type ProofAsked,
  type ProofPreview,
  type ProofView,
  type SkippedNode,
} from '../../../shared/model/proof.ts';
import { nodeLines } from '../../../shared/node-lines.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { trialCells } from '../../../shared/text/proof-words.ts';
import { foundNode } from '../drill/reach.ts';
import type { SnapshotId } from '../../engines/found.ts';
import type { Step, StepOf, Task } from '../../steps/step.ts';
import type { RunsDeps } from '../../runs/deps.ts';
import type { Conductor } from '../../runs/run-plan.ts';
import { refuseDuringProof, thisProcess } from '../../runs/snapshots/of-proofs.ts';
import { removeStep, stepsToRestore } from '../../runs/snapshots/restore.ts';
import { saveStep } from '../../runs/snapshots/take.ts';
import { differences, notBackYet, notWorkingYet, type Seen } from './differences.ts';
import { heldDaemons } from './held-daemons.ts';
import { headlineOf, steadyView } from './prediction.ts';
import { readWritable } from './preview.ts';
import { proofGuard } from './proof-guard.ts';
import { Trial } from './trial.ts';

/** In ms: for a steady headline, for the lab to work as before after a start and after a restore, and for steps with limits of their own. */
const times = { steady: 2000, started: 90_000, restored: 180_000, outer: 900_000 } as const;

const work = (id: string, title: string, run: StepOf<'work'>['run'], lines: readonly string[] = []): Step => ({
  kind: 'work',
  id,
  title,
  timeout: times.outer,
  lines: lines.map((line) => ({ on: 'engine', line })),
  run,
});

/**
 * A trial for each node, between taking a snapshot and removing it. As long as the snapshot exists, `finish` restores it.
 *
 * A restore restarts all nodes, and so ends what the user has stopped or paused in them. A killed node is therefore only started again, unless
 * that does not bring the lab back.
 */
export class Proof {
  #view: ProofView;
  #began: Seen | null = null;
  /** The lab is as it began, or will be when the snapshot is removed. */
  #isBack = true;

  /** @param asked `limit`: seconds in which writes must work again */
  constructor(
    private readonly deps: RunsDeps,
    private readonly snapshot: SnapshotId,
    { lab, headline, database, nodes, skipped }: ProofPreview,
    private readonly asked: Pick<ProofAsked, 'limit' | 'force'>,
  ) {
    const sofar = { current: null, trials: [], judgement: null, restarted: [], restores: [], changes: null };
    this.#view = { lab, headline, database, nodes, skipped, ...sofar };
  }

  get view(): ProofView {
    return this.#view;
  }

  get isBack(): boolean {
    return this.#isBack;
  }

  /** Runs all steps. After a cancel or a failure, it first puts the lab back. @throws LabError */
  async conduct(conductor: Conductor): Promise<void> {
    const { deps, snapshot } = this;
    const look = async (task: Task) => {
      this.#began = await this.#look(task);
      this.#view = { ...this.#view, headline: headlineOf(this.#began.view).text };
      task.note(this.#view.headline);
      // Another process can have begun a proof meanwhile.
      await refuseDuringProof(deps.engine, snapshot.lab);
    };
    await conductor.run([work('headline', 'Read the headline', look)]);
    const lab = await readWritable(deps, snapshot.lab);
    const guard = proofGuard(lab, this.#view.nodes, this.asked.force === true);
    if (guard.length > 0) await conductor.run(guard);
    try {
      await conductor.run([saveStep(deps, lab, snapshot.name, thisProcess())]);
      for (const node of this.#view.nodes) {
        const failsAlready = this.#view.trials.some(({ happened }) => happened === 'no-first-write');
        if (failsAlready) this.#skip({ node, why: 'clients cannot write' });
        else await this.#try(node, conductor);
      }
      this.#view = { ...this.#view, judgement: worstOf(this.#view.trials) };
    } finally {
      if (this.#isBack) await this.#end(conductor);
    }
  }

  async #try(node: string, conductor: Conductor): Promise<void> {
    const { deps, snapshot } = this;
    this.#view = { ...this.#view, current: node };
    const open: { trial?: Trial; id?: string; canKill?: boolean } = {};
    const prepare = async (task: Task) => {
      const view = await steadyView(deps, snapshot.lab, { signal: task.signal, steady: times.steady });
      const lab = { ...(await readWritable(deps, snapshot.lab)), view };
      open.id = foundNode(lab, node).id;
      open.trial = new Trial(deps, lab, node);
      this.#isBack = false;
      open.canKill = await open.trial.prepare(task);
      if (!open.canKill) task.note('no write was acknowledged');
    };
    try {
      await conductor.run([work(`write:${node}`, `Write to ${this.#view.database}`, prepare)]);
      const { trial } = open;
      if (trial === undefined) return;
      const watch = async (task: Task) => task.note(trialCells(await trial.watch(task, this.asked.limit)).happened);
      if (open.canKill === true)
        await conductor.run([
          work(`kill:${node}`, `Kill ${node}`, () => trial.kill(), this.#lines('kill', node)),
          work(`watch:${node}`, `Write without ${node}, and read back`, watch),
        ]);
      if (trial.result === null) this.#skip({ node, why: 'no other node could write before the kill' });
      else this.#view = { ...this.#view, trials: [...this.#view.trials, trial.result] };
    } finally {
      if (open.trial !== undefined) await this.#putBack(open.trial, open.id ?? '', conductor);
    }
  }

  /** @param id of the trial's node */
  async #putBack(trial: Trial, id: string, conductor: Conductor): Promise<void> {
    const { node } = trial;
    let why = trial.lasting;
    const start = async (task: Task) => {
      try {
        await this.deps.engine.nodes.start(id);
      } catch (error) {
        why = `it did not start: ${toWireError(error).message.replace(/\.$/, '')}`;
        return task.note(why);
      }
      this.#view = { ...this.#view, restarted: [...this.#view.restarted, node].toSorted(compareNames) };
      const unmet = (view: LabView) => (trial.lasting === null ? notBackYet(trial.before, view) : null);
      why = (await this.#waitFor(task, unmet, times.started)) ?? trial.lasting;
    };
    const removeRows = async (task: Task) => {
      if (!(await trial.removeRows())) task.note((why = "the test client's rows could not be removed"));
    };
    trial.stop();
    try {
      if (trial.isKilled && why === null)
        await conductor.finish([work(`start:${node}`, `Start ${node} again`, start, this.#lines('start', node))]);
      if (why === null) await conductor.finish([work(`rows:${node}`, "Remove the client's rows", removeRows)]);
    } finally {
      trial.close();
    }
    if (why !== null) await this.#restore(node, why, conductor);
    this.#isBack = true;
  }

  async #restore(node: string, why: string, conductor: Conductor): Promise<void> {
    const { deps, snapshot } = this;
    const steps = (await stepsToRestore(deps, snapshot)).map((step) => ({ ...step, id: `${step.id}:${node}` }));
    const restores = [...this.#view.restores, `The snapshot was restored after the trial of ${node}, because ${why}.`];
    this.#view = { ...this.#view, restores };
    // What only worked until the next start never comes back. The result lists it.
    const settle = async (task: Task) => {
      const unmet = (view: LabView) => notWorkingYet(this.#began?.view ?? view, view);
      await this.#waitFor(task, unmet, times.restored);
    };
    const releaseTerminals = deps.holdTerminals?.(snapshot.lab);
    try {
      await conductor.finish([...steps, work(`settled:${node}`, 'Wait until everything works as before', settle)]);
    } finally {
      releaseTerminals?.();
    }
  }

  async #end(conductor: Conductor): Promise<void> {
    const { restarted, restores } = this.#view;
    const compare = async (task: Task) => {
      const isTouched = restarted.length + restores.length > 0;
      const changes = isTouched && this.#began !== null ? differences(this.#began, await this.#look(task)) : [];
      this.#view = { ...this.#view, changes };
    };
    this.#isBack = false;
    this.#view = { ...this.#view, current: null };
    await conductor.finish([removeStep(this.deps.engine, this.snapshot)]);
    this.#isBack = true;
    await conductor.finish([work('compare', 'Compare the lab with how it began', compare)]);
  }

  async #look({ signal }: Task): Promise<Seen> {
    const { deps, snapshot } = this;
    const view = await steadyView(deps, snapshot.lab, { signal, steady: times.steady });
    return { view, held: await heldDaemons(deps.engine, await deps.labs.find(snapshot.lab)) };
  }

  /** @returns what is still missing at the limit, or null */
  async #waitFor(
    { signal, note }: Task,
    unmet: (view: LabView) => string | null,
    limit: number,
  ): Promise<string | null> {
    const { labs, engine } = this.deps;
    let last = 'no node responds';
    const timeout = limit * (engine.traits.timeoutFactor ?? 1);
    try {
      await labs.waitFor(this.snapshot.lab, unmet, { timeout, signal, onUnmet: (words) => note((last = words)) });
      note('');
      return null;
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      return `the lab was not as before within ${timeout / 1000} s (${last})`;
    }
  }

  #skip(node: SkippedNode): void {
    this.#view = { ...this.#view, skipped: [...this.#view.skipped, node] };
  }

  #lines(action: 'kill' | 'start', node: string): readonly string[] {
    return nodeLines(this.deps.engine.traits.lines.actions, action, `${this.snapshot.lab}-${node}`);
  }
}
