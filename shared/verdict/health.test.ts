import { expect, it } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { impairedBy, threeVoters, withNodes } from '../../test/fakes/shared/states.ts';
import { explainUnhealthy } from './health.ts';
import type { VerdictInput } from './verdict-types.ts';
import { summariseVerdict } from './summary.ts';

const healthy = buildVerdictInput([threeVoters()]);
const third = (facts: Partial<VerdictInput['nodes'][number]>) => withNodes(healthy, { 'node-3': facts });

it.for<[string | null, Partial<VerdictInput>]>([
  [null, {}],
  [null, buildVerdictInput([cluster(['up', 'up'])])],
  [null, third({ answers: { answers: false }, outside: true })],
  ['a challenge hides its status', { concealed: true }],
  ['a snapshot is being taken', { saving: { before: null } }],
  ['node-3 is paused', third({ state: 'paused' })],
  ['node-3 is disconnected', third({ cut: true })],
  ['node-3 does not respond', third({ answers: { answers: false } })],
  ['No address', buildVerdictInput([threeVoters({ outage: { why: 'No address' } })])],
  ['a run is changing the lab', { state: 'forming' }],
  ['the lab is incomplete', { state: 'incomplete' }],
  ['its members are not known', { state: 'unknown' }],
  ['OVN NB: 2 of 3 voting · can lose 0', buildVerdictInput([cluster(['up', 'up', 'silent'])])],
  [
    'Disk full',
    buildVerdictInput([withReplicaOverrides(threeVoters(), { 'node-3': impairedBy('cannot-write', 'Disk full') })]),
  ],
  ['eth0.1 is slow', { warnings: [{ code: 'link/slow', message: '`eth0.1` is slow. Heal it.' }] }],
  ['some checks have not ended', { unsettled: true }],
])('what keeps a lab from being healthy: %s', ([why, facts]) => {
  const lab = { ...healthy, ...facts };
  expect([explainUnhealthy(lab), summariseVerdict(lab).healthy]).toEqual([why, why === null]);
});
