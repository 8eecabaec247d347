import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { PolledSource } from '../../observers/polled-source.ts';
import type { Answer, StatusFailure } from './ask-status.ts';
import type { Status } from './status-line.ts';

/** Milliseconds between two questions. */
const paces = { quick: 200, usual: 1000, calm: 2000 } as const;

/**
 * Milliseconds after a change. `open`: the pace stays quick for so long if the server neither leads nor follows yet.
 */
const afterChange = { quick: 3000, open: 20_000, calm: 15_000 } as const;

export interface StatusOptions {
  readonly now: () => Millis;
  /** @throws LabError if the node cannot be asked */
  readonly ask: () => Promise<Answer>;
  readonly onClose: () => void;
  /** From 0 to below 1: when in each round of a calm lab this node is asked. */
  readonly turn: () => number;
  /**
   * Called after each question. `roles`: what the others report has probably changed, too. `details`: only the rest is
   * new.
   */
  readonly onAnswer: (news: 'roles' | 'details' | null) => void;
}

const isWorking = (status: Status | null): boolean =>
  status?.role === 'leader' || (status?.role === 'follower' && status.connected !== false);

/** The status script of one database in one node. */
export class StatusSource extends PolledSource {
  /** The last valid one. It is only the current one while the source `answers`. */
  status: Status | null = null;
  /** Set while the script fails. */
  failure: StatusFailure | null = null;
  isMarked: boolean | null = null;
  /** It has led or followed. */
  hasWorked = false;
  /** When it last did, without any problem. */
  fineAt: Millis | null = null;
  #roles: string | null = null;
  #changedAt: Millis;
  #isHurried = false;
  #wasAskedAgain = false;
  #took = 0;

  constructor(private readonly options: StatusOptions) {
    super(options.now);
    this.#changedAt = options.now();
    void this.poll();
  }

  /** On a busy machine, the next answer can be in time. */
  override get settled(): boolean {
    return !this.asking && !(this.failure?.isLate === true && this.mayBeSlow);
  }

  get isBusy(): boolean {
    return this.underWay;
  }

  /** Asks at once, and more often for a while, because something has happened elsewhere. */
  wake(): void {
    this.#hurry();
    void this.poll();
  }

  /**
   * A single look at a lab may need a second answer, and should not wait for the next round. Only the first call asks.
   */
  askOnceMore(): void {
    if (this.#wasAskedAgain) return;
    this.#wasAskedAgain = true;
    void this.poll();
  }

  override close(): void {
    super.close();
    this.options.onClose();
  }

  protected async ask(): Promise<void> {
    const { now, ask } = this.options;
    const startedAt = now();
    try {
      const answer = await ask();
      // A script that was ended or frozen with its node has not failed.
      if (!this.open) return;
      this.isMarked = answer.isMarked ?? this.isMarked;
      this.failure = 'failure' in answer ? answer.failure : null;
      if ('status' in answer) {
        this.status = answer.status;
        this.hasWorked ||= isWorking(answer.status);
        const { warning, outage } = answer.status;
        if (isWorking(answer.status) && (warning ?? outage) === undefined) this.fineAt = startedAt;
        this.heard();
      } else this.silent();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.failure = null;
      this.silent();
    } finally {
      this.#took = now() - startedAt;
    }
  }

  protected asked(): void {
    const { answers, status, isMarked } = this;
    const roles = JSON.stringify([answers, isMarked, status?.role, status?.leader, status?.connected, status?.members]);
    const haveChanged = this.#roles !== null && this.#roles !== roles;
    this.#roles = roles;
    if (haveChanged) this.#hurry();
    const isNews = this.isNews(roles, status, this.failure);
    this.options.onAnswer(haveChanged ? 'roles' : isNews ? 'details' : null);
  }

  protected pause(): number {
    const { now, turn } = this.options;
    const since = now() - this.#changedAt;
    const isOpen = !this.answers || !isWorking(this.status);
    const isQuick = (this.#isHurried && since < afterChange.quick) || (isOpen && since < afterChange.open);
    // On a busy machine, quick questions would slow down what they ask about.
    if (isQuick) return Math.min(paces.usual, Math.max(paces.quick, 4 * this.#took));
    if (isOpen || (this.#isHurried && since < afterChange.calm)) return paces.usual;
    // The nodes take turns, and the first that reports a new leader wakes the others.
    return Math.max(paces.usual, paces.calm - ((now() + Math.round(turn() * paces.calm)) % paces.calm));
  }

  #hurry(): void {
    this.#isHurried = true;
    this.#changedAt = this.options.now();
  }
}
