import type { DatabaseView, ReplicaKind } from '../../shared/model/database.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Millis } from '../../shared/model/observed.ts';
import { quorumOf } from '../../shared/verdict/quorum.ts';
import type { RunView, StepView } from '../../shared/model/run.ts';
import { isOnline } from '../lib/members.ts';
import { words } from '../lib/words.ts';
import { noRole } from '../../shared/model/members.ts';

/**
 * One stage of a join. `done`: it was observed. `now`: the first stage that was not, while the step is running. `none`:
 * the node joined, but has no copy of this database.
 */
export interface JoinStage {
  readonly id: string;
  readonly title: string;
  readonly state: 'done' | 'now' | 'todo' | 'none';
  /** When it was observed, by the clock of the backend. Null if it is already true when the page starts to look. */
  readonly at: Millis | null;
  /** What has to be observed for it, as a sentence. */
  readonly when: string;
}

interface Stage {
  readonly id: string;
  readonly title: string;
  readonly when: string;
  /** Finds the event that reports it, among those since the join began. */
  readonly event?: (event: LabEvent) => boolean;
  /** Whether the current view shows it, in case there is no event because nobody observed the lab at that time. */
  readonly isSo: boolean;
  readonly at?: Millis | null;
  readonly none?: boolean;
}

/** The node that joins in this step. Null for all other steps. */
export function joiningNode(step: StepView): string | null {
  return /^join:(.+)$/.exec(step.id)?.[1] ?? null;
}

/**
 * The stages of a join: token, trust, member, one for each further database, role. The token is done when its command
 * has ended. All other stages are done when an event or the current view of the lab shows it. Empty if no node joins in
 * this step, or the step has not begun.
 */
export function joinStages(
  run: RunView,
  step: StepView,
  view: LabView | null,
  events: readonly LabEvent[],
): readonly JoinStage[] {
  const node = joiningNode(step);
  if (node === null || view === null || step.startedAt === null) return [];
  const tokenStep = run.steps.find(({ id }) => id === `add:${node}`);
  // A product with members stores them in its first database. Other products only have databases to join.
  const own = tokenStep !== undefined || view.members.length > 0 ? view.databases[0] : undefined;
  const stages = [
    ...(tokenStep === undefined ? [] : [tokenStage(tokenStep, node)]),
    ...(own === undefined ? [] : admission(node, view)),
    ...copies(step, node, view, own),
    ...(own === undefined ? [] : [finalRole(node, view, own)]),
  ];
  const { startedAt } = step;
  const newEvents = events.filter(({ timestamp }) => Date.parse(timestamp) >= startedAt);
  const read = stages.map((stage) => {
    const event = stage.event === undefined ? undefined : newEvents.find(stage.event);
    const at = event === undefined ? (stage.at ?? null) : Date.parse(event.timestamp);
    return { stage, at, done: event !== undefined || stage.isSo };
  });
  const next = step.state === 'running' ? read.find(({ done }) => !done) : undefined;
  return read.map((one): JoinStage => {
    const { id, title, when, none } = one.stage;
    const state = one.done ? 'done' : none === true ? 'none' : one === next ? 'now' : 'todo';
    return { id, title, when, state, at: one.done ? one.at : null };
  });
}

function tokenStage(step: StepView, node: string): Stage {
  return { id: 'token', ...words.run.join.token(node), isSo: step.state === 'done', at: step.endedAt };
}

/** What the product reports when it has accepted a node. */
function admission(node: string, view: LabView): readonly Stage[] {
  const member = view.members.find(({ name }) => name === node);
  const own = ({ type, actor_id: name }: LabEvent) => type === 'member' && name === node;
  const { trust, member: listed } = words.run.join;
  return [
    {
      id: 'trust',
      ...trust(node),
      event: (event) => own(event) && event.action === 'added',
      isSo: member !== undefined,
    },
    {
      id: 'member',
      ...listed(node),
      event: (event) => own(event) && event.action === 'status' && isOnline(event.attributes['is']),
      isSo: isOnline(member?.status),
    },
  ];
}

/** The node's copies of all databases except the product's own, which the role is about. */
function copies(step: StepView, node: string, view: LabView, own: DatabaseView | undefined): readonly Stage[] {
  return view.databases
    .filter(({ id }) => id !== own?.id)
    .map((database) => ({
      id: database.id,
      title: database.short,
      when: words.run.join.copy(database.title, node),
      event: ({ action, attributes }: LabEvent) =>
        action === 'replica-added' && attributes['database'] === database.id && attributes['node'] === node,
      isSo: quorumOf(database).members.includes(node),
      none: step.state === 'done' && database.replicas.some((one) => one.node === node && one.kind === 'none'),
    }));
}

/**
 * The role of a member by its copy of the product's own database, for products that print other words in their list of
 * members.
 */
const roles: Partial<Record<ReplicaKind, string>> = {
  leader: 'voter',
  voter: 'voter',
  standby: 'stand-by',
  spare: 'spare',
};

function roleOn(node: string, view: LabView, own: DatabaseView): string {
  const listed = view.members.find(({ name }) => name === node)?.role ?? noRole;
  if ([noRole, ...Object.values(roles)].includes(listed)) return listed;
  const replica = own.replicas.find((one) => one.node === node);
  return roles[replica?.kind ?? 'none'] ?? noRole;
}

/** The first three members get a vote. For all others, the role is only known once the product reports it. */
function finalRole(node: string, view: LabView, own: DatabaseView): Stage {
  const role = roleOn(node, view, own);
  const others = view.members.filter(({ name }) => name !== node && roleOn(name, view, own) === 'voter').length;
  const votes = view.nodes.length >= 3 && others < 3;
  const wanted = votes ? 'voter' : role;
  return {
    id: 'role',
    title: wanted === noRole ? words.run.join.role : wanted,
    when: words.run.join.roleWhen(node, wanted),
    event: ({ type, action, actor_id: name, attributes }) =>
      type === 'member' && action === 'role' && name === node && wanted !== noRole && attributes['is'] === wanted,
    isSo: role !== noRole && role === wanted,
  };
}
