import { LabError } from '../../../shared/errors.ts';
import type { DrillView, Outcome } from '../../../shared/model/drill.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import type { Task } from '../../steps/step.ts';
import { nextWrite, startWrites } from './baseline.ts';
import { canaryPace } from '../clients/connections.ts';
import type { Canary } from '../clients/writer.ts';
import { Changes } from './changes.ts';
import type { DataPath } from './data-path.ts';
import { Failover } from './failover.ts';
import { writesContinue, ticksOf, wasInterrupted } from './measure.ts';
import type { DrillDeps, DrillSubject } from './subject.ts';
import { lapsWithWrites, outcomeNote, progressNote } from './drill-notes.ts';
import { WrittenRows } from './written-rows.ts';

/** In ms. `settle`: until the cluster is stable after a repair. `calm`: if no write fails for this long, that is the outcome. */
const limits = { settle: 60_000, calm: 5000 } as const;

/**
 * One drill: clients write, a node is broken, and the effects are measured. The canary follows the leader, and so times the failover. The
 * clients on the nodes stay with their servers, and so find the writes that a cut-off server acknowledges. The steps of a run call its methods
 * in order.
 */
export class Drill {
  readonly #canary: Canary;
  readonly #rows: WrittenRows;
  readonly #failover: Failover;
  #at: Millis | null = null;
  #outcome: Outcome | null = null;
  #stoppedAt: Millis | null = null;
  #repairedAt: Millis | null = null;
  #over = false;
  #path: DataPath | null = null;
  readonly #stops: (() => void)[] = [];
  readonly #changes: Changes;

  constructor(
    private readonly subject: DrillSubject,
    private readonly deps: DrillDeps,
  ) {
    this.#changes = new Changes(deps.now, canaryPace);
    this.#failover = new Failover(subject);
    this.#canary = deps.canary({
      onChange: () => this.#changed(),
      onServer: this.#failover.onServer,
      others: deps.clients.series,
    });
    const { lab, database } = subject;
    this.#rows = new WrittenRows(this.#canary, deps.clients, this.#changes, {
      drill: deps.id,
      lab,
      database: database.title,
    });
  }

  view(): DrillView {
    const { lab, recipe, way, database, target, led, from, asked, fault, rejoining } = this.subject;
    const { attempts } = this.#canary;
    const { laps } = this.#failover;
    const at = this.#at;
    const remedy = [...(fault.remedy?.lines ?? []), ...rejoining()];
    return {
      lab,
      recipe,
      ...(way === undefined ? {} : { way }),
      fault: asked.fault,
      target: { asked: asked.target, node: target, led },
      database: database.title,
      at,
      outcome: this.#outcome,
      ...(this.#stoppedAt === null ? {} : { stoppedAt: this.#stoppedAt }),
      laps: laps === null ? [] : lapsWithWrites(laps.all, attempts, at ?? 0),
      writes: this.#rows.counts(at),
      clients: this.#rows.clientCounts(),
      reads: this.#canary.reads,
      canary: { from, every: canaryPace, ticks: ticksOf(attempts, at ?? attempts[0]?.sentAt ?? 0) },
      path: this.#path?.view(at) ?? null,
      left: this.#rows.left,
      restored: this.#repairedAt !== null,
      ...(this.#repairedAt === null ? {} : { restoredAt: this.#repairedAt }),
      remedy,
    };
  }

  /** Starts the canary, and waits until its writes succeed. @throws LabError 'step/timeout' | 'lab/busy' */
  async baseline(task: Task): Promise<void> {
    const { deps } = this;
    this.#stops.push(
      this.#watch(() => this.#changed()),
      deps.arrivals?.((name, node, at) => this.#failover.laps?.arrived(`${name} is on ${node}`, at ?? deps.now())) ??
        (() => undefined),
    );
    this.#canary.open();
    this.#path = deps.path?.(() => this.#changes.notify()) ?? null;
    const parts = { canary: this.#canary, clients: deps.clients, rows: this.#rows, changes: this.#changes };
    await startWrites(task, parts, () => this.#failover.isObserved);
  }

  /** Returns right after the next acknowledged write, so that the last good one is close to the fault. @throws LabError 'step/timeout' */
  nextWrite(): Promise<void> {
    return nextWrite(new AbortController(), { canary: this.#canary, changes: this.#changes });
  }

  async breakNode(task: Task): Promise<void> {
    const { fault } = this.subject;
    const at = this.deps.now();
    const laps = this.#failover.begin(at, this.#canary.hearsOfLeaders);
    this.#at = at;
    await fault.run();
    laps.add('broken', fault.done, this.deps.now());
    // Writes immediately, because the next regular write can be 200 ms away. A quick operator could have
    // promoted another server by then, and the interruption would go unnoticed.
    this.#canary.writeNow();
    task.changed();
  }

  /** To be called before the commands that promote another server, as an operator would. */
  promotionStarted(): void {
    this.#failover.laps?.add('promote', 'The drill starts the promotion', this.deps.now());
  }

  /**
   * To be called after each command of the promotion. Writes immediately, because it may be the command after
   * which writes work again.
   */
  commandEnded(): void {
    const at = this.#at ?? 0;
    if (!this.#canary.attempts.some(({ ok, sentAt }) => ok === true && sentAt > at)) this.#canary.writeNow();
  }

  /**
   * Waits until writes work again and the roles are stable, until no write has failed for a while, or until the
   * limit. Reaching the limit is not an error.
   */
  async measure(task: Task): Promise<void> {
    const at = this.#at ?? 0;
    const limit = at + this.subject.asked.limit * 1000;
    await this.#changes.until(
      task,
      Number.POSITIVE_INFINITY,
      () => '',
      () => {
        const now = this.deps.now();
        const { attempts } = this.#canary;
        const working = writesContinue(attempts, at);
        const interrupted = wasInterrupted(attempts, at);
        const roles = this.#unsettled();
        task.note(progressNote(now - at, working, roles));
        if (working && roles === null && (interrupted || now - at >= limits.calm)) {
          this.#outcome = interrupted ? 'recovered' : 'uninterrupted';
        } else if (now >= limit) this.#outcome = 'limit';
        return this.#outcome !== null;
      },
    );
    this.#path?.close();
    const { attempts } = this.#canary;
    task.note(outcomeNote(this.#outcome, attempts, at, this.subject.asked.limit, this.#unsettled()));
  }

  /**
   * Checks whether each acknowledged write still exists. If no server responds, the result is unknown, which is
   * not an error.
   */
  readBack(task: Task): Promise<void> {
    return this.#rows.readBack(task, this.#at ?? this.deps.now());
  }

  /** Removes the canary's rows. If that fails, the view contains the reason. */
  remove(task: Pick<Task, 'signal'>): Promise<void> {
    return this.#rows.remove(task);
  }

  /**
   * Brings the node back, waits until the roles are stable, and checks the writes again, because a returning
   * copy can overwrite some.
   */
  async repair(task: Task): Promise<void> {
    await this.#bringBack(task);
    await this.readBack(task);
  }

  async #bringBack(task: Task): Promise<void> {
    await this.deps.repair();
    this.#repairedAt = this.deps.now();
    const { target } = this.subject;
    let unmet = '';
    await this.#changes.until(
      task,
      limits.settle,
      () => `${target} is back, but the cluster is not stable: ${unmet}`,
      () => {
        unmet = this.#failover.unrepaired() ?? '';
        task.note(unmet);
        return unmet === '';
      },
    );
  }

  /**
   * Brings the node back after the drill has ended. The writes cannot be checked any more.
   * @throws LabError 'step/timeout'
   */
  async repairLater(task: Task): Promise<void> {
    const stop = this.#watch(() => this.#changes.notify());
    try {
      await this.#bringBack(task);
    } finally {
      stop();
    }
  }

  /** Undoes the fault or removes the rows. Can be called twice. */
  async undo(what: 'rows' | 'fault'): Promise<void> {
    this.#stopClock();
    if (what === 'fault') {
      if (this.#at === null || this.#repairedAt !== null) return;
      await this.deps.repair();
      this.#repairedAt = this.deps.now();
      return;
    }
    await this.#rows.remove({ signal: new AbortController().signal });
    this.end();
  }

  /** Closes all connections and observers. */
  end(): void {
    if (this.#over) return;
    this.#over = true;
    this.#stopClock();
    for (const stop of this.#stops.splice(0)) stop();
    this.#path?.close();
    this.#canary.close();
    this.deps.clients.close();
    this.deps.release();
  }

  /** Records the end of a drill that is cancelled or fails after the fault, because it has no outcome. */
  #stopClock(): void {
    if (this.#at !== null && this.#outcome === null) this.#stoppedAt ??= this.deps.now();
  }

  #unsettled(): string | null {
    return this.#failover.unsettled(this.#path?.view(this.#at) ?? null);
  }

  /** Follows the lab. Returns a function that stops it. */
  #watch(onView: () => void): () => void {
    const { lab } = this.subject;
    return this.deps.watch(
      (view) => {
        this.#failover.see(view);
        onView();
      },
      () => this.#changes.end(new LabError('input/unknown', `${lab} was destroyed.`, { field: 'lab' })),
    );
  }

  #changed(): void {
    if (this.#outcome === null) this.#failover.record();
    this.#changes.notify();
  }
}
