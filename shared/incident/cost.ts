import { hasElections, isCutFrom, type DatabaseView } from '../model/database.ts';
import type { ActionInfo } from '../model/recipe.ts';
import { formatList } from '../text/sentences.ts';
import { getRolePhrases, formatLogSize } from '../verdict/role-phrases.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';
import { isCutOffAlone, forecastPromotion } from '../verdict/promotion-forecast.ts';
import { getTally } from '../verdict/quorum.ts';
import { isNodeRemoval, type Remedy } from '../verdict/remedy.ts';

/**
 * Describes, in whole sentences, the harm that a repair can do in this lab. Null if the repair is safe, although the
 * guard can still refuse it.
 */
export function describeRepairCost(lab: VerdictInput, remedy: Remedy, actions: readonly ActionInfo[]): string | null {
  if ('caution' in remedy && remedy.caution !== undefined) return remedy.caution;
  if (isNodeRemoval(remedy))
    return remedy.force === true ? `Removes ${remedy.node} with its data, even if no other node has it.` : null;
  if (remedy.do !== 'action') return null;
  const { node, settings = {} } = remedy;
  const { promotes, loses: declaredLoss, repairs } = actions.find(({ id }) => id === remedy.action) ?? {};
  const isPromotion = promotes !== undefined;
  const rejoinsOldPrimary = repairs === 'old primary';
  if (isPromotion && node !== undefined) {
    const nodesBeyondPartition = lab.databases.flatMap(
      ({ replicas }) => replicas.find((replica) => replica.node === node)?.cutFrom ?? [],
    );
    const forecast = forecastPromotion(lab.databases, {
      node,
      promotes,
      settings,
      nodesBeyondPartition,
    });
    if (forecast?.splitBrainWarning != null) return forecast.splitBrainWarning;
    if (forecast !== null && forecast.leftBehindSentences.length > 0) {
      const lagSentences = new Set(lab.databases.flatMap((database) => describeLag(database, node)));
      return [...forecast.leftBehindSentences, ...lagSentences].join(' ');
    }
  }
  const lossSentence = declaredLoss === undefined ? null : `What is lost: ${declaredLoss}`;
  // A setting that was parsed from a command line is a string.
  if (String(settings['force']) === 'true')
    return lossSentence ?? 'It goes on even if that erases acknowledged writes.';
  if (rejoinsOldPrimary && lab.databases.some((database) => getTally(database).state === 'split'))
    return `It is refused if ${node ?? 'the node'} has data of its own. Writes of Keep writing that only it has are lost.`;
  // A rejoin compares the replicas first, and is refused if it would lose anything.
  const { backAs: roleAfterRejoin } = remedy;
  const isRejoin = roleAfterRejoin !== undefined || rejoinsOldPrimary;
  return isRejoin ? null : lossSentence;
}

/**
 * Returns one sentence on how up to date a replica is relative to the others, or none if the product has not compared
 * them.
 */
function describeLag(database: DatabaseView, node: string): readonly string[] {
  const comparedReplicas = database.replicas.flatMap(({ node: name, answers, sync }) => {
    const bytesBehindNewest = sync?.lacks;
    return answers && bytesBehindNewest !== undefined ? [{ name, bytesBehindNewest }] : [];
  });
  const lagBytes = comparedReplicas.find(({ name }) => name === node)?.bytesBehindNewest;
  const upToDateNodes = comparedReplicas
    .filter(({ bytesBehindNewest }) => bytesBehindNewest === 0)
    .map(({ name }) => name);
  if (lagBytes === undefined || upToDateNodes.length === 0) return [];
  if (lagBytes > 0) return [`${node} is ${formatLogSize(lagBytes)} behind ${formatList(upToDateNodes)}.`];
  if (upToDateNodes.length > 1) return [`${formatList(upToDateNodes)} are equally up to date.`];
  return [`${node} is the most up-to-date ${getRolePhrases(database).backupNoun}.`];
}

/**
 * Returns the promotion that an administrator might consider when a standby is cut off from the primary. No warning
 * advises that promotion, since it causes split brain. The list has at most one entry, and only for a database with
 * manual promotion and exactly one primary.
 */
export function listPromotionsBeyondCut(
  { databases }: VerdictInput,
  actions: readonly ActionInfo[],
): readonly Remedy[] {
  const promoteActionId = actions.find(({ promotes }) => promotes !== undefined)?.id;
  const database = databases.find(hasManualPromotion);
  const [primary, secondPrimary] = database === undefined ? [] : getTally(database).leaders;
  if (promoteActionId === undefined || database === undefined || primary === undefined || secondPrimary !== undefined)
    return [];
  const cutOffStandby = database.replicas.find(
    (replica) =>
      replica.answers &&
      replica.leads === false &&
      isCutFrom(replica, primary) &&
      !isCutOffAlone(database, replica.node),
  );
  return cutOffStandby === undefined ? [] : [{ do: 'action', action: promoteActionId, node: cutOffStandby.node }];
}

/** Whether the database has neither elections nor a failover manager. */
const hasManualPromotion = (database: DatabaseView) => !hasElections(database) && database.promotedBy === undefined;
