import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { commandsStep } from '../../recipes/commands.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { LabContext } from '../../recipes/lab.ts';
import type { Step, StepOf, NodeCommand } from '../../steps/step.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { getFolderNodeAddress, mentionsVariable } from '../run-script.ts';
import { FileStepPlanner, leaderCaptureNames } from './file-steps.ts';
import { refuseUnsafeRemoval, isOnlyPrimary, type MemberRemoval } from './refusals.ts';
import { buildRemovalGuard } from './guards.ts';
import { findMainLeader, getStepMembers, withMember, withoutMember } from './members.ts';
import { markMemberCommand, unmarkMemberCommand } from './nodes.ts';
import { listAwaitedMembers, clusterFormTimeoutMs, describeUnformedDatabase } from './waits.ts';
import { needsForcedRemoval } from '../../recipes/removal.ts';
import { shouldFormCluster } from '../../recipes/by-hand.ts';
import { findMainLine } from './guide.ts';

/**
 * Plans the removal of a node from a lab of a recipe folder: the guard, the recipe's `leave` steps (by which the node
 * leaves the cluster), the removal of the container, and the recipe's `forget` steps (by which the other nodes drop
 * it).
 * @throws LabError 'input/invalid' if the cluster could not continue without the node
 */
export function planFolderRemoveMember(file: RecipeFile, lab: MemberRemoval): readonly Step[] {
  const { node, request, resources } = lab;
  if (resources.nodes.every((one) => one.node === node))
    throw new LabError('input/invalid', `${node} is the only node.`, {
      field: 'node',
      fix: `Destroy ${request.name} instead.`,
    });
  if (hasNeverJoined(lab, node)) return [removeContainerStep(node)];
  refuseUnsafeRemoval(file, lab);
  const planner = new LeavePlanner(file, lab, [node]);
  // A marker in each node says that it is a full member. Remove it first, so that `quorate finish` replaces the node if
  // its removal is interrupted.
  const unmarkStep = commandsStep(`unmark:${node}`, `Mark ${node} as leaving`, [[unmarkMemberCommand(node)]], {
    undo: [markMemberCommand(node)],
    undoesWithoutAsking: true,
  });
  const hasMemberMarker =
    shouldFormCluster(request) && requireView(lab).nodes.some(({ name, unfinished }) => name === node && !unfinished);
  return [
    // Only databases without elections are guarded here. The code that plans a member's removal for any recipe adds the
    // guard for the others (`recipes/guard/foreign-voter.ts`).
    ...buildRemovalGuard(
      file,
      lab,
      requireView(lab).databases.filter((one) => !hasElections(one)),
    ),
    ...(hasMemberMarker && !planner.skipsStepsOn(node) ? [unmarkStep] : []),
    ...planner.planBeforeRemoval(),
    removeContainerStep(node),
    ...planner.planAfterRemoval(),
  ];
}

/**
 * Plans taking half-joined nodes out of the cluster, as part of a deploy. Returns the steps to run before and after
 * their containers are replaced. This is not a member's removal, to which another guard would be added, so it guards
 * all databases itself.
 * @throws LabError 'input/invalid' if the cluster could not continue without one of the nodes
 */
export function planDiscardPartialMembers(
  file: RecipeFile,
  lab: LabContext,
  nodes: readonly string[],
): Readonly<Record<'before' | 'after', readonly Step[]>> {
  if (nodes.length === 0) return { before: [], after: [] };
  const removals = nodes.map((node) => ({ ...lab, node, force: false }));
  for (const removal of removals) refuseUnsafeRemoval(file, removal);
  const guards = removals.flatMap((removal) => buildRemovalGuard(file, removal, requireView(lab).databases));
  const planner = new LeavePlanner(file, { ...lab, force: false }, nodes);
  return { before: [...guards, ...planner.planBeforeRemoval()], after: planner.planAfterRemoval() };
}

/** Plans only the recipe's `leave` steps for a node, without removing its container. */
export const planRecipeLeaveSteps = (file: RecipeFile, lab: MemberRemoval): readonly Step[] =>
  new LeavePlanner(file, lab, [lab.node]).planLeave(lab.node);

/** Returns the variable `$force` for the `leave` steps, unless the recipe has a setting of that name. */
export const getLeaveSettings = ({ settings }: RecipeFile, force: boolean): { readonly force?: boolean } =>
  settings.some(({ key }) => key === 'force') ? {} : { force };

/** Whether a node can simply be deleted, because it was never started or no cluster was formed at all. */
function hasNeverJoined({ resources, view }: LabContext, node: string): boolean {
  if (resources.nodes.some((one) => one.node === node && one.state === 'created')) return true;
  const allReplicas = view?.databases.flatMap(({ replicas }) => replicas) ?? [];
  return allReplicas.length > 0 && allReplicas.every(({ kind }) => kind === 'none');
}

const removeContainerStep = (node: string): Step => ({
  kind: 'remove-nodes',
  id: `remove:${node}`,
  title: `Remove ${node}`,
  timeout: 60_000,
  nodes: [node],
});

const waitStep = (id: string, title: string, unmet: StepOf<'wait'>['unmet']): StepOf<'wait'> => ({
  kind: 'wait',
  id,
  title,
  timeout: clusterFormTimeoutMs,
  unmet,
  exportedCommands: [],
});

/**
 * Builds the steps by which nodes leave the cluster. Before their containers are removed, the recipe's `leave` steps
 * run, and a primary among the nodes switches over. Afterwards, the recipe's `forget` steps run on the remaining nodes,
 * and the plan waits until the cluster works again.
 */
class LeavePlanner {
  readonly #stepPlanner: FileStepPlanner;
  readonly #view: LabView;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: Omit<MemberRemoval, 'node'>,
    private readonly nodes: readonly string[],
  ) {
    this.#stepPlanner = new FileStepPlanner(file, lab);
    this.#view = requireView(lab);
  }

  /** Returns the steps that run while the nodes' containers still exist. */
  planBeforeRemoval(): readonly Step[] {
    return this.nodes.flatMap((node) => [...this.planLeave(node), ...this.#waitForSwitchover(node)]);
  }

  /** Returns the steps that run once the nodes' containers are gone. */
  planAfterRemoval(): readonly Step[] {
    const { nodes } = this;
    return [
      ...this.#planForget(),
      waitStep('left', `Wait until the others work without ${formatList(nodes)}`, (view) => this.#describeUnmet(view)),
    ];
  }

  /**
   * Whether to omit the steps that would run on this node. They are omitted in two cases:
   * - The node is down or disconnected.
   * - The node is removed by force, and has no role of primary to hand over first.
   */
  skipsStepsOn(node: string): boolean {
    const nodeView = this.#view.nodes.find(({ name }) => name === node);
    if (nodeView?.state !== 'running' || nodeView.cut) return true;
    // `cutFrom` lists the replicas to which the node's link is cut. A primary with such a link cannot switch over.
    const canSwitchOver = (one: DatabaseView) =>
      isOnlyPrimary(one, node) && findReplica(one, node)?.cutFrom === undefined;
    return needsForcedRemoval({ ...this.lab, node }) && !this.#view.databases.some(canSwitchOver);
  }

  planLeave(node: string): readonly Step[] {
    const members = withMember(getStepMembers(this.file, this.#view), node);
    return this.#stepPlanner.plan({
      idPrefix: `leave:${node}`,
      steps: this.file.leave,
      nodes: [node],
      members,
      titleSuffix: node,
      settings: getLeaveSettings(this.file, this.lab.force),
      isNodeDown: this.skipsStepsOn(node),
      // A cancellation waits for a switchover to finish, since its steps may have stopped writes.
      isSwitchover: this.#view.databases.some((database) => isOnlyPrimary(database, node)),
    });
  }

  /**
   * For each database whose only primary is this node, waits until another node has become the primary. This keeps the
   * container until then, even if the `leave` steps have already finished.
   */
  #waitForSwitchover(node: string): readonly Step[] {
    return this.#view.databases
      .filter((database) => isOnlyPrimary(database, node))
      .map(({ id, short, traits: { words } }) =>
        waitStep(`successor:${id}`, `Wait until another node is the ${words.leader} of ${short}`, ({ databases }) => {
          const leaders = databases.flatMap((one) => (one.id === id ? getTally(one).leaders : []));
          if (leaders.some((one) => one !== node)) return null;
          return leaders.length === 0 ? `${short} has no ${words.leader}` : `${node} has not switched over`;
        }),
      );
  }

  /**
   * Plans the recipe's `forget` steps. If they need a leader and none of the remaining nodes leads now, they first wait
   * for a new leader.
   */
  #planForget(): readonly Step[] {
    const { file, nodes, lab } = this;
    const members = nodes.reduce(withoutMember, getStepMembers(file, this.#view));
    const needsLeader = file.forget.some(
      ({ on, run }) => on === 'leader' || mentionsVariable(run, 'leader') || mentionsVariable(run, 'leaderAddress'),
    );
    const waitsForNewLeader = needsLeader && members.leader === null;
    // The new leader is only known at run time. This wait captures its name and address for the `forget` steps.
    const waitForLeader: Step = {
      ...waitStep('new-leader', 'Wait for a leader', (view) =>
        findMainLeader(file, view) === null ? 'there is none' : null,
      ),
      captureValues: (view) => {
        const leader = findMainLeader(file, view) ?? '';
        return {
          [leaderCaptureNames.leader]: leader,
          [leaderCaptureNames.leaderAddress]: getFolderNodeAddress(leader, lab.subnets),
        };
      },
    };

    return [
      ...(waitsForNewLeader ? [waitForLeader] : []),
      ...nodes.flatMap((node) =>
        this.#stepPlanner.plan({
          steps: file.forget,
          members,
          isLeaderCapturedAtRunTime: waitsForNewLeader,
          idPrefix: `forget:${node}`,
          nodes: [node],
          titleSuffix: node,
          // The node's container is gone by now, so steps that would run on it are omitted.
          isNodeDown: true,
        }),
      ),
    ];
  }

  /**
   * Describes what does not work yet without the removed nodes, or returns null. A database that did not work before is
   * not waited for.
   */
  #describeUnmet({ databases }: LabView): string | null {
    const previouslyWorkingDatabases = this.#view.databases.filter((one) => getTally(one).state === 'quorum');
    for (const { id } of previouslyWorkingDatabases) {
      const currentDatabase = databases.find((one) => one.id === id);
      if (currentDatabase === undefined) return 'no response yet';
      const remainingMembers = listAwaitedMembers(this.#view, id).filter((node) => !this.nodes.includes(node));
      const unmet = describeUnformedDatabase(currentDatabase, remainingMembers, this.nodes);
      if (unmet !== null) return unmet;
    }
    return null;
  }
}

/** Returns the steps of `leave` that a peer runs for an address, as commands for an address that no node has. */
export function planFolderEntryRemoval(file: RecipeFile, lab: LabContext, host: string): readonly NodeCommand[] {
  const members = getStepMembers(file, lab.view);
  const { leader } = members;
  if (leader === null) return [];
  const steps = file.leave.filter(({ on, run }) => on === 'peer' && mentionsVariable(run, 'address'));
  return new FileStepPlanner(file, lab)
    .plan({ idPrefix: 'leave', steps, nodes: [leader], members: { ...members, usableNodes: [leader] } })
    .flatMap(({ chains }) => chains.flat())
    .map((command, index) => ({
      ...command,
      environment: { ...command.environment, node: host, address: host },
      formatMainLine: () => findMainLine(steps[index]?.run ?? '', file.programs),
    }));
}
