import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { lxdActionSuite } from './lxd-action-suite.ts';

lxdActionSuite(lxdDialect);
