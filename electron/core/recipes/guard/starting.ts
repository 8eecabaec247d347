import { hasVotes, type Replica } from '../../../../shared/model/database.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { copyWords } from '../../../../shared/verdict/copy-words.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { returnsLeading } from '../../../../shared/verdict/second-primary.ts';
import type { Operator } from '../../steps/step.ts';
import { replicaOn } from '../promote-by-hand.ts';
import type { ChangeOf } from './changes.ts';
import type { Copies, Loss } from './copies.ts';

type Start = ChangeOf<'start'>;

/**
 * What is lost if a server comes back with less than the others have, and they copy it. A majority never follows such a
 * server.
 */
export async function lossesOfStart(operator: Operator, change: Start, copies: Copies): Promise<readonly Loss[]> {
  const { database, node, keepsMemory } = change;
  if (hasVotes(database)) return [];
  const { leaders } = tallyOf(database);
  const takeover = await lossesOfTakeover(operator, change, copies);
  const own = replicaOn(database, node);
  const emptied =
    keepsMemory === true || own === undefined
      ? null
      : await (leaders.includes(node)
          ? lossOfRestart(operator, change, copies)
          : lossOfFollowers(operator, change, own, copies));
  return [takeover, emptied ?? [], (await lossOfGivenUp(operator, change, copies)) ?? []].flat();
}

/** A manager that is looking for a successor takes the first copy that it gets, however old. */
async function lossOfGivenUp(operator: Operator, { database, node }: Start, copies: Copies): Promise<Loss | null> {
  const primary = database.replicas.find(({ answers, leads, cut }) => answers && leads && cut !== true)?.node;
  if (primary === undefined || primary === node) return null;
  const why = (await copies.givenUp?.(operator, database, primary)) ?? null;
  if (why === null) return null;
  return {
    what: `${primary} is ${copyWords(database).theActive}, but ${why}. ${node} could be promoted without the writes that it has missed`,
    instead: `Repair ${primary} first.`,
  };
}

/** What is lost if a manager promotes a node as soon as it has it back. */
export async function lossesOfTakeover(
  operator: Operator,
  { database, node: keeper, after }: Omit<ChangeOf<'reunite'>, 'does'>,
  copies: Copies,
): Promise<readonly Loss[]> {
  if (hasVotes(database)) return [];
  const against = async (source: string) => (await copies.takesOver?.(operator, { database, source, keeper })) ?? null;
  if (after !== undefined) {
    const each: (Loss | null)[] = [];
    for (const source of after) each.push(await against(source));
    const [first] = each;
    // The manager chooses the successor that it likes best, which keeps its role unless the node beats it, too.
    if (first == null || each.includes(null)) return [];
    return [{ ...first, what: `${keeper} can lose its role, and would come back by itself. ${first.what}` }];
  }
  const { leaders } = tallyOf(database);
  const source = leaders.find((one) => one !== keeper);
  if (leaders.length > 0) return source === undefined ? [] : [(await against(source)) ?? []].flat();
  for (const { node } of database.replicas) {
    if (node === keeper || (await copies.wasPromoted?.(operator, node)) !== true) continue;
    const loss = await against(node);
    if (loss === null) continue;
    const first = `Bring the other nodes back without ${keeper}, so that ${node} takes the writes again.`;
    return [{ ...loss, instead: `${first} ${loss.instead}` }];
  }
  return [];
}

async function lossOfRestart(operator: Operator, { database, node }: Start, copies: Copies): Promise<Loss | null> {
  const why = (await copies.startsEmpty?.(operator, database, node)) ?? null;
  if (why === null) return (await copies.unsaved?.(operator, database, node)) ?? null;
  return { what: `${why}, so it would start again without its writes`, instead: 'Let it store them on disk first.' };
}

/** For a server that is down. Its own writes are gone already, but the others still have them. */
async function lossOfFollowers(operator: Operator, change: Start, own: Replica, copies: Copies): Promise<Loss | null> {
  const { database, node } = change;
  const others = database.replicas.filter((one) => one !== own && one.kind !== 'none');
  const followers = others.filter(({ answers, leads, sync }) => answers && leads === false && sync?.node === node);
  const isRoleOpen =
    returnsLeading(own) !== false &&
    !others.some(({ answers, leads, sync }) => answers && (leads === true || sync?.node != null));
  if (followers.length === 0 && !isRoleOpen) return null;
  const names = (replicas: readonly Replica[]) => listed(replicas.map((one) => one.node));
  if (change.isImplied && copies.isDiskUnknown && database.promotesInSync !== true && followers.length > 0)
    return {
      what: `The recipe does not say whether ${node} starts with its writes (\`onDisk\`). If it does not, ${names(followers)} would lose all rows`,
      instead: `If you know that it does, start ${node} first.`,
    };
  const why = (await copies.startsEmpty?.(operator, database, node)) ?? null;
  if (why === null) return null;
  const { backup, theActive } = copyWords(database);
  if (followers.length > 0)
    return {
      what: `${why}, so ${names(followers)} would lose all rows`,
      instead:
        database.promotedBy === undefined
          ? `Promote a ${backup} instead.`
          : `Wait until ${database.promotedBy} has promoted a ${backup}. Repair it first if it cannot.`,
    };
  const holders = await withData(operator, change, others, copies);
  if (holders.length === 0) return null;
  return {
    what: `${why}, so ${names(holders)} would lose all rows if it is ${theActive}`,
    instead: `Bring ${names(holders)} back first.`,
  };
}

/** Those of the copies that may hold writes. A server that is paused or hangs still has its memory. */
async function withData(
  operator: Operator,
  { database }: Start,
  replicas: readonly Replica[],
  copies: Copies,
): Promise<readonly Replica[]> {
  const holders: Replica[] = [];
  for (const one of replicas.filter(({ answers }) => !answers)) {
    const hasEnded = one.kind === 'gone' || one.kind === 'stopped';
    if (!hasEnded || (await copies.startsEmpty?.(operator, database, one.node)) == null) holders.push(one);
  }
  return holders;
}
