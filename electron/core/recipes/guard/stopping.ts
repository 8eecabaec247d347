import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import { promotable } from '../../../../shared/verdict/activity.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import type { Operator } from '../../steps/step.ts';
import type { ChangeOf } from './changes.ts';
import type { Copies, Loss } from './copies.ts';
import { lackedByAll } from './erasing.ts';
import { lossesOfPromotion, wasPrimary } from './promotion.ts';

type Stop = ChangeOf<'stop'>;

const hasEnded = ({ kind }: Replica) => kind === 'gone' || kind === 'stopped';

/**
 * What is lost if servers shut down whose writes are only in their memory. Nothing is if a copy that stays has them
 * all.
 */
export async function lossesOfStop(operator: Operator, change: Stop, copies: Copies): Promise<readonly Loss[]> {
  const { database } = change;
  if (hasVotes(database)) return [];
  for (const own of await newestOf(operator, change, copies)) {
    if (own.answers && (await copies.isEmpty?.(operator, database, own.node)) === true) continue;
    const unsaved = await inMemory(operator, database, own, copies);
    if (unsaved === null) continue;
    const losses = await lossesWithout(operator, change, own, copies);
    if (losses === null) return [unsaved];
    if (losses.length > 0) return [unsaved, ...losses];
  }
  return [];
}

/** The copies among those that stop whose writes no primary keeps. */
async function newestOf(operator: Operator, { database, nodes }: Stop, copies: Copies): Promise<readonly Replica[]> {
  const { leaders } = tallyOf(database);
  const stopping = database.replicas.filter((one) => nodes.includes(one.node) && one.kind !== 'none' && !hasEnded(one));
  if (leaders.length > 0) return stopping.filter(({ node }) => leaders.includes(node));
  for (const one of database.replicas.filter((one) => hasEnded(one) && wasPrimary(database, one)))
    if ((await copies.startsEmpty?.(operator, database, one.node)) == null) return [];
  return stopping;
}

async function inMemory(
  operator: Operator,
  database: DatabaseView,
  own: Replica,
  copies: Copies,
): Promise<Loss | null> {
  const why = (await copies.startsEmpty?.(operator, database, own.node)) ?? null;
  if (why !== null) return { what: `${why}, so they end with it`, instead: 'Let it store them on disk first.' };
  // Only a write shows a setting that is in no file.
  return own.answers && own.leads === true ? ((await copies.unsaved?.(operator, database, own.node)) ?? null) : null;
}

/** What the copies that stay lack. Null if none of them responds. */
async function lossesWithout(
  operator: Operator,
  { database, nodes }: Stop,
  own: Replica,
  copies: Copies,
): Promise<readonly Loss[] | null> {
  const keepers = database.replicas.filter((one) => !nodes.includes(one.node) && one.answers && one.leads !== null);
  if (keepers.length === 0) return null;
  if (!own.answers) {
    const what = `It does not respond, so it is unknown which of its writes the others lack`;
    return wasPrimary(database, own) ? [{ what, instead: `Bring ${own.node} back first.` }] : [];
  }
  const heirs = promotable(database).filter(({ node }) => !nodes.includes(node));
  if (own.leads === true && database.promotedBy !== undefined && heirs.length > 0) {
    // A manager that chooses well can still only choose among the replicas that stay.
    const replicas = database.replicas.map((one) =>
      database.promotesInSync === true && nodes.includes(one.node) ? { ...one, passedOver: `${one.node} stops` } : one,
    );
    return lossesOfPromotion(operator, { does: 'promote', database: { ...database, replicas } }, copies);
  }
  const names = keepers.map(({ node }) => node);
  const what = await lackedByAll(operator, { database, source: own.node }, names, copies);
  return what === null ? [] : [{ what, instead: 'Or repair the replication.' }];
}
