import { on } from '../../../core/recipes/commands.ts';
import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { fileIfReadable } from '../../../core/recipes/losses.ts';
import { replicaOn } from '../../../core/recipes/promote-by-hand.ts';
import type { Operator } from '../../../core/steps/step.ts';
import { dataFolder } from '../commands.ts';
import { positionText } from '../observe/wal-position.ts';
import { unloggedLoss } from '../unlogged.ts';
import { lossOf, readCopy } from './compare.ts';
import type { Copy } from './history.ts';
import { askServer, type ServedCopy } from './read-copy.ts';

/**
 * Tells the data-loss guard what one PostgreSQL replica has that another lacks, by comparing the positions and
 * timelines of their write-ahead logs (WAL).
 */
export const postgresCopies = {
  lacks: async (operator, { database, source, keeper }) => {
    const sourceState = await readCopy(operator, database, source);
    const isReceiving =
      replicaOn(database, source)?.leads === true && replicaOn(database, keeper)?.sync?.connected === true;
    return lossOf(operator, source, sourceState, await caughtUp(operator, keeper, isReceiving ? sourceState : null));
  },
  compares: 'running nodes',
  hasNothingOwn: async (operator, _database, { node, kind }, primary) => {
    const readDataFile = (name: string) => fileIfReadable(operator, node, `${dataFolder}/${name}`);
    if ((await readDataFile('PG_VERSION')) === null) return true;
    // A standby only has what a primary has sent it, and on timeline 1 there has only ever been one primary.
    const isDown = kind === 'gone' || kind === 'frozen';
    return isDown && primary?.term === 1 && typeof (await readDataFile('standby.signal')) === 'string';
  },
  unreplicated: unloggedLoss,
} satisfies Copies;

/**
 * Waits up to 10 s until the standby on `node` has received the WAL up to the end of `primary`, and returns the
 * standby's WAL state. With null for `primary`, it does not wait.
 */
export async function caughtUp(operator: Operator, node: string, primary: Copy | null): Promise<ServedCopy> {
  const standbyState = await askServer(operator, node);
  if (primary?.end == null || standbyState.end >= primary.end) return standbyState;
  const hasReceivedCommand = `psql -XAtc "SELECT pg_last_wal_receive_lsn() >= '${positionText(primary.end)}'"`;
  await operator.attempt(
    on(node, 'timeout', '10', 'sh', '-c', `until [ "$(${hasReceivedCommand})" = t ]; do sleep 0.1; done`),
  );
  return askServer(operator, node);
}
