import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { LabError } from '../../../../shared/errors.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import { requirePostgresDatabase } from '../server-state.ts';
import { findReplica, respondsWithRole } from '../../../core/recipes/manual-promotion.ts';

/**
 * Returns the node of an action, after checking that it is running and so can run commands.
 * @throws LabError 'node/not-running' with field `node`
 */
export function requireRunningActionNode(actionRequest: NodeActionRequest): string {
  const { node, resources: labOnEngine } = actionRequest;
  if (labOnEngine.nodes.some((one) => one.node === node && one.state === 'running')) return node;
  throw new LabError('node/not-running', `${node} is not running.`, { field: 'node', fix: `Start ${node}.` });
}

/**
 * Returns the lab's database, after checking that the server on `node` responds.
 * @throws LabError 'node/not-running' with field `node`
 */
export function requireRespondingServer(actionRequest: ActionRequest, node: string): DatabaseView {
  const database = requirePostgresDatabase(actionRequest);
  if (respondsWithRole(database, node)) return database;
  const isStopped = findReplica(database, node)?.kind === 'stopped';
  throw new LabError('node/not-running', `The server of ${node} ${isStopped ? 'is stopped' : 'does not respond'}.`, {
    field: 'node',
    fix: isStopped
      ? `Start it: ${quoteRemedy(actionRequest.request.name, actionRemedy('start-server', node))}`
      : `Start ${node}.`,
  });
}

/**
 * Refuses a blocked standby. A standby is blocked if a setting such as `max_connections` is lower than on its primary,
 * so that it would shut down if it replayed more WAL.
 * @throws LabError 'input/invalid' with field `node`
 */
export function assertStandbyNotBlocked(replica: Replica | undefined): void {
  if (replica?.impaired?.cause !== 'blocked') return;
  const { message, fix } = replica.impaired;
  throw new LabError('input/invalid', `${message}.`, { field: 'node', ...(fix === undefined ? {} : { fix }) });
}
