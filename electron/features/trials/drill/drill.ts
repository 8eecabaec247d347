import { LabError } from '../../../../shared/errors.ts';
import { acknowledgedIn, type DrillView, type Outcome } from '../../../../shared/model/drill.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Task } from '../../../core/steps/step.ts';
import type { Waiting } from '../changes.ts';
import { wasInterrupted } from '../checks/pauses.ts';
import { steadyTime, writesWork } from '../checks/writes-work.ts';
import type { Clients } from '../clients/clients.ts';
import type { Rows } from '../clients/rows.ts';
import type { Writer } from '../clients/writer.ts';
import type { DataPath } from './data-path.ts';
import { lapsWithWrites, outcomeNote, progressNote } from './drill-notes.ts';
import { DrillWrites, ticksOf } from './drill-writes.ts';
import { Failover } from './failover.ts';
import type { DrillSubject } from './subject.ts';

/** In ms. `start`: until writes work before the fault. `calm`: if no write fails for this long, that is the outcome. */
const limits = { start: 20_000, calm: 5000 } as const;

/** What a drill measures with. Each function that begins to watch returns one that stops it. */
export interface Instruments {
  readonly clients: Clients;
  readonly rows: Rows;
  /** Passes on each view of the lab, and reports if the lab is gone. */
  readonly watch: (onView: (view: LabView) => void, onGone: (error: LabError) => void) => () => void;
  /** Reports when the address that clients write to moves to another node. Null if it does not move. */
  readonly arrivals: ((onArrival: (name: string, node: string, at: Millis | null) => void) => () => void) | null;
  /** Starts pings between two workloads. Null if the lab has no suitable ones. */
  readonly path: ((onChange: () => void) => DataPath) | null;
}

/**
 * The measurement of a drill: what the clients and the observers see around one fault. Its methods are called in their
 * order here.
 */
export class Drill {
  /** Why the rows could not be removed. */
  left: string | null = null;
  /** When the node was brought back. */
  repairedAt: Millis | null = null;
  readonly #writer: Writer;
  readonly #writes: DrillWrites;
  readonly #failover: Failover;
  readonly #stops: (() => void)[] = [];
  #at: Millis | null = null;
  #outcome: Outcome | null = null;
  #stoppedAt: Millis | null = null;
  #path: DataPath | null = null;

  constructor(
    private readonly subject: DrillSubject,
    private readonly instruments: Instruments,
  ) {
    this.#failover = new Failover(subject);
    this.#writer = instruments.clients.addWriter(subject.from, this.#failover.onServer);
    this.#writes = new DrillWrites(this.#writer, instruments.clients);
  }

  /** Whether the fault was begun. */
  get hasStruck(): boolean {
    return this.#at !== null;
  }

  view(): DrillView {
    const { lab, recipe, way, database, target, led, from, asked, remedy } = this.subject;
    const { history, reads } = this.#writer;
    const { laps } = this.#failover;
    const at = this.#at;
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
      laps: laps === null ? [] : lapsWithWrites(laps.all, history, at ?? 0),
      ...this.#writes.view(at),
      reads,
      canary: { from, every: history.pace, ticks: ticksOf(history, at ?? history.writes[0]?.sentAt ?? 0) },
      path: this.#path?.view(at) ?? null,
      left: this.left && `The canary's rows are still in ${database.title}: ${this.left}`,
      restored: this.repairedAt !== null,
      ...(this.repairedAt === null ? {} : { restoredAt: this.repairedAt }),
      remedy: remedy?.() ?? [],
    };
  }

  /** Starts the clients, and waits until writes work. @throws LabError 'step/timeout' | 'lab/busy' */
  async baseline(task: Task): Promise<void> {
    const { clients, rows, watch, arrivals, path } = this.instruments;
    const { changes } = clients;
    const { history } = this.#writer;
    const see = (view: LabView) => {
      this.#failover.see(view);
      if (this.#outcome === null) this.#failover.record();
      changes.notify();
    };
    this.#stops.push(watch(see, (error) => changes.end(error)));
    if (arrivals !== null)
      this.#stops.push(
        arrivals((name, node, at) => this.#failover.laps?.arrived(`${name} is on ${node}`, at ?? Date.now())),
      );
    this.#writer.open();
    this.#path = path?.(() => changes.notify()) ?? null;
    await rows.begin(task).catch((error: unknown) => {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      throw new LabError(error.code, `The canary could not start: ${error.message}`, { cause: error });
    });
    this.#writer.write();
    for (const client of clients.onNodes) client.start({ reads: false });
    await this.#until(task, () => {
      task.note(`${history.acknowledged().length} writes acknowledged`);
      return this.#failover.isObserved && writesWork(history, 0, Date.now());
    });
    await rows.refuseOthers(task);
  }

  /** Makes the fault right after an acknowledged write, so that the last good one is close to it. @throws LabError */
  async strike(task: Task, fault: () => Promise<unknown>): Promise<void> {
    const asked = Date.now();
    await this.#until(task, () => this.#writer.history.acknowledged(asked).length > 0);
    const at = (this.#at = Date.now());
    const laps = this.#failover.begin(at, this.#writer.hearsOfLeaders);
    const striking = fault();
    task.changed();
    await striking;
    laps.add('broken', this.subject.done, Date.now());
    // The next regular write can be 200 ms away. A quick operator could have promoted another server by then,
    // unnoticed.
    this.#writer.writeNow();
    task.changed();
  }

  /** To be called before the commands that promote another server, as an operator would. */
  promotionStarted(): void {
    this.#failover.laps?.add('promote', 'The drill starts the promotion', Date.now());
  }

  /**
   * To be called after each command of the promotion. Writes immediately, because writes may work again from now on.
   */
  commandEnded(): void {
    if (this.#writer.history.acknowledged((this.#at ?? 0) + 1).length === 0) this.#writer.writeNow();
  }

  /**
   * Waits until writes work again and the roles are stable, or until no write has failed for a while. Reaching the
   * limit is a result.
   */
  async measure(task: Task): Promise<void> {
    const at = this.#at ?? 0;
    const { history } = this.#writer;
    const { limit } = this.subject.asked;
    const unsettled = () => this.#failover.unsettled(this.#path?.view(at) ?? null);
    const hasEnded = await this.instruments.clients.changes.within(task, at + limit * 1000 - Date.now(), () => {
      const now = Date.now();
      const [working, roles] = [writesWork(history, at, now), unsettled()];
      task.note(progressNote(now - at, working, roles));
      // A write that hangs can still fail.
      const isCalm = now - at >= limits.calm && history.waiting.every(({ sentAt }) => now - sentAt < steadyTime);
      return working && roles === null && (isCalm || wasInterrupted(history, at));
    });
    this.#outcome = hasEnded ? (wasInterrupted(history, at) ? 'recovered' : 'uninterrupted') : 'limit';
    this.#path?.close();
    task.note(outcomeNote(this.#outcome, history, at, limit, unsettled()));
  }

  /**
   * Stops the clients, and checks whether each acknowledged write still exists. If no server responds, that is unknown,
   * which is no error.
   */
  async readBack(task: Task): Promise<void> {
    const read = await this.instruments.rows.read(task);
    if ('why' in read) return task.note(`Writes not checked: ${read.why}`);
    this.#writes.check(read.found, this.#at ?? Date.now());
    const counted = this.#writes.view(this.#at);
    task.note(`${acknowledgedIn(counted)} acknowledged, ${counted.writes.lost?.length} lost`);
  }

  /** Records the end of a drill that is cancelled or fails after the fault, because it has no outcome. */
  stopClock(): void {
    if (this.#at !== null && this.#outcome === null) this.#stoppedAt ??= Date.now();
  }

  /** Stops watching. */
  close(): void {
    for (const stop of this.#stops.splice(0)) stop();
    this.#path?.close();
  }

  #until(task: Waiting, isMet: () => boolean): Promise<void> {
    const { clients } = this.instruments;
    const unmet = () => `The canary's writes do not succeed: ${this.#writer.history.why ?? 'no response'}`;
    return clients.changes.until(task, clients.limit(limits.start), unmet, isMet);
  }
}
