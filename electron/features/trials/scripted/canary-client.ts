import { LabError } from '../../../../shared/errors.ts';
import type { ExecResult } from '../../../engines/node-access.ts';
import { readList } from '../../../core/recipe-folders/client/script-client.ts';
import type { ClientScripts } from '../../../core/recipes/troubles/trouble.ts';
import type { Tested } from './tested.ts';
import { Roles } from './roles.ts';
import type { TestedLab } from './tested-lab.ts';
import { newSeries } from '../../../core/recipes/series.ts';
import { lastLines } from './last-lines.ts';
import { workingNodes } from '../../../../shared/verdict/working.ts';

/**
 * Milliseconds for one script of the canary. A drill allows less, but a slow write must not look like a refused one
 * here.
 */
const scriptTimeout = 10_000;

/** Milliseconds between two attempts at a script that has failed. */
const retryPause = 500;

/** The time of a few writes, which a wait gains for each step of `slowdown`. */
const slowdownGraceMs = 3000;

type ScriptName = 'prepare' | 'write' | 'has' | 'list' | 'remove' | 'probe' | 'probeFollower' | 'works';

type Values = { readonly n?: number; readonly server?: string };

/** What a script has printed, for the author. */
export function printedBy(name: string, node: string, { stdout, stderr, exitCode, timedOut }: ExecResult): string[] {
  const end = timedOut ? 'did not end in time' : `ended with exit code ${exitCode}`;
  return [`${name} on ${node} ${end}`, ...lastLines(`${stdout}\n${stderr}`).map((line) => `  ${line}`)];
}

/** The scripts of a recipe's canary in one lab, with a series of their own. */
export class CanaryClient {
  /** Acknowledged writes that have reached all copies. They must outlive every loss that the verdict allows. */
  readonly rows = new Set<number>();
  readonly canary: ClientScripts;
  /** What the last script that failed has printed. */
  lastFailure: readonly string[] = [];
  /** See `Trouble.slowdown`. */
  slowdown = 1;
  #count = 0;

  /** @throws LabError 'input/invalid' if the recipe has no canary */
  constructor(
    readonly recipe: Tested,
    readonly lab: TestedLab,
    readonly drill = newSeries(),
  ) {
    if (recipe.canary === null)
      throw new LabError('input/invalid', 'The recipe has no canary, so no write can be tried.');
    this.canary = recipe.canary;
  }

  /** Milliseconds within which writes must work again. */
  get failover(): number {
    return (this.canary.failover * 1000 + (this.slowdown - 1) * slowdownGraceMs) * this.lab.factor;
  }

  /** Milliseconds for what needs no failover, e.g. for a write to reach a copy. */
  get timeout(): number {
    return Math.max(this.failover, scriptTimeout * this.lab.factor);
  }

  get roles(): Roles {
    return new Roles(this.recipe, this.lab.view);
  }

  /** A number that was not written yet. */
  next(): number {
    return ++this.#count;
  }

  /** Runs a script once. One that the recipe does not have succeeds, and one on a node that has just ended fails. */
  async run(name: ScriptName, node: string, values: Values = {}, signal?: AbortSignal) {
    const text = this.canary[name] ?? null;
    if (text === null) return { exitCode: 0, stdout: '', stderr: '', timedOut: false };
    const given = {
      ...(this.slowdown > 1 && { slowdown: String(this.slowdown) }),
      ...(['write', 'has', 'remove'].includes(name) ? { drill: this.drill } : {}),
      ...Object.fromEntries(Object.entries(values).map(([key, value]) => [key, String(value)])),
    };
    const script = { text, user: this.canary.user ?? null, kind: 'client', values: given } as const;
    const result = await this.lab.run(node, script, scriptTimeout * this.slowdown, signal).catch(asFailure);
    if (result.exitCode !== 0) this.lastFailure = printedBy(`canary.${name}`, node, result);
    return result;
  }

  /** Runs a script on one node after the other, until it succeeds. @returns what it has printed; null at the limit */
  async succeed(name: ScriptName, values = (): Values => ({}), nodes?: readonly string[]): Promise<string | null> {
    let printed: string | null = null;
    let attempts = 0;
    await this.#retry(async () => {
      const among = nodes ?? this.lab.members;
      const node = among[attempts++ % among.length];
      const result = node === undefined ? null : await this.run(name, node, values());
      if (result?.exitCode === 0) printed = result.stdout;
      return printed !== null;
    });
    return printed;
  }

  /** @returns the number of a write that was acknowledged; null at the limit */
  async write(nodes?: readonly string[]): Promise<number | null> {
    let n = 0;
    return (await this.succeed('write', () => ({ n: (n = this.next()) }), nodes)) === null ? null : n;
  }

  /**
   * The stored numbers of this series. Null if no node can list them.
   * @throws LabError 'source/unreadable' for a line of another form
   */
  async list(nodes?: readonly string[]): Promise<ReadonlySet<number> | null> {
    const printed = await this.succeed('list', undefined, nodes);
    return printed === null ? null : (readList(printed).get(this.drill) ?? new Set());
  }

  /** Those of these nodes whose own copy has a write. */
  async having(n: number, nodes: readonly string[]): Promise<readonly string[]> {
    const results = await Promise.all(nodes.map((node) => this.run('has', node, { n })));
    return nodes.filter((_, at) => results[at]?.exitCode === 0);
  }

  /** Waits until all copies that the verdict counts on have a write. @returns those that lack it at the limit */
  async lacking(n: number): Promise<readonly string[]> {
    const have: string[] = [];
    const open = () => workingNodes(this.roles.database).filter((node) => !have.includes(node));
    await this.#retry(async () => {
      have.push(...(await this.having(n, open())));
      return open().length === 0;
    });
    return open();
  }

  /** How many of {@link rows} are gone, which are then forgotten. Null if no node can list them. */
  async lostRows(): Promise<number | null> {
    const gone = await this.#missing([...this.rows]);
    for (const n of gone ?? []) this.rows.delete(n);
    return gone?.length ?? null;
  }

  /** What is wrong with these acknowledged writes, in words. Null if a client finds them all. */
  async whyNotListed(acknowledged: readonly number[], nodes?: readonly string[]): Promise<string | null> {
    const gone = await this.#missing(acknowledged, nodes);
    if (gone === null) return 'no node can list the writes';
    return gone.length === 0 ? null : `it has lost ${gone.length} of ${acknowledged.length} acknowledged writes`;
  }

  async #missing(numbers: readonly number[], nodes?: readonly string[]): Promise<readonly number[] | null> {
    let lost: readonly number[] | null = null;
    // A client may read from a copy that is still catching up.
    await this.#retry(async () => {
      const found = await this.list(nodes);
      lost = found === null ? null : numbers.filter((n) => !found.has(n));
      return lost === null || lost.length === 0;
    });
    return lost;
  }

  #retry(attempt: () => Promise<boolean>): Promise<boolean> {
    let nextAt = 0;
    return this.lab.until(this.timeout, async () => {
      if (Date.now() < nextAt) return false;
      const isDone = await attempt();
      nextAt = Date.now() + retryPause;
      return isDone;
    });
  }
}

function asFailure(error: unknown): ExecResult {
  if (!(error instanceof LabError) || error.code !== 'node/not-running') throw error;
  return { exitCode: 1, stdout: '', stderr: error.message, timedOut: false };
}
