import { rm } from 'node:fs/promises';
import type { Agent } from './agent.ts';
import { diskFromSaved, topLayer } from './disk.ts';
import { machineFiles } from './machine-words.ts';
import { exists } from './json-file.ts';
import type { Machine } from './machine.ts';
import type { Node } from './node.ts';
import { volumeDisk } from './volumes.ts';

/** Milliseconds that the machine waits for the next access. */
const linger = 1500;

/**
 * Access to the files of nodes that do not run, as `docker cp` has. Their disks need a Linux kernel to be read, so a
 * machine starts that runs the agent, but not the node's first program.
 */
export class StoppedFiles {
  readonly #visits = new Map<string, Visit>();

  /**
   * @param writes whether files will change. Saved memory would then no longer fit, so the node boots at the next
   *   start.
   */
  async use<T>(node: Node, writes: boolean, act: (agent: Agent) => Promise<T>): Promise<T> {
    const key = `${node.id} ${writes}`;
    const visit = this.#visits.get(key) ?? new Visit(node, writes, () => this.#visits.delete(key));
    this.#visits.set(key, visit);
    return visit.use(act);
  }
}

/** A machine for some accesses in a row. Nothing else happens to the node meanwhile. */
class Visit {
  readonly #machine: Promise<Machine>;
  #users = 0;
  #leave: () => void = () => undefined;

  /** @param onEnd called when it accepts no more accesses */
  constructor(
    node: Node,
    writes: boolean,
    private readonly onEnd: () => void,
  ) {
    const over = new Promise<void>((resolve) => (this.#leave = resolve));
    this.#machine = new Promise((resolve, reject) => {
      const visit = async () => {
        try {
          const machine = await begin(node, writes);
          resolve(machine);
          await over;
          if (writes) await machine.agent.run(['sync']);
          await machine.kill();
        } catch (error) {
          reject(error);
        } finally {
          onEnd();
          await rm(copiesFolder(node), { recursive: true, force: true });
        }
      };
      void node.inTurn(visit);
    });
  }

  async use<T>(act: (agent: Agent) => Promise<T>): Promise<T> {
    this.#users += 1;
    try {
      return await act((await this.#machine).agent);
    } finally {
      this.#users -= 1;
      setTimeout(() => {
        if (this.#users > 0) return;
        this.onEnd();
        this.#leave();
      }, linger);
    }
  }
}

async function begin(node: Node, writes: boolean): Promise<Machine> {
  const memory = `${node.folder}/${machineFiles.memory}`;
  const boots = { withCommand: false, resumes: false };
  if (writes) await rm(memory, { force: true });
  if (!(await exists(memory))) return node.launch(boots);
  // The disks must stay as the saved memory knows them.
  const own = [`${node.folder}/root`, ...node.stored.volumes.map(({ name }) => volumeDisk(name))];
  const copies = own.map(async (disk, index) => {
    const copy = `${copiesFolder(node)}/${index}`;
    await diskFromSaved(disk, copy);
    return topLayer(copy);
  });
  const [root = '', ...volumes] = await Promise.all(copies);
  return node.launch(boots, { root, volumes });
}

const copiesFolder = (node: Node) => `${node.folder}/copies`;
