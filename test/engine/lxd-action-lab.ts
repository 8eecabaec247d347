import { afterAll, beforeAll, expect } from 'vitest';
import { actOnNode } from '../../electron/engines/node-actions.ts';
import { recipes } from '../../electron/products/index.ts';
import type { LxdDialect } from '../../electron/products/lxd/dialect.ts';
import type { ActionInput } from '../../electron/core/requests/read-actions.ts';
import type { Replica } from '../../shared/model/replica.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import type { Quorum } from '../../shared/model/quorum.ts';
import type { Setting } from '../../shared/model/request.ts';
import type { RunView } from '../../shared/model/run.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { until } from './until.ts';

type Settings = Readonly<Record<string, Setting>>;

/** The arguments of `cluster list` for CSV rows that begin with a member's name. */
export const clusterListArgs: readonly string[] = ['cluster', 'list', '--format', 'csv'];

/**
 * An LXD or Incus lab for testing the recipe's actions. The tests read an action's result on a different node from the
 * one that ran it.
 */
export class LxdActionLab {
  readonly name: string;
  #open: OpenLab | null = null;

  /** Call this outside of a test. It opens the lab before the first test and removes it after the last one. */
  constructor(readonly dialect: LxdDialect) {
    this.name = `action-${dialect.kind}-${process.pid}`;
    beforeAll(async () => {
      this.#open = await openLab(this.name, dialect.kind, recipes, dialect.logFile);
    }, 600_000);
    afterAll(() => this.#open?.close());
  }

  get open(): OpenLab {
    return this.#open ?? expect.fail('The lab is not open yet.');
  }

  /** Runs an action and returns its run, however it ended. */
  async run(input: ActionInput): Promise<RunView> {
    return this.open.runs.waitUntilSettled((await this.open.runs.startAction(this.name, input)).runId);
  }

  /** Runs an action that must succeed. Returns the notes and the output of its steps, by their id. */
  async do(action: string, node?: string, settings: Settings = {}): Promise<Readonly<Record<string, string>>> {
    const run = await this.run({ action, node, settings });
    const { error } = run;
    const isLong = (run.endedAt ?? 0) - run.startedAt > 15_000;
    if (isLong) {
      const durations = run.steps.map(({ id, startedAt, endedAt }) => `${id} ${(endedAt ?? 0) - (startedAt ?? 0)}`);
      console.info(`${this.dialect.kind}: ${action}: ${durations.join(', ')}`);
    }
    if (run.state !== 'done' || isLong) await this.open.printLogs();
    expect({ action, state: run.state, error }).toEqual({ action, state: 'done', error: undefined });
    return Object.fromEntries(
      run.steps.map((step) => [step.id, step.note + step.commands.map(({ output }) => output).join('')]),
    );
  }

  /** Runs a command on a node. Returns its output, or a text that begins with `exit` if it failed. */
  async ask(node: string, ...argv: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.open.exec(node, ...argv);
    return exitCode === 0 ? stdout.trim() : `exit ${exitCode}: ${stdout}${stderr}`;
  }

  /** Repeats a command until its output is as expected. */
  async settles(node: string, argv: readonly string[], isExpected: (output: string) => boolean): Promise<void> {
    let last = '';
    const poll = async () => {
      last = await this.ask(node, ...argv);
      return isExpected(last) ? true : null;
    };
    await until(poll, () => `${node}: ${argv.join(' ')}: ${last}`, 40_000);
  }

  view(): Promise<LabView> {
    return this.open.labs.inspect(this.name, { timeoutMs: 10_000 });
  }

  async leader(): Promise<string> {
    return getLabQuorum(await this.view()).leader ?? 'nobody';
  }

  async voters(): Promise<readonly string[]> {
    return listRespondingVoters(await this.view());
  }

  /** Waits until `unmet` returns null for a view. */
  seen(unmet: (view: LabView) => string | null): Promise<void> {
    return this.open.labs.waitFor(this.name, unmet, { timeoutMs: 90_000, signal: new AbortController().signal });
  }

  /**
   * Waits until three nodes vote, one leads, and every daemon can query the database. The actions that break something
   * need this. After the loss of a leader, a daemon's first query fails because its connection is broken.
   */
  async threeVote(): Promise<void> {
    await this.seen((view) => {
      // A daemon that has just started reports the vote that it had, whatever the leader has decided meanwhile.
      const { leader, voting: voters } = getLabQuorum(view);
      if (leader === null) return 'no leader';
      return voters.length === 3 ? null : `voters: ${voters.join(', ')}`;
    });
    const command = [this.dialect.client, ...clusterListArgs];
    for (const { node, answers } of getLabQuorum(await this.view()).replicas)
      if (answers) await this.settles(node, command, (output) => !output.startsWith('exit'));
  }

  /** Kills a whole node, so that its address also becomes unreachable. */
  killNode(node: string): Promise<void> {
    const { engine, labs } = this.open;
    return actOnNode({ engine, labs }, this.name, node, 'kill');
  }

  async killDaemon(node: string): Promise<void> {
    await this.ask(node, 'sv', 'once', this.dialect.service);
    await this.ask(node, 'pkill', '-KILL', '-x', this.dialect.daemonProcessName);
  }
}

/** Returns the quorum of the lab's database, with its replicas. */
export function getLabQuorum({ databases }: LabView): Quorum & { readonly replicas: readonly Replica[] } {
  const [database] = databases;
  if (database === undefined) throw new Error('There is no database.');
  return { ...getQuorum(database), replicas: database.replicas };
}

const listRespondingVoters = (view: LabView): readonly string[] =>
  getLabQuorum(view)
    .replicas.filter(({ answers, votes }) => answers && votes === true)
    .map(({ node }) => node);
