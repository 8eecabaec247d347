import type { ActionInfo } from '../model/recipe.ts';
import type { Judged } from '../verdict/judged.ts';
import { promotionForecast } from '../verdict/promotion-forecast.ts';
import type { Remedy } from '../verdict/remedy.ts';

/**
 * What a repair can cost in this lab, in whole sentences: a second primary, or acknowledged writes. Null if it is safe. A safe action can still
 * be refused by the guard, which compares the copies.
 */
export function costOf(lab: Judged, remedy: Remedy, actions: readonly ActionInfo[]): string | null {
  if ('caution' in remedy && remedy.caution !== undefined) return remedy.caution;
  if (remedy.do === 'remove-member')
    return remedy.force === true ? `Removes ${remedy.node} with its data, also if no other node has it.` : null;
  if (remedy.do !== 'action') return null;
  const { node, settings = {} } = remedy;
  const { promotes, loses, repairs } = actions.find(({ id }) => id === remedy.action) ?? {};
  if (promotes !== undefined && node !== undefined) {
    const far = lab.databases.flatMap(({ replicas }) => replicas.find((one) => one.node === node)?.cutFrom ?? []);
    const forecast = promotionForecast(lab.databases, { node, promotes, settings, far });
    if (forecast !== null && forecast.leftBehind.length > 0) return forecast.leftBehind.join(' ');
  }
  const lost = loses === undefined ? null : `What is lost: ${loses}`;
  if (String(settings['force']) === 'true') return lost ?? 'It goes on even if that erases acknowledged writes.';
  // An old primary is compared first, and comes back only if nothing is lost.
  return remedy.backAs !== undefined || repairs === 'old primary' ? null : lost;
}
