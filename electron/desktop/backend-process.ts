import { fork, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import { rollbackTimeoutMs, type Work, type WorkChange } from '../backend/work-in-progress.ts';
import { deferred } from '../lib/deferred.ts';
import { createPortTransport, type PortLike } from '../lib/rpc/port-transport.ts';
import { createLineMasker } from '../lib/secrets/mask-secrets.ts';
import { withFallback, withTimeout } from '../lib/with-timeout.ts';
import type { BackendMessage, MainMessage } from './backend-messages.ts';
import { PortChannel, type Envelope } from './port-channel.ts';

/** How long a backend without work has to confirm a request, even on an overloaded machine. */
const confirmationTimeoutMs = 20_000;
/** How long the backend has for closing its services, in addition to the time for a rollback. */
const closeTimeoutMs = 60_000;
/** How long to wait for the last output of a backend that has exited. Its children may keep the pipes open. */
const lastOutputTimeoutMs = 500;

/** How a backend process has exited. */
export interface BackendExit {
  readonly code: number | null;
  readonly signal: string | null;
  /** The last line of its output that names an uncaught error, or why it could not be started. */
  readonly error: string | null;
  readonly uptimeMs: number;
  /** The work that was in progress. */
  readonly interruptedWork: readonly Work[];
}

/** The events of a {@link BackendProcess}. */
export interface BackendProcessListeners {
  /** Gets each line of stdout and stderr, with masked secrets. */
  readonly onOutput: (line: string) => void;
  readonly onWorkChange: (change: WorkChange) => void;
}

/**
 * One process of the desktop app's backend. It is a child process in which Electron's binary runs as Node.js. A utility
 * process would not do, because Chromium ends it the moment that the main process dies, before it can roll back
 * (`TerminateSelfOnDisconnect` in Chromium's child_thread_impl.cc).
 */
export class BackendProcess {
  /** Resolves when the process has exited, or has failed to start. */
  readonly exited: Promise<BackendExit>;
  readonly #child: ChildProcess;
  readonly #channel: PortChannel<MainMessage, BackendMessage>;
  readonly #confirmedEnd = deferred<true>();
  readonly #rolledBack = deferred<string | null>();
  readonly #serving = deferred<Extract<BackendMessage, { kind: 'serving' }>>();
  #work: readonly Work[] = [];
  #lastError: string | null = null;
  #client: RpcClient | null = null;

  constructor(
    script: string,
    private readonly listeners: BackendProcessListeners,
  ) {
    const startedAt = Date.now();
    // The variable needs the fuse `runAsNode`. Without `detached`, Windows would kill the backend together with the
    // main process.
    const child = fork(script, {
      env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
      detached: true,
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    this.#child = child;
    // With a callback, sending to a process that has just exited is not an uncaught error.
    this.#channel = new PortChannel((envelope) => child.connected && child.send(envelope, () => undefined));
    child.on('message', (envelope) => this.#channel.receive(envelope as Envelope));
    this.#channel.on('message', ({ data }) => this.#receive(data));
    const outputEnded = Promise.all([child.stdout, child.stderr].map((stream) => this.#readOutput(stream)));
    this.exited = new Promise<Pick<BackendExit, 'code' | 'signal'>>((resolve) => {
      child.once('exit', (code, signal) => resolve({ code, signal }));
      child.on('error', (error) => {
        this.#lastError = error.message;
        if (child.pid === undefined) resolve({ code: null, signal: null });
      });
    }).then(async (status) => {
      await withFallback(outputEnded, lastOutputTimeoutMs, null);
      this.#channel.closePorts();
      return { ...status, error: this.#lastError, uptimeMs: Date.now() - startedAt, interruptedWork: this.#work };
    });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** The work in progress, as last reported. */
  get work(): readonly Work[] {
    return this.#work;
  }

  /** The main process's own RPC client. */
  get client(): RpcClient {
    this.#client ??= new RpcClient(createPortTransport(this.#channel.openPort({ connect: true })));
    return this.#client;
  }

  /** Serves the page at the other end of this port, until either side closes. */
  connect(pagePort: PortLike): void {
    const page = createPortTransport(pagePort);
    const backend = createPortTransport(this.#channel.openPort({ connect: true }));
    for (const [from, to] of [
      [page, backend],
      [backend, page],
    ] as const) {
      from.onClose(() => to.close());
      from.onFrame((frame) => to.send(frame));
    }
  }

  /**
   * Makes this backend also serve the page to browsers on this machine, until it exits.
   * @returns the address, which contains the access token
   * @throws Error if the server does not start
   */
  async serveBrowsers(): Promise<string> {
    this.#channel.postMessage({ serve: true });
    const crashed = this.exited.then((exit) => ({
      url: null,
      error: `The backend has stopped (${explainExit(exit)}).`,
    }));
    const createTimeoutError = () => new Error(`The backend has not responded for ${confirmationTimeoutMs / 1000} s.`);
    const response = Promise.race([crashed, this.#serving.promise]);
    const { url, error } = await withTimeout(response, confirmationTimeoutMs, createTimeoutError);
    if (url === null) throw new Error(error);
    return url;
  }

  /** Cancels and rolls back the work in progress. @returns why the rollback is incomplete, or null */
  rollBack(): Promise<string | null> {
    this.#channel.postMessage({ rollBack: true });
    const crashed = this.exited.then(() => 'The backend exited during the rollback.');
    const result = Promise.race([this.#rolledBack.promise, crashed]);
    return withFallback(result, rollbackTimeoutMs + closeTimeoutMs, 'The backend does not respond.');
  }

  /** Tells the backend to roll back and exit, and kills it if it hangs. Terminals close, but labs keep running. */
  async end(): Promise<void> {
    this.#channel.postMessage({ end: true });
    const exited = this.exited.then(() => true);
    const hasWork = this.#work.length > 0;
    // A backend with work is not killed for being slow to confirm, since that would leave a lab half changed.
    const isResponsive =
      hasWork || (await withFallback(Promise.race([this.#confirmedEnd.promise, exited]), confirmationTimeoutMs, false));
    const timeoutMs = closeTimeoutMs + (this.#work.length > 0 ? rollbackTimeoutMs : 0);
    if (isResponsive && (await withFallback(exited, timeoutMs, false))) return;
    this.#child.kill('SIGKILL');
    await withFallback(exited, confirmationTimeoutMs, false);
  }

  #receive(message: BackendMessage): void {
    if (message.kind === 'ending') return this.#confirmedEnd.resolve(true);
    if (message.kind === 'rolledBack') return this.#rolledBack.resolve(message.error);
    if (message.kind === 'serving') return this.#serving.resolve(message);
    this.#work = message.change.inProgress;
    this.listeners.onWorkChange(message.change);
  }

  async #readOutput(stream: Readable | null): Promise<void> {
    if (stream === null) return;
    const mask = createLineMasker();
    const lines = createInterface({ input: stream }).on('line', (rawLine) => {
      const line = mask(rawLine);
      // Node.js prints an uncaught error as `TypeError: …`, and V8 a lack of memory as `FATAL ERROR: …`.
      if (/^(?:\w*Error\b|FATAL ERROR:)/.test(line)) this.#lastError = line;
      this.listeners.onOutput(line);
    });
    await new Promise((resolve) => lines.once('close', resolve));
  }
}

/** Says why a backend has exited, as a clause. */
export function explainExit({ code, signal, error }: BackendExit): string {
  // A process that is killed prints nothing, so any error in its output is an earlier one.
  if (signal === 'SIGKILL') return 'it was killed, which the system also does when memory runs out';
  if (error !== null) return error.slice(0, 300);
  if (signal !== null) return `signal ${signal}`;
  return code === 0 ? 'another program told it to exit' : `exit code ${code}`;
}
