import { Agent, type IncomingMessage } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import { Socket } from 'node:net';
import { inspect } from 'node:util';
import type Docker from 'dockerode';
import { LabError } from '../../../shared/errors.ts';
import type { DockerAddress } from './address.ts';
import { EngineHttpError, EngineTimeoutError, toEngineError } from './errors.ts';

/** dockerode's HTTP layer. Its method `dial` sends one request. */
type Modem = Docker['modem'];
type DialOptions = Parameters<Modem['dial']>[0];

/** The options that Quorate adds to a request to the Docker API. */
export interface DockerCallOptions {
  /** What the call does, for error messages, e.g. `start the node`. */
  readonly purpose: string;
  /** Further HTTP statuses that count as success, beside 200, 201 and 204. */
  readonly acceptedStatuses?: readonly number[];
  /** Milliseconds until the response is complete, or for a stream until it begins. Default 30 000. */
  readonly timeout?: number;
  readonly signal?: AbortSignal;
  /** The subnet of a network that the call creates. The error message names it if it is already in use. */
  readonly subnet?: string;
}

/** One request to the engine's HTTP API. */
export interface DockerRequest extends DockerCallOptions {
  readonly method: string;
  /** Without version and query, e.g. `/containers/json`. */
  readonly path: string;
  /** Objects are encoded as JSON, as the API expects for `filters`. */
  readonly query?: Readonly<Record<string, unknown>>;
  readonly body?: object;
  /** A tar to send instead of a JSON body. */
  readonly file?: NodeJS.ReadableStream | Buffer;
}

/** Engine-specific settings of a `DockerApi` client. */
export interface DockerServiceSettings {
  /** The API version, e.g. `1.41`. If absent, the engine uses its newest. */
  readonly version?: string | undefined;
  /** Restarts an engine that Quorate itself runs, when nothing listens on its socket any more. */
  readonly restart?: () => Promise<unknown>;
  /** All timeouts are multiplied by this. Default 1. */
  readonly timeoutFactor?: number;
}

const agentOptions = { keepAlive: true, maxFreeSockets: 8, scheduling: 'lifo' } as const;

/**
 * With the default `servername`, Node checks whether the host is an IPv6 address, which takes 6 ms in a new process.
 */
const nonTlsAgentOptions = { ...agentOptions, servername: '' };

/** Whether the response is returned as a stream, or the connection itself is taken over. */
interface ResponseMode {
  readonly isStream?: true;
  readonly hijack?: true;
}

/**
 * A client of the Docker Engine HTTP API, built on dockerode. Every request has a timeout and takes a signal, and every
 * failure is a LabError. Callers use dockerode's methods through `withClient`, or send a raw request with `json`,
 * `stream` or `hijack`. If the engine has exited and Quorate can restart it, a request is retried once.
 */
export class DockerApi {
  readonly #agent: Agent;
  #modem: Promise<Modem> | null = null;

  constructor(
    private readonly address: DockerAddress,
    private readonly settings: DockerServiceSettings = {},
  ) {
    const tls = 'tls' in address ? address.tls : undefined;
    const { skipVerify, ...certificates } = tls ?? {};
    // The agent's options override those of a request, so it alone decides where to connect. See `openModem`.
    const endpoint = 'host' in address ? { host: address.host, port: address.port, socketPath: undefined } : {};
    this.#agent = tls
      ? new TlsAgent({ ...agentOptions, ...endpoint, ...certificates, rejectUnauthorized: skipVerify !== true })
      : new Agent({ ...nonTlsAgentOptions, ...endpoint });
    hideFromInspect(this.#agent);
  }

  /**
   * Calls `use` with a dockerode client whose requests all go through this class, with `options` applied. This is
   * needed because some dockerode calls take no signal, and each accepts only Docker's own status codes.
   * Do not fully trust dockerode's result types: an empty list or map can be null, and a response with a status in
   * `acceptedStatuses` has none of the fields.
   */
  async withClient<T>(options: DockerCallOptions, use: (docker: Docker) => Promise<T>): Promise<T> {
    const dial: Modem['dial'] = (dialOptions, done) => {
      const request = { ...options, ...toDockerRequest(dialOptions) };
      const response = dialOptions.isStream === true ? this.stream(request) : this.json<object>(request);
      response.then(
        (value) => done?.(null, value),
        (error: Error) => done?.(error, null),
      );
    };
    const Client = await loadDockerode();
    return use(new Client({ modem: { dial } } as Docker.DockerOptions));
  }

  /**
   * Sends a request that dockerode has no method for, and returns its JSON. Returns an empty object if the response is
   * not JSON: for some calls Docker sends no body, and Podman sends `OK`.
   */
  async json<T>(request: DockerRequest): Promise<T> {
    const response = await this.#sendWithRetry(request, {});
    return (Buffer.isBuffer(response) ? {} : response) as T;
  }

  /** Sends a request and returns the response as a stream. To stop it, use `signal` or destroy it. */
  async stream(request: DockerRequest): Promise<IncomingMessage> {
    return (await this.#sendWithRetry(request, { isStream: true })) as IncomingMessage;
  }

  /** Sends a request and returns its connection, upgraded to a raw bidirectional stream. */
  async hijack(request: DockerRequest): Promise<Socket> {
    const response = await this.#sendWithRetry(request, { hijack: true });
    if (response instanceof Socket) return response;
    throw toEngineError(new Error('the engine did not upgrade the connection'), request.purpose);
  }

  /** Whether the address is a Windows named pipe, whose streams need the help of `named-pipe.ts`. */
  get isNamedPipe(): boolean {
    return 'socketPath' in this.address && /^[\\/]{2}\.[\\/]pipe/.test(this.address.socketPath);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #sendWithRetry(request: DockerRequest, responseMode: ResponseMode): Promise<unknown> {
    const { restart } = this.settings;
    // A double slash comes from an empty id. The engine would redirect such a path, and dockerode then throws outside
    // the call, which crashes the process.
    if (request.path.includes('//'))
      throw new LabError('engine/not-found', `Cannot ${request.purpose}: its id is empty.`);
    try {
      return await this.#sendOnce(request, responseMode);
    } catch (error) {
      if (restart === undefined || !canRetry(request, error)) throw error;
      await restart();
      // Idle keep-alive connections still lead to the process that has exited.
      for (const socket of Object.values(this.#agent.freeSockets).flat()) socket?.destroy();
      return this.#sendOnce(request, responseMode);
    }
  }

  async #sendOnce(request: DockerRequest, responseMode: ResponseMode): Promise<unknown> {
    const { signal } = request;
    const timeoutMs = (request.timeout ?? 30_000) * (this.settings.timeoutFactor ?? 1);
    // Loading dockerode can be slow on a busy machine, so it happens before the timer starts.
    const modem = await (this.#modem ??= openModem(this.address, this.#agent));
    if (signal?.aborted === true) throw createCancelledError();
    const abortController = new AbortController();
    hideFromInspect(abortController.signal);
    // An aborted request fails with a generic error, so the real reason is recorded here.
    let abortReason: LabError | null = null;
    const abortWith = (error: LabError) => {
      abortReason = error;
      abortController.abort();
    };
    const cancel = () => abortWith(createCancelledError());
    const timer = setTimeout(() => abortWith(new EngineTimeoutError(request.purpose, timeoutMs)), timeoutMs);
    signal?.addEventListener('abort', cancel, { once: true });
    try {
      return await new Promise((resolve, reject) => {
        const done = (error: Error | null, response: unknown) => (error === null ? resolve(response) : reject(error));
        modem.dial({ ...this.#toDialOptions(request), ...responseMode, abortSignal: abortController.signal }, done);
      });
    } catch (error) {
      throw toEngineError(abortReason ?? toHttpError(error), request.purpose, request.subnet);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
    }
  }

  #toDialOptions({ method, path, query, body, file, acceptedStatuses = [] }: DockerRequest): DialOptions {
    // Some calls have a version in their path, e.g. those of Podman's own API.
    const { version } = this.settings;
    const versionedPath = version === undefined || /^\/v\d/.test(path) ? path : `/v${version}${path}`;
    return {
      method,
      // dockerode appends the query to a path that ends with a question mark.
      path: query === undefined ? versionedPath : `${versionedPath}?`,
      options: { _query: query ?? {}, _body: body ?? {} },
      // Without this flag, dockerode omits an empty body.
      allowEmpty: body !== undefined,
      ...(file === undefined ? {} : { file }),
      statusCodes: Object.fromEntries([200, 201, 204, ...acceptedStatuses].map((status) => [status, true])),
    };
  }
}

/** Checks whether a failed call is safe to retry: it never reached the engine, or it is read-only. */
function canRetry({ method }: DockerRequest, error: unknown): boolean {
  const code = error instanceof LabError ? (error.cause as NodeJS.ErrnoException | undefined)?.code : undefined;
  return code === 'ECONNREFUSED' || code === 'ENOENT' || (code === 'ECONNRESET' && method === 'GET');
}

/**
 * Converts a dockerode request so that its options go either in the query or in the body. dockerode would send the
 * options of a POST in both, and a URL is limited in length.
 * - A `create` call, or a path without a trailing `?`: the body, except that `name` goes in the query.
 * - Any other path with a trailing `?`, which is dockerode's sign of a query: the query.
 */
function toDockerRequest({ method = 'GET', path, options = {}, file }: DialOptions): Omit<DockerRequest, 'purpose'> {
  const request = { method, path: path.replace(/\?$/, ''), ...(typeof file === 'object' ? { file } : {}) };
  if (Object.keys(options).length === 0) return request;
  const isCreateCall = /^\/(containers|networks|volumes)\/create/.test(path);
  if (path.endsWith('?') && !isCreateCall) return { ...request, query: options };
  const { name, ...body } = options;
  return { ...request, body, ...(name === undefined ? {} : { query: { name } }) };
}

let dockerodePromise: Promise<typeof Docker> | undefined;

/** Loads dockerode on first use, because importing it is slow. */
const loadDockerode = () => (dockerodePromise ??= import('dockerode').then((loaded) => loaded.default));

async function openModem(address: DockerAddress, agent: Agent): Promise<Modem> {
  const Client = await loadDockerode();
  const protocol: 'http' | 'https' = 'tls' in address && address.tls !== undefined ? 'https' : 'http';
  // The agent has the certificates and the TCP address. If docker-modem 5.0 got a host, it would call `url.parse`, for
  // which Node 24 prints a warning about vulnerabilities. TLS takes the server's name from the header.
  const endpoint =
    'socketPath' in address
      ? { socketPath: address.socketPath }
      : { socketPath: 'unused', headers: { Host: formatHostHeader(address.host, address.port) } };
  const options = { ...endpoint, protocol, pathPrefix: '/', agent };
  // The constructor would also read DOCKER_HOST, which may name another engine, and would throw if its value is
  // invalid. So hide the variable meanwhile.
  const { DOCKER_HOST: savedDockerHost } = process.env;
  delete process.env['DOCKER_HOST'];
  try {
    return new Client(options).modem;
  } finally {
    if (savedDockerHost !== undefined) process.env['DOCKER_HOST'] = savedDockerHost;
  }
}

const formatHostHeader = (host: string, port: number) => (host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`);

/**
 * Makes an object print as an empty string. dockerode formats all options of every request for its debug log, even when
 * that is off, which is slow for large objects.
 */
function hideFromInspect(value: object): void {
  Object.defineProperty(value, inspect.custom, { value: () => '' });
}

/**
 * Converts dockerode's error for an HTTP status into an `EngineHttpError`, stripping dockerode's prefix from the
 * engine's message.
 */
function toHttpError(error: unknown): unknown {
  if (!(error instanceof Error && 'statusCode' in error && typeof error.statusCode === 'number')) return error;
  return new EngineHttpError(error.statusCode, error.message.replace(/^\(HTTP code \d+\) unexpected - /, ''));
}

function createCancelledError(): LabError {
  return new LabError('cancelled', 'Cancelled.');
}
