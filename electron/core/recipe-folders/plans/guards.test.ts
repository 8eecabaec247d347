import { describe, expect, it } from 'vitest';
import {
  buildReplicaStatus,
  parseTestRecipeFile,
  buildRaftStatus,
  StatusLab,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';
import { toWireError } from '../../../../shared/errors.ts';
import type { Operator, NodeCommandResult, Step } from '../../steps/step.ts';
import { FolderReplicaComparer } from './replica-comparer.ts';

const members = 'join: [{ title: Join, run: join }]\nleave: [{ title: Leave, run: leave }]';
const step = 'steps: [{ title: Run, run: run }]';
const actions = `actions:
  switch: { title: A, on: node, effect: promotes node, ${step} }
  fail: { title: A, on: lab, effect: promotes any, ${step} }
  copy: { title: A, on: node, effect: replaces node, ${step} }
  tune: { title: A, on: node, effect: none, ${step} }
  wake: { title: A, on: lab, effect: ends split, ${step} }
  old: { title: A, on: lab, ${step} }
  follow: { title: A, on: node, repairs: old primary, ${step} }`;
const canary =
  'canary: { write: write $drill $n, has: has $drill $n, list: list, remove: remove $drill, digest: digest }';
const recipeWith = (keys: string, more = '') =>
  parseTestRecipeFile(
    `${members}\n${actions}\n${more}\ndatabases: { copies: { kind: primary, status: copies, kill: kill, ${keys} } }`,
  );
const blind = recipeWith('promotedBy: { title: Manager }, indexCounts: bytes');
const choosing = recipeWith('promotedBy: { title: Manager, choosesNewest: true }, unreplicated: unlogged');
const byHand = recipeWith('promote: switch', canary);

type Line = (n: number) => object | 'hangs';
const current: Line = (n) => ({ ...buildReplicaStatus(n), index: 5000 });
const withSecond =
  (facts: object): Line =>
  (n) => ({ ...buildReplicaStatus(n), index: 5000, ...(n === 2 ? facts : {}) });
const stale = withSecond({ connected: false, index: 0 });

/** @param scripts what the recipe's other scripts do, by their first word */
async function labOf(
  file: typeof blind,
  line: Line,
  {
    killed = [] as number[],
    unmarked = [] as number[],
    scripts = {} as Record<string, (node: string) => Partial<NodeCommandResult>>,
  } = {},
) {
  const lab = Object.assign(new StatusLab(file), { says: (_: string, n: number) => line(n), unmarked });
  const now = await (await lab.start(...killed)).readState(4000);
  const ran: string[] = [];
  const attempt: Operator['attempt'] = async ({ node, words, stdin }) => {
    const [word = ''] = String(stdin?.[0] ?? words[0]).split(' ');
    ran.push(word);
    const said =
      word === 'node-status' ? { stdout: JSON.stringify(line(Number(node.slice(5)))) } : scripts[word]?.(node);
    return { exitCode: 0, stdout: '', stderr: '', ...said };
  };
  const read: Operator['runWithLargeOutput'] = async (command) => (await attempt(command)).stdout;
  const operator = { attempt, runWithLargeOutput: read, run: read } as Operator;
  /** What the guard of a plan says. It must come before all commands. */
  const verdict = async (plan: readonly Step[]) => {
    const first = plan.find(({ kind }) => kind === 'procedure' || kind === 'commands');
    if (first?.kind !== 'procedure') return 'unguarded';
    return first
      .run(operator, { signal: new AbortController().signal, note: () => {} })
      .catch((error: unknown) => `${toWireError(error).code}: ${toWireError(error).message}`);
  };
  const planOf = (id: string, node: string | null, force: boolean) =>
    lab.recipe.actions.find(({ info }) => info.id === id)?.plan({ ...now, node, settings: { force } }) ?? [];
  return {
    ran,
    now,
    operator,
    planOf,
    verdict,
    act: (id: string, node: string | null = null, force = false) => verdict(planOf(id, node, force)),
    remove: (node: string, force = false) => verdict(lab.recipe.planRemoveMember({ ...now, node, force })),
    finish: () => verdict(lab.recipe.planDeploy(now)),
  };
}

const safe = 'No write is at risk.';
const refused = (words: string) =>
  expect.stringMatching(new RegExp(`^input/invalid: Data would be lost\\. .*${words}`)) as unknown;

describe('a change of the primary', () => {
  it('passes if all copies are current', async () => {
    const { act, remove } = await labOf(blind, current);
    expect([await act('switch', 'node-2'), await act('fail'), await act('old'), await remove('node-1')]).toEqual(
      Array(4).fill(safe),
    );
  });

  it('says how much a stale copy lacks, in every way that could promote it', async () => {
    const { act, remove } = await labOf(blind, stale);
    const all = [await act('switch', 'node-2'), await act('fail'), await act('old'), await remove('node-1')];
    expect(all).toEqual(Array(4).fill(refused('node-2 is 5 kB behind node-1')));
    expect([await act('switch', 'node-3'), await act('tune', 'node-2')]).toEqual([safe, 'unguarded']);
    expect(await act('fail', null, true)).toMatch(/^Lost by force: .*5 kB behind/);
  });

  it.each([
    ['is connected, but stays behind', withSecond({ index: 4999 }), '1 byte behind'],
    ['has the position, but is not connected', withSecond({ connected: false }), 'writes that arrive meanwhile'],
    ['does not say whether it is connected', withSecond({ connected: null }), 'its connection is unknown'],
    ['is still joining', withSecond({ role: 'joining' }), 'it is joining'],
    ['does not respond', (n: number) => (n === 2 ? 'hangs' : current(n)), 'does not respond'],
    ['has no index', (n: number) => buildReplicaStatus(n), 'has no `index`'],
  ] as const)('is refused if a copy %s', async (_, line, why) => {
    expect(await (await labOf(blind, line)).act('fail')).toEqual(refused(why));
  });

  it('ignores copies that cannot be promoted', async () => {
    const passedOver = withSecond({ connected: false, index: 0, passedOver: 'its priority is 0' });
    expect(await (await labOf(blind, passedOver)).act('fail')).toBe(safe);
    expect(await (await labOf(blind, stale, { killed: [2] })).act('fail')).toBe(safe);
  });

  it('believes a manager that chooses the most recent replica, if that one is current', async () => {
    const { act } = await labOf(choosing, stale);
    expect([await act('fail'), await act('switch', 'node-2'), await act('old')]).toEqual([
      safe,
      refused('behind'),
      refused('behind'),
    ]);
    expect(await (await labOf(choosing, stale, { killed: [3] })).act('fail')).toEqual(refused('behind'));
  });

  it('counts the data that is not replicated, even if it cannot be listed', async () => {
    const lose = async (said: Partial<NodeCommandResult>) =>
      (await labOf(choosing, current, { scripts: { unlogged: () => said } })).act('switch', 'node-2');
    expect(await lose({ stdout: 'the table a\n' })).toEqual(refused('node-1 has the only copy of the table a'));
    expect(await lose({ exitCode: 2, stderr: 'no login' })).toEqual(refused('not replicated: no login'));
  });

  it('compares by a write of the canary where there is no index, and removes it', async () => {
    const scripts = { has: (node: string) => ({ exitCode: node === 'node-2' ? 1 : 0 }) };
    const { act, ran } = await labOf(byHand, buildReplicaStatus, { scripts });
    expect([await act('switch', 'node-3'), await act('switch', 'node-2')]).toEqual([
      safe,
      refused('has not got a new write'),
    ]);
    expect(ran).toEqual(['write', 'has', 'remove', 'write', 'has', 'remove']);
  });

  it('keeps the other actions of a recipe working that cannot compare at all', async () => {
    expect(await (await labOf(blind, buildReplicaStatus)).act('old')).toBe(safe);
  });

  it('without a primary needs the most recent replica, and force where a manager would erase the old primary', async () => {
    const line = withSecond({ index: 71 });
    const { act } = await labOf(byHand, line, { killed: [1] });
    expect([await act('switch', 'node-2'), await act('switch', 'node-3')]).toEqual([refused('index 71 of 5000'), safe]);
    expect(await (await labOf(choosing, line, { killed: [1] })).act('switch', 'node-3')).toEqual(
      refused('Manager erases them'),
    );
  });
});

describe('erasing a copy', () => {
  const split: Line = (n) => buildReplicaStatus(n, n === 1 ? 1 : 2);

  it.each([
    ['one of two primaries', blind, [], split, 'node-1 has taken writes of copies'],
    [
      'a dead node while there is no primary',
      blind,
      [1],
      buildReplicaStatus,
      'node-1 may have the most recent replica',
    ],
    [
      'a dead node that a person may have replaced',
      byHand,
      [1],
      (n: number) => buildReplicaStatus(n, 2),
      'it is unknown whether',
    ],
    [
      'a dead node after a failover',
      blind,
      [1],
      (n: number) => ({ ...buildReplicaStatus(n, 2), term: 2 }),
      'it is unknown whether',
    ],
    [
      'a follower that does not replicate',
      byHand,
      [],
      (n: number) => ({ ...buildReplicaStatus(n, 2), connected: n !== 1 }),
      'does not replicate',
    ],
    [
      'a member that is joining again',
      byHand,
      [],
      (n: number) => (n === 1 ? { role: 'joining' } : buildReplicaStatus(n, 2)),
      'does not replicate',
    ],
    [
      'a copy of another cluster',
      blind,
      [],
      (n: number) => ({ ...buildReplicaStatus(n, 2), cluster: n === 1 ? 'a' : 'b' }),
      'another cluster',
    ],
  ])('needs force for %s', async (_, file, killed, line, loss) => {
    const { remove } = await labOf(file, line, { killed });
    expect([await remove('node-1'), await remove('node-1', true)]).toEqual([
      refused(loss),
      expect.stringMatching(/^Lost by force/),
    ]);
  });

  it('counts what only a follower has', async () => {
    const scripts = { unlogged: (node: string) => ({ stdout: node === 'node-2' ? 'its own keys' : '' }) };
    const { remove } = await labOf(choosing, current, { scripts });
    expect([await remove('node-2'), await remove('node-3')]).toEqual([refused('only copy of its own keys'), safe]);
  });

  it('is assumed of a manager that is woken in a split', async () => {
    const { act } = await labOf(choosing, split);
    expect([await act('wake'), await act('old')]).toEqual(Array(2).fill(refused('node-2 has taken writes')));
    expect(await (await labOf(choosing, stale)).act('wake')).toBe('unguarded');
  });

  it('passes for a follower that is only behind', async () => {
    const { act } = await labOf(byHand, (n) => ({ ...(stale(n) as object), term: 3 }));
    expect(await act('copy', 'node-2')).toBe(safe);
  });

  it('lets an old primary follow only if the digests are the same, and its writes are held', async () => {
    const holding = recipeWith('promote: switch, holdWrites: hold, releaseWrites: release', canary);
    const follow = async (digest: (node: string) => string) => {
      const lab = await labOf(holding, split, { scripts: { digest: (node) => ({ stdout: digest(node) }) } });
      const [hold, ...rest] = lab.planOf('follow', 'node-1', false);
      expect(hold?.id).toBe('hold-writes');
      return lab.verdict(rest);
    };
    expect([await follow(() => 'a'), await follow((node) => node)]).toEqual([safe, refused('has taken writes')]);
  });

  it.for([
    ['follow', 'promote: switch'],
    ['follow', 'promotedBy: { title: Manager }'],
    ['copy', 'promote: switch, holdWrites: hold, releaseWrites: release'],
    ['wake', 'promotedBy: { title: Manager }'],
  ] as const)('%s needs force for a primary that stays writable, whatever the digests: %s', async ([id, keys]) => {
    const { act } = await labOf(recipeWith(keys, canary), split, { scripts: { digest: () => ({ stdout: 'a' }) } });
    expect(await act(id, 'node-1')).toEqual(refused('cannot be held back'));
    expect(await act(id, 'node-1', true)).toContain('Lost by force');
  });

  it('is refused in finish for an unmarked node with writes of its own', async () => {
    const own = await labOf(blind, (n) => buildReplicaStatus(n, n === 3 ? 3 : 1), { unmarked: [3] });
    expect(await own.finish()).toEqual(refused('node-3 has taken writes of copies'));
    const raft = parseTestRecipeFile(`${members}\ndatabases: { raft: { kind: majority, status: raft } }`);
    const foreign = await labOf(
      raft,
      (n) => ({ ...buildRaftStatus(n, n === 3 ? 3 : 1), cluster: n === 3 ? 'b' : 'a' }),
      {
        unmarked: [3],
      },
    );
    expect(await foreign.finish()).toEqual(refused('node-3 is in another cluster'));
  });
});

it.each([
  ['changes a file', { find: () => ({ stdout: '/data/log' }) }, null],
  [
    'changes no file',
    {},
    expect.objectContaining({ description: expect.stringContaining('only in memory') as unknown }) as unknown,
  ],
  ['fails', { write: () => ({ exitCode: 1 }) }, null],
])('knows whether a restart loses data from a write that %s', async (_, scripts, loss) => {
  const { now, operator } = await labOf(byHand, current, { scripts });
  const database = now.view.databases[0] ?? expect.fail('There is no database.');
  expect(await new FolderReplicaComparer(byHand, now).findUnsavedData(operator, database, 'node-1')).toEqual(loss);
});
