import { describe, expect, it, vi } from 'vitest';
import { listRepairs } from '../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import {
  buildReplicaStatus,
  parseTestRecipeFile,
  startHealthyRaftLab,
  raftFile,
  buildRaftStatus,
  StatusLab,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';

it('asks no node after the close', async () => {
  const lab = await startHealthyRaftLab();
  lab.close();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(lab.asked).toHaveLength(3);
});

it('asks the nodes of a calm lab every 2 s, and in turns', async () => {
  const lab = await startHealthyRaftLab();
  await vi.advanceTimersByTimeAsync(4000);
  lab.asked = [];
  for (let third = 0; third < 30; third++) {
    await vi.advanceTimersByTimeAsync(667);
    expect(lab.asked.length).toBeGreaterThan(third);
  }
  expect(lab.asked.length).toBeLessThanOrEqual(31);
});

it.each([0, 400, 800, 1200, 1600])('shows a new leader of a calm lab within a third of a round: %d', async (later) => {
  const lab = await startHealthyRaftLab();
  await vi.advanceTimersByTimeAsync(20_000 + later);
  lab.says = (_, n) => buildRaftStatus(n, 2);
  const { view } = await lab.readState(700);
  expect(view.databases[0]?.replicas.map(({ leader }) => leader)).toEqual(['node-2', 'node-2', 'node-2']);
});

it('asks the others at once when the engine reports a change, and slows down again', async () => {
  const lab = await startHealthyRaftLab();
  await lab.engine.nodes.kill(await lab.getNodeId(1));
  lab.asked = [];
  await lab.syncObserver();
  expect(lab.asked).toEqual(['raft node-2', 'raft node-3']);
  await vi.advanceTimersByTimeAsync(5000);
  lab.asked = [];
  await vi.advanceTimersByTimeAsync(3000);
  expect(lab.asked).toHaveLength(6);
  await vi.advanceTimersByTimeAsync(12_000);
  lab.asked = [];
  await vi.advanceTimersByTimeAsync(6000);
  expect(lab.asked).toHaveLength(6);
});

it('shows the version of the main database, not that of its store', async () => {
  const lab = new StatusLab(
    parseTestRecipeFile(`databases:
  copies: { kind: primary, status: copies, promotedBy: { title: Manager, needs: raft } }
  raft: { kind: majority, status: raft }`),
  );
  lab.says = (id, n) =>
    id === 'raft' ? { ...buildRaftStatus(n, 1), version: '3.5' } : { ...buildReplicaStatus(n, 1), version: '4.0' };
  expect((await (await lab.start()).readState()).view.nodes[0]?.versions).toEqual({ copies: '4.0' });
});

it('quotes the log of a stopped server, and offers to start it', async () => {
  const lab = await startHealthyRaftLab();
  lab.says = (_, n) => (n === 2 ? { role: 'stopped' } : buildRaftStatus(n, 1));
  lab.services = 'down: /etc/service/raft: 9s, normally up';
  lab.log = '2026-12-26T16:20:08.12345 {"level":"fatal","msg":"no room"}\n2026-12-26T16:20:08.22345 bye\n';
  await lab.readState(2000);
  const { view } = await lab.readState(2000);
  const quote = { text: 'no room', log: { file: 'raft' } };
  expect(view.warnings).toMatchObject([{ code: 'replica/stopped', node: 'node-2', quote }]);
  expect(listRepairs(view, lab.recipe.info.actions)).toEqual([
    { do: 'action', action: 'start-services', node: 'node-2' },
  ]);
});

it('shows an outage of all nodes once, with the action that the script names', async () => {
  const lab = await startHealthyRaftLab();
  lab.says = (_, n) => ({ ...buildRaftStatus(n, 1), outage: 'It is full.', repair: 'clean' });
  const { view } = await lab.readState(2000);
  expect(view.warnings).toMatchObject([
    {
      code: 'status/outage',
      message: 'node-1, node-2 and node-3: It is full.',
      remedies: [{ do: 'action', action: 'clean' }],
    },
  ]);
});

it('advises replacing a node that the cluster has removed', async () => {
  const lab = await startHealthyRaftLab();
  lab.says = (_, n) => (n === 3 ? { role: 'stopped' } : buildRaftStatus(n, 1, [1, 2, 4]));
  await lab.readState(2000);
  await lab.readState(2000);
  const { view } = await lab.readState(2000);
  expect(view.warnings.map(({ code, remedies }) => [code, remedies])).toEqual([
    ['node/removed', [{ do: 'replace-member', node: 'node-3' }]],
  ]);
});

it('shows a lab as incomplete while a node lacks its mark', async () => {
  const lab = await startHealthyRaftLab();
  lab.unmarked = [3];
  const { view } = await lab.readState(2000);
  expect([view.state, view.nodes.map(({ unfinished }) => unfinished)]).toEqual([
    'incomplete',
    [undefined, undefined, true],
  ]);
  expect(listRepairs(view, [])).toEqual([{ do: 'finish' }]);
});

it('shows no split during a handover, although the nodes are asked at different times', async () => {
  const lab = new StatusLab(parseTestRecipeFile('databases: { copies: { kind: primary, status: copies } }'));
  lab.says = (_, n) => buildReplicaStatus(n, 3);
  await lab.start();
  const shown = new Set<number>();
  lab.onChange.mockImplementation(() =>
    shown.add(lab.observer.current().databases[0]?.replicas.filter(({ leads }) => leads).length ?? 0),
  );
  lab.says = (_, n) => buildReplicaStatus(n, 1);
  await vi.advanceTimersByTimeAsync(2000);
  expect([...shown]).toEqual([1]);
});

it.each([
  { voting: 1, failsafe: [], text: 'raft has no quorum', expendable: [] },
  { voting: 1, failsafe: [2, 3], text: 'raft has no quorum', expendable: [] },
  { voting: 1, failsafe: [1], text: 'Cannot lose another node', expendable: [] },
  { voting: 3, failsafe: [1], text: 'Can lose any 1 node', expendable: ['node-1', 'node-2', 'node-3'] },
])('with $voting voters and failsafe mode on $failsafe: $text', async ({ voting, failsafe, ...verdict }) => {
  const lab = new StatusLab(
    parseTestRecipeFile(`databases:
  copies: { kind: primary, status: copies, promotedBy: { title: Manager, needs: raft } }
  raft: { kind: majority, status: raft }`),
  );
  lab.says = (database, n) => {
    if (database === 'copies') return { ...buildReplicaStatus(n), failsafe: failsafe.includes(n) };
    return n > voting ? { role: 'stopped' } : buildRaftStatus(n, voting > 1 ? 1 : null);
  };
  const { view } = await (await lab.start()).readState(3000);
  expect(computeVerdict(view, 0)).toMatchObject(verdict);
  expect(JSON.stringify(view.warnings).includes('In failsafe mode, writes go on')).toBe(
    verdict.text.startsWith('Cannot'),
  );
});

describe('a follower of a primary under load', () => {
  /** @param indexAt the index of node-2, from that of the others */
  async function labWith(indexAt: (newest: number) => number) {
    const lab = new StatusLab(parseTestRecipeFile('databases: { copies: { kind: primary, status: copies } }'));
    const began = Date.now();
    const newest = () => 100_000 + Date.now() - began;
    lab.says = (_, n) => ({ ...buildReplicaStatus(n), index: n === 2 ? indexAt(newest()) : newest() });
    lab.onChange.mockImplementation(() => void lab.observer.current());
    return lab.start();
  }

  it('is not behind if it gets each write a second later, and `inspect` only waits for that once', async () => {
    const lab = await labWith((newest) => newest - 1000);
    const { view } = await lab.readState(30_000);
    expect([view.warnings, lab.observer.awaitsWarnings?.()]).toEqual([[], false]);
  });

  it('is not behind a primary whose index has started again', async () => {
    const lab = await labWith((newest) => newest - 1000);
    lab.says = (_, n) => ({ ...buildReplicaStatus(n), index: 3 });
    expect((await lab.readState(10_000)).view.warnings).toEqual([]);
  });

  it('is behind until it catches up', async () => {
    let isStuck = true;
    const lab = await labWith((newest) => (isStuck ? 5 : newest));
    await lab.readState(2000);
    expect([lab.observer.awaitsWarnings?.(), lab.observer.isSettled()]).toEqual([true, false]);
    const { view } = await lab.readState(5000);
    expect(view.warnings).toMatchObject([{ code: 'replica/behind', node: 'node-2' }]);
    expect(computeVerdict(view, 0)).toMatchObject({ mark: 'warn', healthy: false });
    isStuck = false;
    expect((await lab.readState(2000)).view.warnings).toEqual([]);
  });
});

it.each([false, true])('says once why the probe fails from other nodes, forwardsWrites: %s', async (forwards) => {
  const lab = new StatusLab(
    parseTestRecipeFile(`databases: { raft: { kind: majority, status: raft, kill: k, forwardsWrites: ${forwards} } }
canary: { write: 'w $drill $n', has: 'h $drill $n', list: l, remove: 'r $drill', probe: 'probe $server' }`),
  );
  lab.says = (script, n) => (script === 'raft' ? buildRaftStatus(n, 1) : { exitCode: 1, stderr: 'permission denied' });
  await (await lab.start()).readState(100);
  const { view } = await lab.readState(5000);
  expect(computeVerdict(view, 0)).toMatchObject({
    text: 'Clients cannot write to raft',
    detail: 'node-1 refuses clients: permission denied',
  });
  if (!forwards) expect(lab.asked).not.toContain('probe $server node-1');
});

it('cannot lose a leader whose followers let no client in', async () => {
  const lab = new StatusLab(
    parseTestRecipeFile(`databases: { raft: { kind: majority, status: raft, kill: k } }
canary: { write: 'w $drill $n', has: 'h $drill $n', list: l, remove: 'r $drill', probe: 'p $server', probeFollower: 'f $server' }`),
  );
  lab.says = (script, n) =>
    script === 'raft' ? buildRaftStatus(n, 1) : { exitCode: script === 'f $server' ? 1 : 0, stderr: 'denied' };
  await (await lab.start()).readState(100);
  const { view } = await lab.readState(5000);
  expect(computeVerdict(view, 0).expendable).not.toContain('node-1');
  expect(view.warnings.map(({ node, quote }) => `${node} ${quote?.text}`)).toEqual(['node-2 denied', 'node-3 denied']);
});

describe('a follower that its leader does not hear', () => {
  const unheardBy = (witness: number) => (_: string, n: number) => {
    const line = buildRaftStatus(n, 1);
    return { ...line, members: line.members.map((one) => ({ ...one, reachable: n !== witness || one.id !== 'id3' })) };
  };

  it('loses its vote after a while, until it is heard again', async () => {
    const lab = await startHealthyRaftLab();
    await lab.readState(100);
    lab.says = unheardBy(1);
    expect(computeVerdict((await lab.readState(3000)).view, 0)).toMatchObject({ margin: 1, healthy: true });
    const { view } = await lab.readState(7000);
    expect(computeVerdict(view, 0)).toMatchObject({ margin: 0, healthy: false });
    expect(view.warnings).toMatchObject([
      {
        code: 'replica/unreachable',
        node: 'node-3',
        message: 'node-1 gets no messages from node-3. Its vote does not count.',
      },
    ]);
    lab.says = (_, n) => buildRaftStatus(n, 1);
    expect(computeVerdict((await lab.readState(3000)).view, 0)).toMatchObject({ margin: 1, healthy: true });
  });

  it.each([
    [1, 0],
    [2, 1],
  ])('is judged by the leader alone, and `inspect` waits for that: node-%d says so', async (witness, margin) => {
    const lab = new StatusLab(raftFile);
    lab.says = unheardBy(witness);
    await (await lab.start()).readState(500);
    expect(lab.observer.awaitsWarnings?.()).toBe(margin === 0);
    expect(computeVerdict((await lab.readState(6000)).view, 0)).toMatchObject({ margin });
  });
});
