import { FakeEngine } from '../engines/fake-engine.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { commandsStep, nodeCommand } from '../../../electron/core/recipes/commands.ts';
import {
  imageAndNetworkSteps,
  nodeSpec,
  nodesStep,
  listNodesToDeploy,
  getNodeAddresses,
  type NodeKind,
} from '../../../electron/core/recipes/lab-objects.ts';
import { defineRecipe } from '../../../electron/core/recipes/define-recipe.ts';
import type { RecipeAction } from '../../../electron/core/recipes/recipe.ts';
import { Runs } from '../../../electron/core/runs/runs.ts';

const info: ActionInfo = { id: 'upgrade', title: 'Upgrade', help: '', group: '', on: 'node', parameters: [] };
const dataFilePath = '/data/kept';

/** Returns the kind of a node that runs this image and has its data in a volume. */
export const nodeKindWithVolume = (image: string): NodeKind => ({
  image,
  needs: [],
  maxProcesses: 10,
  dataFolder: '/data',
  networks: [{ role: 'mgmt', title: 'Management' }],
});

const upgrade: RecipeAction = {
  info,
  plan: ({ request, subnets, image, nextImage = '', upgradedNodes = [], isRetry, node }) => {
    const place = getNodeAddresses(node ?? '', subnets);
    if (upgradedNodes.includes(place.node)) {
      if (isRetry === true) return [];
      throw new LabError('input/invalid', `${place.node} already has the next version.`);
    }
    return [
      {
        kind: 'remove-nodes',
        id: 'container',
        title: 'Remove',
        timeout: 1000,
        nodes: [place.node],
        keepVolumes: true,
        recreateOnUndo: [nodeSpec(request, place, nodeKindWithVolume(image))],
      },
      nodesStep(request, [place], { ...nodeKindWithVolume(nextImage), reusesVolumes: true }),
      commandsStep('begun', 'Begun', [[nodeCommand(place.node, 'begun')]]),
    ];
  },
};
const note: RecipeAction = {
  info: { ...info, id: 'note', title: 'Note', on: 'lab' },
  plan: () => [commandsStep('note', 'Note', [[nodeCommand('node-1', 'note')]])],
};
export const upgradableRecipe = defineRecipe({
  info: {
    kind: 'toy',
    title: 'Toy',
    summary: '',
    defaultNodes: 2,
    databases: [],
    parameters: [],
    console: [],
    privileges: [],
    canResize: true,
  },
  image: 'toy',
  upgrade: { image: 'toy-next' },
  networks: () => nodeKindWithVolume('').networks,
  planDeploy: ({ request, subnets, image, resources }) => {
    const places = listNodesToDeploy({ request, resources }).map((node) => getNodeAddresses(node, subnets));
    return [
      ...imageAndNetworkSteps(request, subnets, 'toy', nodeKindWithVolume(image)),
      nodesStep(request, places, nodeKindWithVolume(image)),
    ];
  },
  planAddMember: ({ request, subnets, image, node }) => [
    nodesStep(request, [getNodeAddresses(node, subnets)], nodeKindWithVolume(image)),
  ],
  planRemoveMember: () => [],
  actions: [upgrade, note],
  observe: () => {
    throw new Error('Not used.');
  },
});

/**
 * A fixture for tests of upgrades: the two-node lab `a` on a fake engine. Upgrading a node replaces its container with
 * one of the next image and reuses its volume. Each volume holds one file, so tests can check that data survives. The
 * deploy has the follow-up action `note`.
 */
export class UpgradeLab {
  readonly engine = new FakeEngine();
  /** The members that the product lists. If there are none, no node responds. */
  members: readonly string[] = ['node-1', 'node-2'];
  readonly runs: Runs;

  constructor() {
    for (const name of ['toy', 'toy-next']) this.engine.imageTags.add(`quorate/${name}:1`);
    const tag = (name: string) => Promise.resolve(`quorate/${name}:1`);
    this.runs = new Runs({
      engine: this.engine,
      labs: {
        requireResources: (lab) => this.engine.list(lab),
        inspect: (lab) => Promise.resolve(this.#view(lab)),
        keepObserving: () => () => undefined,
        waitFor: async (lab, unmet) => {
          const unmetCondition = unmet(this.#view(lab));
          if (unmetCondition !== null) throw new LabError('step/timeout', unmetCondition);
        },
        setRun: () => undefined,
        recordEvent: () => undefined,
      },
      images: { tag, ensure: tag },
      recipes: new Map([['toy', upgradableRecipe]]),
      closeTerminals: () => 0,
    });
  }

  static async deploy(): Promise<UpgradeLab> {
    const lab = new UpgradeLab();
    await lab.done(lab.runs.deploy({ recipe: 'toy', name: 'a', then: [{ do: 'note' }] }));
    for (const { id } of (await lab.engine.list('a')).nodes)
      await lab.engine.copyInto(id, [{ path: dataFilePath, content: Buffer.from('yes'), mode: 0o600 }]);
    return lab;
  }

  /** Waits until a run has ended. */
  async done(started: Promise<{ readonly runId: string }>): Promise<RunView> {
    return this.runs.waitUntilSettled((await started).runId);
  }

  upgrade(node: string): Promise<RunView> {
    return this.done(this.runs.startAction('a', { action: 'upgrade', node }));
  }

  async undo({ id }: RunView): Promise<RunView> {
    await this.runs.undo(id);
    return this.runs.waitUntilSettled(id);
  }

  /** Lists the nodes with their images and states, e.g. `node-2 toy-next running`. */
  async nodes(): Promise<readonly string[]> {
    const images = await this.engine.images.list();
    const findImageName = (name: string) =>
      images.find(({ usedBy }) => usedBy.includes(name))?.tag.replace(/quorate\/|:1/g, '');
    return (await this.engine.list('a')).nodes.map(
      ({ name, node, state }) => `${node} ${findImageName(name)} ${state}`,
    );
  }

  /** Reads the file in a node's data volume. Returns undefined if it is missing. */
  async data(node: string): Promise<string | undefined> {
    const content = await this.engine.copyFrom(await this.#id(node), dataFilePath);
    return content === null ? undefined : Buffer.from(content).toString();
  }

  /** Removes a node's container, but not its volume. */
  async removeContainer(node: string): Promise<void> {
    await this.engine.nodes.remove(await this.#id(node), { keepVolumes: true });
  }

  /** Lists the states of the deploy's follow-up actions. */
  async followUps(lab = 'a'): Promise<readonly string[]> {
    return (await this.runs.listFollowUps(lab)).map(({ state }) => state);
  }

  async #id(node: string): Promise<string> {
    return (await this.engine.list('a')).nodes.find((one) => one.node === node)?.id ?? '';
  }

  #view(name: string): LabView {
    const members = this.members.map((node) => ({ name: node, answers: true }));
    const nodes = [{ name: 'node-1', state: 'running', answers: { answers: members.length > 0, observedAt: 1 } }];
    return { name, nodes, networks: [], databases: [], members, state: 'complete' } as unknown as LabView;
  }
}
