import { LabError } from '../../shared/errors.ts';
import type { DrillView, Outcome } from '../../shared/model/drill.ts';
import type { LabView, Millis } from '../../shared/model/lab.ts';
import type { Task } from '../steps/step.ts';
import { canaryPace } from './canary-connections.ts';
import type { Canary } from './canary.ts';
import { Changes } from './changes.ts';
import { isInterrupted, type DataPath } from './data-path.ts';
import { gatewayLeft } from '../products/ovn/client/workloads.ts';
import { Laps } from './laps.ts';
import { refuseOthers } from './leftovers.ts';
import { writesContinue, ticksOf, wasInterrupted } from './measure.ts';
import { missingAfterRestore, instability } from './roles.ts';
import type { DrillDeps, DrillSubject } from './subject.ts';
import { lapsWithWrites, outcomeNote, progressNote } from './drill-notes.ts';
import { WrittenRows } from './written-rows.ts';

/**
 * Time limits in ms. `baseline`: until writes succeed before anything is broken. `calm`: if no write fails for
 * this long, that is the outcome.
 */
const limits = { baseline: 20_000, settle: 60_000, calm: 5000 } as const;

/**
 * One drill: a canary writes, a node is broken, and the effects are measured. The steps of a run call its
 * methods in order.
 */
export class Drill {
  readonly #canary: Canary;
  readonly #rows: WrittenRows;
  #laps: Laps | null = null;
  #at: Millis | null = null;
  #outcome: Outcome | null = null;
  #stoppedAt: Millis | null = null;
  #restoredAt: Millis | null = null;
  #over = false;
  #latest: LabView | null = null;
  #path: DataPath | null = null;
  readonly #stops: (() => void)[] = [];
  readonly #changes: Changes;

  constructor(
    private readonly subject: DrillSubject,
    private readonly deps: DrillDeps,
  ) {
    this.#changes = new Changes(deps.now, canaryPace);
    this.#canary = deps.canary({
      onChange: () => this.#changed(),
      onServer: (what, { node, address }, at) => {
        if (what === 'closed') {
          if (node === null || node === subject.target)
            this.#laps?.add('closed', `Connection to ${node ?? address} closed`, at);
        } else if (what === 'wrote') {
          // A server that accepts a write is active, even if no observer has seen that yet.
          if (node !== null && node !== subject.target) this.#laps?.leads(node, at, false);
        } else if (node !== null) this.#laps?.leads(node, at, subject.asked.fault === 'process');
      },
    });
    const { lab, database } = subject;
    this.#rows = new WrittenRows(this.#canary, this.#changes, { drill: deps.id, lab, database: database.title });
  }

  view(): DrillView {
    const { lab, recipe, way, database, target, led, from, asked, fault, rejoining } = this.subject;
    const { attempts } = this.#canary;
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
      laps: this.#laps === null ? [] : lapsWithWrites(this.#laps.all, attempts, at ?? 0),
      writes: this.#rows.counts(at),
      reads: this.#canary.reads,
      canary: { from, every: canaryPace, ticks: ticksOf(attempts, at ?? attempts[0]?.sentAt ?? 0) },
      path: this.#path?.view(at) ?? null,
      left: this.#rows.left,
      restored: this.#restoredAt !== null,
      ...(this.#restoredAt === null ? {} : { restoredAt: this.#restoredAt }),
      remedy,
    };
  }

  /**
   * Starts the canary and waits until its writes succeed. Removes the rows of earlier drills, but fails if
   * another drill is running.
   * @throws LabError 'step/timeout' with the reason why the last write failed, 'lab/busy'
   */
  async baseline(task: Task): Promise<void> {
    const { deps } = this;
    const startedAt = deps.now();
    this.#stops.push(
      this.#watch(() => this.#changed()),
      deps.arrivals?.((name, node, at) => this.#laps?.arrived(`${name} is on ${node}`, at ?? deps.now())) ??
        (() => undefined),
    );
    this.#canary.open();
    this.#path = deps.path?.(() => this.#changes.notify()) ?? null;
    await this.#beforeFault(task, () => this.#rows.begin());
    this.#canary.write();
    const why = () => this.#canary.attempts.findLast(({ ok }) => ok === false)?.why ?? 'no response';
    await this.#changes.until(
      task,
      limits.baseline,
      () => `The canary's writes do not succeed: ${why()}`,
      () => {
        task.note(`${this.#rows.counts(null).acknowledged} writes acknowledged`);
        return this.#latest !== null && writesContinue(this.#canary.attempts, startedAt);
      },
    );
    await this.#beforeFault(task, () => refuseOthers(this.#canary, deps.id, this.subject.lab));
    // Breaks the node right after an acknowledged write, so that the last good write is as close to the fault
    // as possible.
    const asked = deps.now();
    const isFresh = () => this.#canary.attempts.some(({ ok, sentAt }) => ok === true && sentAt >= asked);
    await this.#changes.until(task, limits.baseline, () => `The canary's writes do not succeed: ${why()}`, isFresh);
  }

  /** Repeats a request of the canary, because a server on a busy machine can respond late. @throws LabError 'step/timeout' | 'lab/busy' */
  async #beforeFault(task: Task, request: () => Promise<void>): Promise<void> {
    let last = 'No server has responded yet.';
    await this.#changes.until(
      task,
      limits.baseline,
      () => `The canary could not start: ${last}`,
      async () => {
        try {
          await request();
          return true;
        } catch (error) {
          if (!(error instanceof LabError) || error.code === 'lab/busy') throw error;
          last = error.message;
          return false;
        }
      },
    );
  }

  async breakNode(task: Task): Promise<void> {
    const { fault } = this.subject;
    if (this.#latest === null) throw new LabError('internal', 'The lab was not observed before the fault.');
    this.#at = this.deps.now();
    this.#laps = new Laps(this.#at, this.subject.database.id, this.#ignoredNode(), this.#latest);
    await fault.run();
    this.#laps.add('broken', fault.done, this.deps.now());
    // Writes immediately, because the next regular write can be 200 ms away. A quick operator could have
    // promoted another server by then, and the interruption would go unnoticed.
    this.#canary.writeNow();
    task.changed();
  }

  /** To be called before the commands that promote another server, as an operator would. */
  promotionStarted(): void {
    this.#laps?.add('promote', 'The drill starts the promotion', this.deps.now());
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
        const roles = this.#roles() ?? this.#gateways();
        task.note(progressNote(now - at, working, roles));
        if (working && roles === null && (interrupted || now - at >= limits.calm)) {
          this.#outcome = interrupted ? 'recovered' : 'uninterrupted';
        } else if (now >= limit) this.#outcome = 'limit';
        return this.#outcome !== null;
      },
    );
    this.#path?.close();
    const { attempts } = this.#canary;
    task.note(outcomeNote(this.#outcome, attempts, at, this.subject.asked.limit, this.#roles() ?? this.#gateways()));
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
  async restore(task: Task): Promise<void> {
    await this.#bringBack(task);
    await this.readBack(task);
  }

  async #bringBack(task: Task): Promise<void> {
    await this.deps.restore();
    this.#restoredAt = this.deps.now();
    const { target } = this.subject;
    let unmet = '';
    await this.#changes.until(
      task,
      limits.settle,
      () => `${target} is back, but the cluster is not stable: ${unmet}`,
      () => {
        unmet = this.#roles() ?? missingAfterRestore(this.#latest, this.subject.database.id, target) ?? '';
        task.note(unmet);
        return unmet === '';
      },
    );
  }

  /**
   * Brings the node back after the drill has ended. The writes cannot be checked any more.
   * @throws LabError 'step/timeout'
   */
  async restoreLater(task: Task): Promise<void> {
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
      if (this.#at === null || this.#restoredAt !== null) return;
      await this.deps.restore();
      this.#restoredAt = this.deps.now();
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
    this.deps.release();
  }

  /** Records the end of a drill that is cancelled or fails after the fault, because it has no outcome. */
  #stopClock(): void {
    if (this.#at !== null && this.#outcome === null) this.#stoppedAt ??= this.deps.now();
  }

  /** Why the roles are not stable yet, or null. Also records since when they are stable. */
  #roles(): string | null {
    const view = this.#latest;
    if (view === null) return 'The state of the lab is unknown.';
    const reason = instability(view, this.subject.database.id, this.#restoredAt === null ? this.#ignoredNode() : null);
    if (reason !== null) this.#laps?.drop('settled');
    else this.#laps?.addAfterFault('settled', 'Cluster stable', view.at);
    return reason;
  }

  /** Why the gateways of the broken node do not work elsewhere yet, or null. */
  #gateways(): string | null {
    const [ports = [], view] = [this.#laps?.gateways, this.#latest];
    if (ports.length === 0 || view === null) return null;
    const pings = isInterrupted(this.#path?.view(this.#at) ?? null) ? 'Pings through the gateway fail.' : null;
    return gatewayLeft(view, ports, this.subject.target) ?? pings;
  }

  /** The broken node, whose view of the roles does not count. Null if a supervisor restarts its server. */
  #ignoredNode(): string | null {
    const { fault, target } = this.subject;
    return fault.remedy === null ? null : target;
  }

  /** Follows the lab. Returns a function that stops it. */
  #watch(onView: () => void): () => void {
    const { lab } = this.subject;
    return this.deps.watch(
      (view) => {
        this.#latest = view;
        onView();
      },
      () => this.#changes.end(new LabError('input/unknown', `${lab} was destroyed.`, { field: 'lab' })),
    );
  }

  #changed(): void {
    const [laps, view] = [this.#laps, this.#latest];
    if (laps !== null && view !== null && this.#outcome === null) {
      const node = view.nodes.find(({ name }) => name === this.subject.target);
      if (node?.state !== 'running' || node.cut) laps.add('broken', this.subject.fault.done, view.at);
      laps.see(view);
    }
    this.#changes.notify();
  }
}
