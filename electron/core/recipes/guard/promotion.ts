import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { followingOf, promotable } from '../../../../shared/verdict/activity.ts';
import { copyWords } from '../../../../shared/verdict/copy-words.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { returnsLeading } from '../../../../shared/verdict/second-primary.ts';
import type { Operator } from '../../steps/step.ts';
import type { ChangeOf } from './changes.ts';
import type { Copies, Loss } from './copies.ts';

type Promotion = ChangeOf<'promote'>;

/** What a change of the primary would lose. A majority only elects a server that has every acknowledged write. */
export async function lossesOfPromotion(
  operator: Operator,
  change: Promotion,
  copies: Copies,
): Promise<readonly Loss[]> {
  const { database, heir, except = [], afterFaults } = change;
  if (hasVotes(database)) return [];
  const near = database.replicas.filter(({ node }) => !except.includes(node));
  const primaries = tallyOf(database).leaders.filter((node) => node !== heir && !except.includes(node));
  const heirs =
    heir === undefined ? promotable(database) : near.filter(({ node, leads }) => node === heir && leads !== true);
  if (heirs.length === 0) return [];
  const each: (readonly Loss[])[] = [];
  for (const one of heirs) each.push(await lossesWith(operator, change, { heir: one, near, primaries }, copies));
  const choosesWell = database.promotesInSync === true && afterFaults !== true;
  const losses = choosesWell && each.some((own) => own.length === 0) ? [] : each.flat();
  const silent = near.filter((one) => !one.answers && wasPrimary(database, one)).map(({ node }) => node);
  for (const node of primaries.length > 0 ? primaries : silent)
    losses.push(...[(await copies.unreplicated?.(operator, database, node)) ?? []].flat());
  return [...losses, ...(primaries.length === 0 ? lostPrimary(database, near, heirs) : [])];
}

/** For a copy that does not respond. If Quorate has not seen its role, its followers still name it. */
export const wasPrimary = ({ replicas }: DatabaseView, own: Replica): boolean =>
  returnsLeading(own) ?? replicas.some(({ sync }) => sync?.node === own.node);

interface Parties {
  readonly heir: Replica;
  /** The copies that follow the heir afterwards. */
  readonly near: readonly Replica[];
  readonly primaries: readonly string[];
}

async function lossesWith(
  operator: Operator,
  { database, heir: named }: Promotion,
  { heir, near, primaries }: Parties,
  copies: Copies,
): Promise<readonly Loss[]> {
  const { node: keeper } = heir;
  const repair =
    named === undefined && database.promotedBy !== undefined
      ? `Repair the replication of ${keeper} first, or keep ${database.promotedBy} from promoting it.`
      : `Repair the replication of ${keeper} first.`;
  const chosen = named === undefined ? `${keeper} could be promoted, but` : keeper;
  if (!heir.answers)
    return [
      {
        what: `${chosen} does not respond, so it is unknown which writes of ${database.short} it has`,
        instead: repair,
      },
    ];
  // A follower has nothing that its primary lacks.
  const others = near.filter((one) => one !== heir && one.answers && one.kind === 'standby').map(({ node }) => node);
  const losses: Loss[] = [];
  for (const source of primaries.length > 0 ? primaries : others) {
    const what = await copies.lacks(operator, { database, source, keeper });
    if (what !== null)
      losses.push({ what, instead: primaries.length > 0 ? repair : `Promote the node with the newest copy.` });
  }
  const why = primaries.length === 0 ? null : whyApart(heir, database);
  if (why === null) return losses;
  const meanwhile = losses.length === 0 ? ', so it would lack the writes that arrive meanwhile' : '';
  return [{ what: `${chosen} does not replicate (${why})${meanwhile}`, instead: repair }, ...losses];
}

/** Why new writes are not known to reach a copy. Null if they do. */
function whyApart(replica: Replica, database: DatabaseView): string | null {
  const following = followingOf(replica, database);
  if (following === null) return `it is ${replica.role ?? replica.kind}`;
  if (following.state === 'follows' || following.state === 'behind') return null;
  return following.why || 'its source is unknown';
}

/**
 * A manager replaces the copy of an old primary as soon as that is back. Where a person promotes, it stays until it is
 * compared.
 */
function lostPrimary(database: DatabaseView, near: readonly Replica[], heirs: readonly Replica[]): readonly Loss[] {
  const { promotedBy, short } = database;
  const silent = near.filter(({ answers, kind, leads }) => !answers && kind !== 'none' && leads !== false);
  if (promotedBy === undefined || silent.length === 0) return [];
  const followed = silent.filter(({ node, leads }) => leads === true || near.some(({ sync }) => sync?.node === node));
  const nodes = (followed.length > 0 ? followed : silent).map(({ node }) => node);
  const keepers = listed(
    heirs.map(({ node }) => node),
    'or',
  );
  return [
    {
      what: `${copyWords(database).theActive.replace('t', 'T')} of ${short} does not respond, so it is unknown which of its last writes ${keepers} lacks. ${promotedBy} erases them when it is back`,
      instead: `Bring ${listed(nodes)} back first.`,
    },
  ];
}
