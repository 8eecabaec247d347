import { rm } from 'node:fs/promises';
import type { MachineAgent } from './agent.ts';
import { createDiskFromSaved, getTopLayer } from './disk.ts';
import { machineFiles } from './qemu-args.ts';
import { fileExists } from './json-file.ts';
import type { QemuMachine } from './machine.ts';
import type { MachineNode } from './node.ts';
import { volumeDisk } from './volumes.ts';

/** How long the helper machine waits for another access before it is stopped. */
const idleTimeoutMs = 1500;

/**
 * Gives access to the files of stopped virtual machines, as `docker cp` does for containers. Only a Linux kernel can
 * read their disks, so a helper machine is booted that runs the agent but not the node's main program.
 */
export class StoppedFiles {
  readonly #sessions = new Map<string, HelperSession>();

  /**
   * Runs `act` with the agent of a helper machine.
   * @param writes whether files will change. Saved memory would then no longer match the disk, so it is discarded and
   *   the node boots at its next start
   */
  async use<T>(node: MachineNode, writes: boolean, act: (agent: MachineAgent) => Promise<T>): Promise<T> {
    const key = `${node.id} ${writes}`;
    const session = this.#sessions.get(key) ?? new HelperSession(node, writes, () => this.#sessions.delete(key));
    this.#sessions.set(key, session);
    return session.use(act);
  }
}

/**
 * A helper machine that serves several accesses in a row. The constructor takes the node's mutex and boots the machine.
 * Once no access has been active for `idleTimeoutMs`, the machine is killed and the mutex is released.
 */
class HelperSession {
  readonly #machine: Promise<QemuMachine>;
  #activeAccesses = 0;
  /** Lets the session go on to stop its machine. */
  #release: () => void = () => undefined;

  /** @param onEnd called when the session accepts no more accesses, possibly more than once */
  constructor(
    node: MachineNode,
    writes: boolean,
    private readonly onEnd: () => void,
  ) {
    const released = new Promise<void>((resolve) => (this.#release = resolve));
    this.#machine = new Promise((resolve, reject) => {
      const runSession = async () => {
        try {
          const machine = await launchHelper(node, writes);
          resolve(machine);
          await released;
          if (writes) await machine.agent.run(['sync']);
          await machine.kill();
        } catch (error) {
          reject(error);
        } finally {
          onEnd();
          await rm(copiesFolder(node), { recursive: true, force: true });
        }
      };
      void node.runExclusively(runSession);
    });
  }

  async use<T>(act: (agent: MachineAgent) => Promise<T>): Promise<T> {
    this.#activeAccesses += 1;
    try {
      return await act((await this.#machine).agent);
    } finally {
      this.#activeAccesses -= 1;
      setTimeout(() => {
        if (this.#activeAccesses > 0) return;
        this.onEnd();
        this.#release();
      }, idleTimeoutMs);
    }
  }
}

/** Boots a helper machine on the node's own disks, or on copies if the node has saved memory and is only read. */
async function launchHelper(node: MachineNode, writes: boolean): Promise<QemuMachine> {
  const memory = `${node.folder}/${machineFiles.memory}`;
  const launchOptions = { withCommand: false, resumes: false };
  if (writes) await rm(memory, { force: true });
  if (!(await fileExists(memory))) return node.launch(launchOptions);
  // Work on copies, because the disks must stay consistent with the saved memory.
  const disks = [`${node.folder}/root`, ...node.stored.volumes.map(({ name }) => volumeDisk(name))];
  const copies = disks.map(async (disk, index) => {
    const copy = `${copiesFolder(node)}/${index}`;
    await createDiskFromSaved(disk, copy);
    return getTopLayer(copy);
  });
  const [root = '', ...volumes] = await Promise.all(copies);
  return node.launch(launchOptions, { root, volumes });
}

const copiesFolder = (node: MachineNode) => `${node.folder}/copies`;
