import { testCliLab } from './cli-lab-suite.ts';

testCliLab({ recipe: 'ovn-raft', key: 'demo', roles: ['leader', 'leader'], parts: ['mgmt', 'node-1', 'underlay'] });
