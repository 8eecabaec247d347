import { LabError } from '../../../../shared/errors.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import { parseCanaryList } from '../../../core/recipe-folders/client/script-client.ts';
import type { ClientScripts } from '../../../core/recipes/troubles/trouble.ts';
import type { RecipeUnderTest } from './recipe-under-test.ts';
import { LabRoles } from './roles.ts';
import type { TestedLab } from './tested-lab.ts';
import { createSeriesPrefix } from '../../../core/recipes/series.ts';
import { getLastOutputLines } from './last-lines.ts';
import { listWorkingNodes } from '../../../../shared/verdict/working.ts';

/** The timeout for one script. It is longer than in a drill, so that a slow write does not look like a refused one. */
const scriptTimeoutMs = 10_000;

/** The delay between two attempts at a script that has failed. */
const retryDelayMs = 500;

/** Roughly the duration of a few writes at normal speed. */
const fewWritesMs = 3000;

type ScriptName = 'prepare' | 'write' | 'has' | 'list' | 'remove' | 'probe' | 'probeFollower' | 'works';

/** The variables of one script call: `n` is the number of a write, and `server` the address that a probe queries. */
type ScriptVariables = { readonly n?: number; readonly server?: string };

/** The finding that acknowledged writes are lost, in the fields of a failed check. */
export interface WriteLoss {
  readonly happened: string;
  readonly violation: 'lost-write';
}

/** Marks a description of what happened as a loss of acknowledged writes. */
export const toWriteLoss = (happened: string): WriteLoss => ({ happened, violation: 'lost-write' });

/** Formats how a script ended, and the end of its output, for the recipe's author. */
export function formatScriptOutput(
  name: string,
  node: string,
  { stdout, stderr, exitCode, timedOut }: ExecResult,
): string[] {
  const ending = timedOut ? 'did not end in time' : `ended with exit code ${exitCode}`;
  return [`${name} on ${node} ${ending}`, ...getLastOutputLines(`${stdout}\n${stderr}`).map((line) => `  ${line}`)];
}

/**
 * The test client of a recipe test. It runs the recipe's `canary` scripts (`write`, `has`, `list` and so on) in the
 * nodes of one lab, and writes its own series of numbered rows.
 */
export class CanaryClient {
  /**
   * The numbers of the acknowledged writes that have reached all replicas. They must survive every loss of nodes that
   * the headline allows.
   */
  readonly expectedWrites = new Set<number>();
  readonly scripts: ClientScripts;
  /** The output of the last script that failed. */
  lastFailureOutput: readonly string[] = [];
  /** The factor by which the staged trouble slows writes down. */
  slowdownFactor = 1;
  /** The staged trouble's own failover time, in seconds. */
  troubleFailover: number | null = null;
  /** The script `Trouble.beforeEachWrite` of the staged trouble. */
  beforeEachWrite: string | null = null;
  #lastWriteNumber = 0;

  /** @throws LabError 'input/invalid' if the recipe has no canary */
  constructor(
    readonly recipe: RecipeUnderTest,
    readonly lab: TestedLab,
    readonly series = createSeriesPrefix(),
  ) {
    if (recipe.canary === null)
      throw new LabError('input/invalid', 'The recipe has no canary, so no write can be tried.');
    this.scripts = recipe.canary;
  }

  /** The time within which writes must work again after a fault. */
  get failoverTimeoutMs(): number {
    const failoverSeconds = this.troubleFailover ?? this.scripts.failover;
    const extraMsForSlowWrites = (this.slowdownFactor - 1) * fewWritesMs;
    return (failoverSeconds * 1000 + extraMsForSlowWrites) * this.lab.timeoutFactor;
  }

  /** The timeout for anything that needs no failover, e.g. for a write to reach a replica. */
  get timeoutMs(): number {
    return Math.max(this.failoverTimeoutMs, scriptTimeoutMs * this.lab.timeoutFactor);
  }

  get roles(): LabRoles {
    return new LabRoles(this.recipe, this.lab.view);
  }

  /** The nodes whose replica works now. */
  get workingNodes(): readonly string[] {
    return listWorkingNodes(this.roles.database);
  }

  /** Returns a write number that has not been used yet. */
  nextWriteNumber(): number {
    return ++this.#lastWriteNumber;
  }

  /**
   * Runs a script once. If the recipe does not define the script, the result is a success. If the node has just
   * stopped, the result is a failure.
   */
  async run(name: ScriptName, node: string, values: ScriptVariables = {}, signal?: AbortSignal) {
    const scriptText = this.scripts[name] ?? null;
    if (scriptText === null) return { exitCode: 0, stdout: '', stderr: '', timedOut: false };
    const needsSeries = ['write', 'has', 'remove'].includes(name);
    const variables = {
      ...(this.slowdownFactor > 1 && { slowdown: String(this.slowdownFactor) }),
      // Scripts get the name of the series as `$drill`.
      ...(needsSeries ? { drill: this.series } : {}),
      ...Object.fromEntries(Object.entries(values).map(([key, value]) => [key, String(value)])),
    };
    const script = {
      text: name === 'write' && this.beforeEachWrite !== null ? `${this.beforeEachWrite}\n${scriptText}` : scriptText,
      user: this.scripts.user ?? null,
      variableScope: 'client',
      extraVariables: variables,
    } as const;
    const result = await this.lab
      .runScript(node, script, scriptTimeoutMs * this.slowdownFactor, signal)
      .catch(toFailureIfNodeNotRunning);
    if (result.exitCode !== 0) this.lastFailureOutput = formatScriptOutput(`canary.${name}`, node, result);
    return result;
  }

  /**
   * Runs a script on one node after another, until it succeeds.
   * @param getValues returns the variables for each attempt
   * @param nodes the nodes to try; by default the lab's members
   * @returns the script's output; null on timeout
   */
  async runUntilSuccess(
    name: ScriptName,
    getValues = (): ScriptVariables => ({}),
    nodes?: readonly string[],
  ): Promise<string | null> {
    let output: string | null = null;
    let attempts = 0;
    await this.#retry(async () => {
      const candidates = nodes ?? this.lab.clientNodes;
      const node = candidates[attempts % candidates.length];
      attempts++;
      const result = node === undefined ? null : await this.run(name, node, getValues());
      if (result?.exitCode === 0) output = result.stdout;
      return output !== null;
    });
    return output;
  }

  /** Writes until a write is acknowledged. @returns its number; null on timeout */
  async write(nodes?: readonly string[]): Promise<number | null> {
    let writeNumber = 0;
    // Each attempt gets a new number, so `writeNumber` ends as that of the last attempt.
    const takeNextNumber = () => {
      writeNumber = this.nextWriteNumber();
      return { n: writeNumber };
    };
    const output = await this.runUntilSuccess('write', takeNextNumber, nodes);
    return output === null ? null : writeNumber;
  }

  /**
   * Returns the stored numbers of this client's series. Null if no node can list them.
   * @throws LabError 'source/unreadable' for a malformed line
   */
  async list(nodes?: readonly string[]): Promise<ReadonlySet<number> | null> {
    const output = await this.runUntilSuccess('list', undefined, nodes);
    return output === null ? null : (parseCanaryList(output).get(this.series) ?? new Set());
  }

  /** Returns those of `nodes` whose own replica has this write. */
  async findNodesWithWrite(writeNumber: number, nodes: readonly string[]): Promise<readonly string[]> {
    const results = await Promise.all(nodes.map((node) => this.run('has', node, { n: writeNumber })));
    return nodes.filter((_, index) => results[index]?.exitCode === 0);
  }

  /**
   * Waits until all working replicas have this write.
   * @param requiredNodes nodes that must get it even if they stop working meanwhile
   * @returns the nodes that are still missing it on timeout
   */
  async findNodesMissingWrite(writeNumber: number, requiredNodes: readonly string[] = []): Promise<readonly string[]> {
    const confirmedNodes: string[] = [];
    const listUnconfirmed = () =>
      [...new Set([...this.workingNodes, ...requiredNodes])].filter((node) => !confirmedNodes.includes(node));
    await this.#retry(async () => {
      confirmedNodes.push(...(await this.findNodesWithWrite(writeNumber, listUnconfirmed())));
      return listUnconfirmed().length === 0;
    });
    return listUnconfirmed();
  }

  /**
   * Counts how many of {@link expectedWrites} are lost, and removes those from the set. Null if no node can list them.
   */
  async countAndForgetLostWrites(): Promise<number | null> {
    const lostNumbers = await this.#findLostWrites([...this.expectedWrites]);
    for (const writeNumber of lostNumbers ?? []) this.expectedWrites.delete(writeNumber);
    return lostNumbers?.length ?? null;
  }

  /**
   * Describes how many of these acknowledged writes are lost, or that they cannot be listed. Null if a client finds
   * them all.
   */
  async describeLostWrites(
    acknowledged: readonly number[],
    nodes?: readonly string[],
  ): Promise<string | WriteLoss | null> {
    const lostNumbers = await this.#findLostWrites(acknowledged, nodes);
    if (lostNumbers === null) return 'no node can list the writes';
    return lostNumbers.length === 0
      ? null
      : toWriteLoss(`it has lost ${lostNumbers.length} of ${acknowledged.length} acknowledged writes`);
  }

  /** Returns those of `numbers` that the `list` script does not print. Null if no node can list the writes. */
  async #findLostWrites(numbers: readonly number[], nodes?: readonly string[]): Promise<readonly number[] | null> {
    let lostNumbers: readonly number[] | null = null;
    // Retry, because a client may read from a replica that is still catching up.
    await this.#retry(async () => {
      const storedNumbers = await this.list(nodes);
      lostNumbers = storedNumbers === null ? null : numbers.filter((writeNumber) => !storedNumbers.has(writeNumber));
      return lostNumbers === null || lostNumbers.length === 0;
    });
    return lostNumbers;
  }

  /** Repeats `attempt`, with a delay in between, until it returns true. Returns false on timeout. */
  #retry(attempt: () => Promise<boolean>): Promise<boolean> {
    let nextAttemptAt = 0;
    return this.lab.waitUntil(this.timeoutMs, async () => {
      if (Date.now() < nextAttemptAt) return false;
      const isDone = await attempt();
      nextAttemptAt = Date.now() + retryDelayMs;
      return isDone;
    });
  }
}

/** Turns the error for a node that is not running into the result of a failed script. Rethrows any other error. */
function toFailureIfNodeNotRunning(error: unknown): ExecResult {
  if (!(error instanceof LabError) || error.code !== 'node/not-running') throw error;
  return { exitCode: 1, stdout: '', stderr: error.message, timedOut: false };
}
