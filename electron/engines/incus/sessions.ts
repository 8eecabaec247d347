import { randomUUID } from 'node:crypto';
import type { WebSocket } from 'ws';
import { tryRead } from '../../lib/try-read.ts';
import type { FoundNode } from '../found-resources.ts';
import { execMarkVariable, type NodeSessions, type ExecSession, type SessionOptions } from '../node-sessions.ts';
import { ExecStream, type ExecSockets } from './exec-stream.ts';
import type { IncusApi, IncusOperation } from './api.ts';
import { getInstancePath, isMachineId } from './instance.ts';
import { retryWhileBooting } from './machines.ts';

/**
 * A shell wrapper that runs a command in its own process session, waits for it, and returns its exit code.
 * - When the client disconnects, Incus kills the process that it started. That process is only the wrapper, so the
 *   command can finish, as it does on a container engine.
 * - Descriptor 3 hands stdin to the command, since a background job would get /dev/null.
 * - The first argument is `NAME=TAG`, the environment variable by which the command is found and killed. `env` sets it
 *   for the command only, not for the wrapper.
 */
const newSessionScript = `exec 3<&0; setsid env "$@" <&3 3<&- & exec 3<&- </dev/null; wait $!`;

/** How long Incus may take to report a command's exit code after its output has ended. */
const exitCodeTimeoutMs = 10_000;

/**
 * Starts commands in Incus instances through the exec API, and tracks their streams so that they can be closed when a
 * host is lost.
 */
export class IncusSessions implements NodeSessions {
  readonly #nodeIdsByOpenStream = new Map<ExecStream, string>();
  /** The last known host of each node. */
  readonly #hostsByNodeId = new Map<string, string>();
  /** For each virtual machine whose Incus agent has responded, the time at which the machine was started. */
  readonly #bootTimesByNodeId = new Map<string, FoundNode['since']>();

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
    if (host !== undefined) this.#hostsByNodeId.set(id, host);
  }

  /**
   * Waits until the Incus agent in a booting virtual machine responds. Returns at once for a container, for a machine
   * that is not running, and for one whose agent has already responded during this boot. The probe reads a file,
   * because Incus would accept a command even without the agent, and only fail afterwards.
   */
  async waitForBoot(id: string, signal?: AbortSignal): Promise<void> {
    const node = isMachineId(id) ? await this.inspectNode(id) : null;
    if (node?.state !== 'running') return;
    const hasRespondedDuringThisBoot = this.#bootTimesByNodeId.get(id) === node.since;
    if (hasRespondedDuringThisBoot) return;
    const probeRequest = {
      method: 'GET',
      path: `${getInstancePath(id)}/files`,
      query: { path: '/etc/hostname' },
    } as const;
    await retryWhileBooting(
      this.api,
      () => this.api.requestFileTail({ ...probeRequest, purpose: `reach ${node.node}` }, /* maxBytes */ 0),
      signal,
    );
    this.#bootTimesByNodeId.set(id, node.since);
  }

  async start(id: string, argv: readonly string[], options: SessionOptions): Promise<ExecSession> {
    await this.waitForBoot(id, options.signal);
    const session = await startExec(this.api, id, argv, options);
    this.#nodeIdsByOpenStream.set(session.stream, id);
    session.stream.once('close', () => this.#nodeIdsByOpenStream.delete(session.stream));
    return session;
  }

  /** Closes the command streams of all nodes on a lost host, which would otherwise hang. */
  dropHostStreams(host: string): void {
    for (const [stream, id] of this.#nodeIdsByOpenStream) if (this.#hostsByNodeId.get(id) === host) stream.destroy();
  }
}

/** Requests the command from Incus, which responds with a secret for each websocket, and then opens these sockets. */
async function startExec(
  api: IncusApi,
  id: string,
  argv: readonly string[],
  { tty, stdin, environment, signal }: SessionOptions,
): Promise<ExecSession & { readonly stream: ExecStream }> {
  const execTag = randomUUID();
  const purpose = 'run a command in the node';
  const operation = await api.requestJson<IncusOperation>({
    method: 'POST',
    path: `${getInstancePath(id)}/exec`,
    purpose,
    body: {
      command: tty ? argv : ['sh', '-c', newSessionScript, 'sh', `${execMarkVariable}=${execTag}`, ...argv],
      environment: { ...environment, ...(tty ? { [execMarkVariable]: execTag } : {}) },
      interactive: tty,
      'wait-for-websocket': true,
    },
    ...(signal === undefined ? {} : { signal }),
  });
  const secrets = operation.metadata?.['fds'] as Readonly<Record<string, string>>;
  const path = `/operations/${operation.id}/websocket`;
  const sockets = await openSockets(secrets, (secret) => api.openSocket(path, { secret }, purpose));
  const stream = new ExecStream(sockets);
  if (!stdin) stream.end();
  const getStatus = trackExitCode(api, operation.id, stream);
  return {
    execTag,
    stream,
    readExitStatus: () => Promise.resolve(getStatus()),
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
  const firstFailure = openResults.find((result) => result.status === 'rejected');
  if (firstFailure === undefined) return { ...Object.fromEntries(sockets), control } as unknown as ExecSockets;
  for (const socket of [control, ...sockets.map(([, socket]) => socket)]) socket.terminate();
  throw firstFailure.reason;
}

/**
 * Fetches the exit code as soon as the command has exited, since Incus soon discards it. Returns a function that says
 * whether the command still runs, and with which code it exited.
 */
function trackExitCode(
  api: IncusApi,
  operationId: string,
  stream: ExecStream,
): () => { readonly running: boolean; readonly code: number | null } {
  let status: { readonly running: boolean; readonly code: number | null } = { running: true, code: null };
  let hasRequestedExitCode = false;
  const fetchExitCode = async () => {
    if (hasRequestedExitCode) return;
    hasRequestedExitCode = true;
    const operation = await tryRead(
      api.waitForOperation(operationId, { purpose: 'read the exit code of a command', timeout: exitCodeTimeoutMs }),
    );
    const code = operation?.metadata?.['return'];
    status = { running: false, code: typeof code === 'number' ? code : null };
  };
  // `over` is emitted when the command has exited. `close` can come without it if the stream is destroyed.
  stream.once('over', () => void fetchExitCode());
  stream.once('close', () => void fetchExitCode());
  return () => status;
}
