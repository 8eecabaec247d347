import { expect, test } from 'vitest';
import { withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { threeVoters } from '../../../../test/fakes/shared/states.ts';
import { LagDetector } from './lag.ts';

test('names the database in which a follower lags, since a node can run several', () => {
  const detector = new LagDetector();
  const poll = (observedAt: number) =>
    detector.markLaggingReplicas(
      withReplicaOverrides(threeVoters({ short: 'etcd' }), {
        'node-1': { index: 9, observedAt },
        'node-2': { index: 1, observedAt },
      }),
    ).replicas[1]?.impaired?.message;
  expect([poll(0), poll(5000)]).toEqual([undefined, 'node-2 is more than 5 s behind node-1 in etcd']);
});
