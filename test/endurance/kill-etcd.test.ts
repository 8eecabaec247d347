import { killSuite } from './kill-suite.ts';

killSuite({ recipe: 'etcd', nodes: 3, acts: 6 });
