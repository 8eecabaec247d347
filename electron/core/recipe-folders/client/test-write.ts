import type { LabContext } from '../../recipes/lab.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import { createSeriesPrefix } from '../../recipes/series.ts';
import type { NodeCommand, Operator } from '../../steps/step.ts';
import type { FileCanary, BashScript } from '../format/recipe-file.ts';
import { scriptCommand, buildNodeListVariables } from '../run-script.ts';

/** A file whose modification time marks the start of a test, so that `find -newer` finds what has changed since. */
const stampFile = '/run/quorate-stamp';

/**
 * A script that prints the first file changed since the stamp. It skips logs, which change whether or not a write is
 * stored, and other file systems such as `/run`, which are empty after a restart.
 */
const printChangedFileScript = `find / -xdev -path /var/log -prune -o -type f -newer ${stampFile} -print -quit 2>/dev/null || true`;

/**
 * How long a server may take to write to its files. Some servers do so up to a second after they have acknowledged a
 * write.
 */
const flushTimeoutMicroseconds = 1_200_000;

/**
 * A script that polls for a changed file, and exits as soon as there is one or the time is up. `EPOCHREALTIME` without
 * its decimal separator is the time in microseconds.
 */
const awaitChangedFileScript = `end=$((\${EPOCHREALTIME/[.,]/} + ${flushTimeoutMicroseconds}))
until file=$(${printChangedFileScript}); [ -n "$file" ] || [ \${EPOCHREALTIME/[.,]/} -gt $end ]; do sleep 0.05; done
echo "$file"`;

/**
 * Tests what happens to a write (whether it is replicated, whether it is stored on disk) by making one with the
 * recipe's canary scripts and removing it afterwards. Each method returns null if no write succeeds.
 */
export class TestWrite {
  readonly #series = createSeriesPrefix();
  #writeCount = 0;

  constructor(
    private readonly canary: FileCanary,
    private readonly lab: LabContext,
  ) {}

  /**
   * Whether a write made on `writerNode` reaches the replica on `replicaNode` in time. If so, that replica has all
   * earlier writes too.
   */
  isReplicated(
    operator: Operator,
    writerNode: string,
    replicaNode: string,
    timeoutSeconds: number,
  ): Promise<boolean | null> {
    return this.#withTestSeries(operator, writerNode, async () => {
      if (!(await this.#write(operator, writerNode))) return null;
      const { has: hasWriteScript } = this.canary;
      const lookUpCommand = this.#buildCommand(replicaNode, hasWriteScript);
      const retryingCommand = { ...lookUpCommand, words: [...lookUpCommand.words, '--retry', String(timeoutSeconds)] };
      return (await operator.attempt(retryingCommand)).exitCode === 0;
    });
  }

  /**
   * Whether a write changes any file of a node.
   * @param users the users as whom to search for changed files; null for root
   */
  changesFile(operator: Operator, node: string, users: readonly (string | null)[]): Promise<boolean | null> {
    // Whether the script prints a file for any of the users.
    const findsChangedFile = async (script: BashScript) => {
      for (const user of new Set(users))
        if ((await operator.run(scriptCommand(node, script, user))) !== '') return true;
      return false;
    };
    return this.#withTestSeries(operator, node, async () => {
      // Test twice: another program can change a file by chance, but hardly twice in a row.
      for (let round = 0; round < 2; round++) {
        // Sleep briefly, because file times advance only with each kernel tick.
        await operator.run(nodeCommand(node, 'sh', '-c', `touch ${stampFile} && sleep 0.02`));
        if (!(await this.#write(operator, node))) return null;
        const hasChangedFile =
          (await findsChangedFile(printChangedFileScript)) || (await findsChangedFile(awaitChangedFileScript));
        if (!hasChangedFile) return false;
      }
      return true;
    });
  }

  /**
   * Runs `work` between the canary's `prepare` script and the removal of the test writes. Returns null if `prepare`
   * fails.
   */
  async #withTestSeries<T>(operator: Operator, node: string, work: () => Promise<T | null>): Promise<T | null> {
    const { prepare, remove } = this.canary;
    if (prepare !== null && (await operator.attempt(this.#buildCommandWithTimeout(node, prepare))).exitCode !== 0)
      return null;
    const result = await work();
    // If this fails, the next drill removes the leftover writes.
    await operator.attempt(this.#buildCommandWithTimeout(node, remove));
    return result;
  }

  async #write(operator: Operator, node: string): Promise<boolean> {
    this.#writeCount++;
    return (await operator.attempt(this.#buildCommandWithTimeout(node, this.canary.write))).exitCode === 0;
  }

  /** Builds the command with a 20 s timeout, since a client waits forever if commits need a standby that is down. */
  #buildCommandWithTimeout(node: string, script: BashScript): NodeCommand {
    const command = this.#buildCommand(node, script);
    return { ...command, words: ['timeout', '20', ...command.words] };
  }

  /**
   * Builds the command for a canary script. It gets the lab's members, the series as `$drill`, and the number of the
   * latest write as `$n`.
   */
  #buildCommand(node: string, script: BashScript): NodeCommand {
    const { resources, subnets } = this.lab;
    const memberVariables = buildNodeListVariables(
      resources.nodes.map((container) => container.node).toSorted(),
      subnets,
    );
    const environment = { ...memberVariables, drill: this.#series, n: String(this.#writeCount) };
    return { ...scriptCommand(node, script, this.canary.user), environment };
  }
}
