import type { ElkNode } from 'elkjs/lib/elk-api.js';
import workerUrl from 'elkjs/lib/elk-worker.min.js?url';
import { networkWords } from '../words.ts';

const words = networkWords.view;

/**
 * Milliseconds before each attempt to load the worker. Browsers cancel requests while the networks of a lab appear (see
 * lib/styles.ts).
 */
const pauses = [0, 50, 100, 200, 400, 800, 1600, 3200];
/** Milliseconds for one response. */
const limit = 120_000;

/**
 * The Eclipse Layout Kernel in a worker, which is loaded for the first layout. Its file is shipped unchanged and on its
 * own, because it has another licence. The messages are those of `elk-api.js` in elkjs 0.13.0.
 */
export class Elk {
  #worker: Worker | null = null;
  #last: Promise<unknown> = Promise.resolve();
  readonly #closed = new AbortController();

  /** Calls run one after the other. @throws Error with a sentence for the user */
  layout(graph: ElkNode): Promise<ElkNode> {
    const result = this.#last.then(async () => {
      this.#worker ??= await this.#start();
      return this.#ask<ElkNode>(this.#worker, { cmd: 'layout', graph });
    });
    // The caller gets the error.
    this.#last = result.catch(() => undefined);
    return result;
  }

  close(): void {
    this.#closed.abort();
    this.#worker?.terminate();
  }

  async #start(): Promise<Worker> {
    let cause: unknown;
    for (const pause of pauses) {
      await new Promise((resolve) => setTimeout(resolve, pause));
      this.#closed.signal.throwIfAborted();
      const worker = new Worker(workerUrl);
      try {
        await this.#ask(worker, { cmd: 'register', algorithms: ['layered'] });
        return worker;
      } catch (error) {
        cause = error;
      }
    }
    throw new Error(words.notLoaded, { cause });
  }

  /** After a failure the worker is ended, since it may still be computing. */
  async #ask<T>(worker: Worker, message: object): Promise<T> {
    const done = new AbortController();
    const timer = setTimeout(() => done.abort(), limit);
    const signal = AbortSignal.any([done.signal, this.#closed.signal]);
    try {
      return await new Promise<T>((resolve, reject) => {
        signal.throwIfAborted();
        signal.addEventListener('abort', () => reject(new Error(words.tooSlow(limit / 1000))));
        worker.onerror = ({ message: why }) => reject(new Error(why));
        worker.onmessage = ({ data: { data, error } }: MessageEvent<{ data: T; error?: Error }>) =>
          error === undefined ? resolve(data) : reject(new Error(error.message));
        worker.postMessage({ id: 0, ...message });
      });
    } catch (error) {
      worker.terminate();
      this.#worker = null;
      throw error;
    } finally {
      clearTimeout(timer);
      done.abort();
    }
  }
}
