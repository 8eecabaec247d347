import { nodeCommand } from '../../../core/recipes/commands.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { tryReadNodeFile } from '../../../core/recipes/losses.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { formatWalPosition } from '../observe/wal-position.ts';
import { findUnloggedLoss } from '../unlogged.ts';
import { describeCommitLoss, readWalState } from './compare.ts';
import type { WalState } from './history.ts';
import { queryWalState, type LiveWalState } from './read-wal-state.ts';
import { readDataFolder } from '../server-location.ts';

/**
 * Tells the data-loss guard what one PostgreSQL replica has that another lacks, by comparing the positions and
 * timelines of their write-ahead logs (WAL).
 */
export const postgresReplicaComparer = {
  findMissingWrites: async (operator, { database, source, survivor }) => {
    const sourceState = await readWalState(operator, database, source);
    const isSurvivorReceiving =
      findReplica(database, source)?.leads === true && findReplica(database, survivor)?.sync?.connected === true;
    const stateToWaitFor = isSurvivorReceiving ? sourceState : null;
    const survivorState = await awaitWalCatchUp(operator, survivor, stateToWaitFor);
    return describeCommitLoss(operator, source, sourceState, survivorState);
  },
  comparableReplicas: 'running nodes',
  // Whether a node that cannot be compared certainly has no writes of its own.
  hasNoUniqueWrites: async (operator, _database, { node, kind }, primary) => {
    const dataFolder = await readDataFolder(operator, node);
    const readDataFile = (name: string) => tryReadNodeFile(operator, node, `${dataFolder}/${name}`);
    const hasNoData = (await readDataFile('PG_VERSION')) === null;
    if (hasNoData) return true;
    const isStandby = async () => typeof (await readDataFile('standby.signal')) === 'string';
    const primaryTimeline = primary?.term;
    // A standby only has what a primary has sent it, and on timeline 1 there has only ever been one primary.
    const isDown = kind === 'gone' || kind === 'frozen';
    return isDown && primaryTimeline === 1 && (await isStandby());
  },
  findUnreplicatedData: findUnloggedLoss,
} satisfies ReplicaComparer;

/**
 * Waits up to 10 s until the standby on `node` has received all WAL of `targetState`, and returns the standby's WAL
 * state.
 * @param targetState the WAL state of the primary, or null to skip the wait
 */
export async function awaitWalCatchUp(
  operator: Operator,
  node: string,
  targetState: WalState | null,
): Promise<LiveWalState> {
  const standbyState = await queryWalState(operator, node);
  if (targetState?.endPosition == null || standbyState.endPosition >= targetState.endPosition) return standbyState;
  const hasReceivedCommand = `psql -XAtc "SELECT pg_last_wal_receive_lsn() >= '${formatWalPosition(targetState.endPosition)}'"`;
  await operator.attempt(
    nodeCommand(node, 'timeout', '10', 'sh', '-c', `until [ "$(${hasReceivedCommand})" = t ]; do sleep 0.1; done`),
  );
  return queryWalState(operator, node);
}
