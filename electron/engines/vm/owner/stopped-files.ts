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
   * Runs `access` with the agent of a helper machine.
   * @param changesFiles if true, the node's saved memory would no longer match its disk. So it is discarded, and the
   *   node boots at its next start
   */
  async withAgent<T>(
    node: MachineNode,
    changesFiles: boolean,
    access: (agent: MachineAgent) => Promise<T>,
  ): Promise<T> {
    const key = `${node.id} ${changesFiles}`;
    const session = this.#sessions.get(key) ?? new HelperSession(node, changesFiles, () => this.#sessions.delete(key));
    this.#sessions.set(key, session);
    return session.use(access);
  }
}

/**
 * A helper machine that serves several accesses in a row. The constructor takes the node's mutex and boots the machine.
 * Once no access has been active for `idleTimeoutMs`, the machine is killed and the mutex is released.
 */
class HelperSession {
  readonly #machine: Promise<QemuMachine>;
  #activeAccesses = 0;
  /** Signals that the session is idle, so that it stops its machine. */
  #resolveIdle: () => void = () => undefined;

  /** @param onEnd called when the session accepts no more accesses, possibly more than once */
  constructor(
    node: MachineNode,
    changesFiles: boolean,
    private readonly onEnd: () => void,
  ) {
    const idle = new Promise<void>((resolve) => (this.#resolveIdle = resolve));
    this.#machine = new Promise((resolve, reject) => {
      const runSession = async () => {
        try {
          const machine = await launchHelper(node, changesFiles);
          resolve(machine);
          await idle;
          if (changesFiles) await machine.agent.run(['sync']);
          await machine.kill();
        } catch (error) {
          reject(error);
        } finally {
          onEnd();
          await rm(getDiskCopiesFolder(node), { recursive: true, force: true });
        }
      };
      void node.runExclusively(runSession);
    });
  }

  async use<T>(access: (agent: MachineAgent) => Promise<T>): Promise<T> {
    this.#activeAccesses += 1;
    try {
      return await access((await this.#machine).agent);
    } finally {
      this.#activeAccesses -= 1;
      setTimeout(() => {
        if (this.#activeAccesses > 0) return;
        this.onEnd();
        this.#resolveIdle();
      }, idleTimeoutMs);
    }
  }
}

/**
 * Boots a helper machine on the node's own disks. If the node has saved memory and its files are only read, it uses
 * copies of the disks.
 */
async function launchHelper(node: MachineNode, changesFiles: boolean): Promise<QemuMachine> {
  const savedMemoryFile = `${node.folder}/${machineFiles.savedMemory}`;
  const launchOptions = { runsMainProgram: false, resumesFromMemory: false };
  if (changesFiles) await rm(savedMemoryFile, { force: true });
  if (!(await fileExists(savedMemoryFile))) return node.launch(launchOptions);
  // Work on copies, because the disks must stay consistent with the saved memory.
  const disks = [`${node.folder}/root`, ...node.storedDescription.volumes.map(({ name }) => volumeDisk(name))];
  const copies = disks.map(async (disk, index) => {
    const copy = `${getDiskCopiesFolder(node)}/${index}`;
    await createDiskFromSaved(disk, copy);
    return getTopLayer(copy);
  });
  const [root = '', ...volumes] = await Promise.all(copies);
  return node.launch(launchOptions, { root, volumes });
}

const getDiskCopiesFolder = (node: MachineNode) => `${node.folder}/copies`;
