import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { LabError } from '../../../shared/errors.ts';
import { keepEnd, type FileEnd } from '../../lib/file-end.ts';
import { lost, refusal } from './errors.ts';
import { PinnedAgent } from './pinned-agent.ts';
import type { Remote } from './remotes.ts';

/** One request to the REST API. */
export interface IncusCall {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** After `/1.0`, e.g. `/instances`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number>>;
  /** Sent as JSON. */
  readonly body?: object;
  /** Sent instead of JSON. */
  readonly upload?: { readonly content: Readable | Buffer; readonly headers: Readonly<Record<string, string>> };
  /** What the call does, for error messages, e.g. `start the node`. */
  readonly what: string;
  /** Milliseconds until the response is complete; for an operation, until it has ended. Default 30 000. */
  readonly timeout?: number;
  readonly signal?: AbortSignal;
}

/** `ResponseRaw` of Incus (shared/api/response.go). */
interface Answer {
  readonly type: 'sync' | 'async' | 'error';
  readonly metadata: unknown;
  readonly error?: string;
  readonly error_code?: number;
}

/** `Operation` of Incus (shared/api/operation.go). */
export interface Operation {
  readonly id: string;
  /** 103: it runs. 200: it has succeeded. */
  readonly status_code: number;
  readonly metadata: Readonly<Record<string, unknown>> | null;
  readonly err: string;
}

const defaultTimeout = 30_000;
/** Milliseconds in which a server responds that works. */
const pingTimeout = 2000;

/**
 * The REST API of an Incus cluster, limited to one project. Any member can answer, and forwards requests to the member
 * that they are about. If one does not respond, the next one is asked. Every request has a deadline and takes a signal,
 * and every failure is a LabError.
 */
export class IncusApi {
  readonly project: string;
  /** All time limits are multiplied by this. `readHealth` sets it from the project. */
  timeoutFactor = 1;
  readonly #agent: PinnedAgent;
  readonly #socketAgent: PinnedAgent;
  readonly #sockets = new Set<WebSocket>();
  /** Those that did not respond are the last. */
  #addresses: readonly string[];

  constructor(remote: Remote) {
    this.project = remote.project;
    this.#addresses = remote.addresses;
    this.#agent = new PinnedAgent(remote.fingerprint, remote, true);
    this.#socketAgent = new PinnedAgent(remote.fingerprint, remote, false);
  }

  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** Adds addresses to ask if no other one responds. */
  learn(addresses: readonly string[]): void {
    this.#addresses = [...new Set([...this.#addresses, ...addresses])];
  }

  /** The `metadata` of the response. */
  async json<T>(call: IncusCall): Promise<T> {
    return this.#ask(call, async (response) => (await readAnswer(response, call, this.project)).metadata as T);
  }

  /** Starts an operation, and waits until it has ended. */
  async operation(call: IncusCall): Promise<Operation> {
    const began = Date.now();
    const { timeout = defaultTimeout } = call;
    const started = await this.json<Operation | null>(call);
    // Some calls are operations only if they take long.
    if (started?.id === undefined) return { id: '', status_code: 200, metadata: null, err: '' };
    return this.wait(started.id, {
      ...call,
      timeout: Math.max(1000, timeout - (Date.now() - began) / this.timeoutFactor),
    });
  }

  /** Waits for the end of an operation. */
  async wait(
    id: string,
    { what, signal, timeout = defaultTimeout }: Omit<IncusCall, 'method' | 'path'>,
  ): Promise<Operation> {
    const ended = await this.json<Operation>({
      method: 'GET',
      path: `/operations/${id}/wait`,
      query: { timeout: Math.ceil((timeout * this.timeoutFactor) / 1000) },
      what,
      timeout: timeout + 5000,
      ...(signal === undefined ? {} : { signal }),
    });
    if (ended.status_code === 200) return ended;
    if (ended.status_code === 103) throw late(timeout * this.timeoutFactor, what);
    throw refusal(ended.status_code, ended.err, what, this.project);
  }

  /** The last `most` bytes of a file; null if the response is JSON, i.e. a folder. */
  file(call: IncusCall, most: number): Promise<FileEnd | null> {
    return this.#ask(call, async (response) => {
      if (response.statusCode !== 200) await readAnswer(response, call, this.project);
      const content = await keepEnd(response, most);
      return response.headers['x-incus-type'] === 'file' ? content : null;
    });
  }

  /** The names in a folder of an instance; null if the path is something else. */
  folder(call: IncusCall): Promise<readonly string[] | null> {
    return this.#ask(call, async (response) => {
      if (response.statusCode !== 200) await readAnswer(response, call, this.project);
      const content = await buffer(response);
      if (response.headers['x-incus-type'] !== 'directory') return null;
      return (JSON.parse(content.toString()) as { readonly metadata: readonly string[] | null }).metadata ?? [];
    });
  }

  /** Opens a websocket. @throws LabError 'engine/*' */
  socket(path: string, query: Readonly<Record<string, string>>, what: string): Promise<WebSocket> {
    return this.#anywhere('GET', undefined, async (address) => {
      const socket = new WebSocket(`wss://${address}/1.0${path}?${this.#query(query)}`, {
        agent: this.#socketAgent,
        handshakeTimeout: 10_000 * this.timeoutFactor,
        perMessageDeflate: false,
      });
      await new Promise<void>((resolve, reject) => {
        socket.once('open', resolve).once('error', reject);
        socket.once('unexpected-response', (_request, response: IncomingMessage) => {
          readAnswer(response, { what }, this.project).then(() => reject(new Error('no websocket')), reject);
        });
      });
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
      // A `close` follows each error.
      return socket.on('error', () => undefined);
    }).catch((error: unknown) => {
      throw lost(error, what);
    });
  }

  close(): void {
    this.#agent.destroy();
    this.#socketAgent.destroy();
    for (const socket of this.#sockets) socket.terminate();
  }

  #query(query: IncusCall['query'] = {}): string {
    const entries = Object.entries({ project: this.project, ...query });
    return new URLSearchParams(entries.map(([key, value]) => [key, String(value)])).toString();
  }

  async #ask<T>(call: IncusCall, read: (response: IncomingMessage) => Promise<T>): Promise<T> {
    const { signal, what } = call;
    try {
      return await this.#anywhere(call.method, signal, (address) => this.#send(address, call, read));
    } catch (error) {
      if (signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
      throw lost(error, what);
    }
  }

  /**
   * Tries one address after the other. Repeats a request only if it has not reached a server, or if that server is gone
   * and the request changes nothing.
   */
  async #anywhere<T>(
    method: IncusCall['method'],
    signal: AbortSignal | undefined,
    attempt: (address: string) => Promise<T>,
  ): Promise<T> {
    let last: unknown = new LabError('engine/unreachable', 'The Incus cluster has no address.');
    for (const address of this.#addresses) {
      if (signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
      try {
        return await attempt(address);
      } catch (error) {
        last = error;
        // This server may be fine and wait for another one, which is lost.
        const isDead = neverArrived(error) || (isLost(error) && !(await this.#responds(address)));
        if (!isDead) throw error;
        this.#addresses = [...this.#addresses.filter((other) => other !== address), address];
        if (method !== 'GET' && !neverArrived(error)) throw error;
      }
    }
    throw last;
  }

  async #responds(address: string): Promise<boolean> {
    const call = { method: 'GET', path: '', timeout: pingTimeout, what: 'reach a host' } as const;
    return this.#send(address, call, (response) => Promise.resolve(response.resume())).then(
      () => true,
      () => false,
    );
  }

  async #send<T>(address: string, call: IncusCall, read: (response: IncomingMessage) => Promise<T>): Promise<T> {
    const { signal, upload } = call;
    const timeout = (call.timeout ?? defaultTimeout) * this.timeoutFactor;
    const json = call.body === undefined ? null : Buffer.from(JSON.stringify(call.body));
    const sent = request(`https://${address}/1.0${call.path}?${this.#query(call.query)}`, {
      method: call.method,
      agent: this.#agent,
      headers: {
        ...(json === null ? {} : { 'content-type': 'application/json', 'content-length': json.length }),
        ...upload?.headers,
      },
    });
    // After `destroy(error)` the response can fail with another error, so the reason is kept here.
    let stopped: LabError | null = null;
    const stop = (error: LabError) => {
      stopped = error;
      sent.destroy(error);
    };
    const cancel = () => stop(new LabError('cancelled', 'Cancelled.'));
    const timer = setTimeout(() => stop(late(timeout, call.what)), timeout);
    signal?.addEventListener('abort', cancel, { once: true });
    try {
      const response = new Promise<IncomingMessage>((resolve, reject) => {
        sent.once('response', resolve).on('error', reject);
      });
      if (upload === undefined || Buffer.isBuffer(upload.content)) sent.end(upload?.content ?? json ?? undefined);
      else if (upload.content.errored) sent.destroy(upload.content.errored);
      else upload.content.on('error', (error) => sent.destroy(error)).pipe(sent);
      return await read(await response);
    } catch (error) {
      throw stopped ?? error;
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
    }
  }
}

/** @throws LabError for an error that the server responded with */
async function readAnswer(
  response: IncomingMessage,
  { what }: Pick<IncusCall, 'what'>,
  project: string,
): Promise<Answer> {
  const text = (await buffer(response)).toString();
  const status = response.statusCode ?? 0;
  let answer: Answer;
  try {
    answer = JSON.parse(text) as Answer;
  } catch {
    throw refusal(status, text.trim() || `HTTP status ${status}`, what, project);
  }
  if (answer.type === 'error') throw refusal(answer.error_code ?? status, answer.error ?? '', what, project);
  return answer;
}

const late = (timeout: number, what: string) =>
  new LabError('engine/unreachable', `The Incus cluster did not respond within ${timeout / 1000} s (${what}).`, {
    cause: Object.assign(new Error('timeout'), { code: 'LATE' }),
  });

const codeOf = (error: unknown) => {
  const cause = error instanceof LabError ? error.cause : error;
  return (cause as NodeJS.ErrnoException | undefined)?.code ?? '';
};

/** Whether no connection was made. */
const neverArrived = (error: unknown) =>
  ['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT', 'ENOTFOUND', 'EAI_AGAIN'].includes(codeOf(error));

/** Whether there was no response. */
const isLost = (error: unknown) => ['LATE', 'ECONNRESET', 'EPIPE'].includes(codeOf(error));
