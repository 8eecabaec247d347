import { hasVotes, type DatabaseView, type Replica } from '../../../shared/model/database.ts';
import { inSync } from '../../../shared/verdict/activity.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { foreignIn } from '../../../shared/verdict/foreign.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import type { Operator } from '../../steps/step.ts';
import { replicaOn } from '../promote-by-hand.ts';
import type { ChangeOf } from './changes.ts';
import type { Copies, Loss } from './copies.ts';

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
  const { theActive } = copyWords(database);
  const [keeper, another] = tallyOf(database).leaders.filter((one) => one !== node);
  const primary = another === undefined ? replicaOn(database, keeper ?? '') : undefined;
  if (keeper === undefined || primary === undefined) {
    const why = keeper === undefined ? `No other node is ${theActive} of ${short}` : `${short} is split`;
    return loss(`${why}, so ${node} may have the newest copy`, 'Repair the cluster first.');
  }
  if (own.clusterId !== null && primary.clusterId !== null && own.clusterId !== primary.clusterId)
    return loss(ownCluster);
  const isReadable = own.answers && (own.kind === 'active' || (own.kind === 'standby' && !isNew));
  const unreplicated = [(isReadable ? await copies.unreplicated?.(operator, database, node) : null) ?? []].flat();
  if (own.leads !== true && (isNew || !mayHaveOwnWrites(database, own, primary))) return unreplicated;
  if (!own.answers)
    return loss(
      `${node} does not respond, so it is unknown whether it has writes of ${short} that ${keeper} lacks`,
      `Bring ${node} back first.`,
    );
  const what = await copies.lacks(operator, { database, source: node, keeper });
  return [...(what === null ? [] : loss(what)), ...unreplicated];
}

/** After the promotion of a copy that was behind, the others cannot follow, and have the only copies of the last writes. */
function mayHaveOwnWrites(database: DatabaseView, own: Replica, primary: Replica): boolean {
  if (own.answers ? inSync(database).includes(own) : own.leads === false) return false;
  if (database.promotedBy === undefined) return true;
  // A manager makes every copy follow, so only one that an earlier primary has left can differ.
  return primary.term !== null && (own.term ?? 1) < primary.term;
}
