import { expect, test } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import type { MemberView } from '../../shared/model/member-view.ts';
import { isOnline, isClusterUnformed, listCommonMemberFacts, listDistinctMemberFacts } from './members.ts';

const member = (name: string, message: string, domain: string): MemberView => ({
  name,
  message,
  facts: [
    { label: 'Failure domain', value: domain },
    { label: 'Groups', value: 'default' },
  ],
  address: '',
  role: '',
  status: 'Online',
  source: '',
  observedAt: 1,
  answers: true,
});

test('recognises the status for a working member of all products', () => {
  expect(['ONLINE', 'Online', 'Offline', 'Blocked', null].map(isOnline)).toEqual([true, true, false, false, false]);
});

test('facts that are the same for all members are shown once', () => {
  const two = [member('a', 'Fully operational', 'rack-1'), member('b', 'Fully operational', 'rack-2')];
  expect(listCommonMemberFacts(two)).toEqual(['Fully operational', 'Groups default']);
  expect(listCommonMemberFacts(two.slice(1))).toEqual([]);
  const three = [...two, member('c', 'No heartbeat', 'rack-2')].map((one, index) => ({
    ...one,
    facts: [...(one.facts ?? []), { label: 'Raft ID', value: String(index + 1) }],
  }));
  expect(three.map((one) => listDistinctMemberFacts(one, three))).toEqual([
    ['Fully operational', 'Failure domain rack-1'],
    ['Fully operational', 'Failure domain rack-2'],
    ['No heartbeat', 'Failure domain rack-2'],
  ]);
});

test('distinguishes nodes without a cluster from nodes that do not respond', () => {
  const view = (kind: string, answers: boolean) =>
    ({ runId: null, members: [], databases: [{ replicas: [{ kind, answers }] }] }) as unknown as LabView;
  expect([
    isClusterUnformed(view('none', true)),
    isClusterUnformed(view('unknown', false)),
    isClusterUnformed(view('voter', true)),
  ]).toEqual([true, false, false]);
});

test('does not call a cluster unformed whose only server is down', () => {
  const replicas = [
    { kind: 'unknown', answers: false },
    { kind: 'none', answers: true },
  ];
  const view = (fields: object) =>
    ({ runId: null, members: [], databases: [{ replicas }], ...fields }) as unknown as LabView;
  const views = [
    view({ state: 'unknown' }),
    view({ members: [member('node-1', '', '')] }),
    view({ state: 'complete' }),
  ];
  expect(views.map(isClusterUnformed)).toEqual([false, false, true]);
});
