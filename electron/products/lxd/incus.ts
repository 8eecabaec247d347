import { incusDialect } from './dialect.ts';
import { recipeOf } from './recipe-of.ts';

/** The recipe for Incus 6.0 of Debian 13. */
export const incus = recipeOf(incusDialect);
