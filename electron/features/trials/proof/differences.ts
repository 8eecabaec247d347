import { labLinks } from '../../../../shared/links/reach.ts';
import { linkWords } from '../../../../shared/text/link-words.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { leaderOf } from '../checks/stable.ts';
import { missingAfterSnapshotRestore, settledIn } from '../../../core/runs/snapshots/settled.ts';
import { heldWords, type HeldDaemon } from './held-daemons.ts';
import { headlineOf, predict } from '../checks/prediction.ts';

/** A lab at one moment. */
export interface Seen {
  readonly view: LabView;
  readonly held: readonly HeldDaemon[];
}

/** Each database in both views. */
const pairs = (before: LabView, now: LabView): readonly (readonly [DatabaseView, DatabaseView])[] =>
  before.databases.flatMap((old) => now.databases.filter(({ id }) => id === old.id).map((one) => [old, one] as const));

/**
 * A change that stays when the killed node is started again, in words. Null if there is none. A promoted copy can lack
 * rows of the user, and a vote stays where it went. A newly elected leader has all rows, and a restore would not bring
 * the old one back.
 */
export function lastingChange(before: LabView, now: LabView): string | null {
  for (const [old, database] of pairs(before, now)) {
    const has = hasVotes(database) ? 'votes' : 'leads';
    const isNew = (node: string) => old.replicas.some((replica) => replica.node === node && replica[has] === false);
    const moved = database.replicas.find((replica) => replica.answers && replica[has] === true && isNew(replica.node));
    if (moved !== undefined)
      return `${moved.node} ${has === 'votes' ? 'got a vote in' : 'took over'} ${database.title}`;
  }
  return null;
}

/** What worked before and does not work yet, in words. Null if there is nothing. */
export function notWorkingYet(before: LabView, now: LabView): string | null {
  const unsettled = missingAfterSnapshotRestore(settledIn(before), now);
  if (unsettled !== null) return unsettled;
  for (const [old, database] of pairs(before, now))
    if (followers(database).length < followers(old).length) return `not all copies of ${database.title} are in sync`;
  const [was, is] = [headlineOf(before), headlineOf(now)];
  const isWorse =
    is.expendable.length < was.expendable.length || (predict(before, null).predicted && !predict(now, null).predicted);
  return isWorse ? `the headline is "${is.text}"` : null;
}

/** Like {@link notWorkingYet}, but a new warning or a missing object counts, too, since a restore could mend it. */
export function notBackYet(before: LabView, now: LabView): string | null {
  const [warning] = onlyIn(now.warnings, before.warnings);
  const missing = entitiesOf(before).find((old) => !entitiesOf(now).some((one) => isSame(old, one)));
  return (
    notWorkingYet(before, now) ??
    warning?.message.replace(/\.$/, '') ??
    (missing === undefined ? null : `the ${missing.kind} ${missing.name} is missing`)
  );
}

/** What differs between two moments, a sentence each. */
export function differences(before: Seen, now: Seen): readonly string[] {
  const [was, is] = [headlineOf(before.view).text, headlineOf(now.view).text];
  const stillHeld = now.held.map(heldWords);
  return [
    ...(was === is ? [] : [`The headline is "${is}". It was "${was}".`]),
    ...linkChanges(before.view, now.view),
    ...before.held
      .filter((daemon) => !stillHeld.includes(heldWords(daemon)))
      .map(({ node, name, state }) => `${name} on ${node} is no longer ${state}.`),
    ...pairs(before.view, now.view).flatMap(([old, database]) => databaseChanges(old, database)),
    ...entitiesOf(before.view).flatMap((old) => entityChanges(old, now.view)),
    ...Object.entries(before.view.config ?? {}).flatMap(([key, value]) => {
      const { [key]: present = value } = now.view.config ?? {};
      return present === value ? [] : [`${key} is ${present}. It was ${value}.`];
    }),
    ...onlyIn(before.view.warnings, now.view.warnings).map(({ message }) => `This warning is gone: ${message}`),
    ...onlyIn(now.view.warnings, before.view.warnings).map(({ message }) => `This warning is new: ${message}`),
  ];
}

/** A fault that was set for some seconds ends during a proof, at the latest with a restore. */
function linkChanges(before: LabView, now: LabView): readonly string[] {
  const left = new Set(labLinks(now).map(linkWords));
  const gone = [...new Set(labLinks(before).map(linkWords))].filter((words) => !left.has(words));
  return gone.map((words) => `This fault of a link has ended: ${words}.`);
}

function databaseChanges(old: DatabaseView, database: DatabaseView): readonly string[] {
  const [led, leads] = [leaderOf(old), leaderOf(database)];
  const { title, replicas } = database;
  const servers = replicas.flatMap(({ node, answers, kind }) => {
    const earlier = old.replicas.find((replica) => replica.node === node);
    if (earlier === undefined || earlier.answers === answers || kind === 'none') return [];
    return [`${title} on ${node} ${answers ? 'responds again' : 'does not respond any more'}.`];
  });
  return [
    ...(led === leads ? [] : [`${title} is led by ${leads ?? 'no node'}. It was led by ${led ?? 'none'}.`]),
    ...servers,
  ];
}

function entityChanges(old: EntityView, view: LabView): readonly string[] {
  // Without a list, nothing is known.
  if (view.entities?.answers !== true) return [];
  const entity = entitiesOf(view).find((one) => isSame(old, one));
  const name = `The ${old.kind} ${old.name}`;
  if (entity === undefined) return [`${name} is gone.`];
  const stateOf = ({ state, on }: EntityView) =>
    [state ?? '', on.length === 0 ? '' : `on ${listed(on.map(({ node }) => node).toSorted())}`].join(' ').trim() ||
    'on no node';
  return stateOf(old) === stateOf(entity) ? [] : [`${name} is ${stateOf(entity)}. It was ${stateOf(old)}.`];
}

const entitiesOf = ({ entities }: LabView) => entities?.entities ?? [];
const isSame = (a: EntityView, b: EntityView) => a.kind === b.kind && a.name === b.name;

/** Messages contain numbers that change, so they are not compared. */
const onlyIn = (these: readonly Warning[], others: readonly Warning[]) =>
  these.filter((a) => !others.some((b) => a.code === b.code && a.node === b.node && a.database === b.database));
