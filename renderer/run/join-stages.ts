import type { DatabaseView, ReplicaKind } from '../../shared/model/database.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Millis } from '../../shared/model/observed.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import type { RunView, StepView } from '../../shared/model/run.ts';
import { isOnline } from '../lib/members.ts';
import { words } from '../lib/words.ts';
import { noRole } from '../../shared/model/members.ts';

/**
 * One stage of a node's join, as shown under the run's step. `done`: it was observed. `now`: the first stage not yet
 * observed, while the step is running. `none`: the node joined, but has no replica of this database.
 */
export interface JoinStage {
  readonly id: string;
  readonly title: string;
  readonly state: 'done' | 'now' | 'todo' | 'none';
  /**
   * When the stage was observed, by the backend's clock. Null if it is not done, or was already done when the page
   * began to observe the lab.
   */
  readonly at: Millis | null;
  /** A sentence that says what has to be observed for the stage to be done. */
  readonly when: string;
}

interface StageDefinition {
  readonly id: string;
  readonly title: string;
  readonly when: string;
  /** Recognises the event that reports the stage, among those since the join began. */
  readonly event?: (event: LabEvent) => boolean;
  /**
   * Whether the current view shows the stage as done. This covers a missing event, because nobody was observing the lab
   * at the time.
   */
  readonly isDoneInView: boolean;
  /** When the stage was reached, for a stage that has no event. */
  readonly at?: Millis | null;
  /** Whether the node has joined without a replica of this stage's database. */
  readonly none?: boolean;
}

/** Returns the node that joins in this step, or null for any other step. */
export function findJoiningNode(step: StepView): string | null {
  return /^join:(.+)$/.exec(step.id)?.[1] ?? null;
}

/**
 * Lists the stages of a join with their state: token, trust, member, one for each further database, and role. The token
 * stage is done when its command has finished. The others are done when an event or the current view of the lab shows
 * it. Empty if no node joins in this step, or the step has not begun.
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
  // The membership database is the one that stores the product's member list, and is its first database. A product
  // without a member list has none.
  const membershipDatabase = tokenStep !== undefined || view.members.length > 0 ? view.databases[0] : undefined;
  const stages = [
    ...(tokenStep === undefined ? [] : [tokenStage(tokenStep, node)]),
    ...(membershipDatabase === undefined ? [] : admissionStages(node, view)),
    ...replicaStages(step, node, view, membershipDatabase),
    ...(membershipDatabase === undefined ? [] : [finalRoleStage(node, view, membershipDatabase)]),
  ];
  const { startedAt } = step;
  const newEvents = events.filter(({ timestamp }) => Date.parse(timestamp) >= startedAt);
  const evaluated = stages.map((stage) => {
    const event = stage.event === undefined ? undefined : newEvents.find(stage.event);
    const at = event === undefined ? (stage.at ?? null) : Date.parse(event.timestamp);
    return { stage, at, done: event !== undefined || stage.isDoneInView };
  });
  const currentStage = step.state === 'running' ? evaluated.find(({ done }) => !done) : undefined;
  return evaluated.map((evaluation): JoinStage => {
    const { id, title, when, none } = evaluation.stage;
    if (evaluation.done) return { id, title, when, state: 'done', at: evaluation.at };
    if (none === true) return { id, title, when, state: 'none', at: null };
    return { id, title, when, state: evaluation === currentStage ? 'now' : 'todo', at: null };
  });
}

function tokenStage(step: StepView, node: string): StageDefinition {
  return { id: 'token', ...words.run.join.token(node), isDoneInView: step.state === 'done', at: step.endedAt };
}

/** Builds the two stages in which the product accepts a node: it appears in the member list, and then it is online. */
function admissionStages(node: string, view: LabView): readonly StageDefinition[] {
  const member = view.members.find(({ name }) => name === node);
  const isMemberEvent = ({ type, actor_id: name }: LabEvent) => type === 'member' && name === node;
  const { trust, member: memberTexts } = words.run.join;
  return [
    {
      id: 'trust',
      ...trust(node),
      event: (event) => isMemberEvent(event) && event.action === 'added',
      isDoneInView: member !== undefined,
    },
    {
      id: 'member',
      ...memberTexts(node),
      event: (event) => isMemberEvent(event) && event.action === 'status' && isOnline(event.attributes['is']),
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
      when: words.run.join.copy(database.title, node),
      event: ({ action, attributes }: LabEvent) =>
        action === 'replica-added' && attributes['database'] === database.id && attributes['node'] === node,
      isDoneInView: getQuorum(database).members.includes(node),
      none: step.state === 'done' && database.replicas.some((one) => one.node === node && one.kind === 'none'),
    }));
}

/**
 * A member's role by the kind of its replica of the membership database, for products whose member list uses other
 * terms.
 */
const rolesByReplicaKind: Partial<Record<ReplicaKind, string>> = {
  leader: 'voter',
  voter: 'voter',
  standby: 'stand-by',
  spare: 'spare',
};

function getMemberRole(node: string, view: LabView, membershipDatabase: DatabaseView): string {
  const listedRole = view.members.find(({ name }) => name === node)?.role ?? noRole;
  if ([noRole, ...Object.values(rolesByReplicaKind)].includes(listedRole)) return listedRole;
  const replica = membershipDatabase.replicas.find((one) => one.node === node);
  return rolesByReplicaKind[replica?.kind ?? 'none'] ?? noRole;
}

/**
 * Builds the last stage, in which the node has its final role. The first three members get a vote. For any other, the
 * role is only known once the product reports it.
 */
function finalRoleStage(node: string, view: LabView, membershipDatabase: DatabaseView): StageDefinition {
  const role = getMemberRole(node, view, membershipDatabase);
  const otherVoterCount = view.members.filter(
    ({ name }) => name !== node && getMemberRole(name, view, membershipDatabase) === 'voter',
  ).length;
  const voterCount = 3;
  const getsVote = view.nodes.length >= voterCount && otherVoterCount < voterCount;
  const expectedRole = getsVote ? 'voter' : role;
  return {
    id: 'role',
    title: expectedRole === noRole ? words.run.join.role : expectedRole,
    when: words.run.join.roleWhen(node, expectedRole),
    event: ({ type, action, actor_id: name, attributes }) =>
      type === 'member' &&
      action === 'role' &&
      name === node &&
      expectedRole !== noRole &&
      attributes['is'] === expectedRole,
    isDoneInView: role !== noRole && role === expectedRole,
  };
}
