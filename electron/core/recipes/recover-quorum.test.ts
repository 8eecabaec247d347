import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { found, labOf, node } from '../../../test/fakes/products/plans.ts';
import { withCopies } from '../../../test/fakes/shared/judged.ts';
import { linkedLab } from '../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { refuseRecovery } from './recover-quorum.ts';

function recovering(database: DatabaseView) {
  const nodes = database.replicas.map((one) => node(one.node, one.answers ? 'running' : 'stopped'));
  const lab = labOf('ovn-raft', { found: found(...nodes), view: linkedLab([database], []) });
  return () => refuseRecovery({ ...lab, node: 'node-1', settings: {} });
}

it.for([
  ['has a leader', cluster(['up', 'up', 'silent'])],
  ['is electing a leader', cluster(['up', 'up', 'silent'], false)],
  [
    'only needs disk space',
    withCopies(cluster(['up', 'up', 'silent']), { 'node-2': { impaired: { cause: 'cannot-write', message: 'Full' } } }),
  ],
] as const)('gives up no member of a majority that %s', ([, database]) => {
  expect(recovering(database)).toThrow('There is still a majority (2 of 3 voters respond, 2 are needed).');
});

it('lets the last voter recover, if it is the chosen node', () => {
  expect(recovering(cluster(['up', 'silent', 'silent'], false))).not.toThrow();
  expect(recovering(cluster(['silent', 'up', 'silent'], false))).toThrow('node-1 is not running.');
});
