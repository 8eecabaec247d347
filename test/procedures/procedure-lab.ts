import { randomBytes } from 'node:crypto';
import { expect } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import type { ExecResult } from '../../electron/engines/node-access.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { quorateOk } from '../engine/operated-lab.ts';
import { inspectWithCli } from '../engine/quorate.ts';
import { getLocalRowCommands } from '../engine/recipe-rows.ts';
import { until } from '../engine/until.ts';
import { roles, type ProcedureStep, type ProcedureSubject, type Role } from './procedure.ts';
import { listAllowArguments } from '../engine/allow-needs.ts';

/** How long a client waits for its server. Without a quorum, some servers never respond. */
const requestTimeoutMs = 5000;
/** The limit for one command of a procedure, and for the cluster to accept or replicate a write afterwards. */
const stepTimeoutMs = 120_000;

const rowPattern = 'row[0-9a-f]{12}';
const findRows = (output: string): readonly string[] => output.match(new RegExp(rowPattern, 'g')) ?? [];

/** A lab of three nodes in which procedures are typed. It remembers every write that a server has acknowledged. */
export class ProcedureLab {
  readonly name: string;
  #acknowledged: string[] = [];
  #nodeByRole = new Map<Role, string>();
  #variables: readonly string[] = [];
  /** What each node held when it was last searched, since the files of a killed node cannot be. */
  readonly #rowsByNode = new Map<string, readonly string[]>();

  constructor(
    private readonly engine: Engine,
    private readonly subject: ProcedureSubject,
  ) {
    this.name = `p-${subject.recipe}-${process.pid}`;
  }

  get acknowledged(): readonly string[] {
    return this.#acknowledged;
  }

  /** Deploys the lab, and takes the snapshot at which every procedure begins. */
  async deploy(): Promise<void> {
    const { recipe, settings = [] } = this.subject;
    await quorateOk(
      'deploy',
      recipe,
      '--name',
      this.name,
      ...listAllowArguments(recipe),
      ...settings.flatMap((setting) => ['--set', setting]),
    );
    await quorateOk('snapshot', 'take', this.name, 'healthy');
    await this.#begin();
  }

  /** Returns to the healthy cluster, in which another node may lead now. */
  async restore(): Promise<void> {
    await quorateOk('snapshot', 'restore', this.name, 'healthy', '--yes');
    await this.#begin();
  }

  /** Carries out a step, followed by the writes of clients. */
  async perform(step: ProcedureStep): Promise<void> {
    if ('kill' in step) await this.#kill(step.kill);
    else {
      let last: ExecResult | undefined;
      const type = async () => {
        last = await this.#exec(this.#getNode(step.on), step.run, stepTimeoutMs);
        return last.exitCode === 0 ? true : null;
      };
      await until(type, () => ({ step, last }), step.repeats ? stepTimeoutMs : 0);
    }
    const clients = 'kill' in step ? undefined : step.clients;
    if (clients === undefined) await this.write(await this.listRunningNodes());
    else if (clients !== 'stopped') await this.writeUntilAcknowledged(clients);
  }

  async listRunningNodes(): Promise<readonly string[]> {
    const { nodes } = await this.engine.list(this.name);
    return nodes.filter(({ state }) => state === 'running').map(({ node }) => node);
  }

  /** Tries a new row on the server of each node. Returns the rows that were acknowledged, by node. */
  async write(nodes: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const attempts = nodes.map(async (node) => {
      // Random names survive the compression of a server's files.
      const row = `row${randomBytes(6).toString('hex')}`;
      const { exitCode } = await this.#exec(node, getLocalRowCommands(this.subject.recipe).write(row));
      return exitCode === 0 ? [[node, row] as const] : [];
    });
    const rowByNode = new Map((await Promise.all(attempts)).flat());
    this.#acknowledged.push(...rowByNode.values());
    return rowByNode;
  }

  async writeUntilAcknowledged(target: Role | 'any'): Promise<void> {
    const nodes = target === 'any' ? await this.listRunningNodes() : [this.#getNode(target)];
    await until(
      async () => ((await this.write(nodes)).size > 0 ? true : null),
      () => `no write is acknowledged on ${nodes.join(', ')}`,
      stepTimeoutMs,
    );
  }

  /** Returns the rows that the server of a node serves, or null if it does not respond. */
  async read(node: string): Promise<readonly string[] | null> {
    const { exitCode, stdout } = await this.#exec(node, getLocalRowCommands(this.subject.recipe).read);
    return exitCode === 0 ? findRows(stdout) : null;
  }

  /** Waits until the server of every running node serves all acknowledged rows. */
  async waitForReplication(): Promise<void> {
    for (const node of await this.listRunningNodes()) {
      let rows: readonly string[] | null = null;
      const hasAll = async () => {
        rows = await this.read(node);
        return this.#acknowledged.every((row) => rows?.includes(row)) ? true : null;
      };
      await until(hasAll, () => ({ node, rows, acknowledged: this.#acknowledged }), stepTimeoutMs);
    }
  }

  /** Returns the rows that each node holds, in its server or in its files. */
  async findHeldRows(): Promise<ReadonlyMap<string, readonly string[]>> {
    // A write-ahead log is mostly zeros, which grep would take for one huge line.
    const search = `find ${this.subject.dataFolder} -type f -exec cat {} + | tr -d '\\0' | LC_ALL=C grep -aoE '${rowPattern}'`;
    const searches = (await this.listRunningNodes()).map(async (node) => {
      const [served, stored] = await Promise.all([this.read(node), this.#exec(node, search, stepTimeoutMs)]);
      this.#rowsByNode.set(node, [...(served ?? []), ...findRows(stored.stdout)]);
    });
    await Promise.all(searches);
    const { nodes } = await this.engine.list(this.name);
    return new Map(nodes.map(({ node }) => [node, this.#rowsByNode.get(node) ?? []]));
  }

  async #begin(): Promise<void> {
    await quorateOk('wait', this.name, '--for', 'healthy', '--timeout', '3m');
    const { databases, nodes, networks } = await inspectWithCli(this.name);
    const database = databases.find(({ id }) => id === this.subject.database) ?? expect.fail('No such database.');
    const leader = getQuorum(database).leader ?? expect.fail(`${database.id} has no leader.`);
    const ordered = nodes.toSorted((a, b) => Number(b.name === leader) - Number(a.name === leader));
    const management = networks.find(({ role }) => role === 'mgmt')?.name;
    this.#variables = roles.flatMap((role, index) => {
      const { name, addresses } = ordered[index] ?? expect.fail(`No node can be the ${role}.`);
      const { address } = addresses.find(({ network }) => network === management) ?? expect.fail('No address.');
      this.#nodeByRole.set(role, name);
      return [`${role}=${name}`, `${role}Address=${address}`];
    });
    this.#acknowledged = [];
    await this.writeUntilAcknowledged('leader');
    await this.waitForReplication();
  }

  async #kill(lost: readonly Role[]): Promise<void> {
    // Otherwise asynchronous replication, not a repair, could lose the last write.
    await this.waitForReplication();
    for (const role of lost) this.#rowsByNode.set(this.#getNode(role), [...this.#acknowledged]);
    await Promise.all(lost.map((role) => quorateOk('kill', this.name, this.#getNode(role))));
  }

  #getNode(role: Role): string {
    return this.#nodeByRole.get(role) ?? expect.fail(`No node is the ${role}.`);
  }

  async #exec(node: string, line: string, timeoutMs = requestTimeoutMs): Promise<ExecResult> {
    const { nodes } = await this.engine.list(this.name);
    const { id } = nodes.find((one) => one.node === node) ?? expect.fail(`${node} does not exist.`);
    return this.engine.exec(id, ['env', ...this.#variables, 'bash', '-c', line], { timeoutMs });
  }
}
