import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { lxdFlowSuite } from './lxd-flow-suite.ts';

lxdFlowSuite(lxdDialect);
