import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { WritingState, WritingView, WritingWait } from '../../../../shared/model/writing.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { Changes, toTheEnd, whyNot } from '../changes.ts';
import { openClients } from '../clients/clients.ts';
import { newRecord } from '../open-trials.ts';
import { passOnViews, readTrialLab, writtenIn, type TrialLab } from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { Ledger } from './ledger.ts';
import { runUnseen } from './left-rows.ts';
import type { Turns } from './turns.ts';
import { Writers } from './writers.ts';

/** In ms. `tick`: between two looks at the lab. `settle`: for the last writes, and again for their check. */
const times = { tick: 250, settle: 4000 } as const;

/** The runs for which the trial ends. A new one begins afterwards, and goes on counting. */
const endsFor: Readonly<Record<string, WritingWait>> = {
  drill: 'trial',
  experiment: 'trial',
  prove: 'trial',
  'restore-snapshot': 'snapshot',
  'load-data': 'change',
  destroy: 'change',
};

export interface SessionParts {
  readonly deps: RunsDeps;
  readonly lab: string;
  readonly turns: Turns;
  /** Whether a run of any process has the lab. */
  readonly isChanging: () => Promise<boolean>;
  /** The most writes that it watches. */
  readonly most: number;
  /** Is called several times a second. */
  readonly onTick: () => void;
}

/** Keep writing in one lab, from the switch to its end. */
export class Session {
  readonly #startedAt = Date.now();
  readonly #ledger: Ledger;
  readonly #changes = new Changes(times.tick);
  #writers: Writers | null = null;
  #id: string | null = null;
  #waitsFor: WritingWait | null = null;
  /** A run has the lab. Removing rows could disturb its comparison of copies. */
  #isBesideRun = false;
  #isStopped = false;
  #checking: Promise<void> = Promise.resolve();
  /** The counts of risk when the rows were last given up. */
  #lastRisks: Pick<WritingView, 'atRisk' | 'risks'> = { atRisk: null, risks: [] };
  #end: { readonly at: number; readonly problem: string | null } | null = null;

  constructor(private readonly parts: SessionParts) {
    this.#ledger = new Ledger(parts.most);
  }

  /** It is in each of its rows. Null until it has begun to write. */
  get id(): string | null {
    return this.#id;
  }

  view(): WritingView {
    const { total, pauses, unchecked, spans, risks, watched } = this.#ledger;
    const isAllChecked = watched.length === 0 && total.acknowledged > unchecked;
    const known = this.#writers?.known ?? { lost: false, atRisk: false };
    const atRisk = risks.reduce((sum, { count }) => sum + count, 0);
    const state = this.#state();
    // While it waits, nothing is written, and the last check holds.
    const wasChecked = state === 'waiting' && watched.length > 0 && watched.every(({ isListed }) => isListed);
    return {
      state,
      waitsFor: state === 'waiting' ? this.#waitsFor : null,
      startedAt: this.#startedAt,
      endedAt: this.#end?.at ?? null,
      ...total,
      lost: total.lost > 0 || known.lost || isAllChecked || wasChecked ? total.lost : null,
      ...(state === 'ended' ? this.#lastRisks : { atRisk: known.atRisk || atRisk > 0 ? atRisk : null, risks }),
      unchecked,
      clients: this.#writers?.clients(known) ?? [],
      pause: pauses.last,
      longestPause: pauses.longest,
      spans,
      problem: this.#end?.problem ?? null,
    };
  }

  /** Returns when it has ended. A failure is in the view. */
  async run(): Promise<void> {
    const { deps, lab, isChanging } = this.parts;
    let problem: string | null = null;
    try {
      while (!this.#isStopped) {
        if (!(await isChanging())) problem = await this.#trial(await readTrialLab(deps, lab));
        else {
          this.#waitsFor ??= 'change';
          await this.#tick();
        }
      }
    } catch (error) {
      const { code, message } = toWireError(error);
      problem = code === 'input/unknown' ? `${lab} was destroyed.` : message;
    }
    this.#end = { at: Date.now(), problem };
  }

  stop(): void {
    this.#isStopped = true;
    this.#changes.notify();
  }

  #state(): WritingState {
    const { acknowledged, failed } = this.#ledger.total;
    if (this.#end !== null) return 'ended';
    if (this.#isStopped) return 'stopping';
    if (this.#waitsFor !== null) return 'waiting';
    return acknowledged + failed === 0 && this.#ledger.pauses.last === null ? 'starting' : 'writing';
  }

  /** @returns why rows are left, or null */
  async #trial(lab: TrialLab): Promise<string | null> {
    const { deps, turns, isChanging, lab: name } = this.parts;
    const record = newRecord('writing', lab.found);
    // With the id of rows that were left, it removes them as it goes.
    const left = await turns.open.of(name, () => Promise.resolve(lab.found));
    this.#id ??= left?.runs === false ? left.record.id : record.id;
    const trial = new Trial(deps, lab, { ...record, id: this.#id }, turns.open);
    let next: string | null = null;
    return runUnseen(trial, {
      schedule: async () => {
        await turns.answer(name);
        // A run that began before the record was stored has not announced itself.
        if (!(await isChanging())) next = await this.#write(trial);
      },
      hasRows: () => next !== 'destroy' && next !== 'restore-snapshot',
    });
  }

  /** Writes until the trial has to end. @returns the kind of the run that needs that, or null */
  async #write(trial: Trial): Promise<string | null> {
    const { deps, lab, name, record } = trial;
    const seen: { view: LabView | null } = { view: lab.view };
    const stopViews = passOnViews(
      deps,
      name,
      (view) => (seen.view = view),
      () => (seen.view = null),
    );
    const clientsFor = async (view: LabView) => {
      const found = await deps.labs.find(name);
      return openClients(deps.engine, { ...lab, found, view }, { id: record.id, nodes: [] });
    };
    const writers = (this.#writers = new Writers(this.#ledger, clientsFor, lab.canary.linkWeight));
    const isOwn = ({ id }: { readonly id: string }) => record.containers?.includes(id) === true;
    const checks = { next: 0, failures: [] as unknown[] };
    [this.#waitsFor, this.#isBesideRun] = [null, false];
    try {
      for (; !this.#isStopped && seen.view?.nodes.some(isOwn) === true; await this.#tick()) {
        if (checks.failures.length > 0) throw checks.failures[0];
        const run = await this.#yieldToRuns(writers);
        if (run !== null) return run;
        const { view } = seen;
        const database = view === null ? undefined : writtenIn(lab, view);
        // Clients stay where they are while a snapshot has paused the nodes, or the engine does not respond.
        if (view === null || database === undefined || view.saving !== undefined) writers.want(false);
        else await whyNot(writers.follow(view, database, this.#waitsFor === null));
        if (Date.now() < checks.next || (this.#waitsFor ?? 'copies') !== 'copies') continue;
        checks.next = Infinity;
        this.#checking = writers.check(!this.#isBesideRun).then(
          () => void (checks.next = Date.now() + writers.checkPause),
          (error: unknown) => void (error instanceof LabError ? (checks.next = 0) : checks.failures.push(error)),
        );
      }
      if (this.#isStopped) await this.#settle(writers);
      return null;
    } finally {
      stopViews();
      const { atRisk, risks } = this.view();
      this.#lastRisks = { atRisk, risks };
      const closed = writers.close();
      this.#ledger.close();
      this.#writers = null;
      if (!this.#isStopped) this.#ledger.pauses.interrupt();
      await closed;
    }
  }

  /**
   * Makes room for a run that has announced itself, and goes on after its end.
   * @returns its kind if the trial has to end for it
   */
  async #yieldToRuns(writers: Writers): Promise<string | null> {
    const { turns, lab, isChanging } = this.parts;
    const kind = await turns.announced(lab);
    if (kind === null) {
      this.#isBesideRun &&= await isChanging();
      if (!this.#isBesideRun || this.#waitsFor === 'copies') this.#waitsFor = this.#ledger.isFull ? 'copies' : null;
      return null;
    }
    // A copy that goes on taking writes can never be compared with another primary.
    this.#waitsFor = endsFor[kind] ?? (kind === 'take-snapshot' ? 'snapshot' : writers.isSplit ? 'change' : null);
    this.#isBesideRun = true;
    if (this.#waitsFor !== null) await this.#settle(writers);
    if (kind in endsFor) return kind;
    if (this.#waitsFor !== null) this.#ledger.pauses.interrupt();
    if (kind === 'take-snapshot') await this.#within(writers.clear());
    await turns.answer(lab);
    return null;
  }

  /** Stops the writes, and checks the last ones. */
  async #settle(writers: Writers): Promise<void> {
    writers.want(false);
    this.parts.onTick();
    await this.#changes.within(toTheEnd, times.settle, () => !writers.areWaiting);
    writers.want(false);
    await this.#within((this.#checking = this.#checking.then(() => writers.check(false))));
  }

  /** Waits for work, but not for long. @throws what it throws in that time */
  async #within(work: Promise<void>): Promise<void> {
    let hasEnded = false;
    const end = () => {
      hasEnded = true;
      this.#changes.notify();
    };
    work.then(end, end);
    if (await this.#changes.within(toTheEnd, times.settle, () => hasEnded)) await work;
  }

  async #tick(): Promise<void> {
    this.parts.onTick();
    await this.#changes.within(toTheEnd, times.tick, () => this.#isStopped);
  }
}
