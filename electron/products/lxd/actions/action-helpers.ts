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
export const withUndoCommands = (
  undoCommands: readonly NodeCommand[],
): Pick<StepOf<'commands'>, 'undo' | 'isUndoFailureHarmless'> => ({
  undo: undoCommands,
  isUndoFailureHarmless: (output) => /not found/i.test(output),
});

/**
 * Builds a `cluster` subcommand whose confirmation prompt needs no user. LXD skips the prompt with `-q`. Incus (6.0.4)
 * treats `-q` as `--quiet` and still prompts, so it gets `yes` on stdin.
 */
export function confirmedClusterCommand(dialect: LxdDialect, node: string, ...args: readonly string[]): NodeCommand {
  const [subcommand = '', ...subcommandArgs] = args;
  if (dialect.kind === 'lxd') return lxdAdminCommand(dialect, node, 'cluster', subcommand, '-q', ...subcommandArgs);
  return { ...lxdAdminCommand(dialect, node, 'cluster', subcommand, ...subcommandArgs), stdin: ['yes'] };
}

/**
 * Returns the lab's dqlite database, or undefined if it has not been observed.
 * A member that waits for the upgrade of the others is *blocked*: clients cannot use it, but it still votes. So it
 * counts as a working voter here, although {@link listUnavailableMembers} lists it.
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
 * Lists the nodes that could run an action's commands: the running nodes whose API responds or, if none responds, all
 * running nodes. Nodes without cut links come first.
 */
function listCommandNodeCandidates(action: ActionRequest): readonly string[] {
  const runningNodes = action.resources.nodes.filter(({ state }) => state === 'running').map(({ node }) => node);
  const servingNodes = runningNodes.filter((node) => listNodesServingApi(action.view).includes(node));
  return sortByConnectivity(action.view, (servingNodes.length > 0 ? servingNodes : runningNodes).toSorted());
}

/**
 * Chooses the node on which an action runs its cluster-wide commands.
 * @param excluded nodes that must not be chosen
 * @throws LabError 'node/not-running' if there is none
 */
export function chooseCommandNode(action: ActionRequest, ...excluded: readonly string[]): string {
  const commandNode = listCommandNodeCandidates(action).find((node) => !excluded.includes(node));
  if (commandNode !== undefined) return commandNode;
  const exceptClause = excluded.length === 0 ? '' : ` except ${excluded.join(' and ')}`;
  throw new LabError('node/not-running', `No node${exceptClause} is running.`, { field: 'node' });
}

/**
 * Returns the quorum for an action that depends on it. The quorum also counts as unknown while the first response of a
 * voter is outstanding (`asking`).
 * @throws LabError 'input/invalid' while the quorum is unknown
 */
export function requireKnownQuorum(action: ActionRequest, { title }: LxdDialect): Quorum {
  const quorum = findDqliteQuorum(action.view);
  if (quorum !== null && quorum.state !== 'unknown' && !quorum.asking) return quorum;
  throw new LabError('input/invalid', `No response yet from the ${title} database.`, {
    field: actionField,
    fix: 'Try again in a few seconds. If any of its nodes are stopped, start them.',
  });
}

/**
 * Returns the node that leads the dqlite database.
 * @throws LabError 'input/invalid' if there is no leader, or it is unknown
 */
export function requireDqliteLeader(action: ActionRequest, dialect: LxdDialect): string {
  const { leader } = requireKnownQuorum(action, dialect);
  if (leader !== null) return leader;
  throw new LabError('input/invalid', `The ${dialect.title} database has no leader now.`, {
    field: actionField,
    fix: 'Wait for an election, or bring back a majority of the voters.',
  });
}

/** Returns the sorted names of the cluster's members, or of the lab's nodes if the member list is unknown. */
export function listLxdMemberNames(action: ActionRequest): readonly string[] {
  const members = action.view?.members.map(({ name }) => name) ?? [];
  return (members.length > 0 ? members : action.resources.nodes.map(({ node }) => node)).toSorted();
}

/**
 * Returns the names of the members that do not respond, or that the product reports as Offline or Blocked. Returns none
 * if the member list is unknown.
 */
export function listUnavailableMembers(action: ActionRequest): readonly string[] {
  const servingNodes = listNodesServingApi(action.view);
  const isUnavailable = ({ name, node, status }: MemberView) =>
    status === 'Offline' || status === 'Blocked' || !servingNodes.includes(node ?? name);
  return (action.view?.members ?? []).filter(isUnavailable).map(({ name }) => name);
}

/**
 * Checks that all these members are reachable, so that a change does not fail halfway through them.
 * @param reason the start of the error message, e.g. `A storage pool is created on all members`
 * @throws LabError 'input/invalid' if a member is cut off or unavailable
 */
export function requireReachableMembers(action: ActionRequest, members: readonly string[], reason: string): void {
  // Whether a cut link keeps a node from using the database's quorum, so that cluster commands would hang there.
  const isCutOff = (node: string) => findUnreachableQuorum(action.view, node) !== undefined;
  const cutOffMember = (action.view?.members ?? []).find(
    ({ name, node = name }) => members.includes(name) && isCutOff(node),
  );
  if (cutOffMember !== undefined)
    throw createCutLinkError(action.request.name, `${reason}, but ${cutOffMember.name} is cut off`);
  const unavailable = listUnavailableMembers(action).filter((name) => members.includes(name));
  if (unavailable.length === 0) return;
  const names = formatList(unavailable);
  throw new LabError(
    'input/invalid',
    `${reason}, but ${names} ${plural(unavailable.length, 'does', 'do')} not respond.`,
    {
      field: actionField,
      fix: `Start ${names}. Members that are lost for good can be removed by force.`,
    },
  );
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
export const checkNameSetting = (action: Pick<ActionRequest, 'settings'>): void => void readNameSetting(action, 'name');

/**
 * Finds an instance, pool, network, image or volume. Returns undefined if it does not exist or has not been observed.
 */
export function findLxdEntity(action: ActionRequest, kind: string, name: string): EntityView | undefined {
  return action.view?.entities?.entities.find((entity) => entity.kind === kind && entity.name === name);
}

/**
 * Checks that no entity (such as an instance or a pool) of this kind has this name.
 * @returns true if the name is free, or null if that is unknown because the entities have not been observed yet. The
 *   action can go on in both cases. But after null its rollback must not delete the entity, which may have existed
 *   before
 * @throws LabError 'input/taken' with field `settings.name` if the name is in use
 */
export function checkNameIsFree(action: ActionRequest, kind: string, name: string): true | null {
  const { view } = action;
  if (view === null || view.entities === null || view.entities.observedAt === null) return null;
  if (findLxdEntity(action, kind, name) === undefined) return true;
  const title = `${kind[0]?.toUpperCase()}${kind.slice(1)}`;
  throw new LabError('input/taken', `${title} ${name} already exists.`, {
    field: 'settings.name',
    fix: 'Choose another name, or delete it first.',
  });
}
