import type { DatabaseView } from '../../../../shared/model/database.ts';
import { actionField, LabError } from '../../../../shared/errors.ts';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import type { NodeCommand, StepOf } from '../../../core/steps/step.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';
import { lxdAdminCommand } from '../commands.ts';
import type { LxdDialect } from '../dialect.ts';
import { listNodesServingApi, withBlockedVoters } from '../members.ts';
import { sortByConnectivity, createCutLinkError, findUnreachableQuorum } from '../../../core/recipes/across-cuts.ts';

/**
 * Returns the rollback fields of a step that is undone by these commands. An error such as
 * `Error: Storage pool not found` means that there was nothing to undo.
 */
export const withUndoCommands = (undo: readonly NodeCommand[]): Pick<StepOf<'commands'>, 'undo' | 'nothingToUndo'> => ({
  undo,
  nothingToUndo: (output) => /not found/i.test(output),
});

/**
 * Builds a `cluster` subcommand that prompts for confirmation, with the prompt confirmed. LXD skips the prompt with
 * `-q`, but `incus admin` treats that as `--quiet` and still prompts (Incus 6.0.4: `Do you want to proceed? (yes/no):
 * Error: Recover operation aborted`).
 */
export function confirmedClusterCommand(dialect: LxdDialect, node: string, ...args: readonly string[]): NodeCommand {
  const [verb = '', ...verbArgs] = args;
  if (dialect.kind === 'lxd') return lxdAdminCommand(dialect, node, 'cluster', verb, '-q', ...verbArgs);
  return { ...lxdAdminCommand(dialect, node, 'cluster', verb, ...verbArgs), stdin: ['yes'] };
}

/**
 * Returns the lab's dqlite database, or undefined if it has not been observed. Members that wait for an upgrade count
 * as working voters in the result.
 */
export function findDqliteDatabase(view: LabView | null): DatabaseView | undefined {
  const database = view?.databases.find(({ id }) => id === 'dqlite');
  return database === undefined ? undefined : withBlockedVoters(database);
}

/** Returns the quorum of the lab's dqlite database, or null if it has not been observed. */
export function findDqliteQuorum(view: LabView | null): Quorum | null {
  const database = findDqliteDatabase(view);
  return database === undefined ? null : getQuorum(database);
}

/**
 * Returns the running nodes whose API responds, the best connected first. If none responds, returns all running nodes.
 */
function listResponsiveNodes(lab: ActionRequest): readonly string[] {
  const running = lab.found.nodes.filter(({ state }) => state === 'running').map(({ node }) => node);
  const servingNodes = running.filter((node) => listNodesServingApi(lab.view).includes(node));
  return sortByConnectivity(lab.view, (servingNodes.length > 0 ? servingNodes : running).toSorted());
}

/**
 * Chooses the node on which an action runs its cluster-wide commands.
 * @param excluded nodes that must not be chosen
 * @throws LabError 'node/not-running' if there is none
 */
export function chooseCommandNode(lab: ActionRequest, ...excluded: readonly string[]): string {
  const commandNode = listResponsiveNodes(lab).find((node) => !excluded.includes(node));
  if (commandNode !== undefined) return commandNode;
  const exceptClause = excluded.length === 0 ? '' : ` except ${excluded.join(' and ')}`;
  throw new LabError('node/not-running', `No node${exceptClause} is running.`, { field: 'node' });
}

/**
 * Returns the quorum for an action that depends on it. While a voter has not responded to its initial poll, the quorum
 * counts as unknown.
 * @throws LabError 'input/invalid' while the quorum is unknown
 */
export function requireKnownQuorum(lab: ActionRequest, { title }: LxdDialect): Quorum {
  const quorum = findDqliteQuorum(lab.view);
  if (quorum !== null && quorum.state !== 'unknown' && !quorum.asking) return quorum;
  throw new LabError('input/invalid', `No response yet from the ${title} database.`, {
    field: actionField,
    fix: 'Try again in a few seconds. If it still does not respond, start its nodes.',
  });
}

/**
 * Returns the node that leads the dqlite database.
 * @throws LabError 'input/invalid' if there is no leader, or it is unknown
 */
export function requireDqliteLeader(lab: ActionRequest, dialect: LxdDialect): string {
  const { leader } = requireKnownQuorum(lab, dialect);
  if (leader !== null) return leader;
  throw new LabError('input/invalid', `The ${dialect.title} database has no leader now.`, {
    field: actionField,
    fix: 'Wait for an election, or bring back a majority of the voters.',
  });
}

/** Returns the sorted names in the product's member list, or the names of the nodes if that list is unknown. */
export function listLxdMemberNames(lab: ActionRequest): readonly string[] {
  const members = lab.view?.members.map(({ name }) => name) ?? [];
  return (members.length > 0 ? members : lab.found.nodes.map(({ node }) => node)).toSorted();
}

/**
 * Returns the names of the members that do not respond, or that the product reports as Offline or Blocked. Returns none
 * if the member list is unknown.
 */
export function listUnavailableMembers(lab: ActionRequest): readonly string[] {
  const servingNodes = listNodesServingApi(lab.view);
  const isUnavailable = ({ name, node, status }: MemberView) =>
    status === 'Offline' || status === 'Blocked' || !servingNodes.includes(node ?? name);
  return (lab.view?.members ?? []).filter(isUnavailable).map(({ name }) => name);
}

/**
 * Checks that all these members are reachable, so that a change does not fail after it was made on only some of them.
 * @param why the reason why they are needed, e.g. `A storage pool is created on all members`
 * @throws LabError 'input/invalid' with the names of the members that do not respond
 */
export function requireReachableMembers(lab: ActionRequest, members: readonly string[], why: string): void {
  const cutOffMember = (lab.view?.members ?? []).find(
    ({ name, node = name }) => members.includes(name) && findUnreachableQuorum(lab.view, node) !== undefined,
  );
  if (cutOffMember !== undefined)
    throw createCutLinkError(lab.request.name, `${why}, but ${cutOffMember.name} is cut off`);
  const unavailable = listUnavailableMembers(lab).filter((name) => members.includes(name));
  if (unavailable.length === 0) return;
  const names = formatList(unavailable);
  throw new LabError('input/invalid', `${why}, but ${names} ${plural(unavailable.length, 'does', 'do')} not respond.`, {
    field: actionField,
    fix: `Start ${names}. Members that are lost for good can be removed by force.`,
  });
}

/**
 * Reads a setting that names an object and becomes an argument of a command. It must not look like an option, a remote
 * or a path; the product checks everything else.
 * @throws LabError 'input/invalid' with field `settings.KEY`
 */
export function readNameSetting({ settings }: Pick<ActionRequest, 'settings'>, key: string): string {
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

/** Validates the setting `name` of an action, see {@link readNameSetting}. */
export const checkNameSetting = (lab: Pick<ActionRequest, 'settings'>): void => void readNameSetting(lab, 'name');

/**
 * Finds an instance, pool, network, image or volume. Returns undefined if it does not exist or has not been observed.
 */
export function findLxdEntity(lab: ActionRequest, kind: string, name: string): EntityView | undefined {
  return lab.view?.entities?.entities.find((one) => one.kind === kind && one.name === name);
}

/**
 * Checks that no entity (such as an instance or a pool) of this kind has this name. Only then may an action's rollback
 * delete the entity.
 * @returns true if the name is free, null if that is unknown
 * @throws LabError 'input/taken' with field `settings.name`
 */
export function checkNameIsFree(lab: ActionRequest, kind: string, name: string): true | null {
  const { view } = lab;
  if (view === null || view.entities === null || view.entities.observedAt === null) return null;
  if (findLxdEntity(lab, kind, name) === undefined) return true;
  const title = `${kind[0]?.toUpperCase()}${kind.slice(1)}`;
  throw new LabError('input/taken', `${title} ${name} already exists.`, {
    field: 'settings.name',
    fix: 'Choose another name, or delete it first.',
  });
}
