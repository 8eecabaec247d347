import type { DatabaseView } from '../../../../shared/model/database.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { responds } from '../../../core/recipes/promote-by-hand.ts';
import type { Copy } from './history.ts';
import { onlyOn } from './only-on.ts';
import { askServer, readFiles, type ServedCopy } from './read-copy.ts';

/**
 * Reads the WAL state of a node's replica from its server if that responds, and otherwise from its files. Returns null
 * if the files are damaged.
 */
export function readCopy(operator: Operator, database: DatabaseView, node: string): Promise<Copy | null> {
  return responds(database, node) ? askServer(operator, node) : readStopped(operator, node);
}

/** Reads the WAL state of a stopped server from its files. Returns null if they are damaged. */
export const readStopped = (operator: Operator, node: string): Promise<Copy | null> =>
  readFiles(operator, node).catch(ifUnreadable(null));

/**
 * Describes the commits of `node` that would be lost if only `survivor` were kept, as a sentence without its full stop.
 * Returns null if there are none. A replica that cannot be read is reported as a possible loss, never taken as empty.
 */
export async function lossOf(
  operator: Operator,
  node: string,
  replicaState: Copy | null,
  survivor: ServedCopy,
): Promise<string | null> {
  const unreadableMessage = `The data of ${node} cannot be read, so it may have transactions that ${survivor.node} lacks`;
  return replicaState === null
    ? unreadableMessage
    : onlyOn(operator, replicaState, survivor).catch(ifUnreadable(unreadableMessage));
}

const ifUnreadable =
  <T>(fallback: T) =>
  (error: unknown): T => {
    if (error instanceof LabError && ['command/failed', 'source/unreadable'].includes(error.code)) return fallback;
    throw error;
  };
