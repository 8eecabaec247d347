import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { commandsStep } from '../../recipes/commands.ts';
import { imageAndNetworkSteps, nodesStep, getNodeAddresses, listNodesToDeploy } from '../../recipes/lab-objects.ts';
import type { LabContext } from '../../recipes/lab.ts';
import type { NodeCommand, Step, StepOf } from '../../steps/step.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { FileStepPlanner } from './file-steps.ts';
import { getStepMembers, withMember, type StepMembers } from './members.ts';
import {
  shouldFormCluster,
  installScriptsStep,
  markMemberCommand,
  buildFolderNodeKind,
  unmarkMemberCommand,
} from './nodes.ts';
import { refuseWhileNodeUnfinished } from './refusals.ts';
import { planDiscardPartialMembers, getLeaveSettings } from './remove.ts';
import { waitForMembersStep } from './waits.ts';

/**
 * Plans the deploy of a lab from a recipe folder, or the completion of an interrupted deploy. The founders are the
 * nodes that form the cluster with the recipe's `bootstrap` steps; the other nodes run its `join` steps. A node is
 * unfinished until it has run all its steps, which a marker file then records. There are three cases:
 * - No cluster is requested: the nodes are only started and prepared.
 * - All nodes are unfinished, or some are and the recipe has no `join` steps: the founders start or resume `bootstrap`,
 *   and the others join. The founders remember which steps have succeeded, and nothing is erased.
 * - Otherwise the cluster exists: each unfinished node that has begun to join leaves the cluster and is recreated. Then
 *   all unfinished nodes join.
 * @param image see `Recipe.image`
 * @throws LabError 'input/invalid' if the plan could lose data, or cannot make a node a member
 */
export function planFolderDeploy(file: RecipeFile, lab: LabContext, image: string): readonly Step[] {
  const { request, subnets, resources, view } = lab;
  const nodes = listNodesToDeploy(request, resources);
  const wasStarted = (node: string) => resources.nodes.some((one) => one.node === node && one.state !== 'created');
  // A node that does not report whether it has the marker counts as finished, so that it is never erased.
  const unfinishedNodes = nodes.filter(
    (node) => !wasStarted(node) || view?.nodes.some((one) => one.name === node && one.unfinished),
  );
  const setUpSteps = imageAndNetworkSteps(request, subnets, image, buildFolderNodeKind(file, lab));
  const planner = new NodeSetupPlanner(file, lab);
  if (!shouldFormCluster(request))
    return [...setUpSteps, planner.planStart(nodes), ...planner.planPrepare(nodes, getFoundingMembers(nodes))];
  // Without `join`, every node is a founder, so unfinished nodes resume `bootstrap` even if others are finished.
  const resumesBootstrap = unfinishedNodes.length > 0 && file.join.length === 0;
  const areAllUnfinished = unfinishedNodes.length === nodes.length;
  if (areAllUnfinished || resumesBootstrap) {
    const founders = file.founders === 'all' ? nodes : nodes.slice(0, 1);
    return [
      ...setUpSteps,
      planner.planStart(nodes),
      ...planner.planPrepare(nodes, getFoundingMembers(nodes)),
      ...planner.planBootstrap(founders),
      ...planner.planJoin(nodes.slice(founders.length), getFoundingMembers(founders)),
    ];
  }
  refuseIfNodeWasRemoved(lab, unfinishedNodes);
  // Nodes join one after the other. The first unfinished node may have begun to join even if nothing shows it. A later
  // node counts as partly joined only if it shows a sign of joining.
  const partlyJoinedNodes = unfinishedNodes.filter(
    (node, index) => wasStarted(node) && (index === 0 || hasSignOfJoining(view, node)),
  );
  const members = getStepMembers(file, view);
  const { before: stepsBeforeReplacement, after: stepsAfterReplacement } = planDiscardPartialMembers(
    file,
    lab,
    partlyJoinedNodes,
  );
  return [
    ...setUpSteps,
    ...stepsBeforeReplacement,
    { ...planner.planStart(nodes), replacedNodes: partlyJoinedNodes },
    ...stepsAfterReplacement,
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
 * Plans adding a node to a lab from a recipe folder.
 * @throws LabError 'input/invalid' if the cluster cannot accept a member now
 */
export function planFolderAddMember(file: RecipeFile, lab: LabContext & { readonly node: string }): readonly Step[] {
  const { node, resources, view } = lab;
  const planner = new NodeSetupPlanner(file, lab);
  if (!shouldFormCluster(lab.request)) {
    const allNodes = [...new Set([...resources.nodes.map((one) => one.node), node])].toSorted();
    return [planner.planStart([node]), ...planner.planPrepare([node], getFoundingMembers(allNodes))];
  }
  // On a retry, the node already exists. If it has finished its setup, the plan only waits. Otherwise it recreates the
  // node.
  const wasStarted = resources.nodes.some((one) => one.node === node && one.state !== 'created');
  const existingNode = wasStarted ? view?.nodes.find(({ name }) => name === node) : undefined;
  if (existingNode !== undefined && existingNode.unfinished !== true)
    return [waitForMembersStep(`joined:${node}`, [node], { viewBefore: view, clusterSize: resources.nodes.length })];
  refuseWhileNodeUnfinished(lab, node);
  const members = getStepMembers(file, view);
  const nodesToRecreate = existingNode === undefined ? [] : [node];
  const { before: stepsBeforeReplacement, after: stepsAfterReplacement } = planDiscardPartialMembers(
    file,
    lab,
    nodesToRecreate,
  );
  const checks = file.join.filter(({ check: isCheck }) => isCheck);
  const leavesOnUndo = true;
  return [
    // The checks run before the new node exists, so those that would run on it are omitted.
    ...new FileStepPlanner(lab).plan({ idPrefix: 'check', steps: checks, nodes: [node], members, isNodeDown: true }),
    ...stepsBeforeReplacement,
    // An undo first runs the recipe's `leave` steps, then removes the container, and finally runs `commandsAfterUndo`.
    {
      ...planner.planStart([node]),
      replacedNodes: nodesToRecreate,
      commandsAfterUndo: planner.listUndoCommands('forget', node, members),
    },
    ...stepsAfterReplacement,
    ...planner.planPrepare([node], withMember(members, node)),
    ...planner.planJoin([node], members, leavesOnUndo),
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

/** Builds the phases of one plan that adds nodes: start, prepare, bootstrap and join. */
class NodeSetupPlanner {
  readonly #stepPlanner: FileStepPlanner;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: LabContext,
  ) {
    this.#stepPlanner = new FileStepPlanner(lab);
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
   * Builds the steps by which the founders form the cluster. They are planned on a copy of the step planner, so that
   * the `join` steps do not get the variables in which they save their output.
   */
  planBootstrap(nodes: readonly string[]): readonly Step[] {
    const { bootstrap: steps } = this.file;
    return [
      ...this.#stepPlanner
        .fork()
        .plan({ idPrefix: 'bootstrap', steps, nodes, members: getFoundingMembers(nodes), runOncePhase: 'bootstrap' }),
      markStep('mark', nodes),
      waitForMembersStep('formed', nodes, { viewBefore: null, clusterSize: nodes.length }),
    ];
  }

  /**
   * Builds the steps that join these nodes to the cluster, one after the other.
   * @param leavesOnUndo whether an undo runs the recipe's `leave` steps, which is needed if the other members remain
   *   after a cancellation
   */
  planJoin(nodes: readonly string[], membersBefore: StepMembers, leavesOnUndo = false): readonly Step[] {
    return nodes.flatMap((node, index) => {
      const joinedNodes = nodes.slice(0, index + 1);
      const members = joinedNodes.reduce(withMember, membersBefore);
      const id = `join:${node}`;
      const [firstStep, ...laterSteps] = this.#stepPlanner.fork().plan({
        idPrefix: id,
        steps: this.file.join.filter(({ check: isCheck }) => !isCheck),
        nodes: [node],
        members,
        titleSuffix: node,
      });
      const undo = leavesOnUndo ? [unmarkMemberCommand(node), ...this.listUndoCommands('leave', node, members)] : [];
      // `isUndoFailureHarmless` always returns false, so that every failure of an undo command is reported to the user.
      const withUndo = (step: StepOf<'commands'>) =>
        leavesOnUndo ? { ...step, undo, isUndoFailureHarmless: () => false } : step;
      // The wait also covers the members that work in the lab's current view, so only the new nodes need listing. A new
      // lab has no view yet, so all its members are listed.
      const awaitedNodes = this.lab.view === null ? members.allNodes : joinedNodes;
      // The first step carries the undo of the whole join.
      return [
        ...(firstStep === undefined ? [] : [withUndo(firstStep)]),
        ...laterSteps,
        markStep(`mark:${node}`, [node]),
        {
          ...waitForMembersStep(`joined:${node}`, awaitedNodes, {
            viewBefore: this.lab.view,
            clusterSize: members.allNodes.length,
          }),
          title: `Wait until ${node} is a working member`,
        },
      ];
    });
  }

  /**
   * Returns the recipe's `leave` or `forget` steps as a flat list of commands, for an undo. `leave` runs before the
   * node is removed, and `forget` runs on the remaining nodes afterwards.
   */
  listUndoCommands(id: 'leave' | 'forget', node: string, members: StepMembers): readonly NodeCommand[] {
    const steps = new FileStepPlanner(this.lab).plan({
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
