import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { LabError } from '../../../shared/errors.ts';
import { readStreamTail, type FileTail } from '../../lib/file-end.ts';
import { toIncusConnectionError, toIncusError } from './errors.ts';
import { hasFailedToConnect, PinnedAgent } from './pinned-agent.ts';
import type { IncusRemote } from './remotes.ts';

/** One request to the Incus REST API. */
export interface IncusApiRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** The path after `/1.0`, e.g. `/instances`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string | number>>;
  /** Sent as JSON. */
  readonly body?: object;
  /** A raw body to send instead of JSON. */
  readonly upload?: { readonly content: Readable | Buffer; readonly headers: Readonly<Record<string, string>> };
  /** What the request does, for error messages, e.g. `start the node`. */
  readonly purpose: string;
  /** Milliseconds until the response is complete or, for an operation, until it has finished. Default 30 000. */
  readonly timeout?: number;
  readonly signal?: AbortSignal;
}

/** `ResponseRaw` of Incus (shared/api/response.go). */
interface IncusResponse {
  readonly type: 'sync' | 'async' | 'error';
  readonly metadata: unknown;
  readonly error?: string;
  readonly error_code?: number;
}

/** `Operation` of Incus (shared/api/operation.go). */
export interface IncusOperation {
  readonly id: string;
  /** 103 while the operation runs, 200 when it has succeeded. */
  readonly status_code: number;
  readonly metadata: Readonly<Record<string, unknown>> | null;
  readonly err: string;
}

const operationStatus = { running: 103, succeeded: 200 } as const;

const defaultTimeoutMs = 30_000;
/** The time within which a healthy server responds to a ping. */
const pingTimeoutMs = 2000;

/**
 * A client of the REST API of an Incus cluster, scoped to one project. Every request has a deadline and takes a signal,
 * and every failure is a LabError. Any cluster member can serve a request, so the client tries the next address when a
 * member is unresponsive. It accepts only the server certificate with the cluster's fingerprint.
 */
export class IncusApi {
  readonly project: string;
  /** All timeouts are multiplied by this. `readClusterHealth` sets it from the project's configuration. */
  timeoutFactor = 1;
  readonly #agent: PinnedAgent;
  readonly #websocketAgent: PinnedAgent;
  readonly #openSockets = new Set<WebSocket>();
  /** The members' addresses in the order in which they are tried. Unresponsive ones are moved to the end. */
  #addresses: readonly string[];

  constructor(remote: IncusRemote) {
    this.project = remote.project;
    this.#addresses = remote.addresses;
    this.#agent = new PinnedAgent(remote.fingerprint, remote, /* keepAlive */ true);
    this.#websocketAgent = new PinnedAgent(remote.fingerprint, remote, /* keepAlive */ false);
  }

  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** Adds fallback addresses, which are tried if no other one responds. */
  addAddresses(addresses: readonly string[]): void {
    this.#addresses = [...new Set([...this.#addresses, ...addresses])];
  }

  /** Sends a request and returns the `metadata` of its response. */
  async requestJson<T>(apiRequest: IncusApiRequest): Promise<T> {
    return this.#request(
      apiRequest,
      async (response) => (await readResponse(response, apiRequest, this.project)).metadata as T,
    );
  }

  /** Sends a request that Incus runs asynchronously, as an "operation", and waits until that has finished. */
  async runOperation(apiRequest: IncusApiRequest): Promise<IncusOperation> {
    const startedAt = Date.now();
    const { timeout = defaultTimeoutMs } = apiRequest;
    const startedOperation = await this.requestJson<IncusOperation | null>(apiRequest);
    // Incus completes some requests at once, without an operation.
    if (startedOperation?.id === undefined)
      return { id: '', status_code: operationStatus.succeeded, metadata: null, err: '' };
    // `waitForOperation` multiplies its timeout by the factor, so the elapsed time is divided by it first.
    const remainingMs = timeout - (Date.now() - startedAt) / this.timeoutFactor;
    return this.waitForOperation(startedOperation.id, { ...apiRequest, timeout: Math.max(1000, remainingMs) });
  }

  /** Waits until an operation has finished, and throws if it failed or timed out. */
  async waitForOperation(
    id: string,
    { purpose, signal, timeout = defaultTimeoutMs }: Omit<IncusApiRequest, 'method' | 'path'>,
  ): Promise<IncusOperation> {
    const result = await this.requestJson<IncusOperation>({
      method: 'GET',
      path: `/operations/${id}/wait`,
      query: { timeout: Math.ceil((timeout * this.timeoutFactor) / 1000) },
      purpose,
      timeout: timeout + 5000,
      ...(signal === undefined ? {} : { signal }),
    });
    if (result.status_code === operationStatus.succeeded) return result;
    if (result.status_code === operationStatus.running) throw createTimeoutError(timeout * this.timeoutFactor, purpose);
    throw toIncusError(result.status_code, result.err, purpose, this.project);
  }

  /** Downloads the last `maxBytes` of a file. Returns null if the path is not a regular file. */
  requestFileTail(apiRequest: IncusApiRequest, maxBytes: number): Promise<FileTail | null> {
    return this.#request(apiRequest, async (response) => {
      // An error arrives as JSON, for which `readResponse` throws.
      if (response.statusCode !== 200) await readResponse(response, apiRequest, this.project);
      const content = await readStreamTail(response, maxBytes);
      return response.headers['x-incus-type'] === 'file' ? content : null;
    });
  }

  /** Lists the names in a folder of an instance. Returns null if the path is not a folder. */
  requestFolderListing(apiRequest: IncusApiRequest): Promise<readonly string[] | null> {
    return this.#request(apiRequest, async (response) => {
      // An error arrives as JSON, for which `readResponse` throws.
      if (response.statusCode !== 200) await readResponse(response, apiRequest, this.project);
      const content = await buffer(response);
      if (response.headers['x-incus-type'] !== 'directory') return null;
      return (JSON.parse(content.toString()) as { readonly metadata: readonly string[] | null }).metadata ?? [];
    });
  }

  /**
   * Opens a websocket.
   * @param purpose what the websocket is for, for error messages
   * @throws LabError 'engine/*'
   */
  openSocket(path: string, query: Readonly<Record<string, string>>, purpose: string): Promise<WebSocket> {
    return this.#withFailover('GET', undefined, async (address) => {
      const socket = new WebSocket(`wss://${address}/1.0${path}?${this.#formatQuery(query)}`, {
        agent: this.#websocketAgent,
        handshakeTimeout: 10_000 * this.timeoutFactor,
        perMessageDeflate: false,
      });
      await new Promise<void>((resolve, reject) => {
        socket.once('open', resolve).once('error', reject);
        // The server refused the upgrade. `readResponse` throws the server's own error if the response has one.
        socket.once('unexpected-response', (_request, response: IncomingMessage) => {
          readResponse(response, { purpose }, this.project).then(() => reject(new Error('no websocket')), reject);
        });
      });
      this.#openSockets.add(socket);
      socket.once('close', () => this.#openSockets.delete(socket));
      // Errors can be ignored here, because a `close` event follows each.
      return socket.on('error', () => undefined);
    }).catch((error: unknown) => {
      throw toIncusConnectionError(error, purpose);
    });
  }

  close(): void {
    this.#agent.destroy();
    this.#websocketAgent.destroy();
    for (const socket of this.#openSockets) socket.terminate();
  }

  #formatQuery(query: IncusApiRequest['query'] = {}): string {
    const entries = Object.entries({ project: this.project, ...query });
    return new URLSearchParams(entries.map(([key, value]) => [key, String(value)])).toString();
  }

  async #request<T>(
    apiRequest: IncusApiRequest,
    consumeResponse: (response: IncomingMessage) => Promise<T>,
  ): Promise<T> {
    const { signal, purpose } = apiRequest;
    try {
      return await this.#withFailover(apiRequest.method, signal, (address) =>
        this.#send(address, apiRequest, consumeResponse),
      );
    } catch (error) {
      if (signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
      throw toIncusConnectionError(error, purpose);
    }
  }

  /**
   * Runs `attempt` against one address after another. The next address is tried in two cases: the request never reached
   * a server, or the request is a GET and its server turns out to be down. The address of a server that is down moves
   * to the end of `#addresses`, even if the request is not repeated.
   */
  async #withFailover<T>(
    method: IncusApiRequest['method'],
    signal: AbortSignal | undefined,
    attempt: (address: string) => Promise<T>,
  ): Promise<T> {
    let lastError: unknown = new LabError('engine/unreachable', 'The Incus cluster has no address.');
    for (const address of this.#addresses) {
      if (signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
      try {
        return await attempt(address);
      } catch (error) {
        lastError = error;
        // If the response was lost, ping the server: it may be healthy, and only waiting for another member that is
        // down.
        const isServerDown = isUnreachable(error) || (isResponseLost(error) && !(await this.#isResponsive(address)));
        if (!isServerDown) throw error;
        this.#addresses = [...this.#addresses.filter((other) => other !== address), address];
        const isSafeToRepeat = method === 'GET' || hasFailedToConnect(error);
        if (!isSafeToRepeat) throw error;
      }
    }
    throw lastError;
  }

  async #isResponsive(address: string): Promise<boolean> {
    const apiRequest = { method: 'GET', path: '', timeout: pingTimeoutMs, purpose: 'reach a host' } as const;
    return this.#send(address, apiRequest, (response) => Promise.resolve(response.resume())).then(
      () => true,
      () => false,
    );
  }

  /** Sends one request to one address, without failover. The timeout also covers `consumeResponse`. */
  async #send<T>(
    address: string,
    apiRequest: IncusApiRequest,
    consumeResponse: (response: IncomingMessage) => Promise<T>,
  ): Promise<T> {
    const { signal, upload } = apiRequest;
    const timeoutMs = (apiRequest.timeout ?? defaultTimeoutMs) * this.timeoutFactor;
    const json = apiRequest.body === undefined ? null : Buffer.from(JSON.stringify(apiRequest.body));
    const httpRequest = request(`https://${address}/1.0${apiRequest.path}?${this.#formatQuery(apiRequest.query)}`, {
      method: apiRequest.method,
      agent: this.#agent,
      headers: {
        ...(json === null ? {} : { 'content-type': 'application/json', 'content-length': json.length }),
        ...upload?.headers,
      },
    });
    // After `destroy(error)` the response can fail with a different error, so the real reason is recorded here.
    let abortReason: LabError | null = null;
    const abortWith = (error: LabError) => {
      abortReason = error;
      httpRequest.destroy(error);
    };
    const cancel = () => abortWith(new LabError('cancelled', 'Cancelled.'));
    const timer = setTimeout(() => abortWith(createTimeoutError(timeoutMs, apiRequest.purpose)), timeoutMs);
    signal?.addEventListener('abort', cancel, { once: true });
    try {
      const response = new Promise<IncomingMessage>((resolve, reject) => {
        httpRequest.once('response', resolve).on('error', reject);
      });
      const content = upload?.content ?? json;
      if (content === null || Buffer.isBuffer(content)) httpRequest.end(content ?? undefined);
      else if (content.errored) httpRequest.destroy(content.errored);
      else {
        content.on('error', (error) => httpRequest.destroy(error));
        // A stream can only be read once, so it stays untouched for the next server until this one has accepted.
        httpRequest.once('socket', () => content.pipe(httpRequest));
      }
      return await consumeResponse(await response);
    } catch (error) {
      throw abortReason ?? error;
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
    }
  }
}

/** Reads and parses a JSON response. @throws LabError if it reports an error */
async function readResponse(
  response: IncomingMessage,
  { purpose }: Pick<IncusApiRequest, 'purpose'>,
  project: string,
): Promise<IncusResponse> {
  const text = (await buffer(response)).toString();
  const status = response.statusCode ?? 0;
  let parsed: IncusResponse;
  try {
    parsed = JSON.parse(text) as IncusResponse;
  } catch {
    throw toIncusError(status, text.trim() || `HTTP status ${status}`, purpose, project);
  }
  if (parsed.type === 'error') throw toIncusError(parsed.error_code ?? status, parsed.error ?? '', purpose, project);
  return parsed;
}

/**
 * Creates the error for a request that timed out. The code `LATE` is Quorate's own, and lets `isResponseLost` recognise
 * it.
 */
const createTimeoutError = (timeoutMs: number, purpose: string) =>
  new LabError('engine/unreachable', `The Incus cluster did not respond within ${timeoutMs / 1000} s (${purpose}).`, {
    cause: Object.assign(new Error('timeout'), { code: 'LATE' }),
  });

const getErrorCode = (error: unknown) => {
  const cause = error instanceof LabError ? error.cause : error;
  return (cause as NodeJS.ErrnoException | undefined)?.code ?? '';
};

/** Checks whether an error means that the server cannot be reached. That can also happen in the middle of a request. */
const isUnreachable = (error: unknown) =>
  ['ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT', 'ENOTFOUND', 'EAI_AGAIN'].includes(getErrorCode(error));

/** Checks whether an error means that a request was sent but got no response. */
const isResponseLost = (error: unknown) => ['LATE', 'ECONNRESET', 'EPIPE'].includes(getErrorCode(error));
