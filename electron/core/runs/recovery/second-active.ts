import { LabError } from '../../../../shared/errors.ts';
import { hasElections, type DatabaseInfo } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { quoteRemedy, type Remedy } from '../../../../shared/verdict/remedy.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import { readDatabasesActiveOnStart } from '../../recipes/active-on-start.ts';
import { findReplica, respondsWithRole } from '../../recipes/manual-promotion.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import { findRejoinRemedy } from '../../../../shared/verdict/second-primary.ts';

/** A lab whose stopped nodes are about to be started. */
export interface LabBeforeStart {
  readonly lab: string;
  readonly recipe: Pick<Recipe, 'listDatabasesStartingAsPrimary'> & {
    readonly info: Pick<Recipe['info'], 'databases' | 'actions'>;
  };
  readonly nodes: readonly Pick<FoundNode, 'id' | 'node' | 'state'>[];
  /** The lab's current view, or null if no node is running. */
  readonly view: Pick<LabView, 'databases' | 'nodes'> | null;
}

/**
 * Refuses to start stopped nodes if one of them would come up as a second primary, because it does not know that
 * another node was promoted in its place. "Active" below means being the primary. For each database:
 * 1. Find the role of each node. A running node reports its role. For a stopped node, the recipe's `startsActive` says
 *    how to read the role from its files.
 * 2. List the nodes that are active or may be.
 * 3. Refuse if there are at least two, and one of them is stopped.
 * @throws LabError 'input/invalid' with field `lab`
 */
export async function refuseSecondActive(
  engine: Pick<NodeAccess, 'copyFrom'>,
  labBeforeStart: LabBeforeStart,
): Promise<void> {
  const { lab, recipe, view } = labBeforeStart;
  const nodes = labBeforeStart.nodes
    .filter(({ state }) => state !== 'created')
    .toSorted((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }));
  const stoppedNodes = nodes.filter(({ state }) => state === 'stopped').map(({ node }) => node);
  const activeDatabasesByNode = await Promise.all(
    nodes.map(({ id }) => readDatabasesActiveOnStart(engine, recipe, id)),
  );
  for (const databaseInfo of recipe.info.databases) {
    const database = view?.databases.find(({ id }) => id === databaseInfo.id);
    const hasManualFailover = database !== undefined && !hasElections(database) && database.promotedBy === undefined;
    // With manual failover, a stopped node can come back in any role. Only `startsActive` can tell which.
    const isStoppedRoleUnknown = hasManualFailover && recipe.listDatabasesStartingAsPrimary === undefined;
    const nodeRoles = nodes.map(({ node }, index) => {
      const replica = findReplica(database, node);
      // Both values are undefined if the role is unknown.
      const startsActive = isStoppedRoleUnknown ? undefined : activeDatabasesByNode[index]?.includes(databaseInfo.id);
      const isActive = respondsWithRole(database, node) ? replica?.leads : startsActive;
      // A lab begins with its first node as the primary, in term 1. Any other primary was promoted.
      const wasPromoted = index > 0 || (replica?.term ?? 1) > 1;
      return { node, isActive, wasPromoted };
    });
    const activeNodes = nodeRoles.filter(({ isActive }) => isActive === true);
    // Not every engine can read a stopped node's files. A node of unknown role is a risk only after a promotion;
    // otherwise it is still the standby that it was created as.
    const riskyNodesOfUnknownRole = activeNodes.some(({ wasPromoted }) => wasPromoted)
      ? nodeRoles.filter(({ isActive }) => isActive === undefined)
      : [];
    const possiblyActiveNodes = [...activeNodes, ...riskyNodesOfUnknownRole].map(({ node }) => node);
    const startingNode = possiblyActiveNodes.find((node) => stoppedNodes.includes(node));
    if (startingNode === undefined || possiblyActiveNodes.length < 2) continue;
    const otherActiveNodes = activeNodes.map(({ node }) => node).filter((node) => node !== startingNode);
    const isCertain = activeNodes.some(({ node }) => node === startingNode);
    const safeRemedy = view === null ? null : findRejoinRemedy(view, startingNode, recipe.info.actions);
    throw secondActiveError(lab, databaseInfo, { startingNode, otherActiveNodes, isCertain }, safeRemedy);
  }
}

interface Conflict {
  /** The stopped node that would or may start as a second primary. */
  readonly startingNode: string;
  /** The other nodes that are known to be primaries. */
  readonly otherActiveNodes: readonly string[];
  /** False if the role of the starting node is unknown. */
  readonly isCertain: boolean;
}

/** Builds the refusal. @param safeRemedy a remedy that brings the node back as a standby, if the recipe has one */
function secondActiveError(
  lab: string,
  { traits: { words: roleNames }, short: databaseName }: DatabaseInfo,
  { startingNode, otherActiveNodes, isCertain }: Conflict,
  safeRemedy: Remedy | null,
): LabError {
  // A role name without a plural is an adjective, such as "active", and needs a noun.
  const { leader: primaryRole, leaders: primaryRolePlural, follower: standbyRole } = roleNames;
  const role = primaryRolePlural === undefined ? `${primaryRole} server` : primaryRole;
  const besideText = otherActiveNodes.length === 0 ? '' : `, beside ${formatList(otherActiveNodes)}`;
  return new LabError(
    'input/invalid',
    `${startingNode} ${isCertain ? 'would' : 'may'} start as a second ${role} of ${databaseName}${besideText}. Nothing was started.`,
    {
      field: 'lab',
      fix:
        safeRemedy !== null
          ? `Bring it back as a ${standbyRole} (${quoteRemedy(lab, safeRemedy)}), and then finish the lab.`
          : `While no client writes, start it yourself (${quoteRemedy(lab, { do: 'start', nodes: [startingNode] })}), make the older of the two a ${standbyRole}, and then finish the lab.`,
    },
  );
}
