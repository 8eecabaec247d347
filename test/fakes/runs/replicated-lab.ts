import { expect } from 'vitest';
import { defineRecipe } from '../../../electron/core/recipes/define-recipe.ts';
import {
  getNodeAddresses,
  imageAndNetworkSteps,
  listNodesToDeploy,
  nodesStep,
} from '../../../electron/core/recipes/lab-objects.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import { Runs } from '../../../electron/core/runs/runs.ts';
import type { NodeCarry } from '../../../electron/engines/engine.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { FakeEngine } from '../engines/fake-engine.ts';
import { buildViewWithLinkFaults } from '../shared/linked.ts';
import { polledLabs } from './polled-labs.ts';
import { nodeKindWithVolume } from './upgrade-lab.ts';

/** What a product tells the guards. */
type ProductChecks = Pick<Recipe, 'createComparer' | 'readStoredMembership'>;

const createRecipe = (database: DatabaseView, checks: ProductChecks): Recipe =>
  defineRecipe({
    info: {
      kind: 'toy',
      title: 'Toy',
      summary: '',
      defaultNodes: database.replicas.length,
      databases: [database],
      parameters: [],
      console: [],
      privileges: [],
      canResize: true,
    },
    image: 'toy',
    networks: () => nodeKindWithVolume('').networks,
    planDeploy: ({ request, subnets, image, resources }) => [
      ...imageAndNetworkSteps(request, subnets, 'toy', nodeKindWithVolume(image)),
      nodesStep(
        request,
        listNodesToDeploy({ request, resources }).map((node) => getNodeAddresses(node, subnets)),
        nodeKindWithVolume(image),
      ),
    ],
    planAddMember: ({ request, subnets, image, node }) => [
      nodesStep(request, [getNodeAddresses(node, subnets)], nodeKindWithVolume(image)),
    ],
    planRemoveMember: ({ node }) => [
      { kind: 'remove-nodes', id: 'remove', title: `Remove ${node}`, timeout: 1000, nodes: [node] },
    ],
    actions: [],
    observe: () => expect.fail('The test sets the view.'),
    ...checks,
  });

/**
 * A fixture for tests of the guards in runs: the lab `demo` on a fake engine, with one node for each replica of a
 * database. Its view has the engine's containers, and whatever the test has assigned to `database`.
 */
export class ReplicatedLab {
  readonly name = 'demo';
  readonly engine = new FakeEngine();
  readonly runs: Runs;

  private constructor(
    public database: DatabaseView,
    checks: ProductChecks,
  ) {
    const { engine } = this;
    const carry = async ({ node, to }: NodeCarry, signal: AbortSignal) => {
      await engine.snapshots.save((await this.findContainerId(node)) ?? '', to, signal);
      return [];
    };
    Object.assign(engine.snapshots, { carry });
    const tag = (name: string) => Promise.resolve(`quorate/toy:${name === 'toy' ? 'plain' : 'layer'}`);
    engine.imageTags.add('quorate/toy:plain').add('quorate/toy:layer');
    this.runs = new Runs({
      engine,
      labs: polledLabs(engine, () => this.#buildView()),
      images: { tag, ensure: tag },
      recipes: new Map([['toy', createRecipe(database, checks)]]),
      closeTerminals: () => 0,
    });
  }

  static async deploy(database: DatabaseView, checks: ProductChecks = {}): Promise<ReplicatedLab> {
    const lab = new ReplicatedLab(database, checks);
    const run = await lab.waitForRun(lab.runs.deploy({ recipe: 'toy', name: lab.name }));
    expect(run).toMatchObject({ state: 'done' });
    return lab;
  }

  /** Waits until a run has ended. */
  async waitForRun(started: Promise<{ readonly runId: string } | null>): Promise<RunView> {
    return this.runs.waitUntilSettled(((await started) ?? expect.fail('No run has started.')).runId);
  }

  async findContainerId(node: string): Promise<string | undefined> {
    return (await this.engine.list(this.name)).nodes.find((one) => one.node === node)?.id;
  }

  async #buildView(): Promise<LabView> {
    const { nodes: containers } = await this.engine.list(this.name);
    const view = buildViewWithLinkFaults([this.database], []);
    const nodes = view.nodes.flatMap((nodeView) =>
      containers.filter(({ node }) => node === nodeView.name).map(({ id, state }) => ({ ...nodeView, id, state })),
    );
    return { ...view, nodes };
  }
}
