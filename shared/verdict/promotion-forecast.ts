import { hasVotes, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
import type { PromotionBehaviour } from '../model/recipe.ts';
import type { Setting } from '../model/request.ts';
import { formatList, plural } from '../text/sentences.ts';
import { getRolePhrases } from './role-phrases.ts';
import { willReturnAsPrimary } from './second-primary.ts';

/** A manual promotion that the user is about to start. */
export interface PromotionRequest {
  readonly node: string;
  readonly promotes: PromotionBehaviour;
  /**
   * The action's settings. `others: false` leaves all other servers as they are, and `database` can name the only
   * database to promote.
   */
  readonly settings: Readonly<Record<string, Setting>>;
  /** The nodes on the other side of a partition. */
  readonly beyondPartition: readonly string[];
}

/** The predicted effect of a promotion, which is shown before the user confirms it. */
export interface PromotionForecast {
  /** The opening sentence, which says what becomes of the promoted node. */
  readonly lead: string;
  /** Whole sentences about the other nodes. */
  readonly effects: readonly string[];
  /** Why there would be two primaries, in whole sentences. Null if there would not. */
  readonly splitBrainWarning: string | null;
  /** A sentence for each unresponsive old primary, warning that the promoted node may lack its writes. */
  readonly leftBehind: readonly string[];
  /**
   * The nodes whose data the guard compares with the promoted node's before the promotion. The guard can only refuse
   * the promotion because of writes on these nodes.
   */
  readonly comparedNodes: readonly string[];
}

const responds = ({ answers, leads }: Replica) => answers && leads !== null;
const listNodeNames = (replicas: readonly Replica[]) => replicas.map(({ node }) => node);
const unique = <T>(items: readonly T[]) => [...new Set(items)];

/** Whether a replica is cut off from all other responding replicas, while those can still reach each other. */
export function isCutOffAlone({ replicas }: DatabaseView, node: string): boolean {
  const others = replicas.filter((one) => one.node !== node && responds(one));
  const othersReachEachOther = others.some((a) => others.some((b) => a !== b && !isCutFrom(a, b.node)));
  return othersReachEachOther && others.every((one) => isCutFrom(one, node));
}

/**
 * Predicts what a manual promotion would do to each node, and whether it would cause split brain. Returns null for a
 * lab without a manually promoted database.
 * It first rules out a promotion that would do nothing or be refused. Then it predicts, for each database, what becomes
 * of the old primaries and which followers will follow the promoted node.
 */
export function forecastPromotion(
  databases: readonly DatabaseView[],
  promotion: PromotionRequest,
): PromotionForecast | null {
  const { node, settings } = promotion;
  const manualDatabases = databases.filter((one) => !hasVotes(one) && one.promotedBy === undefined);
  const namedDatabases = manualDatabases.filter(({ id }) => id === settings['database']);
  const selectedDatabases = namedDatabases.length > 0 ? namedDatabases : manualDatabases;
  const [firstDatabase] = selectedDatabases;
  if (firstDatabase === undefined) return null;
  const { theActive } = getRolePhrases(firstDatabase);
  const withoutEffects = (lead: string) => ({
    lead,
    effects: [],
    splitBrainWarning: null,
    leftBehind: [],
    comparedNodes: [],
  });
  const candidateReplicas = selectedDatabases.map(({ replicas }) => replicas.find((one) => one.node === node));
  if (candidateReplicas.some((one) => one === undefined || !responds(one)))
    return withoutEffects(`${node} has no server that responds, so it cannot be promoted.`);
  const databasesToPromote = selectedDatabases.filter((_, index) => candidateReplicas[index]?.leads !== true);
  if (databasesToPromote.length === 0) return withoutEffects(`${node} is already ${theActive}.`);
  if (replacesOthers(promotion) && databasesToPromote.some((database) => isCutOffAlone(database, node)))
    return withoutEffects(`${node} is cut off, so no other server could follow it. The promotion will be refused.`);
  const forecasts = databasesToPromote.map((database) => forecastDatabase(database, promotion));
  const splits = unique(forecasts.flatMap((one) => one.splits));
  return {
    lead: `${node} becomes ${theActive} of ${formatList(databasesToPromote.map(({ short }) => short))}.`,
    effects: unique(forecasts.flatMap((one) => one.effects)),
    splitBrainWarning: splits.length === 0 ? null : splits.join(' '),
    leftBehind: unique(forecasts.flatMap((one) => one.leftBehind)),
    comparedNodes: unique(forecasts.flatMap((one) => one.compared)),
  };
}

const leavesOthersUnchanged = ({ settings }: PromotionRequest) => String(settings['others']) === 'false';
// Whether the promotion demotes or kills old primaries and redirects the followers. `promotes.ends` lists the states
// (responding, paused, hung) in which the action demotes or kills an old primary.
const replacesOthers = (promotion: PromotionRequest) =>
  promotion.promotes.ends.length > 0 && !leavesOthersUnchanged(promotion);

/** Predicts the effect of the promotion on the other replicas of one database. */
function forecastDatabase(database: DatabaseView, promotion: PromotionRequest) {
  const { node, beyondPartition } = promotion;
  const others = database.replicas.filter((one) => one.node !== node && one.kind !== 'none');
  // An unresponsive server whose role is unknown counts as a primary if a follower replicates from that server.
  const isSource = (name: string) => database.replicas.some(({ sync }) => sync?.node === name);
  const primaries = others.filter((one) => willReturnAsPrimary(one) ?? isSource(one.node));
  const oldPrimaryOutcomes = primaries.map((one) => forecastOldPrimary(one, database, promotion));
  const followers = others.filter((one) => responds(one) && !primaries.includes(one));
  const isReconfigured = (one: Replica) => !leavesOthersUnchanged(promotion) && !beyondPartition.includes(one.node);
  const followingNodes = listNodeNames(
    followers.filter((one) => isReconfigured(one) && one.cut !== true && !isCutFrom(one, node)),
  );
  const notFollowingNodes = listNodeNames(followers).filter((one) => !followingNodes.includes(one));
  const notFollowingVerb = leavesOthersUnchanged(promotion)
    ? 'will not follow'
    : plural(notFollowingNodes.length, 'has no link to', 'have no link to');
  const reconfiguredPrimaries = primaries.filter((one) => responds(one) && isReconfigured(one));
  return {
    splits: oldPrimaryOutcomes.flatMap(({ text, splits }) => (splits ? [text] : [])),
    effects: [
      ...oldPrimaryOutcomes.flatMap(({ text, splits }) => (splits ? [] : [text])),
      ...(followingNodes.length === 0 || !replacesOthers(promotion)
        ? []
        : [`${formatList(followingNodes)} will follow ${node}.`]),
      ...(notFollowingNodes.length === 0 ? [] : [`${formatList(notFollowingNodes)} ${notFollowingVerb} ${node}.`]),
    ],
    leftBehind: primaries.filter((one) => !responds(one)).map((one) => describeMissingWrites(one.node, node)),
    // The guard compares the promoted node with the responding old primaries that the promotion reconfigures. If there
    // are none, it compares it with the followers that the promotion reconfigures.
    compared: listNodeNames(
      reconfiguredPrimaries.length > 0 ? reconfiguredPrimaries : followers.filter(isReconfigured),
    ),
  };
}

const describeMissingWrites = (oldPrimary: string, node: string) =>
  `Writes that ${oldPrimary} has not replicated stay on it, and will be missing on ${node}.`;

/**
 * Describes what becomes of an old primary, and whether that is split brain. The cases are: it is down; the promotion
 * demotes or kills it; it stays paused; or it keeps running as a primary, which is split brain.
 */
function forecastOldPrimary(
  oldPrimary: Replica,
  database: DatabaseView,
  promotion: PromotionRequest,
): { text: string; splits: boolean } {
  const { node, beyondPartition, promotes } = promotion;
  const { theActive, backup } = getRolePhrases(database);
  const missingWrites = describeMissingWrites(oldPrimary.node, node);
  const noSplit = (text: string) => ({ text, splits: false });
  const split = (text: string) => ({ text: `${text} ${missingWrites}`, splits: true });
  if (oldPrimary.kind === 'gone' || oldPrimary.kind === 'stopped')
    return noSplit(
      `${oldPrimary.node}, which was ${theActive}, is down. ${missingWrites} Bring it back as a ${backup} afterwards.`,
    );
  const runningState = responds(oldPrimary) ? 'responding' : 'hung';
  const state = oldPrimary.kind === 'frozen' ? 'paused' : runningState;
  const isBeyondPartition = beyondPartition.includes(oldPrimary.node);
  const isDemotedOrKilled = !isBeyondPartition && !leavesOthersUnchanged(promotion) && promotes.ends.includes(state);
  if (isDemotedOrKilled) {
    if (state === 'paused') return noSplit(`${oldPrimary.node} is paused, and is killed first. ${missingWrites}`);
    if (state === 'hung') return noSplit(`The server on ${oldPrimary.node} does not respond, and is killed first.`);
    const afterwards =
      oldPrimary.cut === true || isCutFrom(oldPrimary, node) ? `but has no link to ${node}` : `and will follow ${node}`;
    return noSplit(`${oldPrimary.node} stops taking writes first, ${afterwards}.`);
  }
  if (state === 'paused')
    return noSplit(
      `${oldPrimary.node} is paused, and keeps its role. ${missingWrites} Do not resume it: bring it back as a ${backup}.`,
    );
  if (isBeyondPartition)
    return split(`${oldPrimary.node} is beyond the partition and stays ${theActive} there, so the lab will be split.`);
  if (leavesOthersUnchanged(promotion))
    return split(`${oldPrimary.node} stays ${theActive}, so the lab will be split.`);
  return split(
    `${oldPrimary.node} is still ${theActive}. Unless the steps of the recipe demote it, the lab will be split.`,
  );
}
