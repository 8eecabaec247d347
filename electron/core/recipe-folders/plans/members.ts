import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { findWritingNode } from '../../../../shared/verdict/roles.ts';
import { sortByConnectivity } from '../../recipes/across-cuts.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { LabContext } from '../../recipes/lab.ts';
import { getMainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { getFolderNodeAddress, buildNodeListVariables } from '../run-script.ts';

/** The membership of a cluster, as the steps of a recipe folder see it. */
export interface StepMembers {
  /** All members, for the variables `$addresses` and `$members`. */
  readonly allNodes: readonly string[];
  /** The members in which commands can run, because they are running and connected. The healthiest comes first. */
  readonly usableNodes: readonly string[];
  /** The leader of the main database, or null while there is none. */
  readonly leader: string | null;
}

/** Whether a server is the leader, or follows its leader. */
export function isReplicaWorking(replica: Replica | undefined): boolean {
  if (replica?.answers !== true || replica.cut === true) return false;
  return replica.kind === 'standby' ? replica.connected === true : ['leader', 'voter', 'active'].includes(replica.kind);
}

/** Finds the view of the recipe's main database in a lab's view. */
export const findMainDatabaseView = (file: RecipeFile, view: LabView | null): DatabaseView | undefined =>
  view?.databases.find(({ id }) => id === getMainDatabase(file).id);

/**
 * Finds the single leader of the main database or, if that database is leaderless, any server that accepts writes.
 * Returns null if there is none.
 */
export function findMainLeader(file: RecipeFile, view: LabView | null): string | null {
  const mainDatabase = findMainDatabaseView(file, view);
  return view === null || mainDatabase === undefined ? null : findWritingNode(view, mainDatabase);
}

/** Lists the followers that can be promoted, the one with the newest data first. */
export function listFollowersNewestFirst(database: DatabaseView): readonly string[] {
  const getLogIndex = (node: string) => findReplica(database, node)?.index ?? 0;
  return listFailoverReadyNodes(database).toSorted((a, b) => getLogIndex(b) - getLogIndex(a));
}

/**
 * Returns the members of a lab's cluster: the nodes that have been started, have finished their setup, and have not
 * been removed from the cluster.
 */
export function getStepMembers(file: RecipeFile, view: LabView | null): StepMembers {
  const memberNodes = (view?.nodes ?? []).filter(
    ({ state, outside: isOutsideCluster, unfinished: hasUnfinishedSetup }) =>
      state !== 'created' && isOutsideCluster !== true && hasUnfinishedSetup !== true,
  );
  const countBrokenReplicas = (node: string) =>
    view?.databases.filter((database) => !isReplicaWorking(findReplica(database, node))).length ?? 0;
  const reachableNames = memberNodes.filter(({ state, cut }) => state === 'running' && !cut).map(({ name }) => name);
  return {
    allNodes: memberNodes.map(({ name }) => name),
    usableNodes: sortByConnectivity(
      view,
      reachableNames.toSorted((a, b) => countBrokenReplicas(a) - countBrokenReplicas(b)),
    ),
    leader: findMainLeader(file, view),
  };
}

/** Returns the members with this node added. */
export const withMember = (members: StepMembers, node: string): StepMembers => ({
  ...members,
  allNodes: [...new Set([...members.allNodes, node])].toSorted(),
  usableNodes: [...new Set([...members.usableNodes, node])],
});

/** Returns the members with this node removed. */
export const withoutMember = ({ allNodes, usableNodes, leader }: StepMembers, node: string): StepMembers => ({
  allNodes: allNodes.filter((member) => member !== node),
  usableNodes: usableNodes.filter((member) => member !== node),
  leader: leader === node ? null : leader,
});

/**
 * Builds the script variables `$addresses`, `$members`, `$leader` and `$leaderAddress`. The last two are empty if there
 * is no leader.
 */
export const buildStepVariables = (
  { allNodes, leader }: StepMembers,
  { subnets }: Pick<LabContext, 'subnets'>,
): Record<string, string> => ({
  ...buildNodeListVariables(allNodes, subnets),
  leader: leader ?? '',
  leaderAddress: leader === null ? '' : getFolderNodeAddress(leader, subnets),
});
