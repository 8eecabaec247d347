import { randomUUID } from 'node:crypto';
import type { WebSocket } from 'ws';
import { LabError } from '../../../shared/errors.ts';
import type { FoundNode } from '../found-resources.ts';
import { execMarkerVariable, type NodeSessions, type ExecSession, type SessionOptions } from '../node-sessions.ts';
import { ExecStream, type ExecSockets } from './exec-stream.ts';
import type { IncusApi, IncusOperation } from './api.ts';
import { getInstancePath, isMachineId } from './instance.ts';
import { retryWhileBooting } from './machines.ts';

/**
 * A shell wrapper that runs a command in its own process session, waits for it, and returns its exit code. When the
 * client disconnects, Incus kills the process that it started. That process is only the wrapper, so the command can
 * finish, as it does on a container engine.
 * Descriptor 3 hands stdin to the command, since a background job would get /dev/null. The first argument is the exec
 * marker, an environment variable by which the command can be found and killed. It is set through `env`, so that the
 * wrapper does not carry it.
 */
const newSessionScript = `exec 3<&0; setsid env "$@" <&3 3<&- & exec 3<&- </dev/null; wait $!`;

/** How long Incus may take to report a command's exit code after its output has ended. */
const exitCodeTimeoutMs = 10_000;

/**
 * Starts commands in Incus instances through the exec API, and tracks their streams so that they can be closed when a
 * host is lost.
 */
export class IncusSessions implements NodeSessions {
  /** The streams of running commands, each with the id of its node. */
  readonly #running = new Map<ExecStream, string>();
  /** The last known host of each node, by node id. */
  readonly #hosts = new Map<string, string>();
  /** For each virtual machine, by id, the start time of the boot in which its agent has responded. */
  readonly #booted = new Map<string, FoundNode['since']>();

  constructor(
    private readonly api: IncusApi,
    private readonly fetchNode: (id: string) => Promise<FoundNode | null>,
  ) {}

  async inspectNode(id: string): Promise<FoundNode | null> {
    const node = await this.fetchNode(id);
    if (node !== null) this.rememberHost(node);
    return node;
  }

  /** Records which host a node is on. */
  rememberHost({ id, host }: FoundNode): void {
    if (host !== undefined) this.#hosts.set(id, host);
  }

  /**
   * Waits until the Incus agent in a booting virtual machine responds. Returns at once for a container, for a machine
   * that is not running, and for one that has responded since its start (`node.since`). It probes by reading a file,
   * because a command would be accepted first and only fail afterwards.
   */
  async waitForBoot(id: string, signal?: AbortSignal): Promise<void> {
    const node = isMachineId(id) ? await this.inspectNode(id) : null;
    if (node?.state !== 'running' || this.#booted.get(id) === node.since) return;
    const call = { method: 'GET', path: `${getInstancePath(id)}/files`, query: { path: '/etc/hostname' } } as const;
    await retryWhileBooting(
      this.api,
      () => this.api.file({ ...call, purpose: `reach ${node.node}` }, /* maxBytes */ 0),
      signal,
    );
    this.#booted.set(id, node.since);
  }

  async start(id: string, command: readonly string[], options: SessionOptions): Promise<ExecSession> {
    await this.waitForBoot(id, options.signal);
    const session = await startExec(this.api, id, command, options);
    this.#running.set(session.stream, id);
    session.stream.once('close', () => this.#running.delete(session.stream));
    return session;
  }

  /** Closes the command streams of all nodes on a lost host, which would otherwise hang. */
  dropHostStreams(host: string): void {
    for (const [stream, id] of this.#running) if (this.#hosts.get(id) === host) stream.destroy();
  }
}

/** Requests the command from Incus, which responds with a secret for each websocket, and then opens these sockets. */
async function startExec(
  api: IncusApi,
  id: string,
  command: readonly string[],
  { tty, stdin, environment, signal }: SessionOptions,
): Promise<ExecSession & { readonly stream: ExecStream }> {
  const mark = randomUUID();
  const what = 'run a command in the node';
  const operation = await api.json<IncusOperation>({
    method: 'POST',
    path: `${getInstancePath(id)}/exec`,
    purpose: what,
    body: {
      command: tty ? command : ['sh', '-c', newSessionScript, 'sh', `${execMarkerVariable}=${mark}`, ...command],
      environment: { ...environment, ...(tty ? { [execMarkerVariable]: mark } : {}) },
      interactive: tty,
      'wait-for-websocket': true,
    },
    ...(signal === undefined ? {} : { signal }),
  });
  const secrets = operation.metadata?.['fds'] as Readonly<Record<string, string>>;
  const path = `/operations/${operation.id}/websocket`;
  const sockets = await openSockets(secrets, (secret) => api.socket(path, { secret }, what));
  const stream = new ExecStream(sockets);
  if (!stdin) stream.end();
  const getStatus = trackExitCode(api, operation.id, stream);
  return {
    mark,
    stream,
    exitCode: () => Promise.resolve(getStatus()),
    resize: (cols, rows) => {
      const args = { width: String(cols), height: String(rows) };
      if (sockets.control.readyState === sockets.control.OPEN)
        sockets.control.send(JSON.stringify({ command: 'window-resize', args }));
      return Promise.resolve();
    },
  };
}

/**
 * Opens a command's websockets. The control socket goes first, because Incus starts the command as soon as all the
 * others are open.
 */
async function openSockets(
  secrets: Readonly<Record<string, string>>,
  open: (secret: string) => Promise<WebSocket>,
): Promise<ExecSockets> {
  const control = await open(secrets['control'] ?? '');
  const otherSecrets = Object.entries(secrets).filter(([name]) => name !== 'control');
  const openResults = await Promise.allSettled(
    otherSecrets.map(async ([name, secret]) => [name, await open(secret)] as const),
  );
  const sockets = openResults.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const failed = openResults.find((result) => result.status === 'rejected');
  if (failed === undefined) return { ...Object.fromEntries(sockets), control } as unknown as ExecSockets;
  for (const socket of [control, ...sockets.map(([, socket]) => socket)]) socket.terminate();
  throw failed.reason;
}

/**
 * Fetches the exit code as soon as the command has exited, since Incus soon discards it. Returns a function that gives
 * the current status.
 */
function trackExitCode(
  api: IncusApi,
  operation: string,
  stream: ExecStream,
): () => { readonly running: boolean; readonly code: number | null } {
  let status: { readonly running: boolean; readonly code: number | null } = { running: true, code: null };
  let isRequested = false;
  const fetchExitCode = async () => {
    if (isRequested) return;
    isRequested = true;
    try {
      const { metadata } = await api.wait(operation, {
        purpose: 'read the exit code of a command',
        timeout: exitCodeTimeoutMs,
      });
      const code = metadata?.['return'];
      status = { running: false, code: typeof code === 'number' ? code : null };
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      status = { running: false, code: null };
    }
  };
  // `over` is emitted when the command has exited. `close` can come without it if the stream is destroyed.
  stream.once('over', () => void fetchExitCode());
  stream.once('close', () => void fetchExitCode());
  return () => status;
}
