import { killSuite } from './kill-suite.ts';

killSuite({ recipe: 'postgres', nodes: 2, acts: 6 });
