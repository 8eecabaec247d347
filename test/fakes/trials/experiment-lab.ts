import { vi } from 'vitest';
import { recipes } from '../../../electron/products/index.ts';
import { procedureStep } from '../../../electron/core/recipes/commands.ts';
import { acceptLosses } from '../../../electron/core/recipes/guard/accept.ts';
import { consentTo, forceParameter } from '../../../electron/core/recipes/losses.ts';
import { recipeOf } from '../../../electron/core/recipes/catalogue.ts';
import { defineRecipe } from '../../../electron/core/recipes/define-recipe.ts';
import type { NodeActionRequest } from '../../../electron/core/recipes/lab.ts';
import { nodeAction, type Recipe } from '../../../electron/core/recipes/recipe.ts';
import { bySeries, type Connection, type TestClient } from '../../../electron/core/recipes/test-client.ts';
import type { Runs } from '../../../electron/core/runs/runs.ts';
import { LabError } from '../../../shared/errors.ts';
import { canTalk } from '../../../shared/links/reach.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { labView } from '../../e2e/lab/views.ts';
import { activeBackup, cluster } from '../shared/replicas.ts';
import { RunsOnFake } from '../runs/runs-on-fake.ts';
import { polledLabs } from '../runs/polled-labs.ts';
import type { NodeCommand } from '../../../electron/core/steps/step.ts';
import type { Trials } from '../../../electron/features/trials/trials.ts';
import { runsWithTrials, StoresInMemory } from './backend.ts';

const names = ['node-1', 'node-2', 'node-3'];

/** `rows` are `SERIES/N` for clients, and anything else for the user. `source` is null for a primary. */
interface Server {
  rows: Set<string>;
  source: string | null;
  /** It refuses the writes of the user. */
  isHeld?: boolean;
}

function leaderless(areUp: readonly boolean[]) {
  const group = cluster(
    areUp.map((isUp) => (isUp ? 'up' : 'silent')),
    false,
  );
  return { ...group, traits: { ...group.traits, leaderless: true as const } };
}

/**
 * The lab `a` on a fake engine: a primary and two standbys that copy it at once, as far as they reach it. Uses fake
 * timers.
 */
export class ExperimentLab {
  readonly servers = new Map<string, Server>(
    names.map((node, index) => [node, { rows: new Set(['mine']), source: index === 0 ? null : 'node-1' }]),
  );
  /** The commands of drills that have run, and one that fails. */
  readonly typed: string[] = [];
  failing = '';
  /** Is called after each digest of a node. */
  onDigest: (node: string) => void = () => undefined;
  /** Makes it a database whose members vote, elect no leader, and all take writes. */
  isLeaderless = false;
  readonly stores = new StoresInMemory();
  runs!: Runs;
  trials!: Trials;

  private constructor(readonly engine: RunsOnFake['engine']) {
    this.newBackend();
    engine.onExec = ({ node: { node }, command }) => {
      const [verb = '', keeper = null] = command;
      if (verb === 'hold' || verb === 'release') this.server(node).isHeld = verb === 'hold';
      if (!['promote', 'repoint', 'follow'].includes(verb)) return {};
      this.typed.push(`${node}: ${verb}`);
      if (verb === this.failing) return { exitCode: 1 };
      this.server(node).source = keeper;
      return {};
    };
  }

  static async open(): Promise<ExperimentLab> {
    const fake = new RunsOnFake();
    await fake.deploy('ovn-raft');
    vi.useFakeTimers();
    return new ExperimentLab(fake.engine);
  }

  /** @param steps each a step in YAML's action style */
  start(steps: readonly string[], force = false): Promise<{ readonly runId: string }> {
    const text = ['experiment: Test', 'steps:', ...steps.map((step) => `  - ${step}`)].join('\n');
    return this.trials.experiment('a', { source: { content: btoa(text), fileName: 'test.yaml' }, force });
  }

  /** Lets time pass until a run has ended, or until a step with this title is running. */
  async follow({ runId }: { readonly runId: string }, title?: string): Promise<RunView> {
    for (let tick = 0; tick < 3000; tick++) {
      const seen: RunView[] = [];
      this.runs.watch(runId, (run) => seen.push(run))();
      const [run] = seen;
      const isThere = run?.steps.some((step) => step.title === title && step.state === 'running') === true;
      if (run !== undefined && (isThere || run.endedAt !== null)) return run;
      await vi.advanceTimersByTimeAsync(200);
    }
    throw new Error('The run does not end.');
  }

  /** The user writes to an old primary right after each look at its data. @returns the rows that it has acknowledged */
  writeAfterEachLook(node: string): readonly string[] {
    const acknowledged: string[] = [];
    this.onDigest = (seen) => {
      const { source, isHeld, rows } = this.server(node);
      const isSplit = names.filter((one) => this.server(one).source === null).length > 1;
      if (seen !== node || source !== null || !isSplit || isHeld === true) return;
      acknowledged.push(`late-${acknowledged.length}`);
      rows.add(acknowledged.at(-1) ?? '');
    };
    return acknowledged;
  }

  server(node: string): Server {
    const server = this.servers.get(node);
    if (server === undefined) throw new Error(`There is no ${node}.`);
    return server;
  }

  /** Cuts all links of a node, without a run. Null heals them. */
  async isolate(node: string | null): Promise<void> {
    const roles = (await this.engine.list('a')).networks.map(({ name }) => name.slice(2));
    const pairs = names.flatMap((from) => names.map((to) => ({ from, to })));
    const cut = pairs.filter(({ from, to }) => (from === node) !== (to === node));
    const links = roles.flatMap((network) => cut.map((pair) => ({ ...pair, network, delayMs: 0, loss: 100 })));
    await this.engine.links.change('a', () => links, { signal: new AbortController().signal });
  }

  /** All that an experiment can leave behind. */
  async state() {
    const { nodes, networks } = await this.engine.list('a');
    return {
      states: nodes.map(({ state }) => state),
      links: networks.flatMap(({ links = [] }) => links),
      primaries: names.filter((node) => this.server(node).source === null),
      rows: names.map((node) => [...this.server(node).rows].join()),
      record: this.stores.records.byLab.get('a') ?? null,
    };
  }

  /** Replaces the backend, as if it had been killed. */
  newBackend(): void {
    this.stores.records.orphan();
    const labs = polledLabs(this.engine, () => this.#view());
    const tag = async (name: string) => `quorate/${name}:1`;
    const own = new Map([['ovn-raft', this.#recipe()]]);
    const images = { tag, ensure: tag };
    Object.assign(
      this,
      runsWithTrials({ engine: this.engine, labs, images, recipes: own, closeTerminals: () => 0 }, this.stores),
    );
  }

  #recipe(): Recipe {
    const action = (id: string, run: (asked: NodeActionRequest) => unknown, more: object = {}) =>
      nodeAction({
        info: { id, title: `${id} NODE`, help: '', group: '', parameters: [forceParameter], ...more },
        plan: (asked) => [procedureStep(id, id, async () => (await run(asked), ''))],
      });
    const promote = async ({ node }: NodeActionRequest) => {
      for (const other of await this.#reached(node)) this.server(other).source = other === node ? null : node;
    };
    const rejoin = (asked: NodeActionRequest) => {
      const keeper = names.find((node) => node !== asked.node && this.server(node).source === null) ?? '';
      const only = [...this.server(asked.node).rows].filter((row) => !this.server(keeper).rows.has(row));
      const losses = only.length === 0 ? [] : [{ what: `${asked.node} has ${only.length} rows`, instead: '' }];
      acceptLosses(losses, consentTo('rejoin', asked), null);
      this.server(asked.node).source = keeper;
    };
    const heirOf = ({ target }: { target: string }) =>
      this.server(target).source === null && !this.isLeaderless
        ? (names.find((node) => node !== target) ?? null)
        : null;
    const recipe = defineRecipe({
      ...recipeOf(recipes, { recipe: 'ovn-raft' }),
      copies: () => ({
        lacks: async (_operator, { source, keeper }) => {
          const only = [...this.server(source).rows].filter((row) => !this.server(keeper).rows.has(row));
          return only.length === 0 ? null : `${keeper} lacks ${only.length} rows`;
        },
      }),
      actions: [
        action('promote', promote),
        action('rejoin', rejoin, { repairs: 'old primary' }),
        action('wipe', () => undefined, { parameters: [], loses: 'Everything.' }),
      ],
      canary: {
        database: 'nb',
        client: ({ node }) => this.#client(node),
        killServer: (node) => ({ node, words: [] }),
        heir: heirOf,
        promote: (drill): NodeCommand[] => {
          const heir = heirOf(drill);
          const others = names.filter((node) => node !== heir && node !== drill.target);
          if (heir === null) return [];
          return [{ node: heir, words: ['promote'] }, ...others.map((node) => ({ node, words: ['repoint', heir] }))];
        },
        rejoin: ({ target }, [first]) => (first === undefined ? [] : [{ node: target, words: ['follow', first.node] }]),
        byHand: {
          promote: 'promote',
          follow: (node) => ({ action: 'rejoin', node }),
          replaceCopies: [],
          holdWrites: (node) => ({ hold: [{ node, words: ['hold'] }], release: [{ node, words: ['release'] }] }),
          digest: async (_operator, node) => {
            const digest = [...this.server(node).rows].filter((row) => !row.includes('/')).join();
            this.onDigest(node);
            return digest;
          },
        },
      },
    });
    if (!this.isLeaderless || recipe.canary === undefined) return recipe;
    const { database, client, killServer } = recipe.canary;
    return { ...recipe, canary: { database, client, killServer } };
  }

  /** The running nodes that this one reaches, including itself. None if it is down. */
  async #reached(node: string): Promise<readonly string[]> {
    const { nodes, networks } = await this.engine.list('a');
    const links = networks.flatMap(({ links: all = [] }) => all.map((link) => ({ ...link, network: '' })));
    const up = nodes.filter(({ state }) => state === 'running').map((one) => one.node);
    const isCut = (name: string) => nodes.some((one) => one.node === name && one.attached.length === 0);
    return up.includes(node)
      ? up.filter((other) => other === node || (!isCut(node) && !isCut(other) && canTalk(links, node, other)))
      : [];
  }

  async #replicate(): Promise<void> {
    for (const [node, server] of this.servers)
      if (server.source !== null && (await this.#reached(node)).includes(server.source))
        server.rows = new Set(this.server(server.source).rows);
  }

  async #view(): Promise<LabView> {
    const { nodes, networks } = await this.engine.list('a');
    const stateOf = (name: string) => nodes.find(({ node }) => node === name)?.state ?? 'gone';
    const conditions = names.map((node) => {
      const [isUp, leads] = [stateOf(node) === 'running', this.server(node).source === null];
      return isUp ? (leads ? 'active' : 'backup') : leads ? 'dead' : 'silent';
    });
    const database = activeBackup(conditions);
    const replicas = database.replicas.map(({ sync, ...one }) =>
      sync === undefined ? one : { ...one, sync: { ...sync, node: this.server(one.node).source } },
    );
    const view = labView({ name: 'a', nodes: 3 });
    return {
      ...view,
      nodes: view.nodes.map((node) => ({
        ...node,
        id: nodes.find((one) => one.node === node.name)?.id ?? node.id,
        state: stateOf(node.name),
        cut: nodes.some((one) => one.node === node.name && one.attached.length === 0),
      })),
      networks: networks.map((network) => ({ ...network, role: network.name.slice(2), title: network.name })),
      databases: [
        this.isLeaderless ? leaderless(names.map((node) => stateOf(node) === 'running')) : { ...database, replicas },
      ],
    };
  }

  #client(from: string): TestClient {
    return {
      remotes: names.map((node) => ({ address: node, node })),
      connect: ({ address }, events) => {
        void this.#reached(from).then((all) => (all.includes(address) ? events.serves('standalone') : events.ended()));
        return this.#connection(from, address);
      },
    };
  }

  #connection(from: string, node: string): Connection {
    const ask = async <T>(writes: boolean, work: (rows: Set<string>) => T): Promise<T> => {
      if (!(await this.#reached(from)).includes(node)) throw new LabError('source/silent', 'no answer');
      if (this.isLeaderless) {
        if ((await this.#reached(node)).length < 2) throw new LabError('source/unreadable', 'no quorum');
        const { rows } = this.server('node-1');
        for (const server of this.servers.values()) server.rows = rows;
        return work(rows);
      }
      if (writes && this.server(node).source !== null) throw new LabError('source/unreadable', 'read-only');
      await this.#replicate();
      const result = work(this.server(node).rows);
      if (writes) await this.#replicate();
      return result;
    };
    const records = (rows: Set<string>) => [...rows].filter((row) => row.includes('/')).map((row) => row.split('/'));
    return {
      mark: (series) => ask(true, (rows) => void rows.add(`${series}/mark`)),
      write: (series, n) => ask(true, (rows) => rows.has(`${series}/mark`) && rows.add(`${series}/${n}`).size > 0),
      read: (series, n) => ask(false, (rows) => rows.has(`${series}/${n}`)),
      list: () => ask(false, (rows) => bySeries(records(rows).map(([series = '', n]) => [series, n]))),
      cleanUp: (all) =>
        ask(true, (rows) => records(rows).forEach((row) => all.includes(row[0] ?? '') && rows.delete(row.join('/')))),
      close: () => undefined,
    };
  }
}
