import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseInfo } from '../../../../shared/model/database.ts';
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
 * another node was promoted in its place. "Active" below means being the primary. For each database, it finds the role
 * of each node, and refuses if at least two nodes are or may be active, and one of them is stopped.
 * @throws LabError 'input/invalid' with field `lab`
 */
export async function refuseSecondActive(
  engine: Pick<NodeAccess, 'copyFrom'>,
  labBeforeStart: LabBeforeStart,
): Promise<void> {
  const { lab, recipe, view } = labBeforeStart;
  // A node in the state `created` has never run, so it has no role yet.
  const nodes = labBeforeStart.nodes
    .filter(({ state }) => state !== 'created')
    .toSorted((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }));
  const stoppedNodes = nodes.filter(({ state }) => state === 'stopped').map(({ node }) => node);
  const savedRoles = await Promise.all(
    nodes.map(async ({ id, node }) => ({
      node,
      activeDatabaseIds: await readDatabasesActiveOnStart(engine, recipe, id),
    })),
  );
  for (const databaseInfo of recipe.info.databases) {
    const conflict = findConflict(listNodeRoles(labBeforeStart, databaseInfo.id, savedRoles), stoppedNodes);
    if (conflict === null) continue;
    const safeRemedy = view === null ? null : findRejoinRemedy(view, conflict.startingNode, recipe.info.actions);
    throw secondActiveError(lab, databaseInfo, conflict, safeRemedy);
  }
}

/** What a node's files say about its next start, as the recipe's `listDatabasesStartingAsPrimary` reads them. */
interface SavedRoles {
  readonly node: string;
  /**
   * The databases in which the node starts as active. Empty if the recipe lacks that method, and null if the engine
   * cannot read the files.
   */
  readonly activeDatabaseIds: readonly string[] | null;
}

/** The role of a node in one database. */
interface NodeRole {
  readonly node: string;
  /** Undefined if the role is unknown. */
  readonly isActive: boolean | undefined;
  /** For an active node: whether it became so by a promotion. */
  readonly wasPromoted: boolean;
}

/**
 * Returns each node's role in a database: the one that its server reports, or else the one that its files have saved.
 * @param savedRoles those of all nodes, beginning with the lab's first node
 */
function listNodeRoles(
  { recipe, view }: LabBeforeStart,
  databaseId: string,
  savedRoles: readonly SavedRoles[],
): readonly NodeRole[] {
  const database = view?.databases.find(({ id }) => id === databaseId);
  // Elections or a failover manager (`promotedBy`) give a returning node its role. With manual failover, only its files
  // decide, so the role is unknown if the recipe cannot interpret them.
  const hasManualFailover = database !== undefined && !hasElections(database) && database.promotedBy === undefined;
  const areSavedRolesUnknown = hasManualFailover && recipe.listDatabasesStartingAsPrimary === undefined;
  return savedRoles.map(({ node, activeDatabaseIds }, index) => {
    const replica = findReplica(database, node);
    const startsActive = areSavedRolesUnknown ? undefined : activeDatabaseIds?.includes(databaseId);
    const isActive = respondsWithRole(database, node) ? replica?.leads === true : startsActive;
    // A lab begins with its first node as the primary, in term 1. Any other primary was promoted.
    const wasPromoted = index > 0 || (replica?.term ?? 1) > 1;
    return { node, isActive, wasPromoted };
  });
}

/** Finds a stopped node that would or may start as active beside another node that is or may be active. */
function findConflict(nodeRoles: readonly NodeRole[], stoppedNodes: readonly string[]): Conflict | null {
  const activeRoles = nodeRoles.filter(({ isActive }) => isActive === true);
  // A node of unknown role is a risk only after a promotion. Otherwise it is still the standby that it was created as.
  const hasPromotion = activeRoles.some(({ wasPromoted }) => wasPromoted);
  const riskyUnknownRoles = hasPromotion ? nodeRoles.filter(({ isActive }) => isActive === undefined) : [];
  const possiblyActiveNodes = [...activeRoles, ...riskyUnknownRoles].map(({ node }) => node);
  const startingNode = possiblyActiveNodes.find((node) => stoppedNodes.includes(node));
  if (startingNode === undefined || possiblyActiveNodes.length < 2) return null;
  const otherActiveNodes = activeRoles.map(({ node }) => node).filter((node) => node !== startingNode);
  const isCertain = activeRoles.some(({ node }) => node === startingNode);
  return { startingNode, otherActiveNodes, isCertain };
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
