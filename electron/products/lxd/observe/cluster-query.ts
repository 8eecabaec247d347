import { LabError } from '../../../../shared/errors.ts';
import type { Millis, Observed } from '../../../../shared/model/lab.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';

/** Milliseconds without an event, a change or a failure, after which a cluster is calm. */
const calmAfter = 15_000;

/** Milliseconds: between two questions, the same in a calm cluster, for a response, and after a failure until another node is asked. */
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

/** A question that any member can answer for the whole cluster. It is repeated, because LXD sends no events about the leader or offline members. */
export class ClusterQuery<N, T> {
  #value: T | null = null;
  #observedAt: Millis | null = null;
  #answers = false;
  #hasTried = false;
  #isAsking = false;
  #askAgain = false;
  #failed: N | null = null;
  #error: string | null = null;
  /** The last question got no response. */
  #hasMissed = false;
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
    return this.#failed === null || this.#error === null ? null : { node: this.#failed, text: this.#error };
  }

  get observed(): Observed {
    return { source: this.options.source, observedAt: this.#observedAt, answers: this.#answers };
  }

  /** True once a node was asked and has responded or failed to, and also if there is no node to ask. */
  get settled(): boolean {
    return this.#hasTried || this.options.nodes().length === 0;
  }

  /** Asks now. If a response is still pending, it may be older than the reason for this call, so it asks once more afterwards. */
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
    const { pace, now, nodes, ask } = this.options;
    const all = nodes();
    const node = all.find((one) => one !== this.#failed) ?? all[0];
    if (node === undefined) {
      this.#end(false);
      return;
    }
    this.#isAsking = true;
    this.#askAgain = false;
    let next = pace.every;
    try {
      const value = await ask(node, pace.answer);
      const hasChanged = JSON.stringify(value) !== JSON.stringify(this.#value);
      if (hasChanged || this.#hasMissed) this.#newsAt = now();
      if (now() - this.#newsAt >= calmAfter) next = pace.calm;
      this.#value = value;
      this.#observedAt = now();
      this.#failed = null;
      this.#hasMissed = false;
      this.#end(true, hasChanged);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#failed = node;
      this.#error = error.message;
      next = pace.retry;
      // If a better node was found in the meantime, the first failure means nothing.
      if (!this.#askAgain || this.#hasMissed) this.#end(false);
      this.#hasMissed = true;
    } finally {
      this.#isAsking = false;
    }
    if (this.#closed) return;
    if (this.#askAgain) void this.#ask();
    else this.#stopTimer = nodeTimers.after(next, () => void this.#ask());
  }

  #end(answers: boolean, hasChanged = false): void {
    const isNew = answers !== this.#answers || !this.#hasTried;
    this.#answers = answers;
    this.#hasTried ||= this.options.nodes().length > 0;
    if ((hasChanged || isNew) && !this.#closed) this.options.onChange();
  }
}
