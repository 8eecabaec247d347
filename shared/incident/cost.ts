import { hasElections } from '../model/replication.ts';
import { isCutFrom } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { ActionInfo } from '../model/recipe.ts';
import { formatList } from '../text/sentences.ts';
import { listNodesBeyondCut } from '../verdict/beyond-cut.ts';
import { getRolePhrases, formatLogSize } from '../verdict/role-phrases.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';
import { isCutOffAlone, forecastPromotion } from '../verdict/promotion-forecast.ts';
import { getTally } from '../verdict/quorum.ts';
import { isNodeRemoval, type Remedy } from '../verdict/remedy.ts';

/**
 * Describes, in whole sentences, the harm that a repair can do in this lab. Null if the repair is safe, although the
 * guard can still refuse it. A remedy can bring its own text, a `caution`. Otherwise only an action of the recipe
 * can do harm, and the removal of a node if it is forced.
 */
export function describeRepairCost(lab: VerdictInput, remedy: Remedy, actions: readonly ActionInfo[]): string | null {
  if ('caution' in remedy && remedy.caution !== undefined) return remedy.caution;
  if (isNodeRemoval(remedy))
    return remedy.force === true ? `Removes ${remedy.node} with its data, even if no other node has it.` : null;
  if (remedy.do !== 'action') return null;
  const action = actions.find(({ id }) => id === remedy.action);
  return describePromotionRisk(lab, remedy, action) ?? describeActionLoss(lab, remedy, action);
}

type ActionRemedy = Extract<Remedy, { readonly do: 'action' }>;

/**
 * Describes the risk of a promotion: a split brain, or else lost writes of an old primary that does not respond. Null
 * if there is neither, or the action is not a promotion.
 */
function describePromotionRisk(
  lab: VerdictInput,
  { node, settings = {} }: ActionRemedy,
  action: ActionInfo | undefined,
): string | null {
  const promotes = action?.promotes;
  if (promotes === undefined || node === undefined) return null;
  const { databases } = lab;
  const nodesBeyondPartition = listNodesBeyondCut(lab, node);
  const forecast = forecastPromotion(databases, { node, promotes, settings, nodesBeyondPartition });
  if (forecast === null) return null;
  if (forecast.splitBrainWarning !== null) return forecast.splitBrainWarning;
  // There is one such sentence for each unresponsive old primary, whose last writes the promoted node may lack.
  if (forecast.leftBehindSentences.length === 0) return null;
  const lagSentences = new Set(databases.flatMap((database) => describeLag(database, node)));
  return [...forecast.leftBehindSentences, ...lagSentences].join(' ');
}

/**
 * Returns the loss that an action declares (`loses`), if any. The exception is an unforced *rejoin*, which brings an
 * old primary back as a standby. If it can hold writes, it compares the replicas first, and is refused if it would lose
 * the user's data.
 */
function describeActionLoss(
  { databases }: VerdictInput,
  { node, settings = {}, backAs: roleAfterRejoin }: ActionRemedy,
  action: ActionInfo | undefined,
): string | null {
  const lossSentence = action?.loses === undefined ? null : `What is lost: ${action.loses}`;
  // A setting that was parsed from a command line is a string.
  const isForced = String(settings['force']) === 'true';
  if (isForced) return lossSentence ?? 'It goes on even if that erases acknowledged writes.';
  if (action?.cannotHoldWrites === true)
    return `It needs force, because the recipe cannot hold back the writes of ${node ?? 'the node'}, and erases those that only it has.`;
  const isRejoinAction = action?.repairs === 'old primary';
  // In a split brain, the old primary may have test writes of its own, which the comparison does not protect.
  if (isRejoinAction && databases.some((database) => getTally(database).state === 'split'))
    return `It is refused if ${node ?? 'the node'} has data of its own. Writes of Keep writing that only it has are lost.`;
  // Another action can serve as a rejoin too. The remedy then names the node's new role.
  return isRejoinAction || roleAfterRejoin !== undefined ? null : lossSentence;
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
 * manual promotion and exactly one primary. A standby that is cut off on its own, while the others still reach each
 * other, is left out, because its promotion would be refused.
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
