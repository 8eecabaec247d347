import { labelKeys, buildLabLabels } from '../../../electron/engines/labels.ts';
import { Labs } from '../../../electron/core/labs/labs.ts';
import type { ObserveContext, Observations } from '../../../electron/core/observers/observer.ts';
import { defineRecipe } from '../../../electron/core/recipes/define-recipe.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import type { WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { FakeEngine } from '../engines/fake-engine.ts';

const request = { name: 'a', recipe: 'r', nodes: 2, memoryMiB: 256, settings: {} };
const unresponsive = { source: '', observedAt: null, answers: false };
const neverAborted = new AbortController().signal;

/** A recipe whose observations the test sets with `update`. `open` counts its observers that are not closed. */
class ScriptedRecipe {
  open = 0;
  settled = true;
  awaitsWarnings = false;
  context: ObserveContext | null = null;
  /** The nodes whose stored membership was read. */
  readonly readNodes: string[] = [];
  observations: Observations = {
    databases: [],
    members: [],
    tunnels: [],
    logical: { switches: [], routers: [], ports: [], chassis: [], nb: unresponsive, sb: unresponsive },
    services: new Map(),
    answers: new Map(),
    entities: null,
    warnings: [],
  };

  readonly recipe = defineRecipe({
    info: {
      kind: 'r',
      title: 'A recipe',
      summary: '',
      defaultNodes: 2,
      databases: [],
      parameters: [],
      console: [],
      privileges: [],
      canResize: false,
    },
    image: 'i',
    networks: () => [],
    actions: [],
    planDeploy: () => [],
    planAddMember: () => [],
    planRemoveMember: () => [],
    readStoredMembership: (_operator, { replica }) => {
      this.readNodes.push(replica.node);
      return Promise.resolve('unreadable');
    },
    observe: (context) => {
      this.open++;
      this.context = context;
      return {
        updateNodes: () => undefined,
        current: () => this.observations,
        isSettled: () => this.settled,
        awaitsWarnings: () => this.awaitsWarnings,
        close: () => this.open--,
      };
    },
  });

  update(facts: Partial<Observations>): void {
    this.observations = { ...this.observations, ...facts };
    this.context?.onChange();
  }
}

/**
 * A fixture for tests of `Labs`: the lab `a` with two running nodes on a fake engine. The test sets its observations
 * through `script`.
 */
export class ScriptedLab {
  readonly engine = new FakeEngine();
  readonly script = new ScriptedRecipe();
  readonly recipes: ReadonlyMap<string, Recipe> = new Map([['r', this.script.recipe]]);
  readonly labs = new Labs({ engine: this.engine, recipes: this.recipes, now: () => Date.now() });
  readonly #ids = new Map<string, string>();

  private constructor() {
    this.engine.imageTags.add('i');
  }

  static async open(): Promise<ScriptedLab> {
    const lab = new ScriptedLab();
    const labels = buildLabLabels(request, { role: 'mgmt' });
    const network = { name: 'a-mgmt', lab: 'a', role: 'mgmt', subnet: '10.9.0.0/24', internal: false, labels };
    await lab.engine.networks.create(network, neverAborted);
    for (const n of [1, 2]) await lab.engine.nodes.start(await lab.createNode(`node-${n}`, `10.9.0.1${n}`));
    return lab;
  }

  close(): void {
    this.labs.close();
  }

  /**
   * Creates a node without starting it, and returns its id.
   * @param address its address in the network `a-mgmt`, or null for no network
   */
  async createNode(node: string, address: string | null, labName = 'a'): Promise<string> {
    const addresses = address === null ? {} : { [labelKeys.addresses]: JSON.stringify({ 'a-mgmt': address }) };
    const id = await this.engine.nodes.create(
      {
        name: `${labName}-${node}`,
        lab: labName,
        node,
        image: 'i',
        networks: address === null ? [] : [{ name: 'a-mgmt', address }],
        needs: [],
        memoryMiB: 256,
        pids: 64,
        environment: {},
        labels: { ...buildLabLabels({ ...request, name: labName }, { node, role: 'node' }), ...addresses },
      },
      neverAborted,
    );
    if (labName === 'a') this.#ids.set(node, id);
    return id;
  }

  getNodeId(node: string): string {
    const id = this.#ids.get(node);
    if (id === undefined) throw new Error(`no ${node}`);
    return id;
  }

  get ids(): readonly string[] {
    return [...this.#ids.values()];
  }

  /**
   * Subscribes to a lab. Returns lists that collect its views and the ends of the subscription, and `undo`, which
   * unsubscribes.
   */
  watch(lab = 'a'): { readonly views: LabView[]; readonly ends: (WireError | null)[]; readonly undo: () => void } {
    const [views, ends]: [LabView[], (WireError | null)[]] = [[], []];
    const undo = this.labs.watch(
      lab,
      (view) => views.push(view),
      (error) => ends.push(error),
    );
    return { views, ends, undo };
  }
}
