import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { commandsStep } from '../../recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, getNodeAddresses, listNodesToDeploy } from '../../recipes/lab-objects.ts';
import type { LabContext } from '../../recipes/lab.ts';
import type { NodeCommand, Step, StepOf } from '../../steps/step.ts';
import type { RecipeFile, FileStep } from '../format/recipe-file.ts';
import { FileStepPlanner } from './file-steps.ts';
import { getStepMembers, withMember, type StepMembers } from './members.ts';
import { installScriptsStep, markMemberCommand, buildFolderNodeKind, unmarkMemberCommand } from './nodes.ts';
import { refuseWhileNodeUnfinished } from './refusals.ts';
import { planDiscardPartialMembers, getLeaveSettings } from './remove.ts';
import { waitForMembersStep } from './waits.ts';
import { shouldFormCluster } from '../../recipes/by-hand.ts';

/**
 * Plans the deploy of a lab from a recipe folder, or the completion of an interrupted deploy.
 *
 * recipe.yaml (`file`) has lists of scripts, which become steps of the plan. Every node runs `prepare`. The *founders*
 * then form the cluster with `bootstrap`, and the other nodes run `join`. A node is *unfinished* until it has run all
 * its scripts, which a marker file then records. There are three cases:
 * - No cluster is requested: the nodes are only started and prepared.
 * - The cluster is not founded yet: the founders start or resume `bootstrap`, and the others join. The founders
 *   remember which scripts have succeeded, and nothing is erased.
 * - The cluster exists: see {@link planJoinOfUnfinishedNodes}.
 * @param image the name of the nodes' image
 * @throws LabError 'input/invalid' if the plan could lose data, or cannot make a node a member
 */
export function planFolderDeploy(file: RecipeFile, lab: LabContext, image: string): readonly Step[] {
  const { request, subnets, view } = lab;
  const nodes = listNodesToDeploy(lab);
  // A node that does not report whether it has the marker counts as finished, so that it is never erased.
  const unfinishedNodes = nodes.filter(
    (node) => !wasStarted(lab, node) || view?.nodes.some((one) => one.name === node && one.unfinished),
  );
  const setUpSteps = imageAndNetworkSteps(request, subnets, image, buildFolderNodeKind(file, lab));
  const planner = new NodeSetupPlanner(file, lab);
  const planStartAndPrepare = () => [
    ...setUpSteps,
    planner.planStart(nodes),
    ...planner.planPrepare(nodes, getFoundingMembers(nodes)),
  ];
  if (!shouldFormCluster(request)) return planStartAndPrepare();
  // The cluster is founded once a node is finished. But in a recipe without `join`, every node is a founder, so the
  // founding lasts until all are finished.
  const isNoneFinished = unfinishedNodes.length === nodes.length;
  const isFounding = isNoneFinished || (unfinishedNodes.length > 0 && file.join.length === 0);
  if (!isFounding) return [...setUpSteps, ...planJoinOfUnfinishedNodes(file, lab, nodes, unfinishedNodes)];
  const founders = file.founders === 'all' ? nodes : nodes.slice(0, 1);
  return [
    ...planStartAndPrepare(),
    ...planner.planBootstrap(founders),
    ...planner.planJoin(nodes.slice(founders.length), getFoundingMembers(founders)),
  ];
}

/** Whether a node exists and has been started. In the state `created`, its container has never run. */
const wasStarted = ({ resources }: LabContext, node: string): boolean =>
  resources.nodes.some((one) => one.node === node && one.state !== 'created');

/**
 * Completes a deploy whose cluster exists. A join cannot be resumed, so each partly joined node is taken out of the
 * cluster and recreated. Then all unfinished nodes join.
 */
function planJoinOfUnfinishedNodes(
  file: RecipeFile,
  lab: LabContext,
  nodes: readonly string[],
  unfinishedNodes: readonly string[],
): readonly Step[] {
  refuseIfNodeWasRemoved(lab, unfinishedNodes);
  // Nodes join one after the other. The first unfinished node may have begun to join even if nothing shows it. A later
  // node counts as partly joined only if it shows a sign of joining.
  const partlyJoinedNodes = unfinishedNodes.filter(
    (node, index) => wasStarted(lab, node) && (index === 0 || hasSignOfJoining(lab.view, node)),
  );
  const members = getStepMembers(file, lab.view);
  const planner = new NodeSetupPlanner(file, lab);
  // Taking nodes out has steps before their containers are replaced, such as the guard, and steps after that.
  const discardSteps = planDiscardPartialMembers(file, lab, partlyJoinedNodes);
  return [
    ...discardSteps.before,
    { ...planner.planStart(nodes), replacedNodes: partlyJoinedNodes },
    ...discardSteps.after,
    ...planner.planPrepare(unfinishedNodes, { ...members, allNodes: nodes }),
    ...planner.planJoin(unfinishedNodes, members),
    waitForMembersStep('healthy', nodes, {
      viewBefore: null,
      clusterSize: nodes.length,
      alreadySetUpNodes: nodes.filter((node) => !unfinishedNodes.includes(node)),
    }),
  ];
}

/**
 * Plans adding a node to a lab from a recipe folder. On a retry, the node already exists. If it is finished, the plan
 * only waits for it. Otherwise the node is taken out of the cluster and recreated.
 * @throws LabError 'input/invalid' if the cluster cannot accept a member now
 */
export function planFolderAddMember(file: RecipeFile, lab: LabContext & { readonly node: string }): readonly Step[] {
  const { node, resources, view } = lab;
  const planner = new NodeSetupPlanner(file, lab);
  if (!shouldFormCluster(lab.request) && lab.byHand === undefined) {
    const allNodes = [...new Set([...resources.nodes.map((one) => one.node), node])].toSorted();
    return [planner.planStart([node]), ...planner.planPrepare([node], getFoundingMembers(allNodes))];
  }
  const existingNode = wasStarted(lab, node) ? view?.nodes.find(({ name }) => name === node) : undefined;
  const isAlreadyFinished = existingNode !== undefined && existingNode.unfinished !== true;
  // A wait covers the listed nodes, and also all members that work in `viewBefore`.
  if (isAlreadyFinished)
    return [waitForMembersStep(`joined:${node}`, [node], { viewBefore: view, clusterSize: resources.nodes.length })];
  refuseWhileNodeUnfinished(lab, node);
  const members = getStepMembers(file, view);
  const partlyJoinedNodes = existingNode === undefined ? [] : [node];
  const discardSteps = planDiscardPartialMembers(file, lab, partlyJoinedNodes);
  return [
    ...planner.planJoinChecks(node, members),
    ...discardSteps.before,
    // An undo goes backwards: the node runs `leave` (see `planJoin`), its container is removed, and the remaining
    // members run `forget`.
    {
      ...planner.planStart([node]),
      replacedNodes: partlyJoinedNodes,
      commandsAfterUndo: planner.listUndoCommands('forget', node, members),
    },
    ...discardSteps.after,
    ...planner.planPrepare([node], withMember(members, node)),
    ...planner.planJoin([node], members, /* leavesOnUndo */ true),
  ];
}

/** Whether a node shows any sign of having joined: it may have a replica, or another node lists it. */
const hasSignOfJoining = (view: LabView | null, node: string): boolean =>
  (view?.databases ?? [])
    .flatMap(({ replicas }) => replicas)
    .some((one) => (one.node === node && one.kind !== 'none') || one.servers.some((server) => server.node === node));

/** Returns the members of a cluster that is being founded. Until it exists, the first node counts as its leader. */
const getFoundingMembers = (nodes: readonly string[]): StepMembers => ({
  allNodes: nodes,
  usableNodes: nodes,
  leader: nodes[0] ?? null,
});

/** Refuses the deploy if a node has finished its setup, but is outside the cluster because it was removed since. */
function refuseIfNodeWasRemoved({ request, view }: LabContext, unfinishedNodes: readonly string[]): void {
  const removedNode = view?.nodes.find(({ name, outside }) => outside === true && !unfinishedNodes.includes(name));
  if (removedNode === undefined) return;
  throw new LabError('input/invalid', `${removedNode.name} was a member, and cannot join again with its old data.`, {
    field: 'lab',
    fix: `Replace it: ${quoteRemedy(request.name, { do: 'replace-member', node: removedNode.name })}`,
  });
}

/**
 * Builds the phases of one plan that adds nodes: start, prepare, bootstrap and join. A `FileStepPlanner` turns a list
 * of recipe.yaml into steps, and remembers the variables in which they save their output. Its `fork` is a copy, whose
 * further variables stay private. `members` is the membership that the scripts see, e.g. in `$members`.
 */
class NodeSetupPlanner {
  readonly #stepPlanner: FileStepPlanner;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: LabContext,
  ) {
    this.#stepPlanner = new FileStepPlanner(file, lab);
  }

  planStart(nodes: readonly string[]): StepOf<'nodes'> {
    const { file, lab } = this;
    const nodeAddresses = nodes.map((node) => getNodeAddresses(node, lab.subnets));
    return nodesStep(lab.request, nodeAddresses, buildFolderNodeKind(file, lab));
  }

  planPrepare(nodes: readonly string[], members: StepMembers): readonly Step[] {
    if (nodes.length === 0) return [];
    // With `runOncePhase`, a node remembers each step that has succeeded, and skips it when the deploy is resumed.
    const steps = this.#stepPlanner.plan({
      idPrefix: 'prepare',
      steps: this.file.prepare,
      nodes,
      members,
      runOncePhase: 'prepare',
    });
    return [installScriptsStep(this.file, nodes), ...steps];
  }

  /**
   * Builds the steps by which the founders form the cluster. The variables that they save are not passed on to `join`.
   */
  planBootstrap(nodes: readonly string[]): readonly Step[] {
    const { bootstrap: steps } = this.file;
    const getResult = ({ title }: FileStep) => (nodes.length === 1 ? `Bootstrap ${nodes[0]}` : title);
    return [
      ...this.#stepPlanner.fork().plan({
        idPrefix: 'bootstrap',
        steps,
        nodes,
        members: getFoundingMembers(nodes),
        runOncePhase: 'bootstrap',
        getResult,
      }),
      markStep('mark', nodes),
      waitForMembersStep('formed', nodes, { viewBefore: null, clusterSize: nodes.length }),
    ];
  }

  /**
   * Builds the steps that join these nodes to the cluster, one after the other.
   * @param leavesOnUndo whether a node leaves the cluster again if the run is undone. That is needed if the other
   *   members remain, as they do when a member is added
   */
  planJoin(nodes: readonly string[], membersBefore: StepMembers, leavesOnUndo = false): readonly Step[] {
    return nodes.flatMap((node, index) => {
      const joinedNodes = nodes.slice(0, index + 1);
      const members = joinedNodes.reduce(withMember, membersBefore);
      const steps = this.#stepPlanner.fork().plan({
        idPrefix: `join:${node}`,
        steps: this.file.join.filter(({ check: isCheck }) => !isCheck),
        nodes: [node],
        members,
        titleSuffix: node,
        getResult: () => `Add ${node}`,
      });
      return [
        ...(leavesOnUndo ? this.#withLeaveOnUndo(steps, node, members) : steps),
        markStep(`mark:${node}`, [node]),
        this.#planWaitForJoin(node, joinedNodes, members),
      ];
    });
  }

  /**
   * Builds the preconditions of a join: the scripts of `join` that are marked as `check`. They run before the new node
   * exists, so `isNodeDown` leaves out those that would run on it.
   */
  planJoinChecks(node: string, members: StepMembers): readonly Step[] {
    const steps = this.file.join.filter(({ check: isCheck }) => isCheck);
    return new FileStepPlanner(this.file, this.lab).plan({
      idPrefix: 'check',
      steps,
      nodes: [node],
      members,
      isNodeDown: true,
    });
  }

  /** Gives the first step of a join the undo of the whole join. Every failure of that undo is reported to the user. */
  #withLeaveOnUndo(joinSteps: readonly StepOf<'commands'>[], node: string, members: StepMembers): readonly Step[] {
    const undo = [unmarkMemberCommand(node), ...this.listUndoCommands('leave', node, members)];
    return joinSteps.map((step, index) => (index === 0 ? { ...step, undo, isUndoFailureHarmless: () => false } : step));
  }

  /**
   * Builds the wait until a node has joined and the other members still work. The wait covers the members that work in
   * `viewBefore` by itself, so only the newly joined nodes are listed. A new lab has no view, so all members are
   * listed.
   */
  #planWaitForJoin(node: string, joinedNodes: readonly string[], members: StepMembers): Step {
    const { view } = this.lab;
    const awaitedNodes = view === null ? members.allNodes : joinedNodes;
    return {
      ...waitForMembersStep(`joined:${node}`, awaitedNodes, { viewBefore: view, clusterSize: members.allNodes.length }),
      title: `Wait until ${node} is a working member`,
    };
  }

  /**
   * Returns the recipe's `leave` or `forget` steps as a flat list of commands, for an undo. `leave` runs before the
   * node is removed, and `forget` runs on the remaining nodes afterwards.
   */
  listUndoCommands(id: 'leave' | 'forget', node: string, members: StepMembers): readonly NodeCommand[] {
    const steps = new FileStepPlanner(this.file, this.lab).plan({
      idPrefix: id,
      steps: this.file[id],
      nodes: [node],
      members,
      // An undo never uses `force`.
      settings: getLeaveSettings(this.file, false),
      isNodeDown: id === 'forget',
    });
    return steps.flatMap(({ chains }) => chains.flat());
  }
}

const markStep = (id: string, nodes: readonly string[]): StepOf<'commands'> =>
  commandsStep(
    id,
    `Mark ${nodes.length > 3 ? 'the nodes' : formatList(nodes)} as set up`,
    nodes.map((node) => [markMemberCommand(node)]),
  );
