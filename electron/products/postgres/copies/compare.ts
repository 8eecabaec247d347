import type { DatabaseView } from '../../../../shared/model/database.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { responds } from '../../../core/recipes/promote-by-hand.ts';
import type { Copy } from './history.ts';
import { onlyOn } from './only-on.ts';
import { askServer, readFiles, type ServedCopy } from './read-copy.ts';

/** Reads a copy from its server if that responds, otherwise from its files. Null if these are damaged. */
export function readCopy(operator: Operator, database: DatabaseView, node: string): Promise<Copy | null> {
  return responds(database, node) ? askServer(operator, node) : readStopped(operator, node);
}

/** Reads the files of a copy. Null if they are damaged. */
export const readStopped = (operator: Operator, node: string): Promise<Copy | null> =>
  readFiles(operator, node).catch(ifUnreadable(null));

/**
 * What would be lost if only `keeper` was kept: a sentence without its full stop, or null. A copy that cannot be read
 * is never taken for empty.
 */
export async function lossOf(
  operator: Operator,
  node: string,
  copy: Copy | null,
  keeper: ServedCopy,
): Promise<string | null> {
  const unknown = `The data of ${node} cannot be read, so it may have transactions that ${keeper.node} lacks`;
  return copy === null ? unknown : onlyOn(operator, copy, keeper).catch(ifUnreadable(unknown));
}

const ifUnreadable =
  <T>(instead: T) =>
  (error: unknown): T => {
    if (error instanceof LabError && ['command/failed', 'source/unreadable'].includes(error.code)) return instead;
    throw error;
  };
