import { expect, it } from 'vitest';
import { labOf, withCopies } from '../../test/fakes/shared/judged.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { impairedBy, threeVoters, withNodes } from '../../test/fakes/shared/states.ts';
import { whyUnhealthy } from './health.ts';
import type { Judged } from './judged.ts';
import { summaryOf } from './summary.ts';

const healthy = labOf([threeVoters()]);
const third = (facts: Partial<Judged['nodes'][number]>) => withNodes(healthy, { 'node-3': facts });

it.for<[string | null, Partial<Judged>]>([
  [null, {}],
  [null, labOf([cluster(['up', 'up'])])],
  [null, third({ answers: { answers: false }, outside: true })],
  ['a challenge hides its status', { concealed: true }],
  ['a snapshot is being taken', { saving: { before: null } }],
  ['node-3 is paused', third({ state: 'paused' })],
  ['node-3 is disconnected', third({ cut: true })],
  ['node-3 does not respond', third({ answers: { answers: false } })],
  ['No address', labOf([threeVoters({ outage: { why: 'No address' } })])],
  ['a run is changing the lab', { state: 'forming' }],
  ['the lab is incomplete', { state: 'incomplete' }],
  ['its members are not known', { state: 'unknown' }],
  ['OVN NB: 2 of 3 voting · can lose 0', labOf([cluster(['up', 'up', 'silent'])])],
  ['Disk full', labOf([withCopies(threeVoters(), { 'node-3': impairedBy('cannot-write', 'Disk full') })])],
  ['eth0.1 is slow', { warnings: [{ code: 'link/slow', message: '`eth0.1` is slow. Heal it.' }] }],
  ['some checks have not ended', { unsettled: true }],
])('what keeps a lab from being healthy: %s', ([why, facts]) => {
  const lab = { ...healthy, ...facts };
  expect([whyUnhealthy(lab), summaryOf(lab).healthy]).toEqual([why, why === null]);
});
