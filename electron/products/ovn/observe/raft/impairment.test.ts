import { expect, test } from 'vitest';
import { northbound } from '../../info.ts';
import { diagnoseRaftImpairment, type RaftServerEvidence } from './impairment.ts';

const healthy: RaftServerEvidence = {
  nodes: [],
  node: 'node-2',
  database: { ...northbound, name: 'OVN_Northbound', socket: '/nb.sock', controlSocket: '/nb.ctl' },
  leader: 'node-1',
  answers: true,
  status: 'cluster member',
  problemSeenByLeader: null,
  loggedError: null,
  isDiskFull: false,
};
const quote = { node: 'node-2', text: 'the line' };
const full = { operation: 'write', reason: 'No space left on device', quote } as const;
const damaged = {
  operation: 'open',
  reason: 'error reading record 38 from OVN_Northbound log: record 38 with index 32 skips past expected index 20',
  quote,
} as const;

test.each([
  ['nothing is wrong', {}, null],
  ['its disk was full, but the leader reports no problem any more', { loggedError: full }, null],
  [
    'its disk is full',
    { problemSeenByLeader: 'unreachable', loggedError: full },
    'node-2 cannot write to OVN NB: disk full',
  ],
  [
    'it was the leader when its disk became full',
    { status: 'failed', loggedError: full },
    'node-2 cannot write to OVN NB: disk full',
  ],
  [
    'the leader receives nothing from it',
    { problemSeenByLeader: 'unreachable' },
    'node-2 does not respond to node-1, which leads OVN NB',
  ],
  [
    'it is behind',
    { problemSeenByLeader: 'behind' },
    'The copy of OVN NB on node-2 is out of date and does not catch up with node-1',
  ],
  ['its disk is full, and nothing was written yet', { isDiskFull: true }, 'node-2 cannot write to OVN NB: disk full'],
  ['it still leads with a full disk', { isDiskFull: true, leader: 'node-2' }, null],
  ['it does not respond', { answers: false }, null],
  [
    'a sync has failed',
    { problemSeenByLeader: 'unreachable', loggedError: { operation: 'sync', reason: 'Input/output error', quote } },
    'node-2 could not sync its file of OVN NB, and has stopped answering the leader',
  ],
  [
    'its file is gone',
    {
      answers: false,
      loggedError: { operation: 'open', reason: 'I/O error: /nb.db: open failed (No such file or directory)', quote },
    },
    'OVN NB does not start on node-2, because its file is missing',
  ],
  [
    'it cannot start',
    { answers: false, loggedError: damaged },
    'OVN NB does not start on node-2, because its file is damaged',
  ],
] as const)('the reason why a server cannot vote, if %s', (_, more, message) => {
  expect(diagnoseRaftImpairment({ ...healthy, ...more })?.message ?? null).toBe(message);
});

test('an error that is not recognised is quoted, and gets no repair', () => {
  const loggedError = { operation: 'open', reason: 'open failed (Permission denied)', quote } as const;
  const { fix, remedies, quote: shown } = diagnoseRaftImpairment({ ...healthy, answers: false, loggedError }) ?? {};
  expect([fix, remedies, shown]).toEqual(['The cause is not known.', undefined, quote]);
});

test.each([null, { operation: 'write', reason: 'Input/output error', quote }] as const)(
  'a server that has failed is offered a restart once its disk has space, if it has logged %j',
  (loggedError) => {
    expect(diagnoseRaftImpairment({ ...healthy, status: 'failed', loggedError })).toMatchObject({
      fix: expect.stringMatching(/^When the disk of node-2 works again, restart the server there/),
      remedies: [{ do: 'type', node: 'node-2', command: 'ovn-appctl -t /nb.ctl exit' }],
    });
  },
);
