import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import { inSync } from '../../../../shared/verdict/activity.ts';
import { copyWords } from '../../../../shared/verdict/copy-words.ts';
import { foreignIn } from '../../../../shared/verdict/foreign.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import type { Operator } from '../../steps/step.ts';
import { replicaOn } from '../promote-by-hand.ts';
import type { ChangeOf } from './changes.ts';
import type { Copies, Loss, Pair } from './copies.ts';
import { wasPrimary } from './promotion.ts';

/** What would be lost with the copy on one node. */
export async function lossesOfErasing(
  operator: Operator,
  { database, node, isNew = false }: ChangeOf<'erase'>,
  copies: Copies,
): Promise<readonly Loss[]> {
  const own = replicaOn(database, node);
  if (own === undefined || own.kind === 'none') return [];
  const { short } = database;
  const save = `Save what you need from ${node} first.`;
  const loss = (what: string, instead = save) => [{ what, instead }];
  const ownCluster = `${node} is in another cluster of ${short} than the other nodes, which lack all its writes`;
  // A majority has every acknowledged write of its own cluster.
  if (hasVotes(database)) return foreignIn(database).includes(own) ? loss(ownCluster) : [];
  const primaries = tallyOf(database).leaders.flatMap((one) => (one === node ? [] : (replicaOn(database, one) ?? [])));
  const [primary] = primaries;
  if (copies.compares === undefined && primaries.length !== 1) {
    const why =
      primary === undefined ? `No other node is ${copyWords(database).theActive} of ${short}` : `${short} is split`;
    return loss(`${why}, so ${node} may have the newest copy`, 'Repair the cluster first.');
  }
  if (own.clusterId !== null && primary?.clusterId != null && own.clusterId !== primary.clusterId)
    return loss(ownCluster);
  const mayHaveMore = own.answers
    ? own.kind === 'active' || (own.kind === 'standby' && !isNew)
    : wasPrimary(database, own);
  const unreplicated = [(mayHaveMore ? await copies.unreplicated?.(operator, database, node) : null) ?? []].flat();
  if (own.leads !== true && isNew) return unreplicated;
  if (await hasNothingOwn(operator, database, own, primary, copies)) return unreplicated;
  const followers = database.replicas.filter((one) => one !== own && one.answers && one.leads === false);
  const keepers = [...primaries, ...(copies.compares === undefined ? [] : followers)].map((one) => one.node);
  const [keeper] = keepers;
  if (keeper === undefined)
    return [
      ...loss(`No other server of ${short} responds, so ${node} may have the only copy`, 'Start another server first.'),
      ...unreplicated,
    ];
  const runs = own.kind !== 'gone' && own.kind !== 'frozen';
  if (!own.answers && !(runs && copies.compares === 'running nodes'))
    return [
      ...loss(
        `${node} ${runs ? 'does not respond' : 'is not running'}, so it is unknown whether it has writes of ${short} that ${keeper} lacks`,
        `Bring ${node} back first.`,
      ),
      ...unreplicated,
    ];
  const what = await lackedByAll(operator, { database, source: node }, keepers, copies);
  return [...(what === null ? [] : loss(what)), ...unreplicated];
}

/** What the first keeper lacks. Null if any of them has everything. */
export async function lackedByAll(
  operator: Operator,
  from: Omit<Pair, 'keeper'>,
  keepers: readonly string[],
  copies: Copies,
): Promise<string | null> {
  let first: string | null = null;
  for (const keeper of keepers) {
    const what = await copies.lacks(operator, { ...from, keeper });
    if (what === null) return null;
    first ??= what;
  }
  return first;
}

async function hasNothingOwn(
  operator: Operator,
  database: DatabaseView,
  own: Replica,
  primary: Replica | undefined,
  copies: Copies,
): Promise<boolean> {
  if (own.answers && inSync(database).includes(own)) return true;
  if (copies.hasNothingOwn !== undefined) return copies.hasNothingOwn(operator, database, own, primary);
  return own.leads !== true && primary !== undefined && !mayHaveOwnWrites(database, own, primary);
}

/**
 * After the promotion of a copy that was behind, the others cannot follow, and have the only copies of the last writes.
 */
function mayHaveOwnWrites(database: DatabaseView, own: Replica, primary: Replica): boolean {
  if (!own.answers && own.leads === false) return false;
  if (database.promotedBy === undefined) return true;
  // A manager makes every copy follow, so only one that an earlier primary has left can differ.
  return primary.term !== null && (own.term ?? 1) < primary.term;
}
