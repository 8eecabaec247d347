import { listLabLinks } from '../../../../shared/links/reach.ts';
import { describeLinkInput } from '../../../../shared/text/link-text.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { isUnobserved } from '../../../../shared/model/observed.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { findDatabaseLeader } from '../checks/stable.ts';
import { describeUnsettledState, captureSettledState } from '../../../core/runs/snapshots/settled.ts';
import { describeHeldDaemon, type HeldDaemon } from './held-daemons.ts';
import { getIdleHeadline, predictWrites } from '../checks/prediction.ts';

/** The state of a lab, which a proof compares before and after its kills. */
export interface ObservedLabState {
  readonly view: LabView;
  /** The daemons that somebody has stopped or paused by hand. */
  readonly heldDaemons: readonly HeldDaemon[];
}

/** Pairs each database in the earlier view with the same one in the later view. */
const pairDatabases = (before: LabView, after: LabView): readonly (readonly [DatabaseView, DatabaseView])[] =>
  before.databases.flatMap((oldDatabase) =>
    after.databases.filter(({ id }) => id === oldDatabase.id).map((newDatabase) => [oldDatabase, newDatabase] as const),
  );

/**
 * Describes something that worked before the kill and does not work yet, or returns null. It checks that the lab has
 * settled, that as many replicas are ready for a failover as before, and that the headline is no worse. The proof is
 * itself a run, so this file uses the idle headline: the one that users would see with no run in progress.
 */
export function describeRemainingOutage(before: LabView, after: LabView): string | null {
  const unsettled = describeUnsettledState(captureSettledState(before), after);
  if (unsettled !== null) return unsettled;
  for (const [oldDatabase, newDatabase] of pairDatabases(before, after))
    if (listFailoverReadyNodes(newDatabase).length < listFailoverReadyNodes(oldDatabase).length)
      return `not all copies of ${newDatabase.title} are in sync`;
  const [oldHeadline, newHeadline] = [getIdleHeadline(before), getIdleHeadline(after)];
  // A node is expendable if writes would survive its loss.
  const canLoseFewerNodes = newHeadline.expendable.length < oldHeadline.expendable.length;
  const promisesWrites = (view: LabView) => predictWrites(view, /* killed node */ null).predicted;
  const isWorse = canLoseFewerNodes || (promisesWrites(before) && !promisesWrites(after));
  return isWorse ? `the headline is "${newHeadline.text}"` : null;
}

/**
 * Like {@link describeRemainingOutage}, but also reports a new warning or a missing entity. An entity is an object that
 * the product manages, such as a virtual address.
 */
export function describeIncompleteRecovery(before: LabView, after: LabView): string | null {
  const [newWarning] = subtractWarnings(after.warnings, before.warnings);
  const missingEntity = listEntities(before).find(
    (oldEntity) => !listEntities(after).some((candidate) => isSameEntity(oldEntity, candidate)),
  );
  return (
    describeRemainingOutage(before, after) ??
    newWarning?.message.replace(/\.$/, '') ??
    (missingEntity === undefined ? null : `the ${missingEntity.kind} ${missingEntity.name} is missing`)
  );
}

/** Lists what differs in the lab between two moments, one sentence each, for the end of a proof. */
export function listLabDifferences(before: ObservedLabState, after: ObservedLabState): readonly string[] {
  const [oldHeadline, newHeadline] = [getIdleHeadline(before.view).text, getIdleHeadline(after.view).text];
  const stillHeldDescriptions = after.heldDaemons.map(describeHeldDaemon);
  return [
    ...(oldHeadline === newHeadline ? [] : [`The headline is "${newHeadline}". It was "${oldHeadline}".`]),
    ...listLinkChanges(before.view, after.view),
    ...before.heldDaemons
      .filter((daemon) => !stillHeldDescriptions.includes(describeHeldDaemon(daemon)))
      .map(({ node, name, state }) => `${name} on ${node} is no longer ${state}.`),
    ...pairDatabases(before.view, after.view).flatMap(([oldDatabase, newDatabase]) =>
      listDatabaseChanges(oldDatabase, newDatabase),
    ),
    ...listEntities(before.view).flatMap((oldEntity) => listEntityChanges(oldEntity, after.view)),
    ...listConfigChanges(before.view, after.view),
    ...subtractWarnings(before.view.warnings, after.view.warnings).map(
      ({ message }) => `This warning is gone: ${message}`,
    ),
    ...subtractWarnings(after.view.warnings, before.view.warnings).map(
      ({ message }) => `This warning is new: ${message}`,
    ),
  ];
}

/** Lists the link faults that have ended. A fault with a time limit may expire during the proof. */
function listLinkChanges(before: LabView, after: LabView): readonly string[] {
  const remainingFaults = new Set(listLabLinks(after).map(describeLinkInput));
  const endedFaults = [...new Set(listLabLinks(before).map(describeLinkInput))].filter(
    (description) => !remainingFaults.has(description),
  );
  return endedFaults.map((description) => `This fault of a link has ended: ${description}.`);
}

/** Lists the cluster's settings that have another value. One that the later view lacks counts as unchanged. */
function listConfigChanges(before: LabView, after: LabView): readonly string[] {
  return Object.entries(before.config ?? {}).flatMap(([key, oldValue]) => {
    const newValue = after.config?.[key];
    return newValue === undefined || newValue === oldValue ? [] : [`${key} is ${newValue}. It was ${oldValue}.`];
  });
}

/** Lists a change of the leader, and each server that has started or stopped responding. */
function listDatabaseChanges(oldDatabase: DatabaseView, newDatabase: DatabaseView): readonly string[] {
  const [oldLeader, newLeader] = [findDatabaseLeader(oldDatabase), findDatabaseLeader(newDatabase)];
  const { title, replicas } = newDatabase;
  const unobserved = [...oldDatabase.replicas, ...replicas].filter(isUnobserved).map(({ node }) => node);
  const serverChanges = replicas.flatMap(({ node, answers, kind }) => {
    const oldReplica = oldDatabase.replicas.find((replica) => replica.node === node);
    const hasNoReplica = kind === 'none';
    if (oldReplica === undefined || oldReplica.answers === answers || hasNoReplica || unobserved.includes(node))
      return [];
    return [`${title} on ${node} ${answers ? 'responds again' : 'does not respond any more'}.`];
  });
  return [
    ...(oldLeader === newLeader || (unobserved.length > 0 && (oldLeader === null || newLeader === null))
      ? []
      : [`${title} is led by ${newLeader ?? 'no node'}. It was led by ${oldLeader ?? 'none'}.`]),
    ...serverChanges,
  ];
}

/** Reports an entity that is gone, or whose state or nodes have changed. */
function listEntityChanges(oldEntity: EntityView, view: LabView): readonly string[] {
  // If the entities could not be listed, nothing is known about this one.
  if (view.entities?.answers !== true) return [];
  const newEntity = listEntities(view).find((candidate) => isSameEntity(oldEntity, candidate));
  const name = `The ${oldEntity.kind} ${oldEntity.name}`;
  if (newEntity === undefined) return [`${name} is gone.`];
  // For example `running on node-1`.
  const describeState = ({ state, on: placements }: EntityView) => {
    const location = placements.length === 0 ? '' : `on ${formatList(placements.map(({ node }) => node).toSorted())}`;
    return [state ?? '', location].join(' ').trim() || 'on no node';
  };
  return describeState(oldEntity) === describeState(newEntity)
    ? []
    : [`${name} is ${describeState(newEntity)}. It was ${describeState(oldEntity)}.`];
}

const listEntities = ({ entities }: LabView) => entities?.entities ?? [];
const isSameEntity = (a: EntityView, b: EntityView) => a.kind === b.kind && a.name === b.name;

/**
 * Returns the `warnings` that are not in `excluded`. Messages are not compared, because they contain numbers that
 * change.
 */
const subtractWarnings = (warnings: readonly Warning[], excluded: readonly Warning[]) =>
  warnings.filter((a) => !excluded.some((b) => a.code === b.code && a.node === b.node && a.database === b.database));
