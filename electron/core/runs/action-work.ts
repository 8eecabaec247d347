import type { NodeWork } from '../../../shared/model/node-work.ts';
import { upgradeId, type ActionInfo } from '../../../shared/model/recipe.ts';

/** Returns the work that an action of a recipe does on its node. Undefined for an action on the whole lab. */
export function getActionWork(
  { id, repairs }: Pick<ActionInfo, 'id' | 'repairs'>,
  node: string | null,
): NodeWork | undefined {
  if (node === null) return undefined;
  if (id === upgradeId) return { kind: 'upgrade', nodes: [node] };
  return { kind: repairs === 'old primary' ? 'rejoin' : 'change', nodes: [node] };
}
