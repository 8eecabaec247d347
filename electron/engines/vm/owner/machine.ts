import { spawn } from 'node:child_process';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { writeMachineJson } from './json-file.ts';
import { setTimeout } from 'node:timers/promises';
import { MachineAgent } from './agent.ts';
import { killMachine, findMachinePid } from './machine-process.ts';
import { machineFiles } from './qemu-args.ts';
import { connectToQemuSocket, QmpClient } from './qmp.ts';
import { OwnerApiError } from './api-error.ts';
import { MachinePort } from './switch.ts';

/** The device through which a machine reports its memory (qemu.org, "Memory statistics with virtio-balloon"). */
const balloonDevicePath = '/machine/peripheral/balloon';
/** The interval between two memory reports. */
const memoryReportIntervalSeconds = 3;
/** The maximum number of attempts to read the first memory report, half a second apart. */
const maxReportAttempts = 30;

export interface MachineOptions {
  /** The folder of the node. */
  readonly folder: string;
  readonly id: string;
  /** Short name of the node. */
  readonly node: string;
  /** The number of the machine's network interfaces. */
  readonly interfaceCount: number;
  /** The key with which to log in to Quorate's agent in the machine, over SSH. */
  readonly privateKey: string;
}

/**
 * A running QEMU process with the connections to it: QMP (QEMU's control protocol), SSH to Quorate's agent, and one
 * virtual switch port for each network interface. QEMU keeps running if the owner process exits, and the next owner
 * process calls `reconnect`.
 */
export class QemuMachine {
  private constructor(
    readonly pid: number,
    readonly qmp: QmpClient,
    readonly agent: MachineAgent,
    readonly switchPorts: readonly MachinePort[],
    private readonly id: string,
  ) {
    void qmp.whenClosed.then(() => agent.close());
  }

  /** Starts QEMU and connects to it. @throws with the output of QEMU if it does not start */
  static async start(options: MachineOptions, qemuArgs: readonly string[]): Promise<QemuMachine> {
    const { folder } = options;
    const logPath = join(folder, 'qemu.log');
    await writeMachineJson(join(folder, 'words.json'), qemuArgs);
    const log = await open(logPath, 'w');
    try {
      const child = spawn('qemu-system-x86_64', qemuArgs, {
        cwd: folder,
        detached: true,
        stdio: ['ignore', log.fd, log.fd],
      });
      const exited = new Promise<never>((_, reject) => {
        child.once('error', reject);
        child.once('exit', () => reject(new Error('QEMU has exited.')));
      });
      child.unref();
      return await Promise.race([exited, QemuMachine.#connect(options, child.pid ?? 0)]);
    } finally {
      await log.close();
    }
  }

  /** Connects to the already running machine of a node. Returns null if there is none. */
  static async reconnect(options: MachineOptions): Promise<QemuMachine | null> {
    const pid = await findMachinePid(options.id);
    return pid === null ? null : QemuMachine.#connect(options, pid);
  }

  /**
   * Connects to the sockets of a QEMU process, and turns on its memory reports. It waits for each socket for as long as
   * the process runs.
   */
  static async #connect(
    { folder, id, node, interfaceCount, privateKey }: MachineOptions,
    pid: number,
  ): Promise<QemuMachine> {
    const isRunning = async () => (await findMachinePid(id)) !== null;
    const pathTo = (name: string) => join(folder, name);
    const qmp = await QmpClient.open(pathTo(machineFiles.control), isRunning);
    await qmp.run('qom-set', {
      path: balloonDevicePath,
      property: 'guest-stats-polling-interval',
      value: memoryReportIntervalSeconds,
    });
    const sockets = Array.from({ length: interfaceCount }, (_, index) =>
      connectToQemuSocket(pathTo(machineFiles.network(index)), isRunning),
    );
    const ports = (await Promise.all(sockets)).map((socket) => new MachinePort(node, socket));
    return new QemuMachine(pid, qmp, new MachineAgent(pathTo(machineFiles.agent), privateKey), ports, id);
  }

  /** Resolves when QEMU has exited. Once the QMP connection has ended, whatever is left of the process is killed. */
  get whenExited(): Promise<void> {
    return this.qmp.whenClosed.then(() => killMachine(this.id));
  }

  /** Kills QEMU with SIGKILL, without shutting down the guest. */
  async kill(): Promise<void> {
    await killMachine(this.id);
    await this.qmp.whenClosed;
  }

  /** Checks whether the machine is paused. */
  async isPaused(): Promise<boolean> {
    return !(await this.qmp.run<{ readonly running: boolean }>('query-status')).running;
  }

  /** Returns the bytes of memory in use in the guest, as last reported. Waits for the first report. */
  async readUsedMemoryBytes(): Promise<number> {
    const query = { path: balloonDevicePath, property: 'guest-stats' };
    for (let attemptsLeft = maxReportAttempts; attemptsLeft > 0; attemptsLeft--) {
      const { stats } = await this.qmp.run<{ readonly stats: Readonly<Record<string, number>> }>('qom-get', query);
      // QEMU itself gives -1 for a figure that the guest has not reported yet.
      const { 'stat-total-memory': total = -1, 'stat-available-memory': available = -1 } = stats;
      if (total > 0 && available >= 0) return total - available;
      await setTimeout(500);
    }
    throw new OwnerApiError(500, 'The machine does not report its memory.');
  }

  /** Sets the link state (carrier) of a network interface. */
  async setLink(index: number, up: boolean): Promise<void> {
    await this.qmp.run('set_link', { name: `card${index}`, up });
  }
}
