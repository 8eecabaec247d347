import { LabError } from '../../../../shared/errors.ts';
import type { Millis, Observed } from '../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';

/** Milliseconds without an event, a change or a failure, after which a cluster is calm. */
const calmAfter = 15_000;

/**
 * Milliseconds: between two questions, the same in a calm cluster, for a response, and after a failure until another
 * node is asked.
 */
export interface Pace {
  readonly every: number;
  readonly calm: number;
  readonly answer: number;
  readonly retry: number;
}

export interface ClusterQueryOptions<N, T> {
  /** Shown as the source, e.g. `GET /1.0/cluster/members`. */
  readonly source: string;
  readonly pace: Pace;
  readonly now: () => Millis;
  /** Nodes that can be asked, the best one first. */
  readonly nodes: () => readonly N[];
  /** @throws LabError if the node does not respond */
  readonly ask: (node: N, timeout: number) => Promise<T>;
  readonly onChange: () => void;
}

/**
 * A question that any member can answer for the whole cluster. It is repeated, because LXD sends no events about the
 * leader or offline members.
 */
export class ClusterQuery<N, T> {
  #value: T | null = null;
  #observedAt: Millis | null = null;
  #answers = false;
  #hasTried = false;
  #isAsking = false;
  #askAgain = false;
  /** The nodes that have failed since the last response, in that order. */
  #failed: readonly N[] = [];
  #responded: N | null = null;
  #error: string | null = null;
  #newsAt: Millis = 0;
  #stopTimer: () => void = () => {};
  #closed = false;

  constructor(private readonly options: ClusterQueryOptions<N, T>) {}

  /** The last response; null before the first. */
  get value(): T | null {
    return this.#value;
  }

  /** The node whose question failed last, and its error; null after a response. */
  get failure(): { readonly node: N; readonly text: string } | null {
    const node = this.#failed.at(-1);
    return node === undefined || this.#error === null ? null : { node, text: this.#error };
  }

  get observed(): Observed {
    return { source: this.options.source, observedAt: this.#observedAt, answers: this.#answers };
  }

  /** True once a node was asked and has responded or failed to, and also if there is no node to ask. */
  get settled(): boolean {
    return this.#hasTried || this.options.nodes().length === 0;
  }

  /**
   * Asks now. If a response is still pending, it may be older than the reason for this call, so it asks once more
   * afterwards.
   */
  now(): void {
    this.#newsAt = this.options.now();
    if (this.#isAsking) this.#askAgain = true;
    else void this.#ask();
  }

  close(): void {
    this.#closed = true;
    this.#stopTimer();
  }

  async #ask(): Promise<void> {
    if (this.#closed || this.#isAsking) return;
    this.#stopTimer();
    const { pace, now, ask } = this.options;
    const node = this.#nextNode();
    if (node === undefined) {
      this.#end(false);
      return;
    }
    this.#isAsking = true;
    this.#askAgain = false;
    const hasMissed = this.#failed.length > 0;
    let next = pace.every;
    try {
      const value = await ask(node, pace.answer);
      const hasChanged = JSON.stringify(value) !== JSON.stringify(this.#value);
      if (hasChanged || hasMissed) this.#newsAt = now();
      if (now() - this.#newsAt >= calmAfter) next = pace.calm;
      this.#value = value;
      this.#observedAt = now();
      this.#failed = [];
      this.#responded = node;
      this.#end(true, hasChanged);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#failed = [...this.#failed.filter((one) => one !== node), node];
      this.#error = error.message;
      next = pace.retry;
      // If a better node was found in the meantime, the first failure means nothing.
      if (!this.#askAgain || hasMissed) this.#end(false);
    } finally {
      this.#isAsking = false;
    }
    if (this.#closed) return;
    if (this.#askAgain) void this.#ask();
    else this.#stopTimer = nodeTimers.after(next, () => void this.#ask());
  }

  /**
   * The best node. After a failure the one that responded last, and then all in turn: two members can hang while a
   * third works.
   */
  #nextNode(): N | undefined {
    const all = this.options.nodes();
    if (this.#failed.length === 0) return all[0];
    const others = all.filter((one) => !this.#failed.includes(one));
    return others.find((one) => one === this.#responded) ?? others[0] ?? this.#failed.find((one) => all.includes(one));
  }

  #end(answers: boolean, hasChanged = false): void {
    const isNew = answers !== this.#answers || !this.#hasTried;
    this.#answers = answers;
    this.#hasTried ||= this.options.nodes().length > 0;
    if ((hasChanged || isNew) && !this.#closed) this.options.onChange();
  }
}
