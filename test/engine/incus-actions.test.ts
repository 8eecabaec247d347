import { incusDialect } from '../../electron/products/lxd/dialect.ts';
import { lxdActionSuite } from './lxd-action-suite.ts';

lxdActionSuite(incusDialect, true);
