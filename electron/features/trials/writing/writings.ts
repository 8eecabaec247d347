import { LabError, toWireError } from '../../../../shared/errors.ts';
import { writingFigures, type WritingView } from '../../../../shared/model/writing.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { Runs } from '../../../core/runs/runs.ts';
import { busyError } from '../open-trials.ts';
import type { Results } from '../results.ts';
import { readTrialLab, writtenIn } from '../trial-lab.ts';
import { mostWatched } from './ledger.ts';
import { hasLeftRows, removeLeftRows, removeRows } from './left-rows.ts';
import { Session } from './session.ts';
import type { Turns } from './turns.ts';

/**
 * In ms. `push`: between two views. `tidy`: between two attempts to remove rows that are left. `keep`: between two
 * stored counts. `late`: TCP's longest pause before it sends again.
 */
const times = { push: 450, tidy: 10_000, keep: 15_000, late: 120_000 } as const;

type Listener = (view: WritingView | null) => void;

interface Entry {
  readonly listeners: Set<Listener>;
  view: WritingView | null;
  running: { readonly session: Session; readonly ended: Promise<void> } | null;
  /** Starts, stops and removals take turns. */
  last: Promise<unknown>;
  stopTidying: () => void;
}

/** Keep writing in the labs of this backend. It goes on without a page. */
export class Writings {
  readonly #labs = new Map<string, Entry>();
  readonly #lateStops = new Set<() => void>();
  #isClosed = false;

  constructor(
    private readonly runs: Pick<Runs, 'depsOf' | 'isChanging'>,
    private readonly turns: Turns,
    private readonly results: Pick<Results, 'keepWriting' | 'notStored'>,
    private readonly most: number = mostWatched,
  ) {}

  /**
   * Does nothing if it is on.
   * @throws LabError 'input/*' if the lab has no database or test client, 'lab/busy' if another process writes
   */
  start(name: string): Promise<void> {
    const entry = this.#entry(name);
    return this.#inTurn(entry, async () => {
      if (entry.running !== null) return;
      const deps = await this.runs.depsOf(name);
      const lab = await readTrialLab(deps, name);
      if (lab.view.state === 'incomplete' || writtenIn(lab, lab.view) === undefined)
        throw new LabError('input/invalid', `${name} is only partly deployed.`, { fix: `\`quorate finish ${name}\`` });
      const other = await this.turns.open.of(name, () => Promise.resolve(lab.found));
      if (other?.runs === true) throw busyError(name, other);
      let pushedAt = 0;
      const onTick = () => {
        if (Date.now() - pushedAt < times.push) return;
        pushedAt = Date.now();
        this.#push(entry, session.view());
      };
      const isChanging = () => this.runs.isChanging(name, deps.engine);
      const session: Session = new Session({ deps, lab: name, turns: this.turns, most: this.most, isChanging, onTick });
      entry.running = { session, ended: this.#run(entry, session, name) };
      onTick();
    });
  }

  /** Returns when its rows are removed, or the view says why they are not. */
  stop(name: string): Promise<void> {
    const entry = this.#entry(name);
    return this.#inTurn(entry, async () => {
      if (entry.running === null) return;
      const { session, ended } = entry.running;
      session.stop();
      this.#push(entry, session.view());
      await ended;
    });
  }

  /** Rows that are left in a lab are removed while it is watched. @returns a function that ends this */
  watch(name: string, listener: Listener): () => void {
    const entry = this.#entry(name);
    entry.listeners.add(listener);
    listener(entry.view);
    this.#tidyAfter(0, name, entry);
    return () => entry.listeners.delete(listener);
  }

  /** Forgets the counts of an earlier lab with this name. */
  discard(name: string): void {
    const entry = this.#labs.get(name);
    if (entry?.running === null) this.#push(entry, null);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { stopTidying } of this.#labs.values()) stopTidying();
    for (const stop of this.#lateStops) stop();
    await Promise.all([...this.#labs.keys()].map((name) => this.stop(name)));
  }

  async #run(entry: Entry, session: Session, lab: string): Promise<void> {
    const keep = (view: WritingView) => this.results.keepWriting(writingFigures(lab, view, Date.now()));
    let kept = Promise.resolve();
    const keepSoFar = () => {
      kept = kept.then(() => keep(session.view())).catch((error: unknown) => this.results.notStored(error));
    };
    // Also at once, so that a run which is killed early has a result.
    keepSoFar();
    const timer = setInterval(keepSoFar, times.keep);
    await session.run();
    clearInterval(timer);
    await kept;
    let view = session.view();
    await keep(view).catch((error: unknown) => {
      view = { ...view, problem: view.problem ?? `The result was not stored: ${toWireError(error).message}` };
    });
    entry.running = null;
    this.#push(entry, view);
    this.#tidyAfter(times.tidy, lab, entry);
    if (view.failed > 0 && session.id !== null) this.#removeLate(lab, entry, session.id, Date.now() + times.late);
  }

  /** A write that got no answer can wait in a connection between two servers, and be committed after the removal. */
  #removeLate(name: string, entry: Entry, id: string, until: number): void {
    if (this.#isClosed || Date.now() > until) return;
    const remove = async () => {
      const deps = await this.runs.depsOf(name);
      // A session that has taken over the id removes them itself.
      if (entry.running !== null || (await this.runs.isChanging(name, deps.engine))) return;
      await removeRows(deps, await readTrialLab(deps, name), id);
    };
    // What fails is tried again, and the next trial removes what is left then.
    const again = () => this.#removeLate(name, entry, id, until);
    const stop = nodeTimers.after(times.tidy, () => {
      this.#lateStops.delete(stop);
      this.#inTurn(entry, remove).then(again, again);
    });
    this.#lateStops.add(stop);
  }

  #tidyAfter(ms: number, name: string, entry: Entry): void {
    entry.stopTidying();
    if (this.#isClosed) return;
    entry.stopTidying = nodeTimers.after(ms, () => {
      const again = () => entry.listeners.size > 0 && this.#tidyAfter(times.tidy, name, entry);
      // The record stays after a failure, for the next attempt and for `finish`, which reports it.
      this.#inTurn(entry, () => this.#tidy(name, entry)).then((isClean) => isClean || again(), again);
    });
  }

  /** @returns false if rows are still left */
  async #tidy(name: string, entry: Entry): Promise<boolean> {
    if (entry.running !== null || !(await this.turns.open.has(name))) return true;
    const deps = await this.runs.depsOf(name);
    if (!(await hasLeftRows(deps, this.turns.open, name))) return true;
    if (await this.runs.isChanging(name, deps.engine)) return false;
    const problem = await removeLeftRows(deps, this.turns.open, name);
    if (entry.view !== null) this.#push(entry, { ...entry.view, problem });
    return problem === null;
  }

  #inTurn<T>(entry: Entry, work: () => Promise<T>): Promise<T> {
    const done = entry.last.then(work, work);
    entry.last = done;
    return done;
  }

  #push(entry: Entry, view: WritingView | null): void {
    entry.view = view;
    for (const listener of [...entry.listeners]) listener(view);
  }

  #entry(name: string): Entry {
    const fresh = { view: null, running: null, last: Promise.resolve(), stopTidying: () => undefined };
    const entry = this.#labs.get(name) ?? { ...fresh, listeners: new Set() };
    this.#labs.set(name, entry);
    return entry;
  }
}
