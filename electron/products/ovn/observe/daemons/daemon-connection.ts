import { LabError } from '../../../../../shared/errors.ts';
import { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { parseProcessStat } from '../../../../lib/process-stat.ts';
import { findPrograms, listOptionValues, readRunningPrograms } from '../../../../core/observers/running-programs.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../../engines/nodes/read-file.ts';

/** A daemon of OVN or Open vSwitch in a node. */
export interface OvnDaemon {
  /** The name of its program, e.g. `ovn-northd`. */
  readonly program: string;
  /** The folder with its pid file and its unixctl socket. */
  readonly runFolder: string;
  /** The runit service that starts it, if there is one. */
  readonly service?: string;
  /** The unit that starts that service, if its name differs. */
  readonly unit?: string;
  /** The product's command that starts that service, if it is not `systemctl start`. */
  readonly startCommand?: string;
}

/**
 * Why a daemon does not respond.
 * - `stopped`: it does not run, and nothing tries to start it.
 * - `failing`: it does not run, although runit keeps starting it.
 * - `frozen`: it has received SIGSTOP.
 * - `silent`: it runs, and may be busy.
 */
export type UnresponsiveReason = 'stopped' | 'failing' | 'frozen' | 'silent';

/** How long a daemon may take to respond. */
const responseTimeoutMs = 3000;

/** The minimum interval between two searches for a daemon that has no pid file. */
const searchIntervalMs = 15_000;

/** The states of a process in `/proc/PID/stat`. */
const processStates = { stoppedBySignal: 'T', dead: 'X', zombie: 'Z' } as const;

const isUnresponsiveReason = (value: JsonRpcSession | number | UnresponsiveReason): value is UnresponsiveReason =>
  typeof value === 'string';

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
 * A connection to the unixctl (control) socket of an OVN or Open vSwitch daemon. Like `ovn-appctl`, it finds the socket
 * by the daemon's pid, unless the daemon's arguments name another. It stays open while the process lives. If the daemon
 * does not respond, it finds out why.
 */
export class DaemonConnection {
  /** The arguments of the daemon's command line. Empty until its process has been found. */
  argv: readonly string[] = [];
  /** Whether the daemon is known to have run at some time. If false, its first start may still be to come. */
  hasRun = false;
  #session: JsonRpcSession | null = null;
  #version: string | null = null;
  /** The pid of the process that responded last. */
  #lastRespondingPid: number | null = null;
  #hasCheckedService = false;
  #isClosed = false;
  /** The last search of the node's processes, and the pid that it has found. */
  #lastSearch: { readonly at: number; readonly pid: string | undefined } | null = null;

  /** @param onExit called when a connected process exits */
  constructor(
    private readonly sockets: NodeSockets,
    private readonly daemon: OvnDaemon,
    private readonly onExit: () => void = () => {},
  ) {}

  /** The daemon's version, e.g. `25.03.0`. Null unless it is connected. */
  get version(): string | null {
    return this.#session?.isClosed === false ? this.#version : null;
  }

  /**
   * Sends unixctl commands to the daemon.
   * @returns the trimmed response to each command, or the reason why the daemon does not respond
   */
  async query(...commands: readonly string[]): Promise<readonly string[] | UnresponsiveReason> {
    try {
      const session = this.#session?.isClosed === false ? this.#session : await this.#connect();
      if (isUnresponsiveReason(session)) return session;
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
      return isUnresponsiveReason(pidOrReason) ? pidOrReason : 'silent';
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return 'silent';
    }
  }

  /** Reads the run script of the daemon's service. Null if runit has not started its process, or that is unknown. */
  async readRunScript(): Promise<string | null> {
    const { service } = this.daemon;
    if (service === undefined) return null;
    try {
      const [supervisedPid, script = null] = await Promise.all(
        ['supervise/pid', 'run'].map((name) => this.#readFile(`/etc/service/${service}/${name}`)),
      );
      return Number(supervisedPid) === this.#lastRespondingPid ? script : null;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return null;
    }
  }

  close(): void {
    this.#isClosed = true;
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

  /**
   * Finds the daemon's process, opens its socket, and reads its version. If no process is running, returns the reason.
   */
  async #connect(): Promise<JsonRpcSession | UnresponsiveReason> {
    const { program, runFolder } = this.daemon;
    const pid = await this.#findProcess();
    if (isUnresponsiveReason(pid)) return pid;
    this.argv = (await this.#readFile(`/proc/${pid}/cmdline`)).split('\0');
    if (this.#isClosed) return 'silent';
    const socketName = listOptionValues(this.argv, '--unixctl').at(-1) ?? `${program}.${pid}.ctl`;
    const socket = this.sockets.open(socketName.startsWith('/') ? socketName : `${runFolder}/${socketName}`);
    const session = new JsonRpcSession(program, socket, nodeTimers);
    this.#session = session;
    // This process has responded before, so a missing socket means that it is exiting. Close the session at once then,
    // because waiting for the socket would keep the old status on display.
    if (pid === this.#lastRespondingPid) socket.onAbsent(() => session.close());
    session.onClose(() => {
      if (this.#session === session) this.onExit();
    });
    this.#version = null;
    // The response is e.g. `ovn-northd 25.03.0`, with the version of its library in the next line.
    const versionText = await session.call('version', [], this.#timeoutMs);
    this.#lastRespondingPid = pid;
    this.#version = typeof versionText === 'string' ? (/\d+\.\d[\w.]*/.exec(versionText)?.[0] ?? null) : null;
    return session;
  }

  /**
   * Returns the pid if its process runs, and null if it does not exist. The process name is compared too, because the
   * pid may have been reused.
   */
  async #inspectProcess(pid: string | undefined): Promise<number | 'frozen' | null> {
    const stat = pid === undefined ? null : parseProcessStat(await this.#readFile(`/proc/${pid}/stat`));
    // The kernel truncates process names to 15 characters.
    const state = stat?.name === this.daemon.program.slice(0, 15) ? stat.state : processStates.dead;
    if (state === processStates.stoppedBySignal) return 'frozen';
    return state === processStates.dead || state === processStates.zombie ? null : Number(pid);
  }

  /** Searches the node's processes for a daemon that was started by hand, with another pid file or with none. */
  async #searchPid(): Promise<string | undefined> {
    const { program, runFolder } = this.daemon;
    // A node has several processes of ovsdb-server, which their name does not tell apart.
    if (program === 'ovsdb-server') return undefined;
    if (this.#lastSearch !== null && Date.now() - this.#lastSearch.at < searchIntervalMs) return this.#lastSearch.pid;
    const running = await readRunningPrograms(this.sockets, this.#timeoutMs).catch((error: unknown) => {
      if (!(error instanceof LabError)) throw error;
      // The pid file then has the last word.
      return { programs: [], listeners: [] };
    });
    // A daemon that is about to write the usual pid file is still starting. With `--monitor`, the daemon is the child.
    const usualOptions = new Set(['--pidfile', `--pidfile=${runFolder}/${program}.pid`]);
    const daemon = findPrograms(running, program).findLast(
      ({ argv }) => argv.length > 1 && !argv.some((word) => usualOptions.has(word) || word === '--version'),
    );
    this.#lastSearch = { at: Date.now(), pid: daemon?.pid.toString() };
    return this.#lastSearch.pid;
  }

  /** Returns the pid of the daemon's running process, or the reason why there is none. */
  async #findProcess(): Promise<number | UnresponsiveReason> {
    const { program, runFolder, service } = this.daemon;
    const pid = /^\d+$/m.exec(await this.#readFile(`${runFolder}/${program}.pid`))?.[0];
    const process = (await this.#inspectProcess(pid)) ?? (await this.#inspectProcess(await this.#searchPid()));
    if (process !== null) return process;
    if (service === undefined) {
      // A node removes old pid files when it starts, so this one is from a process that has run since.
      this.hasRun ||= pid !== undefined;
      return 'stopped';
    }
    const wantedState = await readRunitWantedState(this.sockets, service, this.#timeoutMs);
    // runit starts a service unless it has the file `down`. So a service that is down without that file must have run,
    // and was then stopped. This only holds on the first check: later, the file may just have been removed for the
    // first start. A service that was disabled after it had run has both `down` and `started`.
    const hasFile = async (name: string) =>
      (await readNodeFile(this.sockets, `file:/etc/service/${service}/${name}`, this.#timeoutMs)) !== null;
    if (wantedState === 'd' && !this.#hasCheckedService)
      this.hasRun ||= !(await hasFile('down')) || (await hasFile('started'));
    this.#hasCheckedService = true;
    return wantedState === 'u' ? 'failing' : 'stopped';
  }

  /** Reads a file in the node. Returns an empty string if it does not exist. @throws LabError 'source/silent' */
  async #readFile(path: string): Promise<string> {
    return (await readNodeFile(this.sockets, `file:${path}`, this.#timeoutMs))?.toString('latin1') ?? '';
  }
}
