import { vi } from 'vitest';
import { recipes } from '../../../electron/products/index.ts';
import { procedureStep } from '../../../electron/core/recipes/commands.ts';
import { requireConsentForLosses } from '../../../electron/core/recipes/guard/accept.ts';
import { getActionConsent, forceParameter } from '../../../electron/core/recipes/losses.ts';
import { getLabRecipe } from '../../../electron/core/recipes/catalogue.ts';
import { defineRecipe } from '../../../electron/core/recipes/define-recipe.ts';
import type { NodeActionRequest } from '../../../electron/core/recipes/lab.ts';
import { nodeAction, type Recipe } from '../../../electron/core/recipes/recipe.ts';
import { groupBySeries, type TestConnection, type TestClient } from '../../../electron/core/recipes/test-client.ts';
import type { Runs } from '../../../electron/core/runs/runs.ts';
import { withFallback } from '../../../electron/lib/with-timeout.ts';
import { LabError } from '../../../shared/errors.ts';
import { canConnect } from '../../../shared/links/reach.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { labView } from '../../e2e/lab/views.ts';
import { activeBackup, cluster } from '../shared/replicas.ts';
import { RunsOnFake } from '../runs/runs-on-fake.ts';
import { polledLabs } from '../runs/polled-labs.ts';
import type { NodeCommand } from '../../../electron/core/steps/step.ts';
import type { Trials } from '../../../electron/features/trials/trials.ts';
import { runsWithTrials, StoresInMemory } from './backend.ts';
import { FakeChannels } from './channels.ts';

const names = ['node-1', 'node-2', 'node-3'];

/**
 * A simulated database server. Rows of canary clients are `SERIES/N`, and all other rows are the user's data. `source`
 * is the node that it replicates from, or null for a primary.
 */
interface Server {
  rows: Set<string>;
  source: string | null;
  /** Whether the server is fenced, so that it refuses the user's writes. */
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
 * A fixture for tests of experiments: the lab `a` on a fake engine, with a simulated database. It has a primary and two
 * standbys, which replicate instantly whenever they can reach it. Uses fake timers.
 */
export class ExperimentLab {
  readonly servers = new Map<string, Server>(
    names.map((node, index) => [node, { rows: new Set(['mine']), source: index === 0 ? null : 'node-1' }]),
  );
  /** The failover commands that have run, e.g. `node-2: promote`. The command named by `failing` exits with code 1. */
  readonly typed: string[] = [];
  failing = '';
  /** Called each time a digest of a node's data has been computed. */
  onDigest: (node: string) => unknown = () => undefined;
  /** If true, the database is leaderless: every member accepts writes while it reaches a majority. */
  isLeaderless = false;
  /** Whether the recipe can make an old primary refuse writes. A change needs `newBackend`. */
  canHoldWrites = true;
  /** If true, every server refuses the test clients, as after a user has turned authentication on. */
  needsLogin = false;
  writeDelayMs = 0;
  readonly channels = new FakeChannels();
  readonly stores = new StoresInMemory();
  runs!: Runs;
  trials!: Trials;

  private constructor(readonly engine: RunsOnFake['engine']) {
    this.newBackend();
    engine.onAttach = this.channels.playRelay;
    engine.onExec = ({ node: { node }, command }) => {
      const [verb = '', newSource = null] = command;
      if (verb === 'hold' || verb === 'release') this.server(node).isHeld = verb === 'hold';
      if (!['promote', 'repoint', 'follow'].includes(verb)) return {};
      this.typed.push(`${node}: ${verb}`);
      if (verb === this.failing) return { exitCode: 1 };
      this.server(node).source = newSource;
      return {};
    };
  }

  static async open(): Promise<ExperimentLab> {
    const fake = new RunsOnFake();
    await fake.deploy('ovn-raft');
    vi.useFakeTimers();
    return new ExperimentLab(fake.engine);
  }

  /** Starts an experiment. @param steps its steps, each as the YAML of one list item */
  start(steps: readonly string[], force = false): Promise<{ readonly runId: string }> {
    const text = ['experiment: Test', 'steps:', ...steps.map((step) => `  - ${step}`)].join('\n');
    return this.trials.startExperiment('a', { source: { content: btoa(text), fileName: 'test.yaml' }, force });
  }

  /** Advances the fake timers until the run has ended, or until a step with this title is running. */
  async follow({ runId }: { readonly runId: string }, title?: string): Promise<RunView> {
    for (let tick = 0; tick < 3000; tick++) {
      const views: RunView[] = [];
      this.runs.watch(runId, (run) => views.push(run))();
      const [run] = views;
      const hasReachedStep = run?.steps.some((step) => step.title === title && step.state === 'running') === true;
      if (run !== undefined && (hasReachedStep || run.endedAt !== null)) return run;
      await vi.advanceTimersByTimeAsync(200);
    }
    throw new Error('The run does not end.');
  }

  /**
   * Simulates a race during a split brain: the user writes to the old primary `node` right after each digest of its
   * data, unless it is fenced.
   * @returns a live list of the rows that it has acknowledged
   */
  writeAfterEachDigest(node: string): readonly string[] {
    const acknowledged: string[] = [];
    this.onDigest = (digestedNode) => {
      const { source, isHeld, rows } = this.server(node);
      const isSplit = names.filter((one) => this.server(one).source === null).length > 1;
      if (digestedNode !== node || source !== null || !isSplit || isHeld === true) return;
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

  /** Cuts all links of a node directly in the engine, without a run. Null heals all links. */
  async isolate(node: string | null): Promise<void> {
    const roles = (await this.engine.list('a')).networks.map(({ name }) => name.slice(2));
    const pairs = names.flatMap((from) => names.map((to) => ({ from, to })));
    const cut = pairs.filter(({ from, to }) => (from === node) !== (to === node));
    const links = roles.flatMap((network) => cut.map((pair) => ({ ...pair, network, delayMs: 0, loss: 100 })));
    await this.engine.links.change('a', () => links, { signal: new AbortController().signal });
  }

  /** Returns all state that an experiment could leave behind, so that tests can check its cleanup. */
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
    const testRecipes = new Map([['ovn-raft', this.#recipe()]]);
    const images = { tag, ensure: tag };
    Object.assign(
      this,
      runsWithTrials({ engine: this.engine, labs, images, recipes: testRecipes, closeTerminals: () => 0 }, this.stores),
    );
  }

  #recipe(): Recipe {
    const action = (id: string, run: (request: NodeActionRequest) => unknown, infoOverrides: object = {}) =>
      nodeAction({
        info: { id, title: `${id} NODE`, help: '', group: '', parameters: [forceParameter], ...infoOverrides },
        plan: (request) => [procedureStep(id, id, async () => (await run(request), ''))],
      });
    const promote = async ({ node }: NodeActionRequest) => {
      for (const other of await this.#listReachable(node)) this.server(other).source = other === node ? null : node;
    };
    const rejoin = (request: NodeActionRequest) => {
      const survivor = names.find((node) => node !== request.node && this.server(node).source === null) ?? '';
      const missingRows = [...this.server(request.node).rows].filter((row) => !this.server(survivor).rows.has(row));
      const losses =
        missingRows.length === 0 ? [] : [{ description: `${request.node} has ${missingRows.length} rows`, advice: '' }];
      requireConsentForLosses(losses, getActionConsent('rejoin', request), null);
      this.server(request.node).source = survivor;
    };
    const findCandidate = ({ target }: { target: string }) =>
      this.server(target).source === null && !this.isLeaderless
        ? (names.find((node) => node !== target) ?? null)
        : null;
    const recipe = defineRecipe({
      ...getLabRecipe(recipes, { recipe: 'ovn-raft' }),
      createComparer: () => ({
        findMissingWrites: async (_operator, { source, survivor }) => {
          const missingRows = [...this.server(source).rows].filter((row) => !this.server(survivor).rows.has(row));
          return missingRows.length === 0 ? null : `${survivor} lacks ${missingRows.length} rows`;
        },
      }),
      actions: [
        action('promote', promote),
        action('rejoin', rejoin, { repairs: 'old primary' }),
        action('wipe', () => undefined, { parameters: [], loses: 'Everything.' }),
      ],
      canary: {
        database: 'nb',
        createClient: ({ node }) => this.#client(node),
        buildKillServerCommand: (node) => ({ node, words: [] }),
        chooseCandidate: findCandidate,
        buildPromoteCommands: (drill): NodeCommand[] => {
          const candidate = findCandidate(drill);
          const others = names.filter((node) => node !== candidate && node !== drill.target);
          if (candidate === null) return [];
          return [
            { node: candidate, words: ['promote'] },
            ...others.map((node) => ({ node, words: ['repoint', candidate] })),
          ];
        },
        buildRejoinCommands: ({ target }, [first]) =>
          first === undefined ? [] : [{ node: target, words: ['follow', first.node] }],
        manualFailover: {
          promoteActionId: 'promote',
          chooseFollowAction: (node) => ({ action: 'rejoin', node }),
          replicaOverwritingActionIds: [],
          ...(this.canHoldWrites && {
            buildWriteBlockCommands: (node: string) => ({
              block: [{ node, words: ['hold'] }],
              unblock: [{ node, words: ['release'] }],
            }),
          }),
          digester: async (_operator, node) => {
            const digest = [...this.server(node).rows].filter((row) => !row.includes('/')).join();
            await this.onDigest(node);
            return digest;
          },
        },
      },
    });
    if (!this.isLeaderless || recipe.canary === undefined) return recipe;
    const { database, createClient, buildKillServerCommand } = recipe.canary;
    return { ...recipe, canary: { database, createClient, buildKillServerCommand } };
  }

  /** Lists the running nodes that `node` can reach, including itself. The list is empty if it is down. */
  async #listReachable(node: string): Promise<readonly string[]> {
    const { nodes, networks } = await this.engine.list('a');
    const links = networks.flatMap(({ links: all = [] }) => all.map((link) => ({ ...link, network: '' })));
    const up = nodes.filter(({ state }) => state === 'running').map((one) => one.node);
    const isCut = (name: string) => nodes.some((one) => one.node === name && one.attachedNetworks.length === 0);
    return up.includes(node)
      ? up.filter((other) => other === node || (!isCut(node) && !isCut(other) && canConnect(links, node, other)))
      : [];
  }

  async #replicate(): Promise<void> {
    for (const [node, server] of this.servers)
      if (server.source !== null && (await this.#listReachable(node)).includes(server.source))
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
        cut: nodes.some((one) => one.node === node.name && one.attachedNetworks.length === 0),
      })),
      networks: networks.map((network) => ({ ...network, role: network.name.slice(2), title: network.name })),
      databases: [
        this.isLeaderless ? leaderless(names.map((node) => stateOf(node) === 'running')) : { ...database, replicas },
      ],
    };
  }

  #client(from: string): TestClient {
    return {
      addresses: names.map((node) => ({ address: node, node })),
      connect: ({ address }, events) => {
        void this.#listReachable(from).then((all) =>
          all.includes(address) ? events.onRole('standalone') : events.onEnded(),
        );
        return this.#connection(from, address);
      },
    };
  }

  #connection(from: string, node: string): TestConnection {
    const query = async <T>(isWrite: boolean, work: (rows: Set<string>) => T): Promise<T> => {
      const isPassed = await withFallback(
        this.channels.pass(from).then(() => true),
        2000,
        false,
      );
      if (!isPassed || !(await this.#listReachable(from)).includes(node))
        throw new LabError('source/silent', 'no answer');
      if (this.needsLogin) throw new LabError('source/unreadable', 'no login');
      if (isWrite && this.writeDelayMs > 0) await new Promise((resolve) => setTimeout(resolve, this.writeDelayMs));
      if (this.isLeaderless) {
        if ((await this.#listReachable(node)).length < 2) throw new LabError('source/unreadable', 'no quorum');
        const { rows } = this.server('node-1');
        for (const server of this.servers.values()) server.rows = rows;
        return work(rows);
      }
      if (isWrite && this.server(node).source !== null) throw new LabError('source/unreadable', 'read-only');
      await this.#replicate();
      const result = work(this.server(node).rows);
      if (isWrite) await this.#replicate();
      return result;
    };
    const records = (rows: Set<string>) => [...rows].filter((row) => row.includes('/')).map((row) => row.split('/'));
    return {
      registerSeries: (series) => query(true, (rows) => void rows.add(`${series}/mark`)),
      write: (series, n) => query(true, (rows) => rows.has(`${series}/mark`) && rows.add(`${series}/${n}`).size > 0),
      hasWrite: (series, n) => query(false, (rows) => rows.has(`${series}/${n}`)),
      readAllRows: () => query(false, (rows) => groupBySeries(records(rows).map(([series = '', n]) => [series, n]))),
      cleanUp: (all) =>
        query(true, (rows) => records(rows).forEach((row) => all.includes(row[0] ?? '') && rows.delete(row.join('/')))),
      close: () => undefined,
    };
  }
}
