import { expect, it } from 'vitest';
import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import {
  buildReplicaStatus,
  parseTestRecipeFile,
  startHealthyRaftLab,
  raftFile,
  buildRaftStatus,
  StatusLab,
  type StatusScriptOutcome,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';

it.each<[StatusScriptOutcome, string]>([
  [{ exitCode: 5, stderr: 'a\njq: error: Cannot index null\n' }, 'jq: error: Cannot index null'],
  [{ exitCode: 5 }, 'its status script ended with exit code 5'],
  ['hangs', 'its status script did not end within 3 s'],
  [{ stdout: '{"role":"boss"}' }, 'its status script printed an invalid line: "role" must be one of'],
  [{ stdout: 'y\n'.repeat(200_000) }, 'its status script printed more than 64 KiB'],
])('forgets the role of a leader whose script fails, and tells the author why: %#', async (said, problem) => {
  const lab = await startHealthyRaftLab();
  lab.says = (_, n) => (n === 1 ? said : buildRaftStatus(n, 1));
  await lab.readState(5500);
  const { view } = await lab.readState(2000);
  expect(view.databases[0]?.replicas[0]).toMatchObject({ kind: 'unknown', answers: false, role: null, leads: null });
  expect(computeVerdict(view, 0)).toMatchObject({ margin: 0, expendable: [], healthy: false });
  expect(view.warnings).toMatchObject([
    {
      code: 'status/failed',
      node: 'node-1',
      message: expect.stringContaining(`is unknown: ${problem}`) as string,
      fix: expect.stringContaining('`quorate exec a node-1 -- node-status raft`') as string,
      ...(problem.startsWith('jq') ? { quote: { text: 'jq: error: Cannot index null' } } : {}),
    },
  ]);
});

it('calls no server down whose script has never worked, while another one leads', async () => {
  const lab = new StatusLab(raftFile);
  lab.says = (_, n) => (n === 1 ? buildRaftStatus(n, 1) : { exitCode: 127, stderr: 'jq: command not found' });
  const { view } = await (await lab.start()).readState(4000);
  expect(computeVerdict(view, 0)).toMatchObject({
    text: 'Unknown',
    detail: 'Some servers of raft do not report their state',
  });
});

it.each<[string, StatusScriptOutcome[], string]>([
  [
    'the leader, whom the others still follow',
    [{ exitCode: 5 }, buildRaftStatus(2, 1), buildRaftStatus(3, 1)],
    'Unknown',
  ],
  [
    'both followers, while the leader still leads',
    [buildRaftStatus(1, 1), { exitCode: 5 }, { exitCode: 5 }],
    'Unknown',
  ],
  [
    'both followers, and the leader has given up',
    [{ ...buildRaftStatus(1, 1), role: 'candidate', leader: undefined }, 'hangs', 'hangs'],
    'raft has no quorum',
  ],
  [
    'both followers, and the leader does not reach them',
    [
      {
        ...buildRaftStatus(1, 1),
        members: buildRaftStatus(1, 1).members.map((one, at) => ({ ...one, reachable: at === 0 })),
      },
      'hangs',
      'hangs',
    ],
    'raft has no quorum',
  ],
])('believes the other servers when the script begins to fail on %s', async (_, said, text) => {
  const lab = await startHealthyRaftLab();
  lab.says = (_id, n) => said[n - 1] ?? 'hangs';
  await lab.readState(5500);
  expect(computeVerdict((await lab.readState(2500)).view, 0)).toMatchObject({ text, healthy: false });
});

it('does not count on a member of a leaderless group that refuses its status, although it is reachable', async () => {
  const lab = new StatusLab(
    parseTestRecipeFile(`databases: { group: { kind: majority, status: group, leaderless: true } }
causes: [{ pattern: No such group, sentence: It has left. }]`),
  );
  const members = [1, 2, 3].map((n) => ({ id: `w${n}`, address: `node-${n}`, reachable: true }));
  const line = (n: number) => ({ role: 'follower', id: `w${n}`, members });
  lab.says = (_, n) => line(n);
  await lab.start();
  lab.says = (_, n) => (n === 1 ? line(n) : { exitCode: 1, stderr: 'No such group' });
  await lab.readState(5500);
  expect(computeVerdict((await lab.readState(2500)).view, 0).text).toBe('group has no quorum');
});

it('does not call replication broken because the primary refuses to report its state', async () => {
  const lab = new StatusLab(
    parseTestRecipeFile(`databases: { copies: { kind: primary, status: copies, promotedBy: { title: Manager } } }
causes: [{ pattern: NOAUTH, sentence: It asks for a password. }]`),
  );
  lab.says = (_, n) =>
    n === 1 ? { exitCode: 1, stderr: 'NOAUTH' } : { ...buildReplicaStatus(n, 1), connected: n === 2 };
  const { replicas = [] } = (await (await lab.start()).readState(4000)).view.databases[0] ?? {};
  expect(replicas.map((one) => getReplicationStatus(one, { replicas }))).toEqual([
    null,
    { state: 'unknown', reason: 'node-1 refuses to report its state' },
    { state: 'outOfSync', reason: 'no connection to node-1' },
  ]);
});
