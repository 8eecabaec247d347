import { LabError } from '../../../shared/errors.ts';
import type { Forming } from '../../../shared/model/forming.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { FoundNode, FoundResources } from '../../engines/found-resources.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import { deriveLabSubnets } from '../../engines/subnets.ts';
import { recordBaselines } from '../evidence/changes/record-baseline.ts';
import { PolledSource } from '../observers/polled-source.ts';
import { findFounder, memberMarkerFile, shouldFormCluster } from '../recipes/by-hand.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { buildWaitingForming, isFormed, type FormingState } from './forming-view.ts';
import { FormingMemory } from './forming-memory.ts';
import { listUnobservedMembers, refuseSilence } from './silence.ts';
import { planPaused } from './paused-plan.ts';
import { readMarkers, readProgress } from './progress.ts';
import { isJoinedByHand } from './typed-commands.ts';
import { askNodes } from './ask-nodes.ts';
import { formatCommandLine } from '../steps/command-line.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { findStrayEntry } from './stray-entry.ts';
import type { Pace } from '../../lib/pace.ts';

/** A running lab, as far as its forming depends on it. */
export interface WatchedLab {
  readonly recipe: Recipe;
  readonly resources: FoundResources;
  readonly view: LabView;
}

type Engine = Pick<NodeAccess, 'exec'>;

/** A read that takes longer is shown as a wait. A quicker one would only make the card flicker. */
const slowReadMs = 2000;

const isOutside = ({ nodes }: LabView, node: string): boolean =>
  nodes.some(({ name, outside }) => name === node && outside === true);

/** Lists the nodes that the user makes members. */
export const listNodesJoinedByHand = ({ nodes }: FoundResources): readonly FoundNode[] =>
  nodes.filter((node) => isJoinedByHand(node) && getAuxiliaryRole(node.labels) === null);

/**
 * Reads how far the user has formed a lab. Returns null if no node is left to set up.
 * @param markers by container id, whether a node has completed its setup. The call adds those that it reads
 * @throws LabError 'source/silent' if that depends on a node that Quorate cannot see, 'node/not-running' if no node
 *   can be asked, and others if the recipe refuses to add a node now
 */
export async function readFormingState(
  engine: Engine,
  { recipe, resources, view }: WatchedLab,
  {
    markers = new Map(),
    earlier,
  }: { readonly markers?: Map<string, boolean>; readonly earlier?: FormingState | undefined } = {},
): Promise<FormingState | null> {
  const nodes = listNodesJoinedByHand(resources);
  const unread = nodes.filter(({ id }) => !markers.has(id));
  for (const [name, isSetUp] of await readMarkers(engine, unread))
    markers.set(unread.find(({ node }) => node === name)?.id ?? '', isSetUp);
  // The markers of a deploy are written together, so a node that cannot be asked is like the others.
  const isAnySetUp =
    nodes.some(({ id }) => markers.get(id) === true) ||
    nodes.length < resources.nodes.filter(({ labels }) => getAuxiliaryRole(labels) === null).length;
  const pendingNodes = nodes
    .filter(({ id, node }) => !(markers.get(id) ?? (isAnySetUp && !isOutside(view, node))))
    .map(({ node }) => node);
  if (pendingNodes.length === 0) return null;
  refuseSilence(listUnobservedMembers(view));
  if (!isAnySetUp && nodes.every(({ id }) => !markers.has(id))) {
    refuseSilence(nodes.filter(({ state }) => state === 'running').map(({ node }) => node));
    throw new LabError(
      'node/not-running',
      `No node of ${view.name} is running, so it is not known which steps are done.`,
      {
        fix: `Start the lab first: ${quoteRemedy(view.name, { do: 'start', nodes: nodes.map(({ node }) => node) })}`,
      },
    );
  }
  const { request } = view;
  const subnets = deriveLabSubnets(
    resources,
    recipe.networks(request).map(({ role }) => role),
  );
  if (subnets === null) return null;
  // The nodes exist, so no step that names an image is left.
  const otherImages = new Map(recipe.auxiliaryImages?.map((folder) => [folder, '']));
  const lab = { recipe, request, subnets, image: '', otherImages, resources, view, pendingNodes };
  const plan = planPaused(lab, await readFounder(engine, lab, earlier?.plan.founder));
  const isSamePlan = earlier?.plan.founder === plan.founder;
  const progress = await readProgress(engine, resources.nodes, {
    plan,
    view,
    earlier: isSamePlan ? earlier.progress : undefined,
  });
  const rules = recipe.getRoleRules?.(lab) ?? {};
  const nodesWithoutReplica = plan.nodes.filter((node) =>
    view.databases.every(({ id }) => rules[id]?.getsServer?.(node, 0) === false),
  );
  const strayEntry = findStrayEntry(recipe, lab);
  return {
    plan,
    progress,
    statusCommand: getStatusCommand(recipe),
    nodesWithoutReplica,
    strayEntry,
    startingNodes: [],
    heldSteps: [],
    silence: null,
  };
}

/** Returns the product's command that shows the cluster. A program without arguments would wait for input. */
const getStatusCommand = ({ info }: Recipe): string => info.console.find((line) => line.includes(' ')) ?? 'ps -e';

/**
 * Returns the node that has created the cluster, or null. A primary says more than the leader of its manager's store.
 */
async function readFounder(
  engine: Engine,
  { recipe, resources, view }: WatchedLab,
  presumed?: string,
): Promise<string | null> {
  const founder = findFounder(view.databases.find((one) => !hasElections(one)) ?? view.databases[0], presumed);
  if (founder !== null) return founder;
  const probes = resources.nodes.flatMap(({ node }) => recipe.buildFounderProbe?.(node) ?? []);
  const questions = probes.map((probe) => ({ node: probe.node, line: formatCommandLine(probe) }));
  const answers = await askNodes(engine, resources.nodes, questions);
  return questions.find((question) => typeof answers.get(question) === 'string')?.node ?? null;
}

/**
 * Marks nodes as set up, so that a later fault is never mistaken for a step that is still to do. Their files are the
 * baseline from now on, as after a deploy.
 */
export async function markAsFormed(
  engine: Engine,
  { recipe, resources, view }: WatchedLab,
  names: readonly string[],
): Promise<void> {
  const listing = { exec: engine.exec.bind(engine), list: () => Promise.resolve(resources) };
  const mark = async ({ id, node }: FoundNode) => {
    await recordBaselines(listing, view.name, recipe, node);
    await engine.exec(id, ['sh', '-c', 'mkdir -p "${0%/*}" && touch "$0"', memberMarkerFile], { timeoutMs: 10_000 });
  };
  await Promise.all(resources.nodes.filter(({ node }) => names.includes(node)).map(mark));
}

/** Follows a lab that the user forms by hand. It asks the nodes nothing once they are all set up. */
export class FormingWatch extends PolledSource {
  #lab: WatchedLab | null = null;
  #state: FormingState | null = null;
  #memory = new FormingMemory();
  /** Why the steps cannot be planned or read now. */
  #refusal: string | null = null;
  #hasRead = false;
  #hasFormed = false;
  #followedSince: Millis = 0;
  #isChangedByRun = false;
  #markers = new Map<string, boolean>();

  constructor(
    private readonly context: {
      readonly engine: Engine;
      readonly now: () => Millis;
      readonly pace?: Pace;
      readonly onChange: () => void;
      /** Called when the nodes have got new baselines. */
      readonly onFormed: () => void;
    },
  ) {
    super(context.now, context.pace);
  }

  /** Null if nothing is left to form, or that is not known yet. */
  get state(): FormingState | null {
    return this.#state;
  }

  /** Whether the nodes of the deploy are set up. A node that was added later may still have to join. */
  get hasFormed(): boolean {
    return this.#hasFormed;
  }

  /**
   * Describes a lab whose steps are not known, although a node is known to have some left, or returns null. Without it,
   * a script would take the lab for formed.
   */
  describeUnknownSteps(view: LabView): Forming | null {
    const isSlow = !this.#hasRead && this.context.now() - this.#followedSince > slowReadMs;
    const reason = this.#refusal ?? (isSlow ? 'The nodes have not shown yet which steps are done.' : null);
    if (this.#lab === null || this.#state !== null || reason === null) return null;
    const { recipe, resources } = this.#lab;
    const pendingNodes = listNodesJoinedByHand(resources)
      .filter(({ id, node }) => !(this.#markers.get(id) ?? !isOutside(view, node)))
      .map(({ node }) => node);
    const isAddition = shouldFormCluster(view.request) || [...this.#markers.values()].includes(true);
    return buildWaitingForming(view, { pendingNodes, isAddition, reason, statusCommand: getStatusCommand(recipe) });
  }

  /** Whether a node is about to become a member, or to show a mistake. */
  get awaitsArrival(): boolean {
    return (this.#state?.startingNodes.length ?? 0) > 0;
  }

  override get settled(): boolean {
    return this.#isChangedByRun || this.#hasRead;
  }

  /** To be called with each view in which all nodes have responded, and which no run is changing. */
  follow(lab: WatchedLab): void {
    if (this.#lab === null) this.#followedSince = this.context.now();
    this.#lab = lab;
    this.#isChangedByRun = false;
    this.#setState(this.#state);
    if (!this.#hasRead) void this.poll();
  }

  /** To be called while a run changes the lab, which may set up or replace any node. */
  pause(): void {
    this.#lab = null;
    this.#state = null;
    this.#isChangedByRun = true;
    this.#hasRead = false;
    this.#refusal = null;
    this.#markers = new Map();
    this.#memory = new FormingMemory();
  }

  #setState(state: FormingState | null): void {
    this.#state = state && this.#lab && this.#memory.update(state, this.#lab.view, this.context.now());
  }

  protected override async pollOnce(): Promise<void> {
    const lab = this.#lab;
    if (lab === null) return;
    const { engine } = this.context;
    const markers = this.#markers;
    // A slow read can outlast a whole run, and is then about nodes that no longer exist.
    const isOutdated = () => markers !== this.#markers;
    try {
      const state = await readFormingState(engine, lab, { markers, earlier: this.#state ?? undefined });
      if (isOutdated()) return;
      const isComplete =
        state !== null && lab.view.nodes.every((node) => node.state === 'running') && isFormed(state, lab.view);
      if (isComplete) {
        await markAsFormed(engine, lab, state.plan.nodes);
        if (isOutdated()) return;
        for (const { id, node } of lab.resources.nodes) if (state.plan.nodes.includes(node)) markers.set(id, true);
        if (!this.closed) this.context.onFormed();
      }
      this.#setState(state);
      this.#hasFormed = state === null || isComplete || state.plan.isAddition;
      this.#refusal = null;
      this.#hasRead = true;
    } catch (error) {
      // Nodes are silent, or the cluster cannot take a node now, e.g. without a quorum. The last plan stays.
      if (!(error instanceof LabError)) throw error;
      if (isOutdated()) return;
      const silence = error.code === 'source/silent' ? error.message : null;
      this.#setState(this.#state && { ...this.#state, silence });
      this.#refusal = error.message;
      this.#hasRead ||= silence === null;
    }
  }

  protected override getPollIntervalMs(): number {
    return this.awaitsArrival ? 400 : 1000;
  }

  protected override afterPoll(): void {
    const { plan, progress } = this.#state ?? {};
    const toJson = (part: unknown) => (part instanceof Map || part instanceof Set ? [...part] : part);
    if (
      this.hasResultChanged(
        plan?.guide.map(({ id }) => id),
        Object.values(progress ?? {}).map(toJson),
        this.#state?.strayEntry?.server.id,
        this.#state?.heldSteps,
        this.#state?.startingNodes,
        this.#hasRead,
        this.#refusal,
      )
    )
      this.context.onChange();
  }
}
