import { spawn } from 'node:child_process';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { writeJson } from './json-file.ts';
import { setTimeout } from 'node:timers/promises';
import { Agent } from './agent.ts';
import { killMachine, machineProcess } from './machine-process.ts';
import { machineFiles } from './machine-words.ts';
import { connected, Qmp } from './qmp.ts';
import { Refusal } from './refusal.ts';
import { Port } from './switch.ts';

/** The device through which a machine reports its memory (qemu.org, "Memory statistics with virtio-balloon"). */
const balloon = '/machine/peripheral/balloon';
/** Seconds between two reports. */
const memoryInterval = 3;
/** Tries to read the first report, half a second apart. */
const reportTries = 30;

export interface MachineOptions {
  /** The folder of the node. */
  readonly folder: string;
  readonly id: string;
  /** Short name of the node. */
  readonly node: string;
  /** Number of its network cards. */
  readonly cards: number;
  /** Private key for its agent. */
  readonly key: string;
}

/** A running QEMU with the connections to it. It outlives this process, which finds it again by the id of its node. */
export class Machine {
  private constructor(
    readonly pid: number,
    readonly qmp: Qmp,
    readonly agent: Agent,
    readonly ports: readonly Port[],
    private readonly id: string,
  ) {
    void qmp.ended.then(() => agent.close());
  }

  /** Starts QEMU and connects to it. @throws with the output of QEMU if it does not start */
  static async start(options: MachineOptions, words: readonly string[]): Promise<Machine> {
    const { folder } = options;
    const path = join(folder, 'qemu.log');
    await writeJson(join(folder, 'words.json'), words);
    const log = await open(path, 'w');
    try {
      const child = spawn('qemu-system-x86_64', words, {
        cwd: folder,
        detached: true,
        stdio: ['ignore', log.fd, log.fd],
      });
      const ended = new Promise<never>((_, reject) => {
        child.once('error', reject);
        child.once('exit', () => reject(new Error('QEMU has ended.')));
      });
      child.unref();
      return await Promise.race([ended, Machine.#connect(options, child.pid ?? 0)]);
    } finally {
      await log.close();
    }
  }

  /** Connects to the machine of a node that runs already; null if there is none. */
  static async find(options: MachineOptions): Promise<Machine | null> {
    const pid = await machineProcess(options.id);
    return pid === null ? null : Machine.#connect(options, pid);
  }

  static async #connect({ folder, id, node, cards, key }: MachineOptions, pid: number): Promise<Machine> {
    const runs = async () => (await machineProcess(id)) !== null;
    const at = (name: string) => join(folder, name);
    const qmp = await Qmp.open(at(machineFiles.control), runs);
    await qmp.run('qom-set', { path: balloon, property: 'guest-stats-polling-interval', value: memoryInterval });
    const sockets = Array.from({ length: cards }, (_, index) => connected(at(machineFiles.network(index)), runs));
    const ports = (await Promise.all(sockets)).map((socket) => new Port(node, socket));
    return new Machine(pid, qmp, new Agent(at(machineFiles.agent), key), ports, id);
  }

  /** Resolves when QEMU has ended. */
  get ended(): Promise<void> {
    return this.qmp.ended.then(() => killMachine(this.id));
  }

  /** Cuts the power. */
  async kill(): Promise<void> {
    await killMachine(this.id);
    await this.qmp.ended;
  }

  /** Whether it stands still. */
  async isPaused(): Promise<boolean> {
    return !(await this.qmp.run<{ readonly running: boolean }>('query-status')).running;
  }

  /** Bytes that its programs use, as it last reported them. Waits for the first report. */
  async usedMemory(): Promise<number> {
    const words = { path: balloon, property: 'guest-stats' };
    for (let left = reportTries; left > 0; left--) {
      const { stats } = await this.qmp.run<{ readonly stats: Readonly<Record<string, number>> }>('qom-get', words);
      const [total = -1, available = -1] = [stats['stat-total-memory'], stats['stat-available-memory']];
      if (total > 0 && available >= 0) return total - available;
      await setTimeout(500);
    }
    throw new Refusal(500, 'The machine does not report its memory.');
  }

  /** Lets a network card see whether a cable is plugged in. */
  async setLink(index: number, up: boolean): Promise<void> {
    await this.qmp.run('set_link', { name: `card${index}`, up });
  }
}
