import { findPrograms, readRunningPrograms } from '../../../../core/observers/running-programs.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../../engines/nodes/read-file.ts';
import { parseProcessStat } from '../../../../lib/process-stat.ts';
import { readRunitWantedState } from '../../../../core/observers/runit-state.ts';
import { isSocketBound } from '../ovsdb/bound-sockets.ts';
import { tryRead } from '../../../../lib/try-read.ts';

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

const responseTimeoutMs = 3000;

/** The minimum interval between two searches for a daemon that has no pid file. */
const searchIntervalMs = 15_000;

/** The states of a process in `/proc/PID/stat`. */
const processStates = { stoppedBySignal: 'T', dead: 'X', zombie: 'Z' } as const;

/** Finds the process of a daemon in a node, or the reason why it has none. */
export class DaemonProcess {
  /** Whether the daemon is known to have run at some time. If false, its first start may still be to come. */
  hasRun = false;
  #hasCheckedService = false;
  /** The last search of the node's processes, and the pid that it has found. */
  #lastSearch: { readonly at: number; readonly pid: string | undefined } | null = null;

  constructor(
    private readonly sockets: NodeSockets,
    private readonly daemon: OvnDaemon,
  ) {}

  /** How long the daemon, or its node, may take to respond. */
  get timeoutMs(): number {
    return responseTimeoutMs * this.sockets.timeoutFactor;
  }

  /**
   * Returns the pid if its process runs, and null if it does not exist. The process name is compared too, because the
   * pid may have been reused.
   */
  async #inspectProcess(pid: string | undefined): Promise<number | 'frozen' | null> {
    const stat = pid === undefined ? null : parseProcessStat(await this.readFile(`/proc/${pid}/stat`));
    // The kernel truncates process names to 15 characters.
    const state = stat?.name === this.daemon.program.slice(0, 15) ? stat.state : processStates.dead;
    if (state === processStates.stoppedBySignal) return 'frozen';
    return state === processStates.dead || state === processStates.zombie ? null : Number(pid);
  }

  /** Searches the node's processes for a daemon whose pid file was deleted, or that was started without it. */
  async #searchPid(): Promise<string | undefined> {
    const { program, runFolder } = this.daemon;
    // A node has several processes of ovsdb-server, which their name does not tell apart.
    if (program === 'ovsdb-server') return undefined;
    if (this.#lastSearch !== null && Date.now() - this.#lastSearch.at < searchIntervalMs) return this.#lastSearch.pid;
    // If this read fails, the pid file has the last word.
    const running = (await tryRead(readRunningPrograms(this.sockets, this.timeoutMs))) ?? {
      programs: [],
      listeners: [],
    };
    // With `--monitor`, the daemon is the child.
    const daemon = findPrograms(running, program).findLast(
      ({ argv }) => argv.length > 1 && !argv.includes('--version'),
    );
    // A daemon that is about to write the usual pid file is still starting. It opens its control socket after that.
    const isStarting =
      daemon?.argv.some((word) => word === '--pidfile' || word === `--pidfile=${runFolder}/${program}.pid`) === true &&
      !(await isSocketBound(this.sockets, `${runFolder}/${program}.${daemon.pid}.ctl`));
    this.#lastSearch = { at: Date.now(), pid: isStarting ? undefined : daemon?.pid.toString() };
    return this.#lastSearch.pid;
  }

  /** Returns the pid of the daemon's running process, or the reason why there is none. */
  async find(): Promise<number | UnresponsiveReason> {
    const { program, runFolder, service } = this.daemon;
    const pid = /^\d+$/m.exec(await this.readFile(`${runFolder}/${program}.pid`))?.[0];
    const process = (await this.#inspectProcess(pid)) ?? (await this.#inspectProcess(await this.#searchPid()));
    if (process !== null) return process;
    if (service === undefined) {
      // A node removes old pid files when it starts, so this one is from a process that has run since.
      this.hasRun ||= pid !== undefined;
      return 'stopped';
    }
    const wantedState = await readRunitWantedState(this.sockets, service, this.timeoutMs);
    // runit starts a service unless it has the file `down`. So a service that is down without that file must have run,
    // and was then stopped. This only holds on the first check: later, the file may just have been removed for the
    // first start. A service that was disabled after it had run has both `down` and `started`.
    const hasFile = async (name: string) =>
      (await readNodeFile(this.sockets, `file:/etc/service/${service}/${name}`, this.timeoutMs)) !== null;
    if (wantedState === 'd' && !this.#hasCheckedService)
      this.hasRun ||= !(await hasFile('down')) || (await hasFile('started'));
    this.#hasCheckedService = true;
    return wantedState === 'u' ? 'failing' : 'stopped';
  }

  /** Reads a file in the node. Returns an empty string if it does not exist. @throws LabError 'source/silent' */
  async readFile(path: string): Promise<string> {
    return (await readNodeFile(this.sockets, `file:${path}`, this.timeoutMs))?.toString('latin1') ?? '';
  }
}
