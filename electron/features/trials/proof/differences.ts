import { listLabLinks } from '../../../../shared/links/reach.ts';
import { describeLinkInput } from '../../../../shared/text/link-text.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { findDatabaseLeader } from '../checks/stable.ts';
import { describeUnsettledState, captureSettledState } from '../../../core/runs/snapshots/settled.ts';
import { describeHeldDaemon, type HeldDaemon } from './held-daemons.ts';
import { getIdleHeadline, predictWrites } from '../checks/prediction.ts';

/**
 * A lab at one moment, as a proof compares it before and after its kills: the view, and the daemons that are stopped or
 * paused.
 */
export interface ObservedLabState {
  readonly view: LabView;
  readonly heldDaemons: readonly HeldDaemon[];
}

/** Pairs each database in the earlier view with the same one in the later view. */
const pairDatabases = (before: LabView, after: LabView): readonly (readonly [DatabaseView, DatabaseView])[] =>
  before.databases.flatMap((old) =>
    after.databases.filter(({ id }) => id === old.id).map((one) => [old, one] as const),
  );

/**
 * Describes a change that restarting the killed node will not undo, so that the proof has to restore its snapshot. Null
 * if there is none.
 * - A promotion counts, because the promoted replica can be missing rows of the user.
 * - A vote that moved to another node counts.
 * - An election does not count: the new leader has all rows, and a restore would not bring the old leader back.
 */
export function describePersistentChange(before: LabView, after: LabView): string | null {
  for (const [old, database] of pairDatabases(before, after)) {
    const roleFlag = hasVotes(database) ? 'votes' : 'leads';
    const lackedRoleBefore = (node: string) =>
      old.replicas.some((replica) => replica.node === node && replica[roleFlag] === false);
    const replicaWithNewRole = database.replicas.find(
      (replica) => replica.answers && replica[roleFlag] === true && lackedRoleBefore(replica.node),
    );
    if (replicaWithNewRole !== undefined)
      return `${replicaWithNewRole.node} ${roleFlag === 'votes' ? 'got a vote in' : 'took over'} ${database.title}`;
  }
  return null;
}

/**
 * Describes something that worked before the kill and does not work yet, or returns null. It checks that the lab has
 * settled, that as many replicas are ready for a failover as before, and that the headline is no worse.
 */
export function describeRemainingOutage(before: LabView, after: LabView): string | null {
  const unsettled = describeUnsettledState(captureSettledState(before), after);
  if (unsettled !== null) return unsettled;
  for (const [old, database] of pairDatabases(before, after))
    if (listFailoverReadyNodes(database).length < listFailoverReadyNodes(old).length)
      return `not all copies of ${database.title} are in sync`;
  const [oldHeadline, newHeadline] = [getIdleHeadline(before), getIdleHeadline(after)];
  const canLoseFewerNodes = newHeadline.expendable.length < oldHeadline.expendable.length;
  const promisesWrites = (view: LabView) => predictWrites(view, /* killed node */ null).predicted;
  const isWorse = canLoseFewerNodes || (promisesWrites(before) && !promisesWrites(after));
  return isWorse ? `the headline is "${newHeadline.text}"` : null;
}

/**
 * Like {@link describeRemainingOutage}, but a new warning counts too, and so does a missing entity (an object that the
 * product manages, such as a virtual address). A restore could repair either.
 */
export function describeIncompleteRecovery(before: LabView, after: LabView): string | null {
  const [warning] = subtractWarnings(after.warnings, before.warnings);
  const missing = listEntities(before).find((old) => !listEntities(after).some((one) => isSameEntity(old, one)));
  return (
    describeRemainingOutage(before, after) ??
    warning?.message.replace(/\.$/, '') ??
    (missing === undefined ? null : `the ${missing.kind} ${missing.name} is missing`)
  );
}

/** Lists what differs in the lab between two moments, one sentence each, for the end of a proof. */
export function listLabDifferences(before: ObservedLabState, after: ObservedLabState): readonly string[] {
  const [oldHeadline, newHeadline] = [getIdleHeadline(before.view).text, getIdleHeadline(after.view).text];
  const stillHeld = after.heldDaemons.map(describeHeldDaemon);
  return [
    ...(oldHeadline === newHeadline ? [] : [`The headline is "${newHeadline}". It was "${oldHeadline}".`]),
    ...listLinkChanges(before.view, after.view),
    ...before.heldDaemons
      .filter((daemon) => !stillHeld.includes(describeHeldDaemon(daemon)))
      .map(({ node, name, state }) => `${name} on ${node} is no longer ${state}.`),
    ...pairDatabases(before.view, after.view).flatMap(([old, database]) => listDatabaseChanges(old, database)),
    ...listEntities(before.view).flatMap((old) => listEntityChanges(old, after.view)),
    ...Object.entries(before.view.config ?? {}).flatMap(([key, value]) => {
      // A key that the later view lacks counts as unchanged.
      const { [key]: newValue = value } = after.view.config ?? {};
      return newValue === value ? [] : [`${key} is ${newValue}. It was ${value}.`];
    }),
    ...subtractWarnings(before.view.warnings, after.view.warnings).map(
      ({ message }) => `This warning is gone: ${message}`,
    ),
    ...subtractWarnings(after.view.warnings, before.view.warnings).map(
      ({ message }) => `This warning is new: ${message}`,
    ),
  ];
}

/**
 * Lists the link faults that have ended. A fault with a time limit ends during a proof, at the latest with a restore.
 */
function listLinkChanges(before: LabView, after: LabView): readonly string[] {
  const remainingFaults = new Set(listLabLinks(after).map(describeLinkInput));
  const gone = [...new Set(listLabLinks(before).map(describeLinkInput))].filter(
    (description) => !remainingFaults.has(description),
  );
  return gone.map((description) => `This fault of a link has ended: ${description}.`);
}

/** Lists a change of the leader, and each server that has started or stopped responding. */
function listDatabaseChanges(old: DatabaseView, database: DatabaseView): readonly string[] {
  const [oldLeader, newLeader] = [findDatabaseLeader(old), findDatabaseLeader(database)];
  const { title, replicas } = database;
  const serverChanges = replicas.flatMap(({ node, answers, kind }) => {
    const earlier = old.replicas.find((replica) => replica.node === node);
    if (earlier === undefined || earlier.answers === answers || kind === 'none') return [];
    return [`${title} on ${node} ${answers ? 'responds again' : 'does not respond any more'}.`];
  });
  return [
    ...(oldLeader === newLeader
      ? []
      : [`${title} is led by ${newLeader ?? 'no node'}. It was led by ${oldLeader ?? 'none'}.`]),
    ...serverChanges,
  ];
}

/** Reports an entity that is gone, or whose state or nodes have changed. */
function listEntityChanges(old: EntityView, view: LabView): readonly string[] {
  // If the entities could not be listed, nothing is known about this one.
  if (view.entities?.answers !== true) return [];
  const entity = listEntities(view).find((one) => isSameEntity(old, one));
  const name = `The ${old.kind} ${old.name}`;
  if (entity === undefined) return [`${name} is gone.`];
  // For example `running on node-1`.
  const describeState = ({ state, on }: EntityView) => {
    const location = on.length === 0 ? '' : `on ${formatList(on.map(({ node }) => node).toSorted())}`;
    return [state ?? '', location].join(' ').trim() || 'on no node';
  };
  return describeState(old) === describeState(entity)
    ? []
    : [`${name} is ${describeState(entity)}. It was ${describeState(old)}.`];
}

const listEntities = ({ entities }: LabView) => entities?.entities ?? [];
const isSameEntity = (a: EntityView, b: EntityView) => a.kind === b.kind && a.name === b.name;

/**
 * Returns the warnings in `these` that are not in `others`. Messages are not compared, because they contain numbers
 * that change.
 */
const subtractWarnings = (these: readonly Warning[], others: readonly Warning[]) =>
  these.filter((a) => !others.some((b) => a.code === b.code && a.node === b.node && a.database === b.database));
