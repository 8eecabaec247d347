import { randomUUID } from 'node:crypto';
import type { WebSocket } from 'ws';
import { LabError } from '../../../shared/errors.ts';
import type { FoundNode } from '../found.ts';
import { markName, type NodeSessions, type Session, type SessionOptions } from '../node-sessions.ts';
import { ExecStream, type ExecSockets } from './exec-stream.ts';
import type { IncusApi, Operation } from './api.ts';
import { instancePath, isMachine } from './instance.ts';
import { whenBooted } from './machines.ts';

/**
 * Starts a command in a session of its own, and returns its exit code. Incus kills the process that it started when the
 * client is gone. So this is a shell that only waits, and the command can finish its work, as it does with a container
 * engine. Its own mark would also be found in the shell.
 */
const ownSession = `exec 3<&0; setsid env "$@" <&3 3<&- & exec 3<&- </dev/null; wait $!`;

/** Milliseconds that Incus may need to tell the exit code of a command after its output has ended. */
const codeTimeout = 10_000;

/** Commands in instances. */
export class IncusSessions implements NodeSessions {
  /** The output of running commands, by the id of the node. */
  readonly #running = new Map<ExecStream, string>();
  /** The last known host of each node, by its id. */
  readonly #hosts = new Map<string, string>();
  /** When each machine was started whose agent has responded since, by its id. */
  readonly #booted = new Map<string, FoundNode['since']>();

  constructor(
    private readonly api: IncusApi,
    private readonly ask: (id: string) => Promise<FoundNode | null>,
  ) {}

  async look(id: string): Promise<FoundNode | null> {
    const node = await this.ask(id);
    if (node !== null) this.remember(node);
    return node;
  }

  /** Keeps in mind which host a node is on. */
  remember({ id, host }: FoundNode): void {
    if (host !== undefined) this.#hosts.set(id, host);
  }

  /**
   * Waits for the agent of a virtual machine that boots. A command would only fail after it was accepted, so this reads
   * a file.
   */
  async booted(id: string, signal?: AbortSignal): Promise<void> {
    const node = isMachine(id) ? await this.look(id) : null;
    if (node?.state !== 'running' || this.#booted.get(id) === node.since) return;
    const call = { method: 'GET', path: `${instancePath(id)}/files`, query: { path: '/etc/hostname' } } as const;
    await whenBooted(this.api, () => this.api.file({ ...call, what: `reach ${node.node}` }, 0), signal);
    this.#booted.set(id, node.since);
  }

  async start(id: string, command: readonly string[], options: SessionOptions): Promise<Session> {
    await this.booted(id, options.signal);
    const session = await start(this.api, id, command, options);
    this.#running.set(session.stream, id);
    session.stream.once('close', () => this.#running.delete(session.stream));
    return session;
  }

  /** Ends the connections to the nodes of a host that was lost. Otherwise they would just be silent. */
  drop(host: string): void {
    for (const [stream, id] of this.#running) if (this.#hosts.get(id) === host) stream.destroy();
  }
}

async function start(
  api: IncusApi,
  id: string,
  command: readonly string[],
  { tty, stdin, environment, signal }: SessionOptions,
): Promise<Session & { readonly stream: ExecStream }> {
  const mark = randomUUID();
  const what = 'run a command in the node';
  const operation = await api.json<Operation>({
    method: 'POST',
    path: `${instancePath(id)}/exec`,
    what,
    body: {
      command: tty ? command : ['sh', '-c', ownSession, 'sh', `${markName}=${mark}`, ...command],
      environment: { ...environment, ...(tty ? { [markName]: mark } : {}) },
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
  const ended = codeAfter(api, operation.id, stream);
  return {
    mark,
    stream,
    exitCode: () => Promise.resolve(ended()),
    resize: (cols, rows) => {
      const args = { width: String(cols), height: String(rows) };
      if (sockets.control.readyState === sockets.control.OPEN)
        sockets.control.send(JSON.stringify({ command: 'window-resize', args }));
      return Promise.resolve();
    },
  };
}

/** Incus starts the command as soon as all sockets except the control socket are open. So this one is opened first. */
async function openSockets(
  secrets: Readonly<Record<string, string>>,
  open: (secret: string) => Promise<WebSocket>,
): Promise<ExecSockets> {
  const control = await open(secrets['control'] ?? '');
  const others = Object.entries(secrets).filter(([name]) => name !== 'control');
  const opened = await Promise.allSettled(others.map(async ([name, secret]) => [name, await open(secret)] as const));
  const sockets = opened.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  const failed = opened.find((one) => one.status === 'rejected');
  if (failed === undefined) return { ...Object.fromEntries(sockets), control } as unknown as ExecSockets;
  for (const socket of [control, ...sockets.map(([, socket]) => socket)]) socket.terminate();
  throw failed.reason;
}

/** Asks for the exit code as soon as the command has ended, since Incus soon forgets it. */
function codeAfter(
  api: IncusApi,
  operation: string,
  stream: ExecStream,
): () => { readonly running: boolean; readonly code: number | null } {
  let state: { readonly running: boolean; readonly code: number | null } = { running: true, code: null };
  let isAsked = false;
  const ask = async () => {
    if (isAsked) return;
    isAsked = true;
    try {
      const { metadata } = await api.wait(operation, { what: 'read the exit code of a command', timeout: codeTimeout });
      const code = metadata?.['return'];
      state = { running: false, code: typeof code === 'number' ? code : null };
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      state = { running: false, code: null };
    }
  };
  stream.once('over', () => void ask());
  stream.once('close', () => void ask());
  return () => state;
}
