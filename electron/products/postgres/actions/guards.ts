import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { LabError } from '../../../../shared/errors.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import type { ActionRequest, NodeActionRequest } from '../../../core/recipes/lab.ts';
import { databaseOf } from '../server-state.ts';
import { replicaOn, responds } from '../../../core/recipes/promote-by-hand.ts';

/**
 * @throws LabError 'node/not-running' with field `node` if the node is not running, so that no command can run there
 */
export function runningNode(asked: NodeActionRequest): string {
  const { node } = asked;
  if (asked.found.nodes.some((one) => one.node === node && one.state === 'running')) return node;
  throw new LabError('node/not-running', `${node} is not running.`, { field: 'node', fix: `Start ${node}.` });
}

/** @throws LabError 'node/not-running' with field `node` if the server of the node does not respond */
export function respondingDatabase(asked: ActionRequest, node: string): DatabaseView {
  const database = databaseOf(asked);
  if (responds(database, node)) return database;
  const isStopped = replicaOn(database, node)?.kind === 'stopped';
  throw new LabError('node/not-running', `The server of ${node} ${isStopped ? 'is stopped' : 'does not respond'}.`, {
    field: 'node',
    fix: isStopped ? `Start it: ${quoted(asked.request.name, actionRemedy('start-server', node))}` : `Start ${node}.`,
  });
}

/** @throws LabError 'input/invalid' with field `node` for a standby that shuts down if it replays anything more */
export function refuseBlocked(replica: Replica | undefined): void {
  if (replica?.impaired?.cause !== 'blocked') return;
  const { message, fix } = replica.impaired;
  throw new LabError('input/invalid', `${message}.`, { field: 'node', ...(fix === undefined ? {} : { fix }) });
}
