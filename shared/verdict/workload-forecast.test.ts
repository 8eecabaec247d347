import { expect, test } from 'vitest';
import { threeNodeLab } from '../../test/fakes/shared/lab-view.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { gateway, instance, workloads } from '../../test/fakes/shared/workloads.ts';
import { forecastResize } from './resize-forecast.ts';
import { forecastWorkloadLoss } from './workload-forecast.ts';

const running = workloads({
  instances: [instance('c1', 1), instance('c2', 2), instance('old', 2, 'stopped'), instance('c3', 3, 'unknown')],
  gateways: [gateway(2, [3, 1]), gateway(3, [2], 'web')],
});

test('a gateway moves to the first standby that is not lost too', () => {
  expect(forecastWorkloadLoss(running, ['node-2', 'node-3'])).toEqual({
    instances: ['c2', 'c3'],
    gateways: [
      { network: 'default', successor: 'node-1' },
      { network: 'web', successor: null },
    ],
    host: null,
  });
});

test.each(['up', 'cut'] as const)('a removal also loses stopped instances, with voters that are %s', (condition) => {
  const lab = threeNodeLab([cluster([condition, condition, condition])], { workloads: running });
  const { effects } = forecastResize(lab, { roles: {}, maxNodes: 9 }, { kind: 'remove', node: 'node-2' });
  expect(effects.slice(0, 2)).toEqual([
    'c2 and old are lost with the disk of node-2, unless you move them first.',
    'The gateway of default moves to node-3.',
  ]);
});
