import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';
import { buildVerdictInput } from '../../../test/fakes/shared/judged.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';

beforeEach(() => vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => vi.useRealTimers());

function viewOf(database: DatabaseView, more: object = {}) {
  const lab = buildVerdictInput([database]);
  const nodes = lab.nodes.map((node) => ({ ...node, answers: { answers: true, observedAt: 1 } }));
  return {
    ...lab,
    nodes,
    name: 'a',
    request: { recipe: 'ovn-raft' },
    observed: true,
    networks: [],
    logical: {},
    warnings: [],
    at: 0,
    ...more,
  };
}
const healthy = viewOf(cluster(['up', 'up', 'up']));
const weak = viewOf(cluster(['silent', 'up', 'up']));
const warned = viewOf(cluster(['up', 'up', 'up']), { warnings: [{ code: 'tunnel/down', message: 'It is down.' }] });

/** Waits for a lab that has these views, one each second. It has settled from `settledAt` on; null destroys it. */
async function waited(views: readonly (object | null)[], settledAt: number, ...words: readonly string[]) {
  let second = 0;
  const listeners = new Map<(view: unknown) => void, (error: null) => void>();
  const settling: (() => void)[] = [];
  const current = () => views[Math.min(second, views.length - 1)];
  const subscribe = (_topic: string, _input: unknown, onView: (view: unknown) => void, onEnd: () => void) => {
    listeners.set(onView, onEnd);
    onView(current());
    return () => listeners.delete(onView);
  };
  const call = async (name: string) => {
    if (name === 'engine.look') return { state: 'ready' };
    if (second < settledAt) await new Promise<void>((resolve) => settling.push(resolve));
    return current();
  };
  const result = runCommandLineInProcess({ client: { call, subscribe } }, 'wait', 'a', ...words);
  const hasEnded = () => Promise.race([result.then(() => true), vi.advanceTimersByTimeAsync(1000).then(() => false)]);
  await vi.dynamicImportSettled();
  while (!(await hasEnded())) {
    second += 1;
    for (const [onView, onEnd] of listeners) (current() === null ? () => onEnd(null) : () => onView(current()))();
    if (second >= settledAt) for (const resolve of settling.splice(0)) resolve();
  }
  return { ...(await result), second, open: listeners.size };
}

it('ends when the lab has become healthy', async () => {
  const { stdout, ...result } = await waited([weak, weak, healthy], 0, '--json');
  expect(result).toMatchObject({ code: 0, second: 2, open: 0 });
  expect(JSON.parse(stdout)).toMatchObject({ lab: 'a', for: 'healthy', verdict: { margin: 1, healthy: true } });
});

it.each(['healthy', 'warnings = 0', 'verdict.healthy = true'])(
  'is not misled by a first view that is %s',
  async (goal) => {
    const result = await waited([healthy, healthy, warned], 2, '--for', goal, '--timeout', '5');
    expect(result).toMatchObject({ error: { code: 'step/timeout' }, open: 0 });
  },
);

it('sees a state that only lasts for one view', async () => {
  const result = await waited([healthy, weak, healthy], 0, '--for', 'databases.nb.quorum.leader != node-1');
  expect(result).toMatchObject({ code: 0, second: 1 });
});

it.each([
  ['healthy', '3s', 'OVN NB: 2 of 3 voting · can lose 0. Headline: Cannot lose another node.'],
  ['databases.nb.quorum.canLose = 1', '0', 'OVN NB cannot lose a node.'],
  ['verdict.margin >= 1', '1m', 'The lab has a node that it cannot lose.'],
])('names what it saw instead of %s', async (goal, timeout, seen) => {
  const { error } = await waited([weak], 0, '--for', goal, '--timeout', timeout);
  expect(error).toMatchObject({ code: 'step/timeout', message: expect.stringContaining(`Last seen: ${seen}`) });
});

it('ends if the lab is destroyed', async () => {
  expect(await waited([weak, null], 0)).toMatchObject({ error: { message: 'a was destroyed.' }, second: 1 });
});

it.each([
  ['--for', 'healty'],
  ['--for', ''],
  ['--for', 'nodes.node-9.state = running'],
  ['--for', 'nodes.node-1.state = runing'],
  ['--for', 'nodes.node-1.state'],
  ['--for', 'databases.sql.quorum.canLose = 1'],
  ['--for', 'node-9$ true'],
  ['--for', 'node-1$ echo "a'],
  ['--for', 'healthy', '--for', 'state = complete'],
  ['--timeout', 'soon'],
  ['--timeout', '-1'],
  ['--timeout', '9999h'],
])('refuses %s %s at once', async (...words) => {
  expect(await waited([weak], 0, ...words)).toMatchObject({ error: { code: 'input/invalid' }, second: 0 });
});

it('accepts that a node which was removed is not there', async () => {
  expect(await waited([healthy], 0, '--for', 'not nodes.node-4')).toMatchObject({ code: 0 });
});
