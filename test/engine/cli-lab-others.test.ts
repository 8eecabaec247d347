import { describe } from 'vitest';
import { testCliLab } from './cli-lab-suite.ts';

// Unlike the lab of `cli-lab.test.ts`, one has a volume, and the other has no votes.
describe.each([
  { recipe: 'lxd', key: 'instances', roles: ['leader'], parts: ['mgmt', 'node-1', 'node-1-data'] },
  { recipe: 'ovn-active-backup', key: 'demo', roles: ['active', 'active'], parts: ['mgmt', 'node-1'] },
])('a lab of $recipe', testCliLab);
