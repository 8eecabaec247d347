import { expect, test } from 'vitest';
import { threeNodeLab } from '../../../test/fakes/shared/lab-view.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { workloads } from '../../../test/fakes/shared/workloads.ts';
import { toPublicJson } from '../../core/public-json/publish.ts';
import { concealLabView } from '../../features/challenges/concealed-lab.ts';
import { formatInspection } from './inspect.ts';
import { buildLabInspection } from './inspection.ts';

const running = workloads({
  judge: (from, to) => (from !== 'c1' || to === 'c2' ? 'arrives' : to === 'c3' ? 'filtered' : 'fails'),
});
const entity = (kind: string, name: string) => ({ kind, name, state: null, pending: false, on: [], facts: [] });
const view = threeNodeLab([cluster(['up', 'up', 'up'])], {
  workloads: running,
  entities: { source: 'test', observedAt: 0, answers: true, entities: [entity('instance', 'c1'), entity('pool', 'p')] },
});

test('inspect prints each instance once, the gateway and the traffic', () => {
  const text = formatInspection(buildLabInspection(view)).join('\n').replaceAll(/ {2,}/g, ' | ');
  expect(text).toContain(`
INSTANCE | NODE | STATE | ADDRESS | NETWORK
c1 | node-1 | running | 10.10.0.2 | default
c2 | node-2 | running | 10.10.0.3 | default
c3 | node-3 | running | 10.10.0.4 | default

Uplink UPLINK (192.0.2.0/24), with the host outside at 192.0.2.1
GATEWAY OF | ADDRESS | ACTIVE ON | STANDBY, IN ORDER
default | 192.0.2.100 | node-2 | node-3, node-1

TRAFFIC FROM | ARRIVES AT | FAILS TO | FILTERED TO
c1 | c2 | outside | c3
c2 | c1, c3, outside
`);
  expect(text).toMatch(/KIND.*\npool \| p$/);
});

test('the JSON has the workloads, except during a challenge', () => {
  expect(toPublicJson('Inspection', buildLabInspection(view))).toHaveProperty('workloads', running);
  expect(JSON.stringify(buildLabInspection(concealLabView(view, '')))).not.toMatch(/workloads|c1|UPLINK/);
});
