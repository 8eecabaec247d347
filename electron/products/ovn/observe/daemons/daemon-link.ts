import { LabError } from '../../../../../shared/errors.ts';
import { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { parseStat } from '../../../../lib/process-stat.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readFile } from '../../../../engines/nodes/read-file.ts';

/** A daemon of OVN or Open vSwitch in a node. */
export interface Daemon {
  /** The name of its program, e.g. `ovn-northd`. */
  readonly program: string;
  /** The folder with its pid file and its unixctl socket. */
  readonly run: string;
  /** The runit service that starts it. Missing if there is none. */
  readonly service?: string;
  /** The product's command that starts that service, if it is not `sv up`. */
  readonly start?: string;
}

/**
 * Why a daemon gives no answer. `stopped`: it does not run, and nothing tries to start it. `failing`: it does not run,
 * although runit starts it. `frozen`: by SIGSTOP. `silent`: it runs, and may be busy.
 */
export type Silence = 'stopped' | 'failing' | 'frozen' | 'silent';

/** Milliseconds for an answer. */
const limit = 3000;

/**
 * The state that runit wants for a service: `u` or `d`. Empty if it does not supervise it.
 * @throws LabError 'source/silent'
 */
export async function wantedState(sockets: NodeSockets, service: string, timeout: number): Promise<string> {
  const status = await readFile(sockets, `file:/etc/service/${service}/supervise/status`, timeout);
  return status?.toString('latin1').charAt(17) ?? '';
}

/** The unixctl socket of a daemon, found by its pid as `ovn-appctl` does. It stays open while the process lives. */
export class DaemonLink {
  /** The words of its command line. Empty until it was found. */
  words: readonly string[] = [];
  /**
   * It has responded, or somebody had killed it or stopped its service before the first look. Otherwise its first start
   * may be still to come.
   */
  hasRun = false;
  #session: JsonRpcSession | null = null;
  #version: string | null = null;
  /** Of the process that responded last. */
  #knownPid: number | null = null;
  #hasSeenService = false;
  #closed = false;

  /** @param onEnd called when a process that was connected ends */
  constructor(
    private readonly sockets: NodeSockets,
    private readonly daemon: Daemon,
    private readonly onEnd: () => void = () => {},
  ) {}

  /** E.g. `25.03.0`. Null unless it is connected. */
  get version(): string | null {
    return this.#session?.closed === false ? this.#version : null;
  }

  /** @returns the trimmed answer to each command, or why there is none */
  async ask(...commands: readonly string[]): Promise<readonly string[] | Silence> {
    try {
      const session = this.#session?.closed === false ? this.#session : await this.#connect();
      if (typeof session === 'string') return session;
      const answers = await Promise.all(commands.map((command) => session.call(command, [], this.#limit)));
      this.hasRun = true;
      return answers.map((answer) => (typeof answer === 'string' ? answer.trim() : ''));
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#drop();
      return this.whySilent();
    }
  }

  /** Looks at the process only, for a daemon that has not answered. */
  async whySilent(): Promise<Silence> {
    try {
      const found = await this.#find();
      return typeof found === 'string' ? found : 'silent';
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return 'silent';
    }
  }

  close(): void {
    this.#closed = true;
    this.#drop();
  }

  get #limit(): number {
    return limit * this.sockets.timeoutFactor;
  }

  #drop(): void {
    const session = this.#session;
    this.#session = null;
    session?.close();
  }

  async #connect(): Promise<JsonRpcSession | Silence> {
    const { program, run } = this.daemon;
    const pid = await this.#find();
    if (typeof pid === 'string') return pid;
    this.words = (await this.#read(`/proc/${pid}/cmdline`)).split('\0');
    if (this.#closed) return 'silent';
    const socket = this.sockets.open(`${run}/${program}.${pid}.ctl`);
    const session = new JsonRpcSession(program, socket, nodeTimers);
    this.#session = session;
    // A process that ends closes its socket first. During a wait for that socket, its old status would still be shown.
    if (pid === this.#knownPid) socket.onAbsent(() => session.close());
    session.onClose(() => {
      if (this.#session === session) this.onEnd();
    });
    this.#version = null;
    // E.g. `ovn-northd 25.03.0`, and the version of its library in the next line.
    const said = await session.call('version', [], this.#limit);
    this.#knownPid = pid;
    this.#version = typeof said === 'string' ? (/\d+\.\d[\w.]*/.exec(said)?.[0] ?? null) : null;
    return session;
  }

  /** Another process may have the pid by now, so the name is compared too. */
  async #find(): Promise<number | Silence> {
    const { program, run, service } = this.daemon;
    const pid = /^\d+$/m.exec(await this.#read(`${run}/${program}.pid`))?.[0];
    const stat = pid === undefined ? null : parseStat(await this.#read(`/proc/${pid}/stat`));
    const state = stat?.name === program.slice(0, 15) ? stat.state : 'X';
    if (state === 'T') return 'frozen';
    if (state !== 'X' && state !== 'Z') return Number(pid);
    if (service === undefined) {
      // A node removes old pid files when it starts, so this one is from a process that has run since.
      this.hasRun ||= pid !== undefined;
      return 'stopped';
    }
    const wanted = await wantedState(this.sockets, service, this.#limit);
    // Later, a missing file `down` can also mean that the first start has just begun.
    if (wanted === 'd' && !this.#hasSeenService)
      this.hasRun ||= (await readFile(this.sockets, `file:/etc/service/${service}/down`, this.#limit)) === null;
    this.#hasSeenService = true;
    return wanted === 'u' ? 'failing' : 'stopped';
  }

  /** Empty if the file does not exist. @throws LabError 'source/silent' */
  async #read(path: string): Promise<string> {
    return (await readFile(this.sockets, `file:${path}`, this.#limit))?.toString('latin1') ?? '';
  }
}
