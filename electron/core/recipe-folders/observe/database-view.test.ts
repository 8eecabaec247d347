import { describe, expect, it } from 'vitest';
import type { DrillParameters } from '../../../../shared/model/drill.ts';
import { describeInstability } from '../../../features/trials/checks/stable.ts';
import { chooseDrillTarget } from '../../../features/trials/drill/targets.ts';
import { getQuorum, getTally } from '../../../../shared/verdict/quorum.ts';
import { listRepairs } from '../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import {
  statusLabAddress,
  buildReplicaStatus,
  parseTestRecipeFile,
  buildRaftStatus,
  StatusLab,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';

// The cases are states of real labs of etcd, Patroni, Valkey and Galera, in which nodes were killed and a client wrote.
const raft = parseTestRecipeFile(
  'databases: { raft: { kind: majority, status: raft, ports: { peers: 2380, clients: 2379 }, forwardsWrites: true } }',
);
const group = parseTestRecipeFile('databases: { group: { kind: majority, status: group, leaderless: true } }');
const locked = parseTestRecipeFile(`databases:
  copies: { kind: primary, status: copies, promotedBy: { title: Manager, needs: raft } }
  raft: { kind: majority, status: raft }`);
const watched = parseTestRecipeFile(`databases:
  copies: { kind: primary, status: copies, promotedBy: { title: Watcher, needs: watchers } }
  watchers: { kind: majority, status: watchers, leaderless: true, withoutQuorum: freezes }`);

const stopped = { role: 'stopped' };
const watcherLine = (number: number, away: readonly number[] = [], needed = 2) => ({
  role: 'follower',
  id: `w${number}`,
  needed,
  members: [1, 2, 3].map((one) => ({ id: `w${one}`, address: statusLabAddress(one), reachable: !away.includes(one) })),
});
const cut = (a: number, b: number) =>
  [
    [a, b],
    [b, a],
  ].map(([from, to]) => ({ from: `node-${from}`, to: `node-${to}`, delayMs: 0, loss: 100 }));

async function verdict(lab: StatusLab, says: StatusLab['says'], ...killed: readonly number[]) {
  lab.says = says;
  const { view } = await (await lab.start(...killed)).readState();
  const { text, expendable } = computeVerdict(view, 0);
  return [text, expendable.map((node) => node.slice(5)).join('')];
}

describe('a majority with a leader', () => {
  it('can lose any node', async () => {
    expect(await verdict(new StatusLab(raft), (_, n) => buildRaftStatus(n, 1))).toEqual(['Can lose any 1 node', '123']);
  });

  it.each([
    ['its cluster id', { ...buildRaftStatus(3, 3), cluster: 'other' }, { cluster: 'ours' }],
    ['the lists of members', { ...buildRaftStatus(3, 3, [3]), id: 'new', leader: 'new', members: [{ id: 'new' }] }, {}],
  ])('knows a leader of another cluster by %s, also with a higher term', async (_, foreign, ours) => {
    const lab = new StatusLab(raft);
    const says = (_id: string, n: number) =>
      n === 3 ? { ...foreign, term: 9 } : { ...buildRaftStatus(n, 1), ...ours };
    expect(await verdict(lab, says)).toEqual(['Cannot lose another node', '3']);
    expect((await lab.readState(3000)).view.warnings).toMatchObject([{ code: 'replica/foreign', node: 'node-3' }]);
  });

  it('counts a dead member', async () => {
    expect(await verdict(new StatusLab(raft), (_, n) => buildRaftStatus(n, 1), 2)).toEqual([
      'Cannot lose another node',
      '',
    ]);
  });

  it('has no quorum with one member that was restarted, and does not know its id', async () => {
    const says = () => ({ role: 'candidate', members: buildRaftStatus(3, null).members });
    expect(await verdict(new StatusLab(raft), says, 1, 2)).toEqual(['raft has no quorum', '']);
  });

  it('counts dead nodes if the script lists no members', async () => {
    const says = (_: string, n: number) => ({ role: n === 1 ? 'leader' : 'follower' });
    expect(await verdict(new StatusLab(raft, 5), says, 4, 5)).toEqual(['Cannot lose another node', '']);
  });

  it('finds members that are only listed by their ids, and keeps a dead one as a member', async () => {
    const lab = new StatusLab(raft);
    const says = (_: string, n: number) => ({
      ...buildRaftStatus(n, 1),
      members: [1, 2, 3].map((one) => ({ id: `id${one}` })),
    });
    expect(await verdict(lab, says, 3)).toEqual(['Cannot lose another node', '']);
    expect((await lab.readState()).view.state).toBe('complete');
  });

  it.each(['none', 'joining'])('does not count a listed voter that says "%s"', async (role) => {
    const says = (_: string, n: number) => (n === 3 ? { role } : buildRaftStatus(n, 1));
    expect(await verdict(new StatusLab(raft), says)).toEqual(['Cannot lose another node', '3']);
  });

  it('takes a learner for a member without a vote', async () => {
    const lab = new StatusLab(raft, 4);
    const members = [...buildRaftStatus(1, 1).members, { id: 'id4', address: 'node-4', votes: false }];
    lab.says = (_, n) => ({ ...buildRaftStatus(n, 1), members, ...(n === 4 ? { role: 'learner' } : {}) });
    const { view } = await (await lab.start()).readState(2000);
    expect([view.state, computeVerdict(view, 0).margin]).toEqual(['complete', 1]);
    expect(view.warnings).toMatchObject([{ code: 'replica/learner', node: 'node-4' }]);
  });

  it('accepts no writes during an outage', async () => {
    const says = (_: string, n: number) => ({ ...buildRaftStatus(n, 1), outage: 'it is full' });
    expect(await verdict(new StatusLab(raft), says)).toEqual(['Clients cannot write to raft', '']);
  });

  it('follows a cut link before any server has noticed it', async () => {
    const lab = new StatusLab(raft);
    lab.links = cut(2, 3);
    expect(await verdict(lab, (_, n) => buildRaftStatus(n, 1))).toEqual(['Can lose only node-2 or node-3', '23']);
  });
});

describe('a group without a leader', () => {
  const line = (role: string, ...members: readonly number[]) => ({
    role,
    members: members.map((one) => ({ address: `${statusLabAddress(one)}:3306` })),
  });

  it('can lose any node', async () => {
    expect(await verdict(new StatusLab(group), () => line('follower', 1, 2, 3))).toEqual([
      'Can lose any 1 node',
      '123',
    ]);
  });

  it('has a target for a drill, and is stable without a leader', async () => {
    const lab = Object.assign(new StatusLab(group), { says: () => line('follower', 1, 2, 3) });
    const { view } = await (await lab.start()).readState();
    const asked = { target: 'leader', fault: 'kill' } as DrillParameters;
    expect(view.databases.map((one) => chooseDrillTarget(asked, view, one))).toEqual(['node-1']);
    expect(describeInstability(view, 'group', null)).toBeNull();
  });

  it('keeps a killed node as a member, although the others no longer list it', async () => {
    const lab = new StatusLab(group);
    expect(await verdict(lab, () => line('follower', 2, 3), 1)).toEqual(['Cannot lose a node', '']);
    expect((await lab.readState()).view.state).toBe('complete');
  });

  it('has no quorum if the last node only lists itself', async () => {
    expect(await verdict(new StatusLab(group), () => line('candidate', 3), 1, 2)).toEqual(['group has no quorum', '']);
  });
});

describe('a primary whose manager needs a quorum to keep it', () => {
  const passedOver = (n: number, except?: number) => ({
    ...buildReplicaStatus(n),
    ...(n === 1 || n === except ? {} : { passedOver: 'it is not synchronous' }),
  });

  it('can lose only one of five nodes if only one standby may be promoted', async () => {
    const lab = new StatusLab(locked, 5);
    const says = (id: string, n: number) => (id === 'raft' ? buildRaftStatus(n, 1, [1, 2, 3, 4, 5]) : passedOver(n, 4));
    expect(await verdict(lab, says)).toEqual(['Can lose any 1 node', '12345']);
    expect(computeVerdict((await lab.readState(10_000)).view, 0)).toMatchObject({ mark: 'ok', healthy: true });
  });

  it('cannot lose the primary while the manager is paused', async () => {
    const says = (id: string, n: number) => (id === 'raft' ? buildRaftStatus(n, 1) : passedOver(n));
    expect(await verdict(new StatusLab(locked), says)).toEqual(['Can lose only node-2 or node-3', '23']);
  });

  it('can lose the primary if the vote of its node is lost already', async () => {
    const says = (id: string, n: number) =>
      id === 'copies' ? buildReplicaStatus(n) : n === 1 ? stopped : buildRaftStatus(n, 2);
    expect((await verdict(new StatusLab(locked), says))[1]).toBe('1');
  });

  it('is split if two nodes accept writes', async () => {
    const says = (id: string, n: number) =>
      id === 'raft' ? buildRaftStatus(n, 1) : buildReplicaStatus(n, n === 1 ? 1 : 3);
    expect(await verdict(new StatusLab(locked), says)).toEqual(['copies is split', '']);
  });

  it('keeps writing while the primary reaches any voter of the quorum', async () => {
    const lab = new StatusLab(locked);
    lab.links = cut(1, 2);
    const [text] = await verdict(lab, (id, n) => (id === 'raft' ? buildRaftStatus(n, 2) : buildReplicaStatus(n)));
    expect(text).not.toMatch(/cannot write/);
  });

  it('does not say that there is no primary if only its script fails', async () => {
    const says = (id: string, n: number) =>
      id === 'raft' ? buildRaftStatus(n, 1) : n === 1 ? { exitCode: 5 } : buildReplicaStatus(n);
    expect(await verdict(new StatusLab(locked), says)).toEqual(['Unknown', '']);
  });
});

describe('a primary whose manager only needs a quorum to replace it', () => {
  const withWatchers =
    (
      copy: (number: number) => ReturnType<StatusLab['says']>,
      away: readonly number[] = [],
      needed = 2,
    ): StatusLab['says'] =>
    (id, n) =>
      id === 'copies' ? copy(n) : away.includes(n) ? stopped : watcherLine(n, away, needed);

  it('can lose any node', async () => {
    expect(await verdict(new StatusLab(watched), withWatchers(buildReplicaStatus))).toEqual([
      'Can lose any 1 node',
      '123',
    ]);
  });

  it('cannot lose the primary if no replica may be promoted', async () => {
    const says = withWatchers((n) => ({ ...buildReplicaStatus(n), passedOver: 'its priority is 0' }));
    expect(await verdict(new StatusLab(watched), says)).toEqual(['Can lose only node-2 or node-3', '23']);
  });

  it('cannot lose the primary if all votes are needed', async () => {
    expect((await verdict(new StatusLab(watched), withWatchers(buildReplicaStatus, [], 3)))[1]).toBe('23');
  });

  it.each([
    [[2], '123'],
    [[2, 3], '23'],
  ])('the watchers %j, which need more votes than there are, still vote for the others', async (strict, canLose) => {
    const says: StatusLab['says'] = (id, n) => withWatchers(buildReplicaStatus, [], strict.includes(n) ? 5 : 2)(id, n);
    expect((await verdict(new StatusLab(watched), says))[1]).toBe(canLose);
  });

  it('has no quorum if all need more votes than there are, but no voter to give up', async () => {
    const lab = Object.assign(new StatusLab(watched), { says: withWatchers(buildReplicaStatus, [], 5) });
    const { view } = await (await lab.start()).readState();
    expect(view.databases.map((one) => getQuorum(one).state)).toContain('lost');
    expect(listRepairs(view, [{ id: 'recover-quorum' }] as never)).toEqual([]);
  });

  it('cannot lose the last replica that writes need', async () => {
    const says = withWatchers((n) => ({ ...buildReplicaStatus(n), needsFollowers: 1 }), [2]);
    expect(await verdict(new StatusLab(watched), says, 2)).toEqual(['Cannot lose another node', '']);
  });

  it('is not stable while it is split, unless one side is the broken node', async () => {
    const lab = Object.assign(new StatusLab(watched), {
      says: withWatchers((n) => buildReplicaStatus(n, n === 1 ? 1 : 2)),
    });
    const { view } = await (await lab.start()).readState();
    expect([describeInstability(view, 'copies', null), describeInstability(view, 'copies', 'node-1')]).toEqual([
      'node-1 and node-2 each accept writes.',
      null,
    ]);
  });

  it('only trusts the manager to avoid a stale replica if the recipe says so', async () => {
    const says = withWatchers((n) => ({ ...buildReplicaStatus(n), ...(n === 2 ? { connected: false } : {}) }));
    expect(await verdict(new StatusLab(watched), says)).toEqual(['Can lose only node-2 or node-3', '23']);
    const trusted = watched.databases.map((one) => ({
      ...one,
      promotedBy: one.promotedBy && { ...one.promotedBy, choosesNewest: true },
    }));
    expect(await verdict(new StatusLab({ ...watched, databases: trusted }), says)).toEqual([
      'Can lose any 1 node',
      '123',
    ]);
  });

  it('can lose the primary if the vote of its node is lost already', async () => {
    expect(await verdict(new StatusLab(watched), withWatchers(buildReplicaStatus, [1]))).toEqual([
      'Can lose any 1 node',
      '123',
    ]);
  });

  it('cannot lose the primary if the vote of another node is lost', async () => {
    expect((await verdict(new StatusLab(watched), withWatchers(buildReplicaStatus, [2])))[1]).toBe('23');
  });

  it('needs no quorum that the recipe does not name', async () => {
    const file = parseTestRecipeFile(`databases:
  copies: { kind: primary, status: copies, promotedBy: { title: Script } }
  watchers: { kind: majority, status: watchers, leaderless: true, withoutQuorum: freezes }`);
    expect((await verdict(new StatusLab(file), withWatchers(buildReplicaStatus, [2])))[1]).toBe('123');
  });
});

it.each([
  [[2, 3], 'lost'],
  [[2], 'unknown'],
])(
  'with one watcher dead and one silent from the start, and the third missing %j, their quorum is %s',
  async (away, state) => {
    const lab = new StatusLab(watched);
    lab.says = (id, n) =>
      id === 'copies' ? buildReplicaStatus(n, 1) : n === 3 ? { exitCode: 1 } : watcherLine(n, away);
    const { view } = await (await lab.start(2)).readState();
    expect(view.databases.map(getTally)[1]).toMatchObject({ state });
  },
);
