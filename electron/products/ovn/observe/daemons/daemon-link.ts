import { LabError } from '../../../../../shared/errors.ts';
import { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { parseProcessStat } from '../../../../lib/process-stat.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../../engines/nodes/read-file.ts';

/** A daemon of OVN or Open vSwitch in a node. */
export interface OvnDaemon {
  /** The name of its program, e.g. `ovn-northd`. */
  readonly program: string;
  /** The folder with its pid file and its unixctl socket. */
  readonly run: string;
  /** The runit service that starts it, if there is one. */
  readonly service?: string;
  /** The product's command that starts that service, if it is not `sv up`. */
  readonly start?: string;
}

/**
 * Why a daemon does not respond. `stopped`: it does not run, and nothing tries to start it. `failing`: it does not run,
 * although runit keeps starting it. `frozen`: it got SIGSTOP. `silent`: it runs, and may be busy.
 */
export type UnresponsiveReason = 'stopped' | 'failing' | 'frozen' | 'silent';

/** How long a daemon may take to respond. */
const responseTimeoutMs = 3000;

/**
 * Reads the state in which runit has been told to keep a service: `u` (up) or `d` (down). Returns an empty string if
 * runit does not supervise it.
 * @throws LabError 'source/silent'
 */
export async function readRunitWantedState(sockets: NodeSockets, service: string, timeoutMs: number): Promise<string> {
  const status = await readNodeFile(sockets, `file:/etc/service/${service}/supervise/status`, timeoutMs);
  const wantedStateOffset = 17;
  return status?.toString('latin1').charAt(wantedStateOffset) ?? '';
}

/**
 * A connection to the unixctl (control) socket of an OVN or Open vSwitch daemon, which is found by its pid as
 * `ovn-appctl` does. It stays open while the process lives. If the daemon does not respond, the link finds out why.
 */
export class DaemonLink {
  /** The arguments of the daemon's command line. Empty until its process has been found. */
  argv: readonly string[] = [];
  /**
   * Whether the daemon is known to have run at some time. The evidence is a response, a leftover pid file, or a service
   * that had been stopped before the initial poll. If false, the daemon's first start may still be to come.
   */
  hasRun = false;
  #session: JsonRpcSession | null = null;
  #version: string | null = null;
  /** The pid of the process that responded last. */
  #knownPid: number | null = null;
  #hasSeenService = false;
  #closed = false;

  /** @param onEnd called when a connected process exits */
  constructor(
    private readonly sockets: NodeSockets,
    private readonly daemon: OvnDaemon,
    private readonly onEnd: () => void = () => {},
  ) {}

  /** The daemon's version, e.g. `25.03.0`. Null unless it is connected. */
  get version(): string | null {
    return this.#session?.closed === false ? this.#version : null;
  }

  /**
   * Sends unixctl commands to the daemon.
   * @returns the trimmed response to each command, or the reason why the daemon does not respond
   */
  async query(...commands: readonly string[]): Promise<readonly string[] | UnresponsiveReason> {
    try {
      const session = this.#session?.closed === false ? this.#session : await this.#connect();
      if (typeof session === 'string') return session;
      const responses = await Promise.all(commands.map((command) => session.call(command, [], this.#timeoutMs)));
      this.hasRun = true;
      return responses.map((response) => (typeof response === 'string' ? response.trim() : ''));
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#disconnect();
      return this.diagnose();
    }
  }

  /** Finds out why a daemon has not responded, by inspecting its process only. */
  async diagnose(): Promise<UnresponsiveReason> {
    try {
      const pidOrReason = await this.#findProcess();
      return typeof pidOrReason === 'string' ? pidOrReason : 'silent';
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return 'silent';
    }
  }

  close(): void {
    this.#closed = true;
    this.#disconnect();
  }

  get #timeoutMs(): number {
    return responseTimeoutMs * this.sockets.timeoutFactor;
  }

  #disconnect(): void {
    const session = this.#session;
    this.#session = null;
    session?.close();
  }

  /** Finds the daemon's process, opens its socket, and reads its version. Without a running process, returns why. */
  async #connect(): Promise<JsonRpcSession | UnresponsiveReason> {
    const { program, run } = this.daemon;
    const pid = await this.#findProcess();
    if (typeof pid === 'string') return pid;
    this.argv = (await this.#read(`/proc/${pid}/cmdline`)).split('\0');
    if (this.#closed) return 'silent';
    const socket = this.sockets.open(`${run}/${program}.${pid}.ctl`);
    const session = new JsonRpcSession(program, socket, nodeTimers);
    this.#session = session;
    // An exiting process closes its socket first. So if a process that has responded before has no socket, the session
    // is closed at once. Waiting for the socket would keep the old status on display.
    if (pid === this.#knownPid) socket.onAbsent(() => session.close());
    session.onClose(() => {
      if (this.#session === session) this.onEnd();
    });
    this.#version = null;
    // The response is e.g. `ovn-northd 25.03.0`, with the version of its library in the next line.
    const versionText = await session.call('version', [], this.#timeoutMs);
    this.#knownPid = pid;
    this.#version = typeof versionText === 'string' ? (/\d+\.\d[\w.]*/.exec(versionText)?.[0] ?? null) : null;
    return session;
  }

  /**
   * Returns the pid of the daemon's running process, or the reason why there is none. The process name is compared too,
   * because the pid may have been reused.
   */
  async #findProcess(): Promise<number | UnresponsiveReason> {
    const { program, run, service } = this.daemon;
    const pid = /^\d+$/m.exec(await this.#read(`${run}/${program}.pid`))?.[0];
    const stat = pid === undefined ? null : parseProcessStat(await this.#read(`/proc/${pid}/stat`));
    // The kernel truncates process names to 15 characters. The state T is stopped by a signal, X is dead, and Z is a
    // zombie.
    const state = stat?.name === program.slice(0, 15) ? stat.state : 'X';
    if (state === 'T') return 'frozen';
    if (state !== 'X' && state !== 'Z') return Number(pid);
    if (service === undefined) {
      // A node removes old pid files when it starts, so this one is from a process that has run since.
      this.hasRun ||= pid !== undefined;
      return 'stopped';
    }
    const runitState = await readRunitWantedState(this.sockets, service, this.#timeoutMs);
    // runit starts a service unless it has the file `down`. So a service that is down without that file was stopped
    // after it had run. This only holds on the first check: later, a missing file can also mean that the first start
    // has just begun.
    if (runitState === 'd' && !this.#hasSeenService)
      this.hasRun ||= (await readNodeFile(this.sockets, `file:/etc/service/${service}/down`, this.#timeoutMs)) === null;
    this.#hasSeenService = true;
    return runitState === 'u' ? 'failing' : 'stopped';
  }

  /** Reads a file in the node. Returns an empty string if it does not exist. @throws LabError 'source/silent' */
  async #read(path: string): Promise<string> {
    return (await readNodeFile(this.sockets, `file:${path}`, this.#timeoutMs))?.toString('latin1') ?? '';
  }
}
