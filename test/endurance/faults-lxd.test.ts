import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { lxdFaults } from './lxd-faults.ts';

lxdFaults(lxdDialect);
