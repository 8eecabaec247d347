import { LabError } from '../../../../../shared/errors.ts';
import { askSocket } from '../../../../engines/nodes/ask-socket.ts';
import type { NodeSocket } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { readOpinion, readReasons, type Opinion, type Reasons } from './opinion.ts';

/** Milliseconds. Each question costs a node 45 ms of processor time, half of it for Corosync's tools. */
const pace = {
  /** A node that reports changes, but sent nothing for this long, is asked. */
  quiet: 5000,
  /** Between two questions to a node that reports changes. */
  watched: 15_000,
  /** Between two questions to a node that does not report changes, or does not respond. */
  unwatched: 1000,
  /** Time limit for an answer. Each of the three tools that the node runs for it has 3 s. */
  answer: 10_000,
  /** Time limit for the reasons. */
  why: 4000,
  /** How long an answer waits for its reasons before it is shown without them. */
  reasons: 500,
};
/**
 * Milliseconds that a plan waits for an answer that is late or incomplete. After that, it is made without the answer.
 */
const lateLimit = 15_000;
/**
 * Milliseconds from one question to the next after a change: twice as long as the last question took, but within these
 * limits.
 */
const gap = { times: 2, least: 250, most: 750 };

export interface NodeSourceOptions extends SourceOptions {
  /**
   * The node reports a different membership. The others should then be asked too, because a node that hangs reports
   * nothing.
   */
  readonly onMembers: () => void;
  /** See `ObservedLab.confirmed`. */
  readonly onConfirm: () => void;
}

/** Socket of `cluster-state` in the node image. */
const socket = '/run/cluster-state.sock';

/**
 * One node's view of its cluster. `crm_mon` does not report changes, so `cluster-watch` in the node does: it sends a
 * line when something may have changed. The node is then asked, and also from time to time. The node with the best
 * report is also asked why resources run where they do, after each change.
 */
export class NodeSource extends PolledSource {
  #opinion: Opinion | null = null;
  #reasons: Reasons | null = null;
  /** The last answer, without its times. */
  #answer = '';
  /** The answer that the reasons belong to. */
  #explained = '';
  /** The answer for which the reasons did not arrive in time. */
  #unexplained = '';
  #explains = false;
  /** Something may have changed since the last question. */
  #again = false;
  #askedAt = Number.NEGATIVE_INFINITY;
  #took = 0;
  #watch: NodeSocket | null = null;
  #watches = false;
  /** When `cluster-watch` last sent a line. */
  #watchedAt = Number.NEGATIVE_INFINITY;
  /** Since when there was no complete answer. Null if the last one was complete. */
  #lateSince: number | null = null;
  /** The node has an older image without `cluster-watch`. */
  #cannotWatch = false;

  constructor(private readonly options: NodeSourceOptions) {
    super(options.now);
    void this.poll();
  }

  get node(): string {
    return this.options.node;
  }

  /** From the last answer. It is kept while the node does not respond. */
  get opinion(): Opinion | null {
    return this.#opinion;
  }

  /** The reasons for the current opinion. Null while they are not known. */
  get reasons(): Reasons | null {
    return this.#explained === this.#answer ? this.#reasons : null;
  }

  /** The reasons were requested and may still arrive. Plans wait for them. */
  get explaining(): boolean {
    return this.answers && this.#explains && this.#opinion?.pacemaker != null && !this.#isExplained();
  }

  /**
   * The node did not respond completely, but may still do so. It is asked repeatedly, and plans wait up to a time
   * limit.
   */
  get late(): boolean {
    return this.open && this.#lateSince !== null && performance.now() - this.#lateSince < lateLimit;
  }

  override get settled(): boolean {
    return !this.asking && !this.explaining && !this.late;
  }

  /** Whether to ask for the reasons after each change. */
  explain(wanted: boolean): void {
    this.#explains = wanted;
    if (wanted && this.#opinion?.pacemaker != null && this.#explained !== this.#answer) this.news();
  }

  /** Something may have changed. Asks as soon as this does not put too much load on the node. */
  news(): void {
    this.#again = true;
    this.pollLater();
  }

  override close(): void {
    super.close();
    this.#watch?.close();
  }

  protected async ask(): Promise<void> {
    this.#again = false;
    this.#askedAt = performance.now();
    if (this.#watch === null && !this.#cannotWatch) this.#openWatch();
    try {
      const report = await this.#question('state', pace.answer);
      const answer = withoutTimes(report);
      const opinion = answer === this.#answer ? this.#opinion : readOpinion(report);
      const explains = this.#explains || this.#opinion === null;
      if (explains && opinion?.pacemaker != null && this.#explained !== answer) {
        // They are shown together, unless crm_simulate takes long.
        const stop = nodeTimers.after(pace.reasons, () => {
          this.#take(answer, opinion);
          this.heard();
          if (this.open) this.options.onChange();
        });
        await this.#readReasons(answer).finally(stop);
      }
      this.#take(answer, opinion);
      this.heard();
      this.#noteLate(opinion !== null && opinion.silent.length > 0);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#cannotWatch = false;
      this.silent();
      this.#noteLate(true);
    } finally {
      this.#took = performance.now() - this.#askedAt;
    }
  }

  protected asked(): void {
    this.options.onChange();
  }

  protected pause(): number {
    return Math.max(0, (this.#again ? this.#due() : this.#usual()) - performance.now());
  }

  /** When it is asked again if nothing changes. */
  #usual(): number {
    if (!this.answers || !this.#watches || this.#lateSince !== null) return this.#askedAt + pace.unwatched;
    return Math.min(this.#askedAt + pace.watched, Math.max(this.#askedAt, this.#watchedAt) + pace.quiet);
  }

  /** When it may be asked again after a change. */
  #due(): number {
    return this.#askedAt + Math.min(gap.most, Math.max(gap.least, gap.times * this.#took));
  }

  #noteLate(late: boolean): void {
    this.#lateSince = late ? (this.#lateSince ?? this.#askedAt) : null;
  }

  #take(answer: string, opinion: Opinion | null): void {
    if (answer === this.#answer || opinion === null) return;
    const before = this.#opinion;
    [this.#opinion, this.#answer] = [opinion, answer];
    if (before !== null && membersOf(before) !== membersOf(opinion)) this.options.onMembers();
  }

  /** The reasons for the last answer are known, or did not arrive in time. */
  #isExplained(): boolean {
    return this.#answer === this.#explained || this.#answer === this.#unexplained;
  }

  /** Asks for the reasons. They stay unknown if they do not arrive in time. */
  async #readReasons(answer: string): Promise<void> {
    try {
      this.#reasons = readReasons(await this.#question('why', pace.why));
      this.#explained = answer;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#unexplained = answer;
    }
  }

  #openWatch(): void {
    const watch = this.options.sockets.open(socket);
    this.#watch = watch;
    watch.onText((words) => {
      this.#watchedAt = performance.now();
      this.#watches = true;
      // Its first line counts as a change, because nothing reported what changed before.
      if (/changed|watching/.test(words)) this.news();
      else if (this.answers && !this.underWay) {
        this.heard();
        this.pollLater();
        this.options.onConfirm();
      }
    });
    watch.onClose(() => {
      if (this.#watch !== watch) return;
      this.#watch = null;
      this.#cannotWatch = !this.#watches;
      this.#watches = false;
    });
    watch.write('watch\n');
  }

  /** @throws LabError 'source/silent' */
  #question(line: 'state' | 'why', timeout: number): Promise<string> {
    const { sockets, node } = this.options;
    return askSocket(sockets, { node, socket, line, timeout });
  }
}

/** An answer without the times in it, which are different each time. */
function withoutTimes(report: string): string {
  return report.replace(/^Date:.*$|last_updated="[^"]*"|<last_update time="[^"]*"\/>/gm, '');
}

/** The membership, as this node sees it. */
function membersOf({ corosync, links, pacemaker }: Opinion): string {
  return JSON.stringify([corosync, links, pacemaker?.dc, pacemaker?.nodes]);
}
