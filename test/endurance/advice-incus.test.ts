import { incusDialect } from '../../electron/products/lxd/dialect.ts';
import { lxdAdvice } from './lxd-advice.ts';

lxdAdvice(incusDialect);
