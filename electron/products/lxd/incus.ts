import { incusDialect } from './dialect.ts';
import { createLxdRecipe } from './create-lxd-recipe.ts';

/** The recipe for Incus 6.0 of Debian 13. */
export const incus = createLxdRecipe(incusDialect);
