import { lxdDialect } from './dialect.ts';
import { createLxdRecipe } from './create-lxd-recipe.ts';

/** The recipe for LXD 5.0 of Debian 12. It forms and changes the cluster as LXD's clustering documentation does. */
export const lxd = createLxdRecipe(lxdDialect);
