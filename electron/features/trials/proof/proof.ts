import { randomBytes } from 'node:crypto';
import { toWireError } from '../../../../shared/errors.ts';
import { hasVotes } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import {
  worstOf,
  type ProofAsked,
  type ProofPreview,
  type ProofView,
  type SkippedNode,
} from '../../../../shared/model/proof.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { trialCells } from '../../../../shared/text/proof-words.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import type { SnapshotId } from '../../../engines/found.ts';
import { thisProcess } from '../../../lib/is-alive.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { inspectTimeout } from '../../../core/runs/read-lab.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import { refuseDuringProof } from '../../../core/runs/snapshots/of-proofs.ts';
import { removeStep, stepsToRestore } from '../../../core/runs/snapshots/restore.ts';
import { saveStep } from '../../../core/runs/snapshots/take.ts';
import type { Task } from '../../../core/steps/step.ts';
import { Changes } from '../changes.ts';
import { headlineOf, steadyView } from '../checks/prediction.ts';
import { faultGuard } from '../faults/guard.ts';
import { newRecord, type OpenTrials } from '../open-trials.ts';
import type { Results } from '../results.ts';
import { runTrial, trialRun, type Conducting } from '../run-trial.ts';
import { workStep, type Stage } from '../stage.ts';
import { servingIn, writtenIn, type TrialLab } from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { differences, notBackYet, notWorkingYet, type Seen } from './differences.ts';
import { heldDaemons } from './held-daemons.ts';
import { Kill } from './kill.ts';
import { consentTo, previewProof, readWarned } from './preview.ts';

/**
 * In ms: for a steady headline, for the lab to work as before after a start and after a restore, and for its daemons to
 * reconnect.
 */
const times = { steady: 2000, started: 90_000, restored: 180_000, reconnected: 30_000, nextLook: 500 } as const;

interface Stores {
  readonly open: OpenTrials;
  readonly results: Pick<Results, 'keepProof'>;
}

/**
 * Tests the headline of a lab with real kills and writes.
 * @throws LabError 'input/*' | 'engine/refused' before anything is changed
 */
export async function planProof(
  deps: RunsDeps,
  run: Parameters<typeof trialRun>[1],
  asked: ProofAsked,
  stores: Stores,
): Promise<RunPlan> {
  const proof = new Proof(await previewProof(deps, run.lab, asked, stores.open), asked, stores);
  return { ...trialRun(deps, run, proof), proof: () => proof.view };
}

/**
 * A trial for each node, between taking a snapshot and removing it.
 *
 * A restore restarts all nodes, and so ends what the user has stopped or paused in them. A killed node is therefore
 * only started again, unless that does not bring the lab back.
 */
class Proof implements Conducting {
  view: ProofView;
  readonly #snapshot: SnapshotId;
  #began: (Seen & { readonly afresh: LabView }) | null = null;
  /** The lab is as it began, or will be when the snapshot is removed. */
  #isBack = true;

  /** @param asked `limit`: seconds in which writes must work again */
  constructor(
    { lab, headline, database, nodes, skipped }: ProofPreview,
    private readonly asked: Pick<ProofAsked, 'limit' | 'force'>,
    private readonly stores: Stores,
  ) {
    const sofar = { current: null, trials: [], judgement: null, restarted: [], restores: [], changes: null };
    this.view = { lab, headline, database, nodes, skipped, ...sofar };
    this.#snapshot = { lab, name: `proof-${randomBytes(3).toString('hex')}` };
  }

  isBack(): boolean {
    return this.#isBack;
  }

  /** After a cancel or a failure, it first puts the lab back. @throws LabError */
  async conduct(stage: Stage): Promise<void> {
    const { deps } = stage;
    await stage.work('headline', 'Read the headline', async (task) => {
      const [seen, afresh] = await Promise.all([look(stage, task), lookAfresh(stage)]);
      this.#began = { ...seen, afresh };
      this.#show({ headline: headlineOf(this.#began.view).text });
      task.note(this.view.headline);
      // Another process can have begun a proof meanwhile.
      await refuseDuringProof(deps.engine, stage.lab);
    });
    const lab = await readWarned(deps, stage.lab);
    await stage.run(this.#guard(lab));
    const { at, ...owner } = thisProcess();
    this.#show({ at });
    try {
      await stage.run([saveStep(deps, lab, this.#snapshot.name, { ...owner, notesKills: true })]);
      for (const node of this.view.nodes) {
        const failsAlready = this.view.trials.some(({ happened }) => happened === 'no-first-write');
        if (failsAlready) this.#skip({ node, why: 'clients cannot write' });
        else await this.#try(stage, node);
      }
      this.#show({ judgement: worstOf(this.view.trials) });
    } finally {
      if (this.#isBack) await stage.toItsEnd(() => this.#end(stage, { recipe: lab.request.recipe, at }));
    }
  }

  /** Any proof can end with a restore, which starts every server again. */
  #guard(lab: TrialLab) {
    const killed = this.view.nodes;
    return faultGuard(
      lab,
      {
        promotes: (one) => one.promotedBy !== undefined && tallyOf(one).leaders.some((node) => killed.includes(node)),
        crashes: true,
      },
      consentTo(this.view.lab, this.asked.force === true),
    );
  }

  async #try(stage: Stage, node: string): Promise<void> {
    const { deps } = stage;
    this.#show({ current: node });
    const lab = await stage.work(`steady:${node}`, 'Wait for a steady headline', async ({ signal }) => {
      // The prediction is taken after the first write, and has to last then.
      const view = await steadyView(deps, stage.lab, { signal, steady: 0 });
      return { ...(await readWarned(deps, stage.lab)), view };
    });
    // Only `finish` uses the clients on the nodes, to remove the rows.
    const record = { ...newRecord('proof', lab.found, { clients: servingIn(lab) }), hasBegun: true };
    const trial = new Trial(deps, lab, record, this.stores.open);
    const kill = new Kill(deps, lab, node, trial);
    /** Why only the snapshot brings the lab back. */
    let why: string | null = null;
    this.#isBack = false;
    try {
      await runTrial(stage, trial, {
        schedule: () => this.#schedule(stage, trial, kill),
        undo: async () =>
          (why = kill.lasting ?? (kill.isKilled ? await this.#start(stage, trial, kill) : null)) === null,
        hasRows: () => why === null && trial.clients.writers.length > 0,
      });
    } finally {
      kill.close();
      if (trial.left.length > 0 || hasWrittenToSeveral(trial)) why ??= "the test client's rows could not be removed";
      const reason: string | null = why;
      if (reason !== null) await stage.toItsEnd(() => this.#restore(stage, node, reason));
      await this.stores.open.forget(stage.lab, record.id);
      this.#isBack = true;
    }
  }

  async #schedule(stage: Stage, trial: Trial, kill: Kill): Promise<void> {
    const { node } = kill;
    const canKill = await stage.work(`write:${node}`, `Write to ${this.view.database}`, async (task) => {
      const hasWritten = await kill.prepare(task);
      if (!hasWritten) task.note('no write was acknowledged');
      return hasWritten;
    });
    if (canKill)
      await stage.run([
        workStep(`kill:${node}`, `Kill ${node}`, async (_task, onCommand) => {
          const aimed = await trial.faults.aimAt(node);
          await kill.strike(() => aimed.act('kill', onCommand));
        }),
        workStep(`watch:${node}`, `Write without ${node}, and read back`, async (task) =>
          task.note(trialCells(await kill.watch(task, this.asked.limit)).happened),
        ),
      ]);
    if (kill.result === null) this.#skip({ node, why: 'no other node could write before the kill' });
    else this.#show({ trials: [...this.view.trials, kill.result] });
  }

  /**
   * Only starts the node, since the user may have disconnected it.
   * @returns why that has not brought the lab back, or null
   */
  #start(stage: Stage, trial: Trial, kill: Kill): Promise<string | null> {
    const { node } = kill;
    return stage.work(`start:${node}`, `Start ${node} again`, async (task, onCommand) => {
      try {
        await trial.faults.onNodes([node], 'start', onCommand);
      } catch (error) {
        const why = `it did not start: ${toWireError(error).message.replace(/\.$/, '')}`;
        task.note(why);
        return why;
      }
      this.#show({ restarted: [...this.view.restarted, node].toSorted(compareNames) });
      const unmet = (view: LabView) => (kill.lasting === null ? notBackYet(kill.before, view) : null);
      const missing = await stage.waitFor(task, times.started, unmet);
      if (missing === null) return kill.lasting;
      return `the lab was not as before within ${stage.limit(times.started) / 1000} s (${missing})`;
    });
  }

  async #restore(stage: Stage, node: string, why: string): Promise<void> {
    const steps = await stepsToRestore(stage.deps, this.#snapshot);
    const restore = `The snapshot was restored after the trial of ${node}, because ${why}.`;
    this.#show({ restores: [...this.view.restores, restore] });
    // What only worked until the next start never comes back. The result lists it.
    const settle = async (task: Task) =>
      void (await stage.waitFor(task, times.restored, (view) => notWorkingYet(this.#began?.view ?? view, view)));
    const releaseTerminals = stage.deps.holdTerminals?.(stage.lab);
    try {
      await stage.run([...steps, workStep(`settled:${node}`, 'Wait until everything works as before', settle)]);
    } finally {
      releaseTerminals?.();
    }
  }

  async #end(stage: Stage, about: Parameters<Results['keepProof']>[1]): Promise<void> {
    const { restarted, restores } = this.view;
    this.#isBack = false;
    this.#show({ current: null });
    await stage.run([removeStep(stage.deps.engine, this.#snapshot)]);
    this.#isBack = true;
    await stage.work('compare', 'Compare the lab with how it began', async (task) => {
      const isTouched = restarted.length + restores.length > 0;
      const began = this.#began;
      if (isTouched && began !== null) await untilReconnected(stage, task, began.afresh);
      this.#show({ changes: isTouched && began !== null ? differences(began, await look(stage, task)) : [] });
      await this.stores.results.keepProof(this.view, about).catch((error: unknown) => {
        task.note(`The result was not stored: ${toWireError(error).message}`);
      });
    });
  }

  #skip(node: SkippedNode): void {
    this.#show({ skipped: [...this.view.skipped, node] });
  }

  #show(change: Partial<ProofView>): void {
    this.view = { ...this.view, ...change };
  }
}

async function look({ deps, lab }: Stage, { signal }: Task): Promise<Seen> {
  const view = await steadyView(deps, lab, { signal, steady: times.steady });
  return { view, held: await heldDaemons(deps.engine, await deps.labs.find(lab)) };
}

const lookAfresh = ({ deps, lab }: Stage): Promise<LabView> =>
  deps.labs.inspect(lab, { timeout: inspectTimeout, warnings: true, afresh: true });

/**
 * Observers that have seen a kill give daemons time to reconnect before they warn. Those of the next command do not, so
 * this looks as they would. Reaching the limit is no failure: the comparison that follows lists what has changed.
 */
async function untilReconnected(stage: Stage, task: Task, began: LabView): Promise<void> {
  await new Changes(times.nextLook).within(task, stage.limit(times.reconnected), async () => {
    const missing = notBackYet(began, await lookAfresh(stage));
    task.note(missing ?? '');
    return missing === null;
  });
}

/** Two active copies do not pass the removal of rows on to each other. */
function hasWrittenToSeveral({ lab, clients }: Trial): boolean {
  const database = writtenIn(lab, lab.view);
  return (database === undefined || !hasVotes(database)) && clients.writers.some(({ marked }) => marked.size > 1);
}
