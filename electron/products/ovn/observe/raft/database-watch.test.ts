import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { FakeRaft } from '../../../../../test/fakes/products/fake-raft.ts';
import { northbound } from '../../info.ts';
import type { WatchedNode } from '../../../../core/observers/node-sources.ts';
import { RaftDatabaseWatch } from './database-watch.ts';

beforeEach(() => void vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => void vi.useRealTimers());

const nodes: readonly WatchedNode[] = [1, 2, 3].map((number) => ({
  id: String(number),
  name: `node-${number}`,
  state: 'running',
  startedAt: 0,
  disconnectedAddresses: [],
}));

function watch(raft: FakeRaft, onChange = () => {}): RaftDatabaseWatch {
  const made = new RaftDatabaseWatch(
    { ...northbound, name: 'OVN_Northbound', socket: '/nb.sock', controlSocket: '/nb.ctl' },
    {
      sockets: (id) => raft.sockets(Number(id)),
      now: () => Date.now(),
      context: {
        findNodeByAddress: (address) => `node-${/31\.1(\d)/.exec(address)?.[1]}`,
        isNodeResponding: () => true,
        getMemberRole: () => null,
        isDiskFull: () => false,
      },
      onChange,
      onUnchanged: () => {},
    },
  );
  made.setNodes(nodes);
  return made;
}

/**
 * Breaks a healthy database.
 * @returns the state afterwards, and the milliseconds until Quorate no longer says that it can lose a node
 */
async function timeUntilNoticed(breakIt: (raft: FakeRaft) => void, healthyFor: number) {
  // On a busy machine an answer takes this long.
  const raft = new FakeRaft(100);
  const watched = watch(raft);
  const canLose = () => getQuorum(watched.getView()).canLose;
  await vi.advanceTimersByTimeAsync(10_000 + healthyFor);
  expect(canLose()).toBe(1);
  breakIt(raft);
  let ms = 0;
  for (; canLose() > 0 && ms < 5000; ms += 10) await vi.advanceTimersByTimeAsync(10);
  const impaired = watched.getView().replicas.flatMap((replica) => replica.impaired?.cause ?? []);
  watched.close();
  return { ms, impaired };
}

test.each([
  ['a follower that hangs', (raft: FakeRaft) => raft.hang(2), []],
  ['a leader that hangs', (raft: FakeRaft) => raft.hang(1), []],
  ['a follower that only the leader cannot reach', (raft: FakeRaft) => raft.cut(2), ['unreachable']],
])('%s is noticed within 2 s, with the right cause', async (_, breakIt, cause) => {
  // The questions are asked at different times before the fault, so try every phase of them.
  for (let phase = 0; phase < 3000; phase += 90) {
    const { ms, impaired } = await timeUntilNoticed(breakIt, phase);
    expect(ms, `after ${phase} ms`).toBeLessThan(2000);
    expect(impaired).toEqual(cause);
  }
});

test('a leader that is cut off hears nobody, which is no fault of the others', async () => {
  const raft = new FakeRaft(5);
  const watched = watch(raft);
  await vi.advanceTimersByTimeAsync(10_000);
  for (const follower of [2, 3]) raft.cut(follower);
  watched.setNodes(
    nodes.map((node) => (node.name === 'node-1' ? { ...node, disconnectedAddresses: ['172.28.31.11'] } : node)),
  );
  await vi.advanceTimersByTimeAsync(3000);
  expect(watched.getView().replicas.map(({ cut, impaired }) => ({ cut, impaired }))).toEqual([{ cut: true }, {}, {}]);
  expect(getQuorum(watched.getView())).toMatchObject({ state: 'no-leader', answering: 2 });
  watched.close();
});

test('a healthy database gets few questions, and none of them twice', async () => {
  const raft = new FakeRaft(5);
  const watched = watch(raft);
  await vi.advanceTimersByTimeAsync(10_000);
  raft.requests.clear();
  await vi.advanceTimersByTimeAsync(60_000);
  // Three servers for a minute: the leader is asked every 0.9 s, the others every 3 s. Only these need an echo in
  // between.
  const perMinute = Object.fromEntries(raft.requests);
  expect(perMinute['cluster/status']).toBeLessThanOrEqual(110);
  expect(perMinute['echo']).toBeLessThanOrEqual(90);
  watched.close();
});

test('answers that repeat the last one are no change, but a silent follower is', async () => {
  const raft = new FakeRaft(100);
  const onChange = vi.fn();
  const watched = watch(raft, onChange);
  await vi.advanceTimersByTimeAsync(10_000);
  onChange.mockClear();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(onChange).not.toHaveBeenCalled();
  raft.cut(2);
  await vi.advanceTimersByTimeAsync(2000);
  expect(onChange).toHaveBeenCalled();
  watched.close();
});

test('a server of another cluster is no source, although it leads and is listed first', async () => {
  const raft = new FakeRaft(5);
  raft.foreign = 3;
  const watched = watch(raft);
  watched.setNodes([]);
  watched.setNodes(nodes.toReversed());
  await vi.advanceTimersByTimeAsync(1000);
  expect(watched.readableSources.map(({ node }) => node)).toEqual(['node-2', 'node-1']);
  expect(watched.getView().electionTimer).toBe(1000);
  watched.close();
});
