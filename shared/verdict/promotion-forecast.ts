import { hasVotes, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { Promotes } from '../model/recipe.ts';
import type { Setting } from '../model/request.ts';
import { listed, plural } from '../text/sentences.ts';
import { copyWords } from './copy-words.ts';
import { returnsLeading } from './second-primary.ts';

/** A promotion that a person is about to start. */
export interface AskedPromotion {
  readonly node: string;
  readonly promotes: Promotes;
  /**
   * Of the action. `others: false` leaves all other servers as they are, and `database` can name the only one to
   * promote.
   */
  readonly settings: Readonly<Record<string, Setting>>;
  /** The nodes beyond a partition. */
  readonly far: readonly string[];
}

/** What a promotion would do in the lab as it is now. */
export interface PromotionForecast {
  /** What becomes of the node, in a sentence. */
  readonly lead: string;
  /** Whole sentences about the other nodes. */
  readonly effects: readonly string[];
  /** Why there would be two primaries, in whole sentences. Null if there would not. */
  readonly split: string | null;
  /** Which writes the node may lack without a way to find out, a sentence for each old primary that cannot be asked. */
  readonly leftBehind: readonly string[];
  /** The nodes with which it is compared first. Only their writes can be a reason to refuse it. */
  readonly compared: readonly string[];
}

const responds = ({ answers, leads }: Replica) => answers && leads !== null;
const names = (replicas: readonly Replica[]) => replicas.map(({ node }) => node);
const unique = <T>(all: readonly T[]) => [...new Set(all)];

/** Whether a copy is cut off alone, while the others still work together. */
export function isCutOffAlone({ replicas }: DatabaseView, node: string): boolean {
  const others = replicas.filter((one) => one.node !== node && responds(one));
  const areTogether = others.some((a) => others.some((b) => a !== b && !isCutFrom(a, b.node)));
  return areTogether && others.every((one) => isCutFrom(one, node));
}

/** Null for a lab without a database in which a person promotes. */
export function promotionForecast(databases: readonly DatabaseView[], asked: AskedPromotion): PromotionForecast | null {
  const { node, settings } = asked;
  const byHand = databases.filter((one) => !hasVotes(one) && one.promotedBy === undefined);
  const named = byHand.filter(({ id }) => id === settings['database']);
  const chosen = named.length > 0 ? named : byHand;
  const [first] = chosen;
  if (first === undefined) return null;
  const { theActive } = copyWords(first);
  const only = (lead: string) => ({ lead, effects: [], split: null, leftBehind: [], compared: [] });
  const own = chosen.map(({ replicas }) => replicas.find((one) => one.node === node));
  if (own.some((one) => one === undefined || !responds(one)))
    return only(`${node} has no server that responds, so it cannot be promoted.`);
  const changed = chosen.filter((_, at) => own[at]?.leads !== true);
  if (changed.length === 0) return only(`${node} is already ${theActive}.`);
  if (replacesOthers(asked) && changed.some((database) => isCutOffAlone(database, node)))
    return only(`${node} is cut off, so no other server could follow it. The promotion will be refused.`);
  const all = changed.map((database) => forDatabase(database, asked));
  const splits = unique(all.flatMap((one) => one.splits));
  return {
    lead: `${node} becomes ${theActive} of ${listed(changed.map(({ short }) => short))}.`,
    effects: unique(all.flatMap((one) => one.effects)),
    split: splits.length === 0 ? null : splits.join(' '),
    leftBehind: unique(all.flatMap((one) => one.leftBehind)),
    compared: unique(all.flatMap((one) => one.compared)),
  };
}

const isAlone = ({ settings }: AskedPromotion) => String(settings['others']) === 'false';
const replacesOthers = (asked: AskedPromotion) => asked.promotes.ends.length > 0 && !isAlone(asked);

function forDatabase(database: DatabaseView, asked: AskedPromotion) {
  const { node, far } = asked;
  const others = database.replicas.filter((one) => one.node !== node && one.kind !== 'none');
  // A server that cannot be asked is still named by its followers.
  const isSource = (name: string) => database.replicas.some(({ sync }) => sync?.node === name);
  const primaries = others.filter((one) => returnsLeading(one) ?? isSource(one.node));
  const fates = primaries.map((one) => fateOf(one, database, asked));
  const followers = others.filter((one) => responds(one) && !primaries.includes(one));
  const isNear = (one: Replica) => !isAlone(asked) && !far.includes(one.node);
  const following = names(followers.filter((one) => isNear(one) && one.cut !== true && !isCutFrom(one, node)));
  const left = names(followers).filter((one) => !following.includes(one));
  const nearPrimaries = primaries.filter((one) => responds(one) && isNear(one));
  return {
    splits: fates.flatMap(({ text, splits }) => (splits ? [text] : [])),
    effects: [
      ...fates.flatMap(({ text, splits }) => (splits ? [] : [text])),
      ...(following.length === 0 || !replacesOthers(asked) ? [] : [`${listed(following)} will follow ${node}.`]),
      ...(left.length === 0
        ? []
        : [
            `${listed(left)} ${isAlone(asked) ? 'will not follow' : plural(left.length, 'has no link to', 'have no link to')} ${node}.`,
          ]),
    ],
    leftBehind: primaries.filter((one) => !responds(one)).map((one) => behindWords(one.node, node)),
    compared: names(nearPrimaries.length > 0 ? nearPrimaries : followers.filter(isNear)),
  };
}

const behindWords = (old: string, node: string) =>
  `Writes that ${old} has not replicated stay on it, and will be missing on ${node}.`;

/** What becomes of an old primary. */
function fateOf(old: Replica, database: DatabaseView, asked: AskedPromotion): { text: string; splits: boolean } {
  const { node, far, promotes } = asked;
  const { theActive, backup } = copyWords(database);
  const behind = behindWords(old.node, node);
  const calm = (text: string) => ({ text, splits: false });
  const split = (text: string) => ({ text: `${text} ${behind}`, splits: true });
  if (old.kind === 'gone' || old.kind === 'stopped')
    return calm(`${old.node}, which was ${theActive}, is down. ${behind} Bring it back as a ${backup} afterwards.`);
  const state = old.kind === 'frozen' ? 'paused' : responds(old) ? 'responding' : 'hung';
  const isFar = far.includes(old.node);
  if (!isFar && !isAlone(asked) && promotes.ends.includes(state)) {
    if (state === 'paused') return calm(`${old.node} is paused, and is killed first. ${behind}`);
    if (state === 'hung') return calm(`The server on ${old.node} does not respond, and is killed first.`);
    const then = old.cut === true || isCutFrom(old, node) ? `but has no link to ${node}` : `and will follow ${node}`;
    return calm(`${old.node} stops taking writes first, ${then}.`);
  }
  if (state === 'paused')
    return calm(`${old.node} is paused, and keeps its role. ${behind} Do not resume it: bring it back as a ${backup}.`);
  if (isFar)
    return split(`${old.node} is beyond the partition and stays ${theActive} there, so the lab will be split.`);
  if (isAlone(asked)) return split(`${old.node} stays ${theActive}, so the lab will be split.`);
  return split(`${old.node} is still ${theActive}. Unless the steps of the recipe demote it, the lab will be split.`);
}
