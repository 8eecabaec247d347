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

/** Compares by the positions and timelines of the WAL. */
export const postgresCopies = {
  lacks: async (operator, { database, source, keeper }) => {
    const copy = await readCopy(operator, database, source);
    const receives =
      replicaOn(database, source)?.leads === true && replicaOn(database, keeper)?.sync?.connected === true;
    return lossOf(operator, source, copy, await caughtUp(operator, keeper, receives ? copy : null));
  },
  compares: 'running nodes',
  hasNothingOwn: async (operator, _database, { node, kind }, primary) => {
    const has = (name: string) => fileIfReadable(operator, node, `${dataFolder}/${name}`);
    if ((await has('PG_VERSION')) === null) return true;
    // A standby only has what a primary has sent, and on timeline 1 that is still the same one.
    const isAway = kind === 'gone' || kind === 'frozen';
    return isAway && primary?.term === 1 && typeof (await has('standby.signal')) === 'string';
  },
  unreplicated: unloggedLoss,
} satisfies Copies;

/** Gives a standby some seconds to receive what its primary has just written. */
export async function caughtUp(operator: Operator, node: string, primary: Copy | null): Promise<ServedCopy> {
  const own = await askServer(operator, node);
  if (primary?.end == null || own.end >= primary.end) return own;
  const received = `psql -XAtc "SELECT pg_last_wal_receive_lsn() >= '${positionText(primary.end)}'"`;
  await operator.attempt(on(node, 'timeout', '10', 'sh', '-c', `until [ "$(${received})" = t ]; do sleep 0.1; done`));
  return askServer(operator, node);
}
