import type { Lab } from '../../recipes/lab.ts';
import { on } from '../../recipes/commands.ts';
import { newSeries } from '../../recipes/series.ts';
import type { NodeCommand, Operator } from '../../steps/step.ts';
import type { FileCanary, Script } from '../format/recipe-file.ts';
import { scriptOn, valuesOfNodes } from '../run-script.ts';

/** Its time tells which files have changed since. */
const stamp = '/run/quorate-stamp';

/** Logs change whether or not a write is stored. Other file systems, such as `/run`, are empty after a start. */
const changedFiles = `find / -xdev -path /var/log -prune -o -type f -newer ${stamp} -print -quit 2>/dev/null || true`;

/** Microseconds in which a server has to write to its files. Some do that up to a second after they have responded. */
const writeLimit = 1_200_000;

/** Ends as soon as a file has changed. */
const awaitChangedFile = `end=$((\${EPOCHREALTIME/[.,]/} + ${writeLimit}))
until file=$(${changedFiles}); [ -n "$file" ] || [ \${EPOCHREALTIME/[.,]/} -gt $end ]; do sleep 0.05; done
echo "$file"`;

/**
 * Finds out what becomes of a write, by making one with the recipe's canary and removing it. Each method returns null
 * if no write works.
 */
export class TestWrite {
  readonly #series = newSeries();
  #count = 0;

  constructor(
    private readonly canary: FileCanary,
    private readonly lab: Lab,
  ) {}

  /** Whether it gets to the copy on a node within some seconds. That copy then has all earlier writes, too. */
  reaches(operator: Operator, from: string, node: string, seconds: number): Promise<boolean | null> {
    return this.#withRows(operator, from, async () => {
      if (!(await this.#write(operator, from))) return null;
      const has = this.#command(node, this.canary.has);
      return (await operator.attempt({ ...has, words: [...has.words, '--retry', String(seconds)] })).exitCode === 0;
    });
  }

  /** Whether it changes any file of a node. @param users those who may own the files; null for root */
  changesFile(operator: Operator, node: string, users: readonly (string | null)[]): Promise<boolean | null> {
    const isChanged = async (script: Script) => {
      for (const user of new Set(users)) if ((await operator.run(scriptOn(node, script, user))) !== '') return true;
      return false;
    };
    return this.#withRows(operator, node, async () => {
      // Another program can change a file by chance, but hardly twice.
      for (let round = 0; round < 2; round++) {
        // The times of files only advance with each tick of the kernel.
        await operator.run(on(node, 'sh', '-c', `touch ${stamp} && sleep 0.02`));
        if (!(await this.#write(operator, node))) return null;
        if (!(await isChanged(changedFiles)) && !(await isChanged(awaitChangedFile))) return false;
      }
      return true;
    });
  }

  async #withRows<T>(operator: Operator, node: string, work: () => Promise<T | null>): Promise<T | null> {
    const { prepare, remove } = this.canary;
    if (prepare !== null && (await operator.attempt(this.#limited(node, prepare))).exitCode !== 0) return null;
    const result = await work();
    // After a failure, the next drill removes what is left.
    await operator.attempt(this.#limited(node, remove));
    return result;
  }

  async #write(operator: Operator, node: string): Promise<boolean> {
    this.#count++;
    return (await operator.attempt(this.#limited(node, this.canary.write))).exitCode === 0;
  }

  /** A client waits for ever if commits need a follower that is away. */
  #limited(node: string, script: Script): NodeCommand {
    const command = this.#command(node, script);
    return { ...command, words: ['timeout', '20', ...command.words] };
  }

  #command(node: string, script: Script): NodeCommand {
    const { found, subnets } = this.lab;
    const members = valuesOfNodes(found.nodes.map((one) => one.node).toSorted(), subnets);
    const environment = { ...members, drill: this.#series, n: String(this.#count) };
    return { ...scriptOn(node, script, this.canary.user), environment };
  }
}
