import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { withReplicaOverrides } from '../../../../test/fakes/shared/judged.ts';
import { activeBackup, cluster, dqlite } from '../../../../test/fakes/shared/replicas.ts';
import { byPacemaker, membership, noReplica, threeVoters, twoBackups } from '../../../../test/fakes/shared/states.ts';
import { assertNodeCanJoin, explainLeaveRefusal, explainJoinRefusal, explainWhyNodeIsNeeded } from './membership.ts';
import { threeNodeLab } from '../../../../test/fakes/shared/lab-view.ts';

const unformed = withReplicaOverrides(cluster(['up']), { 'node-1': noReplica });

it('lets a node join if each database works, or has not formed yet', () => {
  const view = threeNodeLab([cluster(['up', 'up', 'silent']), twoBackups(), unformed]);
  expect(explainJoinRefusal(view)).toBeNull();
  expect(() => assertNodeCanJoin(view)).not.toThrow();
});

it.for<[string, string, DatabaseView]>([
  ['is split', 'Repair the cluster', activeBackup(['active', 'active'])],
  ['does not respond', 'Try again', cluster(['silent', 'silent'])],
  [
    'has no active copy',
    'Promote a backup',
    withReplicaOverrides(activeBackup(['dead', 'backup', 'backup']), { 'node-3': noReplica }),
  ],
  ['has no active copy', 'Wait until Pacemaker has promoted', activeBackup(['dead', 'backup'], 1, byPacemaker)],
  ['has no leader', 'Wait until one is elected', cluster(['up', 'up'], false)],
  ['has no quorum: 1 of 3 voters works, 2 are needed', 'recover the quorum', cluster(['up', 'silent', 'silent'])],
  ['has no quorum: 2 of 4 voters work, 3 are needed', 'Start or repair', cluster(['up', 'up', 'silent', 'silent'])],
])('refuses a join if a database %s: %s', ([why, advice, database]) => {
  const view = threeNodeLab([membership(), database]);
  const message = `No node can join, because OVN NB ${why}.`;
  expect(explainJoinRefusal(view)).toBe(`OVN NB ${why}`);
  expect(() => assertNodeCanJoin(view)).toThrow(
    expect.objectContaining({ code: 'input/invalid', field: 'node', message, fix: expect.stringContaining(advice) }),
  );
});

it.for([
  [{ state: 'stopped' }, 'Start node-2 first, because a join needs a quorum: `quorate start lab node-2`.'],
  [{ state: 'paused' }, 'Resume node-2 first, because a join needs a quorum: `quorate resume lab node-2`.'],
  [{ cut: true }, 'Reconnect node-2 first, because a join needs a quorum: `quorate reconnect lab node-2`.'],
] as const)('names only as many nodes as the quorum needs: %o', ([fault, advice]) => {
  const view = threeNodeLab([cluster(['up', 'silent', 'silent'])], {}, { 'node-2': fault, 'node-3': fault });
  expect(() => assertNodeCanJoin(view)).toThrow(expect.objectContaining({ fix: expect.stringContaining(advice) }));
});

const vote = 'node-2 is kept, because OVN NB has no quorum without its vote';

it.for<[string, DatabaseView, erase: string | null, leave: string | null]>([
  ['one of three voters', threeVoters(), null, null],
  ['the leader of four working voters', cluster(['silent', 'up', 'up', 'up', 'up']), null, null],
  ['one of two voters', cluster(['up', 'up']), vote, null],
  ['one of the last two of three voters', cluster(['up', 'up', 'silent']), vote, vote],
  ['the voter that is down', cluster(['up', 'silent', 'up']), null, null],
  ['a stand-by without a quorum', dqlite(['up', 'up', 'gone'], false, ['voter', 'stand-by']), null, null],
  ['without a replica', withReplicaOverrides(cluster(['silent', 'up']), { 'node-2': noReplica }), null, null],
  [
    'not observed',
    cluster(['silent', 'silent']),
    'node-2 is kept, because it is unknown whether OVN NB needs it',
    null,
  ],
  ['a backup', twoBackups(), null, null],
  [
    'the primary',
    activeBackup(['backup', 'active'], 2),
    'node-2 is kept, because it is the active server of OVN NB',
    null,
  ],
])('decides whether a new node can be erased, or can leave, if it is %s', ([, database, erase, leave]) => {
  const view = { databases: [database] };
  expect([explainWhyNodeIsNeeded(view, 'node-2'), explainLeaveRefusal(view, 'node-2')]).toEqual([erase, leave]);
});

it('undoes no join while the new node, or the whole cluster, is unobserved', () => {
  const unobserved = { answers: false, asking: true } as const;
  const kept = /^node-3 is kept, because it is unknown/;
  const lastSeenEmpty = withReplicaOverrides(cluster(['up', 'up', 'up']), {
    'node-3': { ...noReplica, ...unobserved },
  });
  expect(explainWhyNodeIsNeeded(threeNodeLab([lastSeenEmpty]), 'node-3')).toMatch(kept);
  const unseen = withReplicaOverrides(cluster(['silent', 'silent', 'silent']), { 'node-1': unobserved });
  expect(explainLeaveRefusal(threeNodeLab([unseen]), 'node-3')).toMatch(kept);
});
