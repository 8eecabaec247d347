import { killSuite } from './kill-suite.ts';

killSuite({ recipe: 'openattic', nodes: 2, acts: 6 });
