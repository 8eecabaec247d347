import type { DatabaseView } from '../../../../shared/model/database.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import type { WalState } from './history.ts';
import { describeUnreplicatedCommits } from './unreplicated-commits.ts';
import { queryWalState, readWalStateFromFiles, type LiveWalState } from './read-wal-state.ts';

/**
 * Reads the WAL state of a node's replica from its server if that responds, and otherwise from its files. Returns null
 * if the files are damaged.
 */
export function readWalState(operator: Operator, database: DatabaseView, node: string): Promise<WalState | null> {
  return respondsWithRole(database, node) ? queryWalState(operator, node) : readStoppedWalState(operator, node);
}

/** Reads the WAL state of a stopped server from its files. Returns null if they are damaged. */
export const readStoppedWalState = (operator: Operator, node: string): Promise<WalState | null> =>
  readWalStateFromFiles(operator, node).catch(fallBackIfUnreadable(null));

/**
 * Describes the commits that would be lost if the replica on `node` were overwritten with that of `survivor`, as a
 * sentence without its full stop. Returns null if there are none.
 * @param replicaState null if the replica cannot be read, which is reported as a possible loss
 */
export async function describeCommitLoss(
  operator: Operator,
  node: string,
  replicaState: WalState | null,
  survivor: LiveWalState,
): Promise<string | null> {
  const unreadableMessage = `The data of ${node} cannot be read, so it may have transactions that ${survivor.node} lacks`;
  return replicaState === null
    ? unreadableMessage
    : describeUnreplicatedCommits(operator, replicaState, survivor).catch(fallBackIfUnreadable(unreadableMessage));
}

/** Returns a `catch` handler that gives the fallback if a replica's data cannot be read, and rethrows other errors. */
const fallBackIfUnreadable =
  <T>(fallback: T) =>
  (error: unknown): T => {
    if (error instanceof LabError && ['command/failed', 'source/unreadable'].includes(error.code)) return fallback;
    throw error;
  };
