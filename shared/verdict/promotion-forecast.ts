import { hasElections, isCutFrom, type DatabaseView, type Replica } from '../model/database.ts';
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
   * The action's settings. With `others: false`, the action leaves all other servers as they are. With `database`, it
   * promotes only that database.
   */
  readonly settings: Readonly<Record<string, Setting>>;
  /** The nodes on the other side of a partition. */
  readonly nodesBeyondPartition: readonly string[];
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
  readonly leftBehindSentences: readonly string[];
  /**
   * The nodes whose data the guard compares with the promoted node's before the promotion. The guard can only refuse
   * the promotion because of writes on these nodes.
   */
  readonly comparedNodes: readonly string[];
}

const respondsWithRole = ({ answers, leads }: Replica) => answers && leads !== null;
const listNodeNames = (replicas: readonly Replica[]) => replicas.map(({ node }) => node);
const unique = <T>(items: readonly T[]) => [...new Set(items)];

/** Whether a replica is cut off from all other responding replicas, while those can still reach each other. */
export function isCutOffAlone({ replicas }: DatabaseView, node: string): boolean {
  const others = replicas.filter((one) => one.node !== node && respondsWithRole(one));
  const othersReachEachOther = others.some((a) => others.some((b) => a !== b && !isCutFrom(a, b.node)));
  return othersReachEachOther && others.every((one) => isCutFrom(one, node));
}

/**
 * Predicts what a manual promotion would do to each node, and whether it would cause split brain. Returns null if the
 * lab has no database with manual failover. It first rules out a promotion that would do nothing or be refused. Then it
 * predicts, for each database, what becomes of the old primaries and which followers will follow the promoted node.
 */
export function forecastPromotion(
  databases: readonly DatabaseView[],
  promotion: PromotionRequest,
): PromotionForecast | null {
  const { node, settings } = promotion;
  const manualDatabases = databases.filter((one) => {
    const hasFailoverManager = one.promotedBy !== undefined;
    return !hasElections(one) && !hasFailoverManager;
  });
  const namedDatabases = manualDatabases.filter(({ id }) => id === settings['database']);
  const selectedDatabases = namedDatabases.length > 0 ? namedDatabases : manualDatabases;
  const [firstDatabase] = selectedDatabases;
  if (firstDatabase === undefined) return null;
  const { thePrimary } = getRolePhrases(firstDatabase);
  const withoutEffects = (lead: string) => ({
    lead,
    effects: [],
    splitBrainWarning: null,
    leftBehindSentences: [],
    comparedNodes: [],
  });
  const candidateReplicas = selectedDatabases.map(({ replicas }) => replicas.find((one) => one.node === node));
  if (candidateReplicas.some((one) => one === undefined || !respondsWithRole(one)))
    return withoutEffects(`${node} has no server that responds, so it cannot be promoted.`);
  const databasesToPromote = selectedDatabases.filter((_, index) => candidateReplicas[index]?.leads !== true);
  if (databasesToPromote.length === 0) return withoutEffects(`${node} is already ${thePrimary}.`);
  if (reconfiguresOthers(promotion) && databasesToPromote.some((database) => isCutOffAlone(database, node)))
    return withoutEffects(`${node} is cut off, so no other server could follow it. The promotion will be refused.`);
  const forecasts = databasesToPromote.map((database) => forecastDatabase(database, promotion));
  const splitBrainReasons = unique(forecasts.flatMap((one) => one.splitBrainReasons));
  return {
    lead: `${node} becomes ${thePrimary} of ${formatList(databasesToPromote.map(({ short }) => short))}.`,
    effects: unique(forecasts.flatMap((one) => one.effects)),
    splitBrainWarning: splitBrainReasons.length === 0 ? null : splitBrainReasons.join(' '),
    leftBehindSentences: unique(forecasts.flatMap((one) => one.leftBehind)),
    comparedNodes: unique(forecasts.flatMap((one) => one.comparedNodes)),
  };
}

const leavesOthersUnchanged = ({ settings }: PromotionRequest) => String(settings['others']) === 'false';
// Whether the promotion demotes or kills old primaries, and redirects the followers. `promotes.ends` lists the states
// of an old primary in which the action does that: responding, paused or hung.
const reconfiguresOthers = (promotion: PromotionRequest) =>
  promotion.promotes.ends.length > 0 && !leavesOthersUnchanged(promotion);

/** Predicts the effect of the promotion on the other replicas of one database. */
function forecastDatabase(database: DatabaseView, promotion: PromotionRequest) {
  const { node, nodesBeyondPartition } = promotion;
  const others = database.replicas.filter((one) => one.node !== node && one.kind !== 'none');
  // A server whose role is unknown counts as a primary if a follower replicates from it.
  const isReplicationSource = (name: string) => database.replicas.some(({ sync }) => sync?.node === name);
  const oldPrimaries = others.filter((one) => willReturnAsPrimary(one) ?? isReplicationSource(one.node));
  const oldPrimaryOutcomes = oldPrimaries.map((one) => forecastOldPrimary(one, database, promotion));
  const followers = others.filter((one) => respondsWithRole(one) && !oldPrimaries.includes(one));
  const isReconfigured = (one: Replica) =>
    !leavesOthersUnchanged(promotion) && !nodesBeyondPartition.includes(one.node);
  const followingNodes = listNodeNames(
    followers.filter((one) => isReconfigured(one) && one.cut !== true && !isCutFrom(one, node)),
  );
  const notFollowingNodes = listNodeNames(followers).filter((one) => !followingNodes.includes(one));
  const notFollowingVerb = leavesOthersUnchanged(promotion)
    ? 'will not follow'
    : plural(notFollowingNodes.length, 'has no link to', 'have no link to');
  const reconfiguredPrimaries = oldPrimaries.filter((one) => respondsWithRole(one) && isReconfigured(one));
  return {
    splitBrainReasons: oldPrimaryOutcomes.filter(({ isSplitBrain }) => isSplitBrain).map(({ text }) => text),
    effects: [
      ...oldPrimaryOutcomes.filter(({ isSplitBrain }) => !isSplitBrain).map(({ text }) => text),
      ...(followingNodes.length === 0 || !reconfiguresOthers(promotion)
        ? []
        : [`${formatList(followingNodes)} will follow ${node}.`]),
      ...(notFollowingNodes.length === 0 ? [] : [`${formatList(notFollowingNodes)} ${notFollowingVerb} ${node}.`]),
    ],
    leftBehind: oldPrimaries
      .filter((one) => !respondsWithRole(one))
      .map((one) => describeMissingWrites(one.node, node)),
    // The guard compares the promoted node with the responding old primaries that the promotion reconfigures. If there
    // are none, it compares it with the followers that the promotion reconfigures.
    comparedNodes: listNodeNames(
      reconfiguredPrimaries.length > 0 ? reconfiguredPrimaries : followers.filter(isReconfigured),
    ),
  };
}

const describeMissingWrites = (oldPrimary: string, promotedNode: string) =>
  `Writes that ${oldPrimary} has not replicated stay on it, and will be missing on ${promotedNode}.`;

/**
 * Describes what becomes of an old primary, and whether that is split brain. The cases are: it is down; the promotion
 * demotes or kills it; it stays paused; or it keeps running as a primary, which is split brain.
 */
function forecastOldPrimary(
  oldPrimary: Replica,
  database: DatabaseView,
  promotion: PromotionRequest,
): { text: string; isSplitBrain: boolean } {
  const { node, nodesBeyondPartition, promotes } = promotion;
  const { thePrimary, backupNoun } = getRolePhrases(database);
  const missingWritesSentence = describeMissingWrites(oldPrimary.node, node);
  const outcomeWithoutSplit = (text: string) => ({ text, isSplitBrain: false });
  const outcomeWithSplit = (text: string) => ({ text: `${text} ${missingWritesSentence}`, isSplitBrain: true });
  if (oldPrimary.kind === 'gone' || oldPrimary.kind === 'stopped')
    return outcomeWithoutSplit(
      `${oldPrimary.node}, which was ${thePrimary}, is down. ${missingWritesSentence} Bring it back as a ${backupNoun} afterwards.`,
    );
  const runningState = respondsWithRole(oldPrimary) ? 'responding' : 'hung';
  const state = oldPrimary.kind === 'frozen' ? 'paused' : runningState;
  const isBeyondPartition = nodesBeyondPartition.includes(oldPrimary.node);
  const isDemotedOrKilled = !isBeyondPartition && !leavesOthersUnchanged(promotion) && promotes.ends.includes(state);
  if (isDemotedOrKilled) {
    if (state === 'paused')
      return outcomeWithoutSplit(`${oldPrimary.node} is paused, and is killed first. ${missingWritesSentence}`);
    if (state === 'hung')
      return outcomeWithoutSplit(`The server on ${oldPrimary.node} does not respond, and is killed first.`);
    const afterwards =
      oldPrimary.cut === true || isCutFrom(oldPrimary, node) ? `but has no link to ${node}` : `and will follow ${node}`;
    return outcomeWithoutSplit(`${oldPrimary.node} stops taking writes first, ${afterwards}.`);
  }
  if (state === 'paused')
    return outcomeWithoutSplit(
      `${oldPrimary.node} is paused, and keeps its role. ${missingWritesSentence} Do not resume it: bring it back as a ${backupNoun}.`,
    );
  if (isBeyondPartition)
    return outcomeWithSplit(
      `${oldPrimary.node} is beyond the partition and stays ${thePrimary} there, so the lab will be split.`,
    );
  if (leavesOthersUnchanged(promotion))
    return outcomeWithSplit(`${oldPrimary.node} stays ${thePrimary}, so the lab will be split.`);
  return outcomeWithSplit(
    `${oldPrimary.node} is still ${thePrimary}. Unless the steps of the recipe demote it, the lab will be split.`,
  );
}
