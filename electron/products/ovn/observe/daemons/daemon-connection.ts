import { LabError } from '../../../../../shared/errors.ts';
import { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';

import { listOptionValues } from '../../../../core/observers/running-programs.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { tryRead } from '../../../../lib/try-read.ts';
import { DaemonProcess, type OvnDaemon, type UnresponsiveReason } from './daemon-process.ts';

const isUnresponsiveReason = (value: JsonRpcSession | number | UnresponsiveReason): value is UnresponsiveReason =>
  typeof value === 'string';

/**
 * A connection to the unixctl (control) socket of an OVN or Open vSwitch daemon. Like `ovn-appctl`, it finds the socket
 * by the daemon's pid, unless the daemon's arguments name another. It stays open while the process lives. If the daemon
 * does not respond, it finds out why.
 */
export class DaemonConnection {
  /** The arguments of the daemon's command line. Empty until its process has been found. */
  argv: readonly string[] = [];
  readonly #process: DaemonProcess;
  #session: JsonRpcSession | null = null;
  #version: string | null = null;
  /** The pid of the process that responded last. */
  #lastRespondingPid: number | null = null;
  #isClosed = false;

  /** @param onExit called when a connected process exits */
  constructor(
    private readonly sockets: NodeSockets,
    private readonly daemon: OvnDaemon,
    private readonly onExit: () => void = () => {},
  ) {
    this.#process = new DaemonProcess(sockets, daemon);
  }

  /** See {@link DaemonProcess.hasRun}. */
  get hasRun(): boolean {
    return this.#process.hasRun;
  }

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
      const responses = await Promise.all(
        commands.map((command) => session.call(command, [], this.#process.timeoutMs)),
      );
      this.#process.hasRun = true;
      return responses.map((response) => (typeof response === 'string' ? response.trim() : ''));
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#disconnect();
      return this.diagnose();
    }
  }

  /** Finds out why a daemon has not responded, by inspecting its process only. */
  async diagnose(): Promise<UnresponsiveReason> {
    const pidOrReason = (await tryRead(this.#process.find())) ?? 'silent';
    return isUnresponsiveReason(pidOrReason) ? pidOrReason : 'silent';
  }

  /** Reads the run script of the daemon's service. Null if runit has not started its process, or that is unknown. */
  async readRunScript(): Promise<string | null> {
    const { service } = this.daemon;
    if (service === undefined) return null;
    const reads = ['supervise/pid', 'run'].map((name) => this.#process.readFile(`/etc/service/${service}/${name}`));
    const [supervisedPid, script = null] = (await tryRead(Promise.all(reads))) ?? [];
    return Number(supervisedPid) === this.#lastRespondingPid ? script : null;
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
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
    const pid = await this.#process.find();
    if (isUnresponsiveReason(pid)) return pid;
    this.argv = (await this.#process.readFile(`/proc/${pid}/cmdline`)).split('\0');
    if (this.#isClosed) return 'silent';
    const socketName = listOptionValues(this.argv, '--unixctl').at(-1) ?? `${program}.${pid}.ctl`;
    const socket = this.sockets.open(socketName.startsWith('/') ? socketName : `${runFolder}/${socketName}`);
    const session = new JsonRpcSession(program, socket, this.sockets.timers);
    this.#session = session;
    // This process has responded before, so a missing socket means that it is exiting. Close the session at once then,
    // because waiting for the socket would keep the old status on display.
    if (pid === this.#lastRespondingPid) socket.onAbsent(() => session.close());
    session.onClose(() => {
      if (this.#session === session) this.onExit();
    });
    this.#version = null;
    // The response is e.g. `ovn-northd 25.03.0` or `25.03.90-mine`, with the version of its library in the next line.
    const versionText = await session.call('version', [], this.#process.timeoutMs);
    this.#lastRespondingPid = pid;
    this.#version = typeof versionText === 'string' ? (/\d+\.\d[\w.+~-]*/.exec(versionText)?.[0] ?? null) : null;
    return session;
  }
}
