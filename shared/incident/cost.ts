import { hasVotes, isCutFrom, type DatabaseView } from '../model/database.ts';
import type { ActionInfo } from '../model/recipe.ts';
import { formatList } from '../text/sentences.ts';
import { getRolePhrases, formatLogSize } from '../verdict/role-phrases.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';
import { isCutOffAlone, forecastPromotion } from '../verdict/promotion-forecast.ts';
import { getTally } from '../verdict/quorum.ts';
import { isNodeRemoval, type Remedy } from '../verdict/remedy.ts';

/**
 * Describes, in whole sentences, the harm that a repair can do in this lab. Null if the repair is safe, although the
 * guard can still refuse it. The first case that applies decides:
 * - The remedy has its own caution.
 * - A node is removed by force, with its data.
 * - A promotion would create a second primary, or leave replicas behind.
 * - An action is forced, or rejoins an old primary during split brain.
 * - The action declares what it `loses`.
 */
export function describeRepairCost(lab: VerdictInput, remedy: Remedy, actions: readonly ActionInfo[]): string | null {
  if ('caution' in remedy && remedy.caution !== undefined) return remedy.caution;
  if (isNodeRemoval(remedy))
    return remedy.force === true ? `Removes ${remedy.node} with its data, even if no other node has it.` : null;
  if (remedy.do !== 'action') return null;
  const { node, settings = {} } = remedy;
  const { promotes, loses, repairs } = actions.find(({ id }) => id === remedy.action) ?? {};
  if (promotes !== undefined && node !== undefined) {
    const nodesBeyondPartition = lab.databases.flatMap(
      ({ replicas }) => replicas.find((one) => one.node === node)?.cutFrom ?? [],
    );
    const forecast = forecastPromotion(lab.databases, {
      node,
      promotes,
      settings,
      beyondPartition: nodesBeyondPartition,
    });
    if (forecast?.splitBrainWarning != null) return forecast.splitBrainWarning;
    if (forecast !== null && forecast.leftBehind.length > 0)
      return [...forecast.leftBehind, ...new Set(lab.databases.flatMap((one) => describeLag(one, node)))].join(' ');
  }
  const lossSentence = loses === undefined ? null : `What is lost: ${loses}`;
  // A setting that was parsed from a command is a string.
  if (String(settings['force']) === 'true')
    return lossSentence ?? 'It goes on even if that erases acknowledged writes.';
  if (repairs === 'old primary' && lab.databases.some((one) => getTally(one).state === 'split'))
    return `It is refused if ${node ?? 'the node'} has data of its own. Writes of Keep writing that only it has are lost.`;
  // A node that rejoins (in the role `backAs`, or as an old primary) is compared first, and only rejoins if nothing is
  // lost.
  return remedy.backAs !== undefined || repairs === 'old primary' ? null : lossSentence;
}

/**
 * Says in a sentence how up to date a replica is relative to the others. Empty unless the product has compared them.
 */
function describeLag(database: DatabaseView, node: string): readonly string[] {
  // `sync.lacks` is the number of bytes by which a replica is behind the most up-to-date one.
  const compared = database.replicas.filter(({ answers, sync }) => answers && sync?.lacks !== undefined);
  const lagBytes = compared.find((one) => one.node === node)?.sync?.lacks;
  const upToDateNodes = compared.filter(({ sync }) => sync?.lacks === 0).map((one) => one.node);
  if (lagBytes === undefined || upToDateNodes.length === 0) return [];
  if (lagBytes > 0) return [`${node} is ${formatLogSize(lagBytes)} behind ${formatList(upToDateNodes)}.`];
  if (upToDateNodes.length > 1) return [`${formatList(upToDateNodes)} are equally up to date.`];
  return [`${node} is the most up-to-date ${getRolePhrases(database).backup}.`];
}

/**
 * Returns the promotion that an administrator might consider when a standby is cut off from the primary. No warning
 * advises that promotion, since it causes split brain. Empty unless a database has manual promotion and exactly one
 * primary.
 */
export function listPromotionsBeyondCut(
  { databases }: VerdictInput,
  actions: readonly ActionInfo[],
): readonly Remedy[] {
  const action = actions.find(({ promotes }) => promotes !== undefined)?.id;
  const database = databases.find((one) => !hasVotes(one) && one.promotedBy === undefined);
  const [leader, secondLeader] = database === undefined ? [] : getTally(database).leaders;
  if (action === undefined || database === undefined || leader === undefined || secondLeader !== undefined) return [];
  const cutOffStandby = database.replicas.find(
    (one) => one.answers && one.leads === false && isCutFrom(one, leader) && !isCutOffAlone(database, one.node),
  );
  return cutOffStandby === undefined ? [] : [{ do: 'action', action, node: cutOffStandby.node }];
}
