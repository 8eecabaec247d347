import { vi } from 'vitest';
import { recipes } from '../../../electron/products/index.ts';
import { getLabRecipe } from '../../../electron/core/recipes/catalogue.ts';
import type { ClientNode, TestConnection, TestClient } from '../../../electron/core/recipes/test-client.ts';
import type { RunsDeps } from '../../../electron/core/runs/deps.ts';
import type { Runs } from '../../../electron/core/runs/runs.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { labView, type Shape } from '../../e2e/lab/views.ts';
import { RunsOnFake } from '../runs/runs-on-fake.ts';
import { polledLabs } from '../runs/polled-labs.ts';
import type { Trials } from '../../../electron/features/trials/trials.ts';
import { runsWithTrials, StoresInMemory } from './backend.ts';
import { FakeChannels } from './channels.ts';

/**
 * A fixture for tests of proofs: the lab `a` with three voters on a fake engine. Its views reflect which nodes are
 * running, and the test decides how its clients' requests end. Uses fake timers.
 */
export class ProvedLab {
  /** The sequence numbers of the stored writes, by series. */
  readonly rows = new Map<string, Set<number>>();
  /**
   * Decides the outcome of a request from the node `from` while the nodes `down` are down. By default, it succeeds
   * while at least two nodes are up, and otherwise times out.
   */
  answer: (down: readonly string[], from: string) => 'works' | 'refused' | 'silent' = (down) =>
    down.length > 1 ? 'silent' : 'works';
  /** Lets a test modify every view of the lab. */
  observe: (view: LabView) => LabView = (view) => view;
  /** Additionally modifies the view of an inspection with `usesSeparateObservers`, which starts new observers. */
  observeAfresh: (view: LabView) => LabView = (view) => view;
  readonly channels = new FakeChannels();
  readonly stores = new StoresInMemory();
  runs!: Runs;
  trials!: Trials;

  private constructor(readonly engine: RunsOnFake['engine']) {
    engine.onAttach = this.channels.playRelay;
    this.newBackend();
  }

  static async open(): Promise<ProvedLab> {
    const fake = new RunsOnFake();
    await fake.deploy('ovn-raft');
    vi.useFakeTimers();
    return new ProvedLab(fake.engine);
  }

  /** Advances the fake timers until the run has ended, or until the step with this id is running. */
  async follow({ runId }: { readonly runId: string }, step?: string): Promise<RunView> {
    for (let tick = 0; tick < 3000; tick++) {
      const views: RunView[] = [];
      this.runs.watch(runId, (run) => views.push(run))();
      const [run] = views;
      const hasReachedStep = run?.steps.some(({ id, state }) => id === step && state === 'running') === true;
      if (run !== undefined && (hasReachedStep || run.endedAt !== null)) return run;
      await vi.advanceTimersByTimeAsync(500);
    }
    throw new Error('The run does not end.');
  }

  async nodes() {
    return (await this.engine.list('a')).nodes;
  }

  /** Replaces the backend, as if it had been killed. */
  newBackend(): void {
    this.stores.records.orphan();
    const labs: RunsDeps['labs'] = {
      ...polledLabs(this.engine, () => this.#view()),
      inspect: (_lab, { usesSeparateObservers }) =>
        usesSeparateObservers === true ? this.#view().then(this.observeAfresh) : this.#view(),
    };
    const tag = async (name: string) => `quorate/${name}:1`;
    const canary = {
      database: 'nb',
      createClient: ({ node }: ClientNode) => this.#client(node),
      buildKillServerCommand: (node: string) => ({ node, words: [] }),
    };
    const testRecipes = new Map([['ovn-raft', { ...getLabRecipe(recipes, { recipe: 'ovn-raft' }), canary }]]);
    Object.assign(
      this,
      runsWithTrials(
        { engine: this.engine, labs, images: { tag, ensure: tag }, recipes: testRecipes, closeTerminals: () => 0 },
        this.stores,
      ),
    );
  }

  async #listDownNodes(): Promise<readonly string[]> {
    const up = (await this.nodes()).filter(({ state }) => state === 'running').map(({ node }) => node);
    return ['node-1', 'node-2', 'node-3'].filter((node) => !up.includes(node));
  }

  async #view(): Promise<LabView> {
    const down = (await this.#listDownNodes()).map((node) => Number(node.slice(-1)));
    const leader = down.length > 1 ? null : down.includes(1) ? 2 : 1;
    const fate: Shape['fate'] = Object.fromEntries(down.map((number) => [number, 'killed']));
    return this.observe(labView({ name: 'a', nodes: 3, fate, leaders: { cluster: leader, nb: leader, sb: leader } }));
  }

  #client(from: string): TestClient {
    const { rows } = this;
    const query = async <T>(work: () => T): Promise<T> => {
      const outcome = this.answer(await this.#listDownNodes(), from);
      if (outcome === 'works') return work();
      throw outcome === 'refused'
        ? new LabError('source/unreadable', 'read-only')
        : new LabError('source/silent', 'timed out');
    };
    const connection: TestConnection = {
      registerSeries: (series) => query(() => void rows.set(series, rows.get(series) ?? new Set())),
      write: (series, n) => query(() => rows.get(series)?.add(n) !== undefined),
      hasWrite: (series, n) => query(() => rows.get(series)?.has(n) === true),
      readAllRows: () => query(() => new Map(rows)),
      cleanUp: (seriesIds) => query(() => seriesIds.forEach((series) => rows.delete(series))),
      close: () => undefined,
    };
    return {
      addresses: [{ address: 'tcp:10.0.0.100:6641', node: null }],
      localEndpoint: { address: 'unix:/db.sock', node: from },
      connect: (_remote, events) => {
        queueMicrotask(() => events.onRole('forwarder'));
        return connection;
      },
    };
  }
}
