import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { lxdSuite } from './lxd-works.ts';
import { recipeSuite } from './recipe-suite.ts';

recipeSuite(lxdSuite(lxdDialect));
