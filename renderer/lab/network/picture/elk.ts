import type { ElkNode } from 'elkjs/lib/elk-api.js';
import workerUrl from 'elkjs/lib/elk-worker.min.js?url';
import { networkWords } from '../words.ts';

const words = networkWords.view;

/**
 * The delay before each attempt to load the worker. Retries are needed because a browser cancels its requests when the
 * host's network interfaces change, as they do while a lab's networks are created.
 */
const loadRetryDelaysMs = [0, 50, 100, 200, 400, 800, 1600, 3200];
/** The timeout for one response of the worker. */
const responseTimeoutMs = 120_000;

/**
 * Runs the Eclipse Layout Kernel (ELK), which lays out the Network view, in a worker that is loaded for the first
 * layout. The worker's file is shipped unchanged and separately, because it has a different licence. The messages
 * follow `elk-api.js` in elkjs 0.13.0.
 */
export class ElkWorker {
  #worker: Worker | null = null;
  #lastQueuedLayout: Promise<unknown> = Promise.resolve();
  readonly #closeController = new AbortController();

  /** Lays out a graph. Calls run one after the other. @throws Error with a message for the user */
  layout(graph: ElkNode): Promise<ElkNode> {
    const result = this.#lastQueuedLayout.then(async () => {
      this.#worker ??= await this.#start();
      return this.#request<ElkNode>(this.#worker, { cmd: 'layout', graph });
    });
    // The caller receives the error through `result`, and the queue continues.
    this.#lastQueuedLayout = result.catch(() => undefined);
    return result;
  }

  close(): void {
    this.#closeController.abort();
    this.#worker?.terminate();
  }

  /** Loads the worker and registers the layout algorithm, with retries. */
  async #start(): Promise<Worker> {
    let lastError: unknown;
    for (const delayMs of loadRetryDelaysMs) {
      await new Promise((resolve) => setTimeout(resolve, delayMs));
      this.#closeController.signal.throwIfAborted();
      const worker = new Worker(workerUrl);
      try {
        await this.#request(worker, { cmd: 'register', algorithms: ['layered'] });
        return worker;
      } catch (error) {
        lastError = error;
      }
    }
    throw new Error(words.layoutNotLoaded, { cause: lastError });
  }

  /**
   * Sends a message to the worker and waits for its response. After a failure the worker is terminated, because it may
   * still be computing.
   */
  async #request<T>(worker: Worker, message: object): Promise<T> {
    // Aborted at the timeout, which rejects the request. Also aborted after the response, which only releases the
    // listener.
    const requestController = new AbortController();
    const timer = setTimeout(() => requestController.abort(), responseTimeoutMs);
    const signal = AbortSignal.any([requestController.signal, this.#closeController.signal]);
    try {
      return await new Promise<T>((resolve, reject) => {
        signal.throwIfAborted();
        signal.addEventListener('abort', () => reject(new Error(words.layoutTimedOut(responseTimeoutMs / 1000))));
        worker.onerror = ({ message: reason }) => reject(new Error(reason));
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
      requestController.abort();
    }
  }
}
