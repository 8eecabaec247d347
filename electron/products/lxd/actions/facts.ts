import type { DatabaseView } from '../../../../shared/model/database.ts';
import { actionField, LabError } from '../../../../shared/errors.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import type { NodeCommand, StepOf } from '../../../core/steps/step.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { admin } from '../commands.ts';
import type { Dialect } from '../dialect.ts';
import { serving, withBlocked } from '../members.ts';
import { bestLinked, cutError, quorumBeyondCut } from '../../../core/recipes/across-cuts.ts';

/** Undoes a step with these commands. If one says e.g. `Error: Storage pool not found`, there was nothing to undo. */
export const undoneBy = (undo: readonly NodeCommand[]): Pick<StepOf<'commands'>, 'undo' | 'nothingToUndo'> => ({
  undo,
  nothingToUndo: (output) => /not found/i.test(output),
});

/**
 * A command that asks for confirmation, with the answer yes. LXD does not ask with `-q`, but `incus admin` interprets
 * that as `--quiet` and still asks (Incus 6.0.4: `Do you want to proceed? (yes/no): Error: Recover operation aborted`).
 */
export function answered(dialect: Dialect, node: string, ...words: readonly string[]): NodeCommand {
  const [verb = '', ...rest] = words;
  if (dialect.kind === 'lxd') return admin(dialect, node, 'cluster', verb, '-q', ...rest);
  return { ...admin(dialect, node, 'cluster', verb, ...rest), stdin: ['yes'] };
}

/**
 * The replicated database of a lab, with the votes of members that wait for an upgrade; undefined if it was not
 * observed.
 */
export function databaseOf(view: LabView | null): DatabaseView | undefined {
  const database = view?.databases.find(({ id }) => id === 'dqlite');
  return database === undefined ? undefined : withBlocked(database);
}

export function quorumIn(view: LabView | null): Quorum | null {
  const database = databaseOf(view);
  return database === undefined ? null : quorumOf(database);
}

/** Running nodes whose daemon responds. If none does, all running nodes. */
function answeringNodes(lab: ActionRequest): readonly string[] {
  const running = lab.found.nodes.filter(({ state }) => state === 'running').map(({ node }) => node);
  const answering = running.filter((node) => serving(lab.view).includes(node));
  return bestLinked(lab.view, (answering.length > 0 ? answering : running).toSorted());
}

/**
 * The node that runs commands for the whole cluster.
 * @param besides nodes that are not suitable
 * @throws LabError 'node/not-running' if there is none
 */
export function peerOf(lab: ActionRequest, ...besides: readonly string[]): string {
  const peer = answeringNodes(lab).find((node) => !besides.includes(node));
  if (peer !== undefined) return peer;
  const others = besides.length === 0 ? '' : ` except ${besides.join(' and ')}`;
  throw new LabError('node/not-running', `No node${others} is running.`, { field: 'node' });
}

/**
 * The quorum, for actions that depend on it. Nothing can be concluded from a voter that has not responded yet.
 * @throws LabError 'input/invalid' while the quorum is unknown
 */
export function knownQuorum(lab: ActionRequest, { title }: Dialect): Quorum {
  const quorum = quorumIn(lab.view);
  if (quorum !== null && quorum.state !== 'unknown' && !quorum.asking) return quorum;
  throw new LabError('input/invalid', `No response yet from the ${title} database.`, {
    field: actionField,
    fix: 'Try again in a few seconds. If it still does not respond, start its nodes.',
  });
}

/** @throws LabError 'input/invalid' if there is no leader, or it is unknown */
export function leaderOf(lab: ActionRequest, dialect: Dialect): string {
  const { leader } = knownQuorum(lab, dialect);
  if (leader !== null) return leader;
  throw new LabError('input/invalid', `The ${dialect.title} database has no leader now.`, {
    field: actionField,
    fix: 'Wait for an election, or bring back a majority of the voters.',
  });
}

/** Names of the members in the product's list. If it is unknown, the names of the nodes. */
export function membersOf(lab: ActionRequest): readonly string[] {
  const members = lab.view?.members.map(({ name }) => name) ?? [];
  return (members.length > 0 ? members : lab.found.nodes.map(({ node }) => node)).toSorted();
}

/**
 * Names of the members that do not respond, or that the product calls Offline or Blocked. Empty if the members are
 * unknown.
 */
export function absentMembers(lab: ActionRequest): readonly string[] {
  const answering = serving(lab.view);
  const isAway = ({ name, node, status }: MemberView) =>
    status === 'Offline' || status === 'Blocked' || !answering.includes(node ?? name);
  return (lab.view?.members ?? []).filter(isAway).map(({ name }) => name);
}

/**
 * Refuses a change that would fail after it was made on some of these members.
 * @param why they are needed, e.g. `A storage pool is created on all members`
 * @throws LabError 'input/invalid' with the names of the members that do not respond
 */
export function requireMembers(lab: ActionRequest, members: readonly string[], why: string): void {
  const cutOff = (lab.view?.members ?? []).find(
    ({ name, node = name }) => members.includes(name) && quorumBeyondCut(lab.view, node) !== undefined,
  );
  if (cutOff !== undefined) throw cutError(lab.request.name, `${why}, but ${cutOff.name} is cut off`);
  const away = absentMembers(lab).filter((name) => members.includes(name));
  if (away.length === 0) return;
  const names = listed(away);
  throw new LabError('input/invalid', `${why}, but ${names} ${plural(away.length, 'does', 'do')} not respond.`, {
    field: actionField,
    fix: `Start ${names}. Members that are lost for good can be removed by force.`,
  });
}

/**
 * A setting that becomes an argument of a command. It must not look like an option, a remote or a path. The product
 * checks the rest.
 * @throws LabError 'input/invalid' with field `settings.KEY`
 */
export function nameFrom({ settings }: Pick<ActionRequest, 'settings'>, key: string): string {
  const text = String(settings[key] ?? '').trim();
  if (/^[^-\s/:][^\s/:]*$/.test(text)) return text;
  throw new LabError(
    'input/invalid',
    `"${text.slice(0, 40)}" is not a valid name: it must not contain spaces, \`/\` or \`:\`.`,
    {
      field: `settings.${key}`,
      fix: 'It also must not be empty or begin with a hyphen.',
    },
  );
}

/** Checks the setting `name`, if it becomes an argument. */
export const checkName = (lab: Pick<ActionRequest, 'settings'>): void => void nameFrom(lab, 'name');

/** An instance, pool, network, image or volume; undefined if it does not exist or is unknown. */
export function entityOf(lab: ActionRequest, kind: string, name: string): EntityView | undefined {
  return lab.view?.entities?.entities.find((one) => one.kind === kind && one.name === name);
}

/**
 * Checks that a name is free. Only then may the undo of an action remove what it created.
 * @returns null if it is unknown
 * @throws LabError 'input/taken' with field `settings.name`
 */
export function isFree(lab: ActionRequest, kind: string, name: string): true | null {
  const { view } = lab;
  if (view === null || view.entities === null || view.entities.observedAt === null) return null;
  if (entityOf(lab, kind, name) === undefined) return true;
  const title = `${kind[0]?.toUpperCase()}${kind.slice(1)}`;
  throw new LabError('input/taken', `${title} ${name} already exists.`, {
    field: 'settings.name',
    fix: 'Choose another name, or delete it first.',
  });
}
