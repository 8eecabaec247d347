import { expect, it } from 'vitest';
import { labView } from '../../../../test/e2e/lab/views.ts';
import { listLabDifferences } from './differences.ts';
import { parseHeldDaemons } from './held-daemons.ts';
import { judgePrediction } from '../checks/prediction.ts';

const before = labView({ nodes: 3, leaders: { cluster: 1, nb: 1, sb: 1 } });
const after = labView({ nodes: 3, leaders: { cluster: 1, nb: 2, sb: 1 } });

it('reports a new leader', () => {
  expect(listLabDifferences({ view: before, heldDaemons: [] }, { view: after, heldDaemons: [] })).toEqual([
    'OVN Northbound is led by node-2. It was led by node-1.',
  ]);
});

it('only daemons that a start of their node brings back count as held', () => {
  const output = [
    'run: /etc/service/a: (pid 31) 80s',
    'down: /etc/service/b: 5s, normally up',
    'down: /etc/service/c: 80s',
    'down: /etc/service/d: 1s, normally up, want up',
    'Name:\tpostgres',
    'Name:\tpostgres',
  ];
  expect(parseHeldDaemons('node-1', output.join('\n'))).toEqual([
    { node: 'node-1', name: 'b', state: 'stopped' },
    { node: 'node-1', name: 'postgres', state: 'paused' },
  ]);
});

it('a stopped daemon has the name of its unit, once for all its services', () => {
  const output = [
    'down: /etc/service/switch: 5s, normally up',
    'down: /etc/service/switch-database: 5s, normally up',
    '/usr/local/lib/systemd/system/snap.microovn.switch.service:X-Runit=switch-database switch',
  ];
  expect(parseHeldDaemons('node-1', output.join('\n'))).toEqual([
    { node: 'node-1', name: 'snap.microovn.switch', state: 'stopped' },
  ]);
});

it('writes that go on do not refute a prediction that depends on who takes over', () => {
  const prediction = { headline: '', predicted: false, reason: 'node-2 could be promoted' };
  expect([judgePrediction(prediction, 'writes'), judgePrediction({ ...prediction, maybe: true }, 'writes')]).toEqual([
    'too-careful',
    'right',
  ]);
});
