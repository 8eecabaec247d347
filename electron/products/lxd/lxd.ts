import { lxdDialect } from './dialect.ts';
import { recipeOf } from './recipe-of.ts';

/** The recipe for LXD 5.0 of Debian 12. It forms and changes the cluster as LXD's clustering documentation does. */
export const lxd = recipeOf(lxdDialect);
