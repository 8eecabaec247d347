import { LabError } from '../../../../../shared/errors.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Parameter } from '../../../../../shared/model/request.ts';
import type { ActionRequest } from '../../../../core/recipes/lab.ts';
import { activeBackupDatabases, type OvnDatabase, type ActiveBackupNode } from '../commands.ts';
import { findOvnDatabaseView, getActiveBackupNodes, requireActiveBackupView } from '../server-state.ts';
import { respondsWithRole } from '../../../../core/recipes/manual-promotion.ts';
import { resolveNodeSetting } from '../../../../core/recipes/resolve-node-setting.ts';

/** The parameter with which an action is limited to one of the two databases. */
export const databaseParameter: Parameter = {
  key: 'database',
  title: 'Database',
  help: 'Each of the two databases has its own active server.',
  type: 'choice',
  default: 'both',
  choices: [
    { value: 'both', title: 'OVN NB and OVN SB' },
    { value: 'nb', title: 'OVN NB' },
    { value: 'sb', title: 'OVN SB' },
  ],
};

/** Returns the databases that the action's setting `database` selects. */
export function getSelectedDatabases({ settings }: Pick<ActionRequest, 'settings'>): readonly OvnDatabase[] {
  const selection = settings['database'] ?? 'both';
  return activeBackupDatabases.filter(({ id }) => selection === 'both' || selection === id);
}

/** Returns the addresses of one node. */
export function getNodeWithAddresses(request: Pick<ActionRequest, 'subnets' | 'view'>, node: string): ActiveBackupNode {
  const [labNode] = getActiveBackupNodes([node], request.subnets, request.view);
  if (labNode === undefined) throw new LabError('internal', 'The node has no address.');
  return labNode;
}

/**
 * Resolves the setting that names the node from which `followerNode` is to replicate. The setting holds a node's name
 * or role.
 * @throws LabError 'input/unknown' | 'input/invalid' with field `settings.KEY`
 */
export function resolveSourceNode(request: ActionRequest, settingKey: string, followerNode: string): string {
  const field = `settings.${settingKey}`;
  const excludedNodes = [followerNode];
  const sourceNode = resolveNodeSetting(request, settingKey, excludedNodes);
  if (sourceNode === followerNode)
    throw new LabError('input/invalid', `${followerNode} cannot follow itself.`, { field });
  return sourceNode;
}

/**
 * Checks that a node's servers of the given databases respond, so that they can execute commands, and returns the lab's
 * view.
 * @throws LabError 'node/not-running' with field `node` if they do not
 */
export function requireRespondingServers(
  request: ActionRequest,
  node: string,
  requiredDatabases: readonly OvnDatabase[],
): LabView {
  const view = requireActiveBackupView(request);
  const unresponsiveDatabases = requiredDatabases.filter(
    (database) => !respondsWithRole(findOvnDatabaseView(view, database), node),
  );
  if (unresponsiveDatabases.length === 0) return view;
  const databaseNames = unresponsiveDatabases.map(({ short }) => short).join(' and ');
  throw new LabError('node/not-running', `${databaseNames} on ${node} does not respond.`, {
    field: 'node',
    fix: `Start the servers of ${node}.`,
  });
}
