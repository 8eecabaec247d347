import { join } from 'node:path';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { onTestFinished } from 'vitest';
import { FakeEngine } from '../engines/fake-engine.ts';
import { respondPerCommand } from '../runs/runs-on-fake.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import type { WalkthroughView } from '../../../shared/walkthrough/view.ts';
import type { FoundNode } from '../../../electron/engines/found-resources.ts';
import { Captures } from '../../../electron/features/captures/captures.ts';
import { createHandlers, type HandlerDependencies } from '../../../electron/backend/handlers.ts';
import { readRequestOrGuess } from '../../../electron/core/labs/lab-view.ts';
import { Labs } from '../../../electron/core/labs/labs.ts';
import type { Observations, ObserveContext, Observer } from '../../../electron/core/observers/observer.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import { createDirectClient } from '../../../electron/lib/rpc/direct-client.ts';
import { Runs } from '../../../electron/core/runs/runs.ts';
import { toyRecipe } from '../runs/toy-recipe.ts';
import type { OnTyped } from '../../../electron/features/terminals/lab-shells.ts';
import type { CommandEnd } from '../../../electron/features/terminals/shell-commands.ts';
import { WalkthroughFileStore } from '../../../electron/features/walkthroughs/storage/file-store.ts';
import { ProgressStore } from '../../../electron/features/walkthroughs/storage/progress-store.ts';
import { WalkthroughFiles } from '../../../electron/features/walkthroughs/storage/walkthrough-files.ts';
import { Walkthroughs } from '../../../electron/features/walkthroughs/walkthroughs.ts';
import { DirectChanges } from '../../../electron/core/runs/history/direct-changes.ts';

const memberFile = '/member';
const unresponsive = { source: '', observedAt: null, answers: false };

/**
 * A fixture for tests of walkthroughs: a complete backend with a fake engine and a toy product. The product has four
 * commands: `join` makes a node a member, `leave` removes it, `token` prints a secret, and `no` fails. Membership is
 * stored as a file in the node, so that snapshots save it.
 */
export class ToyLab {
  readonly engine = new FakeEngine();
  /** The log of commands that walkthroughs ran, e.g. `node-1: join`. */
  readonly typed: string[] = [];
  /** The shell variables that the walkthrough has shared with all terminals. */
  variables: ReadonlyMap<string, string> = new Map();
  readonly client: Pick<BackendClient, 'call' | 'subscribe'>;
  walkthroughs: Walkthroughs;
  /** Closes the walkthroughs and reopens them from the stored state, as a restart of Quorate does. */
  readonly restart: () => Promise<void>;
  readonly progress: ProgressStore;
  readonly recipes: ReadonlyMap<string, Recipe>;
  #onTyped: OnTyped = () => null;

  private constructor(readonly folder: string) {
    const { engine } = this;
    engine.imageTags.add('quorate/ovn:1');
    engine.onExec = (exec) => {
      const line = exec.command[0] === 'bash' ? (exec.command.at(-1) ?? '') : null;
      if (line === null) return respondPerCommand(() => ({}))(exec);
      this.typed.push(`${exec.node.node}: ${line}`);
      return this.#runToyCommand(line, exec.node);
    };
    this.recipes = new Map([['toy', { ...toyRecipe, observe: (context) => new ToyObserver(context, engine) }]]);
    const { recipes } = this;
    const labs = new Labs({ engine, recipes });
    const images = { tag: async () => 'quorate/ovn:1', ensure: async () => 'quorate/ovn:1' };
    const runs = new Runs({ engine, labs, images, recipes, closeTerminals: () => 0 });
    this.client = createDirectClient(() => handlers);
    this.progress = new ProgressStore(join(folder, 'walkthroughs.json'));
    const open = () =>
      new Walkthroughs({
        client: this.client,
        engine,
        recipes,
        progress: this.progress,
        fileReader: new WalkthroughFiles(recipes, folder),
        fileStore: new WalkthroughFileStore(join(folder, 'kept')),
        terminals: {
          watch: (_lab, onTyped) => {
            this.#onTyped = onTyped;
            return () => undefined;
          },
          shareVariables: async (_lab, values) => void (this.variables = values),
          waitForIdleShell: async () => null,
          listBusyTerminalKeys: () => [],
        },
        findLabRequest: async (lab) => {
          const found = await engine.list(lab);
          return found.nodes.length === 0 ? null : readRequestOrGuess(lab, found);
        },
      });
    const serve = (walkthroughs: Walkthroughs) => {
      // Terminals, images and drills are not used here.
      const captures = new Captures(() => Promise.reject(new Error('The toy has no packets.')));
      const parts = {
        engine,
        recipes,
        labs,
        runs,
        walkthroughs,
        captures,
        keepWriting: { clearView: () => undefined },
      } as unknown as HandlerDependencies;
      const actions = new DirectChanges(parts, { store: () => undefined });
      return createHandlers({ ...parts, directChanges: actions, history: { watch: () => () => undefined } });
    };
    let handlers = serve((this.walkthroughs = open()));
    this.restart = async () => {
      await this.walkthroughs.close();
      handlers = serve((this.walkthroughs = open()));
    };
    onTestFinished(async () => {
      await this.walkthroughs.close();
      labs.close();
      await rm(folder, { recursive: true });
    });
  }

  static async open(): Promise<ToyLab> {
    return new ToyLab(await mkdtemp(join(tmpdir(), 'quorate-walkthroughs-')));
  }

  /** Waits for a view of a lab's walkthrough that satisfies `predicate`. Rejects after 5 s, quoting the last view. */
  waitForView(lab: string, predicate: (view: WalkthroughView) => boolean): Promise<WalkthroughView> {
    return new Promise((resolve, reject) => {
      let last: WalkthroughView | null = null;
      const finish = (act: () => void) => {
        clearTimeout(timer);
        queueMicrotask(() => unwatch());
        act();
      };
      const timer = setTimeout(() => finish(() => reject(new Error(`Last seen: ${JSON.stringify(last)}`))), 5000);
      const unwatch = this.client.subscribe('walkthrough', { lab }, (view) => {
        last = view;
        if (view !== null && predicate(view)) finish(() => resolve(view));
      });
    });
  }

  /**
   * Simulates a user who types a command in a node's terminal. By default, the command exits with code 0 and no output.
   */
  type(node: string, text: string, end: Partial<CommandEnd> = {}): void {
    this.#onTyped({ terminalId: node, node, text })?.({ exitCode: 0, output: '', ...end });
  }

  async #runToyCommand(line: string, node: FoundNode) {
    const [verb, name] = line.split(' ');
    if (verb === 'no') return { exitCode: 1, stderr: 'no\n' };
    if (verb === 'token') return { stdout: 'a-secret-token\n' };
    if (verb !== 'join' && verb !== 'leave') return {};
    if (name !== undefined && name !== 'a-secret-token') return { exitCode: 1, stderr: `wrong token ${name}\n` };
    await this.engine.copyInto(node.id, [{ path: memberFile, content: verb, mode: 0o600 }]);
    for (const observer of ToyObserver.all) observer.poll();
    return {};
  }
}

class ToyObserver implements Observer {
  static readonly all = new Set<ToyObserver>();
  #nodes: readonly FoundNode[] = [];
  #members: readonly MemberView[] = [];
  #settled = false;

  constructor(
    private readonly context: ObserveContext,
    private readonly engine: FakeEngine,
  ) {
    ToyObserver.all.add(this);
  }

  updateNodes(nodes: readonly FoundNode[]): void {
    this.#nodes = nodes;
    this.poll();
  }

  /** Reads the membership files of all nodes, and then reports a change. */
  poll(): void {
    const reading = this.#nodes.map(async ({ id, node }) => ({
      node,
      file: await this.engine.copyFrom(id, memberFile),
    }));
    void Promise.all(reading).then(
      (read) => {
        this.#members = read
          .filter(({ file }) => file !== null && Buffer.from(file).toString() === 'join')
          .map(({ node }) => ({ name: node, address: '', role: 'voter', status: 'ONLINE', ...this.#source }));
        this.#settled = true;
        this.context.onChange();
      },
      // A node was removed during the read. The engine's next event triggers another poll of the remaining nodes.
      () => undefined,
    );
  }

  current(): Observations {
    return {
      databases: [],
      tunnels: [],
      entities: null,
      warnings: [],
      services: new Map(),
      members: this.#members,
      logical: { switches: [], routers: [], ports: [], chassis: [], nb: unresponsive, sb: unresponsive },
      answers: new Map(this.#nodes.filter(({ state }) => state === 'running').map(({ node }) => [node, this.#source])),
    };
  }

  isSettled(): boolean {
    return this.#settled;
  }

  close(): void {
    ToyObserver.all.delete(this);
  }

  get #source() {
    return { source: 'test', observedAt: 1, answers: this.#settled };
  }
}
