import { hasElections } from '../model/replication.ts';
import { isCutFrom, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { PromotionBehaviour } from '../model/recipe.ts';
import type { Setting } from '../model/request.ts';
import { formatList, plural } from '../text/sentences.ts';
import { getRolePhrases } from './role-phrases.ts';
import { willReturnAsPrimary } from './second-primary.ts';

/** A manual promotion that the user is about to start. */
export interface PromotionRequest {
  readonly node: string;
  /**
   * What the recipe says about its action. `promotes.ends` lists the states (`responding`, `hung`, `paused`) in which
   * the action demotes or kills an old primary. It is empty if Quorate does not know what the action's steps do.
   */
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

/** Whether a server responds, and says if it is a primary. `leads` is null while that is unknown. */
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
 * predicts, for each database, what becomes of the old primaries and which standbys will follow the promoted node.
 */
export function forecastPromotion(
  databases: readonly DatabaseView[],
  promotion: PromotionRequest,
): PromotionForecast | null {
  const { node } = promotion;
  const selectedDatabases = selectDatabases(databases, promotion);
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
  if (isKnownToReconfigureOthers(promotion) && databasesToPromote.some((database) => isCutOffAlone(database, node)))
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

/** Returns the databases with manual failover: the one that the settings name, or else all of them. */
function selectDatabases(databases: readonly DatabaseView[], { settings }: PromotionRequest): readonly DatabaseView[] {
  const manualDatabases = databases.filter((one) => {
    const hasFailoverManager = one.promotedBy !== undefined;
    return !hasElections(one) && !hasFailoverManager;
  });
  const namedDatabases = manualDatabases.filter(({ id }) => id === settings['database']);
  return namedDatabases.length > 0 ? namedDatabases : manualDatabases;
}

const leavesOthersUnchanged = ({ settings }: PromotionRequest) => String(settings['others']) === 'false';

/** Whether the action may change the server on this node: its settings allow that, and no partition is in the way. */
const mayChangeNode = (promotion: PromotionRequest, node: string): boolean =>
  !leavesOthersUnchanged(promotion) && !promotion.nodesBeyondPartition.includes(node);

/** Whether Quorate knows that the action demotes or kills old primaries, and redirects the standbys. */
const isKnownToReconfigureOthers = (promotion: PromotionRequest) =>
  promotion.promotes.ends.length > 0 && !leavesOthersUnchanged(promotion);

/** Predicts the effect of the promotion on the other replicas of one database: its old primaries and its standbys. */
function forecastDatabase(database: DatabaseView, promotion: PromotionRequest) {
  const { node } = promotion;
  const holdsCopy = (one: Replica) => one.kind !== 'none';
  const others = database.replicas.filter((one) => one.node !== node && holdsCopy(one));
  const oldPrimaries = others.filter((one) => isOldPrimary(one, database));
  const oldPrimaryOutcomes = oldPrimaries.map((one) => forecastOldPrimary(one, database, promotion));
  const standbys = others.filter((one) => respondsWithRole(one) && !oldPrimaries.includes(one));
  const mayChange = (one: Replica) => mayChangeNode(promotion, one.node);
  const primariesToDemote = oldPrimaries.filter((one) => respondsWithRole(one) && mayChange(one));
  return {
    splitBrainReasons: oldPrimaryOutcomes.filter(({ isSplitBrain }) => isSplitBrain).map(({ text }) => text),
    effects: [
      ...oldPrimaryOutcomes.filter(({ isSplitBrain }) => !isSplitBrain).map(({ text }) => text),
      ...forecastStandbys(standbys, promotion),
    ],
    leftBehind: oldPrimaries
      .filter((one) => !respondsWithRole(one))
      .map((one) => describeMissingWrites(one.node, node)),
    // The guard compares the promoted node with the primaries to demote, or else with the standbys to redirect.
    comparedNodes: listNodeNames(primariesToDemote.length > 0 ? primariesToDemote : standbys.filter(mayChange)),
  };
}

/**
 * Whether a server is a primary, or would be one again once it runs. If its role is unknown, it counts as a primary if
 * a standby names it as the source of its replication (`sync`).
 */
function isOldPrimary(replica: Replica, { replicas }: DatabaseView): boolean {
  return willReturnAsPrimary(replica) ?? replicas.some(({ sync }) => sync?.node === replica.node);
}

/** Whether a replica cannot reach `node`: its own node is disconnected (`cut`), or the link between the two is cut. */
const hasNoLinkTo = (replica: Replica, node: string): boolean => replica.cut === true || isCutFrom(replica, node);

/** Says which standbys will follow the promoted node, and which will not. */
function forecastStandbys(standbys: readonly Replica[], promotion: PromotionRequest): readonly string[] {
  const { node } = promotion;
  const followingNodes = listNodeNames(
    standbys.filter((one) => mayChangeNode(promotion, one.node) && !hasNoLinkTo(one, node)),
  );
  const notFollowingNodes = listNodeNames(standbys).filter((one) => !followingNodes.includes(one));
  const sentences: string[] = [];
  if (followingNodes.length > 0 && isKnownToReconfigureOthers(promotion))
    sentences.push(`${formatList(followingNodes)} will follow ${node}.`);
  if (notFollowingNodes.length > 0) {
    const verb = leavesOthersUnchanged(promotion)
      ? 'will not follow'
      : plural(notFollowingNodes.length, 'has no link to', 'have no link to');
    sentences.push(`${formatList(notFollowingNodes)} ${verb} ${node}.`);
  }
  return sentences;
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
  const isNodeOrServerDown = oldPrimary.kind === 'gone' || oldPrimary.kind === 'stopped';
  if (isNodeOrServerDown)
    return outcomeWithoutSplit(
      `${oldPrimary.node}, which was ${thePrimary}, is down. ${missingWritesSentence} Bring it back as a ${backupNoun} afterwards.`,
    );
  const runningState = respondsWithRole(oldPrimary) ? 'responding' : 'hung';
  const state = oldPrimary.kind === 'frozen' ? 'paused' : runningState;
  const isBeyondPartition = nodesBeyondPartition.includes(oldPrimary.node);
  const isDemotedOrKilled = mayChangeNode(promotion, oldPrimary.node) && promotes.ends.includes(state);
  if (isDemotedOrKilled) {
    if (state === 'paused')
      return outcomeWithoutSplit(`${oldPrimary.node} is paused, and is killed first. ${missingWritesSentence}`);
    if (state === 'hung')
      return outcomeWithoutSplit(`The server on ${oldPrimary.node} does not respond, and is killed first.`);
    const afterwards = hasNoLinkTo(oldPrimary, node) ? `but has no link to ${node}` : `and will follow ${node}`;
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
