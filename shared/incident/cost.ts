import { hasVotes, isCutFrom, type DatabaseView } from '../model/database.ts';
import type { ActionInfo } from '../model/recipe.ts';
import { formatList } from '../text/sentences.ts';
import { getRolePhrases, formatLogSize } from '../verdict/role-phrases.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';
import { isCutOffAlone, forecastPromotion } from '../verdict/promotion-forecast.ts';
import { getTally } from '../verdict/quorum.ts';
import { isNodeRemoval, type Remedy } from '../verdict/remedy.ts';

/**
 * Describes what a repair can cost in this lab, in whole sentences: a second primary, or acknowledged writes. Null if
 * it is safe. A safe action can still be refused by the guard, which compares the replicas.
 */
export function describeRepairCost(lab: VerdictInput, remedy: Remedy, actions: readonly ActionInfo[]): string | null {
  if ('caution' in remedy && remedy.caution !== undefined) return remedy.caution;
  if (isNodeRemoval(remedy))
    return remedy.force === true ? `Removes ${remedy.node} with its data, even if no other node has it.` : null;
  if (remedy.do !== 'action') return null;
  const { node, settings = {} } = remedy;
  const { promotes, loses, repairs } = actions.find(({ id }) => id === remedy.action) ?? {};
  if (promotes !== undefined && node !== undefined) {
    const far = lab.databases.flatMap(({ replicas }) => replicas.find((one) => one.node === node)?.cutFrom ?? []);
    const forecast = forecastPromotion(lab.databases, { node, promotes, settings, beyondPartition: far });
    if (forecast?.split != null) return forecast.split;
    if (forecast !== null && forecast.leftBehind.length > 0)
      return [...forecast.leftBehind, ...new Set(lab.databases.flatMap((one) => describeLag(one, node)))].join(' ');
  }
  const lossSentence = loses === undefined ? null : `What is lost: ${loses}`;
  // A setting that was parsed from a command is a string.
  if (String(settings['force']) === 'true')
    return lossSentence ?? 'It goes on even if that erases acknowledged writes.';
  if (repairs === 'old primary' && lab.databases.some((one) => getTally(one).state === 'split'))
    return `It is refused if ${node ?? 'the node'} has data of its own. Writes of Keep writing that only it has are lost.`;
  // An old primary is compared first, and only rejoins if nothing is lost.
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
 * advises it, since it causes split brain.
 */
export function listPromotionsBeyondCut(
  { databases }: VerdictInput,
  actions: readonly ActionInfo[],
): readonly Remedy[] {
  const action = actions.find(({ promotes }) => promotes !== undefined)?.id;
  const database = databases.find((one) => !hasVotes(one) && one.promotedBy === undefined);
  const [leader, another] = database === undefined ? [] : getTally(database).leaders;
  if (action === undefined || database === undefined || leader === undefined || another !== undefined) return [];
  const cutOffStandby = database.replicas.find(
    (one) => one.answers && one.leads === false && isCutFrom(one, leader) && !isCutOffAlone(database, one.node),
  );
  return cutOffStandby === undefined ? [] : [{ do: 'action', action, node: cutOffStandby.node }];
}
