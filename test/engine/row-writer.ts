import { setTimeout as sleep } from 'node:timers/promises';
import { docker } from '../e2e/docker.ts';
import { getLocalRowCommands } from './recipe-rows.ts';
import { until } from './until.ts';

const pauseMs = 150;

/** Lists the ids of a lab's running containers. */
export const listRunningContainers = async (lab: string): Promise<readonly string[]> =>
  (await docker('ps', '-q', '--filter', `label=io.quorate.lab=${lab}`, '--filter', 'status=running'))
    .split('\n')
    .filter(Boolean);

/** Finds the rows of any {@link RowWriter} in the output of a product's client, or in a dump. */
export const findRows = (text: string): readonly string[] => text.match(/row\d+x\d+/g) ?? [];

/** A client that writes numbered rows with the product's own program, and knows nothing of Quorate. */
export class RowWriter {
  /** The rows whose writes were acknowledged, in that order. */
  readonly acknowledged: string[] = [];
  /** Set this to keep the client from following the lab's name to other containers. */
  onlyContainers: readonly string[] | null = null;
  readonly #prefix = `row${Date.now() % 1e8}x`;
  #attempts = 0;
  #loop: Promise<void> | null = null;
  #isWriting = false;

  constructor(
    private readonly lab: string,
    private readonly recipe: string,
  ) {}

  /** Keeps writing to one server until that fails, and then tries the next. */
  start(): void {
    this.#isWriting = true;
    this.#loop = this.#keepWriting();
  }

  /** Resolves when no write is under way. */
  async stop(): Promise<void> {
    this.#isWriting = false;
    await this.#loop;
  }

  /** Writes until `count` more rows are acknowledged. @throws if they are not within a minute */
  async write(count: number): Promise<void> {
    const goal = this.acknowledged.length + count;
    this.start();
    await until(() => (this.acknowledged.length >= goal ? true : null), undefined, 60_000).finally(() => this.stop());
  }

  /** Returns the rows of the server in a container, or null if it does not respond. */
  async read(container: string): Promise<readonly string[] | null> {
    const output = await this.#run(container, getLocalRowCommands(this.recipe).read);
    return output === null ? null : findRows(output);
  }

  async #keepWriting(): Promise<void> {
    let container: string | undefined;
    while (this.#isWriting) {
      if (container === undefined) {
        const containers = this.onlyContainers ?? (await listRunningContainers(this.lab));
        container = containers[this.#attempts % containers.length];
      }
      const row = `${this.#prefix}${++this.#attempts}`;
      const line = getLocalRowCommands(this.recipe).write(row);
      if (container !== undefined && (await this.#run(container, line)) !== null) this.acknowledged.push(row);
      else container = undefined;
      await sleep(pauseMs);
    }
  }

  #run(container: string, line: string): Promise<string | null> {
    return docker('exec', container, 'timeout', '8', 'bash', '-c', line).catch(() => null);
  }
}
