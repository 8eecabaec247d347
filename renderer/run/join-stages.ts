import type { DatabaseView } from '../../shared/model/database.ts';
import type { ReplicaKind } from '../../shared/model/replica.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Millis } from '../../shared/model/observed.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import type { RunView, StepView } from '../../shared/model/run.ts';
import { isOnline } from '../lib/members.ts';
import { words } from '../lib/words.ts';
import { pendingMemberRole } from '../../shared/model/members.ts';

/**
 * One stage of a node's join, as shown under the run's step. Its state is one of these:
 * - `done`: the stage was observed.
 * - `now`: the first stage that is not yet observed, while the step is running.
 * - `todo`: any other stage that is not yet observed.
 * - `none`: the node joined, but has no replica of this stage's database.
 */
export interface JoinStage {
  readonly id: string;
  readonly title: string;
  readonly state: 'done' | 'now' | 'todo' | 'none';
  /**
   * By the backend's clock. Null if the stage is not done, or was already done when the page began to observe the lab.
   */
  readonly doneAt: Millis | null;
  /** A sentence that says what has to be observed for the stage to be done. */
  readonly doneWhen: string;
}

/** A stage before its state is known: its texts, as in {@link JoinStage}, and how to recognise that it is done. */
interface StageDefinition {
  readonly id: string;
  readonly title: string;
  readonly doneWhen: string;
  /** Whether an event reports that the stage is done. */
  readonly isDoneEvent?: (event: LabEvent) => boolean;
  /**
   * Whether the current view shows the stage as done. This is the fallback for an event that is missing because nobody
   * was observing the lab at the time.
   */
  readonly isDoneInView: boolean;
  /** Set for a stage that has no event. */
  readonly doneAt?: Millis | null;
  /** Whether the node has joined, but holds no replica of this stage's database. */
  readonly hasNoReplica?: boolean;
}

/**
 * Returns the node that joins in this step, whose id then has the form `join:node-2`. Returns null for any other step.
 */
export function findJoiningNode(step: StepView): string | null {
  return /^join:(.+)$/.exec(step.id)?.[1] ?? null;
}

/**
 * Lists the stages of a node's join with their state, so that the user can see how far the join has come. Empty if no
 * node joins in this step, or the step has not begun. The stages are, in order:
 * 1. Token: the command that creates the join token has finished.
 * 2. Trust: the node appears in the product's member list.
 * 3. Member: the member list shows the node as online.
 * 4. One stage for each database other than the one that stores the member list: the node has a replica of it.
 * 5. Role: the node has its final role, such as voter.
 *
 * All stages but the first are done when an event or the current view of the lab shows it.
 */
export function listJoinStages(
  run: RunView,
  step: StepView,
  view: LabView | null,
  events: readonly LabEvent[],
): readonly JoinStage[] {
  const node = findJoiningNode(step);
  if (node === null || view === null || step.startedAt === null) return [];
  // The step that creates the node's join token, for products that use one.
  const tokenStep = run.steps.find(({ id }) => id === `add:${node}`);
  // A product has a member list if it uses join tokens or already lists members. Its first database then stores that
  // list. Other products only get the replica stages.
  const hasMemberList = tokenStep !== undefined || view.members.length > 0;
  const membershipDatabase = hasMemberList ? view.databases[0] : undefined;
  const definitions = [
    ...(tokenStep === undefined ? [] : [tokenStage(tokenStep, node)]),
    ...(membershipDatabase === undefined ? [] : admissionStages(node, view)),
    ...replicaStages(step, node, view, membershipDatabase),
    ...(membershipDatabase === undefined ? [] : [finalRoleStage(node, view, membershipDatabase)]),
  ];
  const { startedAt } = step;
  const eventsSinceStart = events.filter(({ timestamp }) => Date.parse(timestamp) >= startedAt);
  const evaluations = definitions.map((definition) => {
    const event = definition.isDoneEvent === undefined ? undefined : eventsSinceStart.find(definition.isDoneEvent);
    const doneAt = event === undefined ? (definition.doneAt ?? null) : Date.parse(event.timestamp);
    return { definition, doneAt, isDone: event !== undefined || definition.isDoneInView };
  });
  const firstPending = step.state === 'running' ? evaluations.find(({ isDone }) => !isDone) : undefined;
  return evaluations.map((evaluation): JoinStage => {
    const { id, title, doneWhen, hasNoReplica } = evaluation.definition;
    if (evaluation.isDone) return { id, title, doneWhen, state: 'done', doneAt: evaluation.doneAt };
    if (hasNoReplica === true) return { id, title, doneWhen, state: 'none', doneAt: null };
    return { id, title, doneWhen, state: evaluation === firstPending ? 'now' : 'todo', doneAt: null };
  });
}

function tokenStage(step: StepView, node: string): StageDefinition {
  return { id: 'token', ...words.run.join.token(node), isDoneInView: step.state === 'done', doneAt: step.endedAt };
}

/** Builds the two stages in which the product accepts a node: it appears in the member list, and then it is online. */
function admissionStages(node: string, view: LabView): readonly StageDefinition[] {
  const member = view.members.find(({ name }) => name === node);
  // A member event names the member in `actor_id`. If it reports a change, `attributes.is` has the new value.
  const isMemberEvent = ({ type, actor_id: name }: LabEvent) => type === 'member' && name === node;
  const { trust: trustTexts, member: memberTexts } = words.run.join;
  return [
    {
      id: 'trust',
      ...trustTexts(node),
      isDoneEvent: (event) => isMemberEvent(event) && event.action === 'added',
      isDoneInView: member !== undefined,
    },
    {
      id: 'member',
      ...memberTexts(node),
      isDoneEvent: (event) => isMemberEvent(event) && event.action === 'status' && isOnline(event.attributes['is']),
      isDoneInView: isOnline(member?.status),
    },
  ];
}

/**
 * Builds a stage for the node's replica of each database, except the membership database, which the role stage covers.
 */
function replicaStages(
  step: StepView,
  node: string,
  view: LabView,
  membershipDatabase: DatabaseView | undefined,
): readonly StageDefinition[] {
  return view.databases
    .filter(({ id }) => id !== membershipDatabase?.id)
    .map((database) => ({
      id: database.id,
      title: database.short,
      doneWhen: words.run.join.replicaDoneWhen(database.title, node),
      isDoneEvent: ({ action, attributes }: LabEvent) =>
        action === 'replica-added' && attributes['database'] === database.id && attributes['node'] === node,
      isDoneInView: getQuorum(database).members.includes(node),
      hasNoReplica:
        step.state === 'done' && database.replicas.some((replica) => replica.node === node && replica.kind === 'none'),
    }));
}

/** The member role that each kind of replica of the membership database implies. */
const rolesByReplicaKind: Partial<Record<ReplicaKind, string>> = {
  leader: 'voter',
  voter: 'voter',
  standby: 'stand-by',
  spare: 'spare',
};

/**
 * Returns a node's role as `voter`, `stand-by`, `spare`, or `pendingMemberRole` if it is not known yet. If the member
 * list uses another term, the role follows from the node's replica.
 */
function getMemberRole(node: string, view: LabView, membershipDatabase: DatabaseView): string {
  const listedRole = view.members.find(({ name }) => name === node)?.role ?? pendingMemberRole;
  if ([pendingMemberRole, ...Object.values(rolesByReplicaKind)].includes(listedRole)) return listedRole;
  const replica = membershipDatabase.replicas.find((candidate) => candidate.node === node);
  return rolesByReplicaKind[replica?.kind ?? 'none'] ?? pendingMemberRole;
}

/**
 * Builds the last stage, in which the node has its final role. In a lab of at least three nodes, the first three
 * members become voters. For any other member, the first role that the product reports counts as final.
 */
function finalRoleStage(node: string, view: LabView, membershipDatabase: DatabaseView): StageDefinition {
  const role = getMemberRole(node, view, membershipDatabase);
  const otherVoterCount = view.members.filter(
    ({ name }) => name !== node && getMemberRole(name, view, membershipDatabase) === 'voter',
  ).length;
  const targetVoterCount = 3;
  const getsVote = view.nodes.length >= targetVoterCount && otherVoterCount < targetVoterCount;
  const expectedRole = getsVote ? 'voter' : role;
  return {
    id: 'role',
    title: expectedRole === pendingMemberRole ? words.run.join.role : expectedRole,
    doneWhen: words.run.join.roleDoneWhen(node, expectedRole),
    isDoneEvent: ({ type, action, actor_id: name, attributes }) =>
      type === 'member' &&
      action === 'role' &&
      name === node &&
      expectedRole !== pendingMemberRole &&
      attributes['is'] === expectedRole,
    isDoneInView: role !== pendingMemberRole && role === expectedRole,
  };
}
