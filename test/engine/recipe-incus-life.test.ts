import { incusDialect } from '../../electron/products/lxd/dialect.ts';
import { lxdSuite } from './lxd-works.ts';
import { testRecipeResizing } from './recipe-life.ts';
import { recipeSuite } from './recipe-suite.ts';

// Incus has the same plans as LXD, with other names, so `recipe-lxd-life.test.ts` covers the rest.
recipeSuite(lxdSuite(incusDialect), [testRecipeResizing]);
