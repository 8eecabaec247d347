import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { writingNode } from '../../../../shared/verdict/roles.ts';
import { bestLinked } from '../../recipes/across-cuts.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { Lab } from '../../recipes/lab.ts';
import { mainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { addressOf, valuesOfNodes } from '../run-script.ts';

/** The membership of a cluster, as the steps of a recipe folder see it. */
export interface Members {
  /** All members, for the variables `$addresses` and `$members`. */
  readonly all: readonly string[];
  /** The members in which commands can run, the healthiest first. */
  readonly usable: readonly string[];
  /** The leader of the main database, or null while there is none. */
  readonly leader: string | null;
}

/** Whether a server is the leader, or follows its leader. */
export function works(replica: Replica | undefined): boolean {
  if (replica?.answers !== true || replica.cut === true) return false;
  return replica.kind === 'standby' ? replica.connected === true : ['leader', 'voter', 'active'].includes(replica.kind);
}

/** Finds the view of the recipe's main database in a lab's view. */
export const mainIn = (file: RecipeFile, view: LabView | null): DatabaseView | undefined =>
  view?.databases.find(({ id }) => id === mainDatabase(file).id);

/**
 * Finds the single leader of the main database or, in a leaderless group, any server that accepts writes. Returns null
 * if there is none.
 */
export function leaderIn(file: RecipeFile, view: LabView | null): string | null {
  const main = mainIn(file, view);
  return view === null || main === undefined ? null : writingNode(view, main);
}

/** Lists the followers that can be promoted, the one with the newest data first. */
export function heirsIn(database: DatabaseView): readonly string[] {
  const getIndex = (node: string) => replicaOn(database, node)?.index ?? 0;
  return followers(database).toSorted((a, b) => getIndex(b) - getIndex(a));
}

/** Returns the members of a lab's cluster: the nodes that have joined and were not removed from it. */
export function membersIn(file: RecipeFile, view: LabView | null): Members {
  const nodes = (view?.nodes ?? []).filter(
    ({ state, outside, unfinished }) => state !== 'created' && outside !== true && unfinished !== true,
  );
  const countFaults = (node: string) => view?.databases.filter((one) => !works(replicaOn(one, node))).length ?? 0;
  const running = nodes.filter(({ state, cut }) => state === 'running' && !cut).map(({ name }) => name);
  return {
    all: nodes.map(({ name }) => name),
    usable: bestLinked(
      view,
      running.toSorted((a, b) => countFaults(a) - countFaults(b)),
    ),
    leader: leaderIn(file, view),
  };
}

/** Returns the members with this node added. */
export const withMember = (members: Members, node: string): Members => ({
  ...members,
  all: [...new Set([...members.all, node])].toSorted(),
  usable: [...new Set([...members.usable, node])],
});

/** Returns the members with this node removed. */
export const withoutMember = ({ all, usable, leader }: Members, node: string): Members => ({
  all: all.filter((one) => one !== node),
  usable: usable.filter((one) => one !== node),
  leader: leader === node ? null : leader,
});

/**
 * Builds the script variables `$addresses`, `$members`, `$leader` and `$leaderAddress`. The last two are empty if there
 * is no leader.
 */
export const stepValues = ({ all, leader }: Members, { subnets }: Pick<Lab, 'subnets'>): Record<string, string> => ({
  ...valuesOfNodes(all, subnets),
  leader: leader ?? '',
  leaderAddress: leader === null ? '' : addressOf(leader, subnets),
});
