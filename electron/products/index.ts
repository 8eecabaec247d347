import { incus } from './lxd/incus.ts';
import { lxd } from './lxd/lxd.ts';
import { microovn } from './ovn/microovn/microovn.ts';
import { ovnActiveBackup } from './ovn/active-backup/ovn-active-backup.ts';
import { ovnPacemaker } from './ovn/pacemaker/ovn-pacemaker.ts';
import { ovnRaft } from './ovn/raft/ovn-raft.ts';
import { openattic } from './openattic/openattic.ts';
import { postgres } from './postgres/postgres.ts';
import type { Recipe } from '../core/recipes/recipe.ts';
import { incusOvn } from './incus-ovn/incus-ovn.ts';

export { getRecipeListing } from './listings.ts';
export { Networks } from './ovn/trace/networks.ts';

/** The built-in recipes by their kind, in the order in which the Home screen shows them. */
export const recipes: ReadonlyMap<string, Recipe> = new Map(
  [microovn, ovnRaft, ovnActiveBackup, ovnPacemaker, lxd, incus, incusOvn, postgres, openattic].map((recipe) => [
    recipe.info.kind,
    recipe,
  ]),
);
