import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseInfo } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { quoted, type Remedy } from '../../../../shared/verdict/remedy.ts';
import type { FoundNode } from '../../../engines/found.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import { activeByFiles } from '../../recipes/active-by-files.ts';
import { replicaOn, responds } from '../../recipes/promote-by-hand.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import { bringBack } from '../../../../shared/verdict/second-primary.ts';

/** A lab whose stopped nodes are about to be started. */
export interface BeforeStart {
  readonly lab: string;
  readonly recipe: Pick<Recipe, 'startsActive'> & { readonly info: Pick<Recipe['info'], 'databases' | 'actions'> };
  readonly nodes: readonly Pick<FoundNode, 'id' | 'node' | 'state'>[];
  /** Null if no node runs. */
  readonly view: Pick<LabView, 'databases' | 'nodes'> | null;
}

/**
 * Keeps a node stopped that would take writes beside another one, because it does not know that it was replaced.
 * @throws LabError 'input/invalid' with field `lab`
 */
export async function refuseSecondActive(engine: Pick<NodeAccess, 'copyFrom'>, before: BeforeStart): Promise<void> {
  const { lab, recipe, view } = before;
  const nodes = before.nodes
    .filter(({ state }) => state !== 'created')
    .toSorted((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }));
  const stopped = nodes.filter(({ state }) => state === 'stopped').map(({ node }) => node);
  const byFiles = await Promise.all(nodes.map(({ id }) => activeByFiles(engine, recipe, id)));
  for (const info of recipe.info.databases) {
    const database = view?.databases.find(({ id }) => id === info.id);
    const isByHand = database !== undefined && !hasVotes(database) && database.promotedBy === undefined;
    // Without it, a stopped node can come back in any role.
    const known = isByHand && recipe.startsActive === undefined ? [] : byFiles;
    const claims = nodes.map(({ node }, at) => {
      const replica = replicaOn(database, node);
      const isActive = responds(database, node) ? replica?.leads : known[at]?.includes(info.id);
      return { node, isActive, wasPromoted: at > 0 || (replica?.term ?? 1) > 1 };
    });
    const active = claims.filter(({ isActive }) => isActive === true);
    // Not every engine can read a stopped node. Without a promotion, it is still the backup that it was made as.
    const unknown = active.some(({ wasPromoted }) => wasPromoted)
      ? claims.filter(({ isActive }) => isActive === undefined)
      : [];
    const all = [...active, ...unknown].map(({ node }) => node);
    const second = all.find((node) => stopped.includes(node));
    if (second === undefined || all.length < 2) continue;
    const others = active.map(({ node }) => node).filter((node) => node !== second);
    const conflict = { second, others, isCertain: active.some(({ node }) => node === second) };
    throw refusal(lab, info, conflict, view && bringBack(view, conflict.second, recipe.info.actions));
  }
}

interface Conflict {
  readonly second: string;
  readonly others: readonly string[];
  readonly isCertain: boolean;
}

function refusal(
  lab: string,
  { traits: { words }, short }: DatabaseInfo,
  { second, others, isCertain }: Conflict,
  safeWay: Remedy | null,
): LabError {
  const role = words.leaders === undefined ? `${words.leader} server` : words.leader;
  const beside = others.length === 0 ? '' : `, beside ${listed(others)}`;
  return new LabError(
    'input/invalid',
    `${second} ${isCertain ? 'would' : 'may'} start as a second ${role} of ${short}${beside}. Nothing was started.`,
    {
      field: 'lab',
      fix:
        safeWay !== null
          ? `Bring it back as a ${words.follower} (${quoted(lab, safeWay)}), and then finish the lab.`
          : `While no client writes, start it yourself (${quoted(lab, { do: 'start', nodes: [second] })}), make the older of the two a ${words.follower}, and then finish the lab.`,
    },
  );
}
