import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { writingNode } from '../../../../shared/verdict/roles.ts';
import { bestLinked } from '../../recipes/across-cuts.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { Lab } from '../../recipes/lab.ts';
import { mainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { addressOf, valuesOfNodes } from '../run-script.ts';

/** The cluster as the steps of a recipe see it. */
export interface Members {
  /** For `$addresses` and `$members`. */
  readonly all: readonly string[];
  /** Those in which commands can run, the one that works best first. */
  readonly usable: readonly string[];
  /** Of the main database. Null while there is none. */
  readonly leader: string | null;
}

/** Whether a server leads, or follows its leader. */
export function works(replica: Replica | undefined): boolean {
  if (replica?.answers !== true || replica.cut === true) return false;
  return replica.kind === 'standby' ? replica.connected === true : ['leader', 'voter', 'active'].includes(replica.kind);
}

export const mainIn = (file: RecipeFile, view: LabView | null): DatabaseView | undefined =>
  view?.databases.find(({ id }) => id === mainDatabase(file).id);

/** The only leader of the main database. In a group without a leader, any server that takes writes. */
export function leaderIn(file: RecipeFile, view: LabView | null): string | null {
  const main = mainIn(file, view);
  return view === null || main === undefined ? null : writingNode(view, main);
}

/** The followers that can take over, the one with the newest copy first. */
export function heirsIn(database: DatabaseView): readonly string[] {
  const indexOf = (node: string) => replicaOn(database, node)?.index ?? 0;
  return followers(database).toSorted((a, b) => indexOf(b) - indexOf(a));
}

/** The nodes of a lab that have joined, and were not removed from the cluster. */
export function membersIn(file: RecipeFile, view: LabView | null): Members {
  const nodes = (view?.nodes ?? []).filter(
    ({ state, outside, unfinished }) => state !== 'created' && outside !== true && unfinished !== true,
  );
  const faults = (node: string) => view?.databases.filter((one) => !works(replicaOn(one, node))).length ?? 0;
  const running = nodes.filter(({ state, cut }) => state === 'running' && !cut).map(({ name }) => name);
  return {
    all: nodes.map(({ name }) => name),
    usable: bestLinked(
      view,
      running.toSorted((a, b) => faults(a) - faults(b)),
    ),
    leader: leaderIn(file, view),
  };
}

export const withMember = (members: Members, node: string): Members => ({
  ...members,
  all: [...new Set([...members.all, node])].toSorted(),
  usable: [...new Set([...members.usable, node])],
});

export const withoutMember = ({ all, usable, leader }: Members, node: string): Members => ({
  all: all.filter((one) => one !== node),
  usable: usable.filter((one) => one !== node),
  leader: leader === node ? null : leader,
});

/** `$addresses`, `$members`, `$leader` and `$leaderAddress`. The last two are empty without a leader. */
export const stepValues = ({ all, leader }: Members, { subnets }: Pick<Lab, 'subnets'>): Record<string, string> => ({
  ...valuesOfNodes(all, subnets),
  leader: leader ?? '',
  leaderAddress: leader === null ? '' : addressOf(leader, subnets),
});
