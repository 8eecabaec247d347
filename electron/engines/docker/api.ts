import { Agent, type IncomingMessage } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import { Socket } from 'node:net';
import { inspect } from 'node:util';
import type Docker from 'dockerode';
import { LabError } from '../../../shared/errors.ts';
import type { DockerAddress } from './address.ts';
import { EngineFailure, EngineTimeout, toEngineError } from './errors.ts';

type Modem = Docker['modem'];
type DialOptions = Parameters<Modem['dial']>[0];

/** What Quorate adds to a request. */
export interface CallOptions {
  /** What the call does, for error messages, e.g. `start the node`. */
  readonly what: string;
  /** Further HTTP statuses that count as success, beside 200, 201 and 204. */
  readonly accept?: readonly number[];
  /** Milliseconds until the response is complete, or for a stream until it begins. Default 30 000. */
  readonly timeout?: number;
  readonly signal?: AbortSignal;
  /** For the error message if the subnet is already used. */
  readonly subnet?: string;
}

/** One request to the engine's HTTP API. */
export interface EngineCall extends CallOptions {
  readonly method: string;
  /** Without version and query, e.g. `/containers/json`. */
  readonly path: string;
  /** Objects are encoded as JSON, as the API expects for `filters`. */
  readonly query?: Readonly<Record<string, unknown>>;
  readonly body?: object;
  /** A tar to send instead of a JSON body. */
  readonly file?: NodeJS.ReadableStream | Buffer;
}

/** What a client of an engine has to know about it. */
export interface EngineService {
  /** Of the API, e.g. `1.41`; without it, the engine uses its newest one. */
  readonly version?: string | undefined;
  /** Starts an engine that Quorate itself runs again if nothing listens on its socket any more. */
  readonly revive?: () => Promise<unknown>;
  /** All time limits are multiplied by this. Default 1. */
  readonly timeoutFactor?: number;
}

const agentOptions = { keepAlive: true, maxFreeSockets: 8, scheduling: 'lifo' } as const;

/** Without a server name, Node checks whether the host is an IPv6 address, which takes 6 ms in a new process. */
const plainOptions = { ...agentOptions, servername: '' };

/** Whether the answer is a stream, or the connection itself. */
interface CallKind {
  readonly isStream?: true;
  readonly hijack?: true;
}

/**
 * The engine's HTTP API, through dockerode. Every request has a deadline and takes a signal, and every failure is a
 * LabError.
 */
export class DockerApi {
  readonly #agent: Agent;
  #modem: Promise<Modem> | null = null;

  constructor(
    private readonly address: DockerAddress,
    private readonly service: EngineService = {},
  ) {
    const tls = 'tls' in address ? address.tls : undefined;
    const { skipVerify, ...certificates } = tls ?? {};
    this.#agent = tls
      ? new TlsAgent({ ...agentOptions, ...certificates, rejectUnauthorized: skipVerify !== true })
      : new Agent(plainOptions);
    hide(this.#agent);
  }

  /**
   * Makes one of dockerode's calls. Some of them take no signal, and each insists on the statuses of Docker, so they
   * get a modem that adds the options. Its types are those of a recent Docker: an empty list or map can also be null,
   * and the response with a status in `accept` has none of the fields.
   */
  async ask<T>(options: CallOptions, use: (docker: Docker) => Promise<T>): Promise<T> {
    const dial: Modem['dial'] = (request, done) => {
      const call = { ...options, ...callOf(request) };
      const answer = request.isStream === true ? this.stream(call) : this.json<object>(call);
      answer.then(
        (value) => done?.(null, value),
        (error: Error) => done?.(error, null),
      );
    };
    const Client = await loadDockerode();
    return use(new Client({ modem: { dial } } as Docker.DockerOptions));
  }

  /**
   * For requests that dockerode has no call for. An empty object if the response has no JSON: on some calls Docker
   * sends no body, and Podman sends `OK`.
   */
  async json<T>(call: EngineCall): Promise<T> {
    const answer = await this.#call(call, {});
    return (Buffer.isBuffer(answer) ? {} : answer) as T;
  }

  /** The response as a stream. To stop it, use `signal` or destroy it. */
  async stream(call: EngineCall): Promise<IncomingMessage> {
    return (await this.#call(call, { isStream: true })) as IncomingMessage;
  }

  /** The connection itself, upgraded to a raw stream in both directions. */
  async hijack(call: EngineCall): Promise<Socket> {
    const answer = await this.#call(call, { hijack: true });
    if (answer instanceof Socket) return answer;
    throw toEngineError(new Error('the engine did not upgrade the connection'), call.what);
  }

  /**
   * Whether this is a named pipe of Windows. Node does not see when Docker ends a stream there (docker-modem issue 83).
   */
  get isPipe(): boolean {
    return 'socketPath' in this.address && /^[\\/]{2}\.[\\/]pipe/.test(this.address.socketPath);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #call(call: EngineCall, kind: CallKind): Promise<unknown> {
    const { revive } = this.service;
    // The engine would redirect this, and dockerode then throws outside of the call, which ends the process.
    if (call.path.includes('//')) throw new LabError('engine/not-found', `Cannot ${call.what}: its id is empty.`);
    try {
      return await this.#attempt(call, kind);
    } catch (error) {
      if (revive === undefined || !canRepeat(call, error)) throw error;
      await revive();
      // Idle connections lead to the process that has ended.
      for (const socket of Object.values(this.#agent.freeSockets).flat()) socket?.destroy();
      return this.#attempt(call, kind);
    }
  }

  async #attempt(call: EngineCall, kind: CallKind): Promise<unknown> {
    const { signal } = call;
    const timeout = (call.timeout ?? 30_000) * (this.service.timeoutFactor ?? 1);
    // Loading it can take long on a busy machine. That must not count.
    const modem = await (this.#modem ??= openModem(this.address, this.#agent));
    if (signal?.aborted === true) throw cancelled();
    const abort = new AbortController();
    hide(abort.signal);
    // After an abort, the request fails with an error of its own, so the reason is kept here.
    let stopped: LabError | null = null;
    const stop = (error: LabError) => {
      stopped = error;
      abort.abort();
    };
    const cancel = () => stop(cancelled());
    const timer = setTimeout(() => stop(new EngineTimeout(call.what, timeout)), timeout);
    signal?.addEventListener('abort', cancel, { once: true });
    try {
      return await new Promise((resolve, reject) => {
        const done = (error: Error | null, answer: unknown) => (error === null ? resolve(answer) : reject(error));
        modem.dial({ ...this.#request(call), ...kind, abortSignal: abort.signal }, done);
      });
    } catch (error) {
      throw toEngineError(stopped ?? asFailure(error), call.what, call.subnet);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
    }
  }

  #request({ method, path, query, body, file, accept = [] }: EngineCall): DialOptions {
    // Some calls have a version in their path, e.g. those of Podman's own API.
    const { version } = this.service;
    const versioned = version === undefined || /^\/v\d/.test(path) ? path : `/v${version}${path}`;
    return {
      method,
      // dockerode appends the query to a path that ends with a question mark.
      path: query === undefined ? versioned : `${versioned}?`,
      options: { _query: query ?? {}, _body: body ?? {} },
      // Otherwise it leaves out an empty body.
      allowEmpty: body !== undefined,
      ...(file === undefined ? {} : { file }),
      statusCodes: Object.fromEntries([200, 201, 204, ...accept].map((status) => [status, true])),
    };
  }
}

/** Whether a call did not reach the engine, or only reads. */
function canRepeat({ method }: EngineCall, error: unknown): boolean {
  const code = error instanceof LabError ? (error.cause as NodeJS.ErrnoException | undefined)?.code : undefined;
  return code === 'ECONNREFUSED' || code === 'ENOENT' || (code === 'ECONNRESET' && method === 'GET');
}

/** dockerode would send the options of a POST twice: as the body, and in the URL, which has a limit. */
function callOf({ method = 'GET', path, options = {}, file }: DialOptions): Omit<EngineCall, 'what'> {
  const call = { method, path: path.replace(/\?$/, ''), ...(typeof file === 'object' ? { file } : {}) };
  if (Object.keys(options).length === 0) return call;
  if (path.endsWith('?') && !/^\/(containers|networks|volumes)\/create/.test(path)) return { ...call, query: options };
  const { name, ...body } = options;
  return { ...call, body, ...(name === undefined ? {} : { query: { name } }) };
}

let loading: Promise<typeof Docker> | undefined;

/** Loaded with the first call, because it takes some time. */
const loadDockerode = () => (loading ??= import('dockerode').then((loaded) => loaded.default));

async function openModem(address: DockerAddress, agent: Agent): Promise<Modem> {
  const Client = await loadDockerode();
  const protocol: 'http' | 'https' = 'tls' in address && address.tls !== undefined ? 'https' : 'http';
  // The agent has the certificates.
  const place =
    'socketPath' in address ? { socketPath: address.socketPath } : { host: address.host, port: address.port };
  const options = { ...place, protocol, pathPrefix: '/', agent };
  // dockerode would also read DOCKER_HOST, which may name another engine, and throw if that is invalid.
  const { DOCKER_HOST: chosen } = process.env;
  delete process.env['DOCKER_HOST'];
  try {
    return new Client(options).modem;
  } finally {
    if (chosen !== undefined) process.env['DOCKER_HOST'] = chosen;
  }
}

/**
 * dockerode formats all options of each request as text for its debug log, even if that is off. This makes it short.
 */
function hide(value: object): void {
  Object.defineProperty(value, inspect.custom, { value: () => '' });
}

/** An error of dockerode for an HTTP status has the engine's message between its own words. */
function asFailure(error: unknown): unknown {
  if (!(error instanceof Error && 'statusCode' in error && typeof error.statusCode === 'number')) return error;
  return new EngineFailure(error.statusCode, error.message.replace(/^\(HTTP code \d+\) unexpected - /, ''));
}

function cancelled(): LabError {
  return new LabError('cancelled', 'Cancelled.');
}
