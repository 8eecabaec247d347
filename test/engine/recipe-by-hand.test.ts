import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import type { DrillView } from '../../shared/model/drill.ts';
import type { ProofView } from '../../shared/model/proof.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { quorateJson, inspectWithCli, quorate, startQuorate } from './quorate.ts';
import { runRecipeTestCommand } from './recipe-test-run.ts';

/** A user's recipe in which a person promotes, which no shipped folder has. The tests share one lab. */
const lab = setUpFolderLab('by-hand', 'life');
vi.setConfig({ testTimeout: 480_000 });
afterAll(() => quorate('recipe', 'remove', 'by-hand'));

const example = join(import.meta.dirname, '..', '..', 'resources', 'recipe-examples', 'by-hand');
const canaryKeys = (node: string) => lab.on(node, "valkey-cli -e KEYS 'canary:*'");

it('grows after its folder is gone', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-by-hand-'));
  await cp(example, folder, { recursive: true });
  await expectQuorateSucceeds('deploy', folder, '--name', lab.name, '--nodes', '2', '--yes').finally(() =>
    rm(folder, { recursive: true }),
  );
  await lab.do('member add');
  await lab.says('Can lose only node-2 or node-3');
});

it('proves its headline', async () => {
  const { judgement, trials } = await quorateJson<ProofView>('prove', lab.name, '--yes');
  expect([judgement, trials.map(({ happened }) => happened === 'writes')]).toEqual(['right', [true, true, false]]);
});

it.each(['kill', 'pause', 'cut'])(
  'promotes in a drill with the fault %s, and takes the old primary back',
  async (fault) => {
    const before = getLeaderNodeName(await lab.healthy());
    expect(await quorateJson<DrillView>('drill', lab.name, '--fault', fault, '--restore')).toMatchObject({
      left: null,
    });
    const after = getLeaderNodeName(await lab.healthy());
    expect(after).not.toBe(before);
    expect(await canaryKeys(after)).toBe('');
  },
);

it('breaks nothing in a drill while the followers only claim to replicate', async () => {
  const { databases } = await lab.healthy();
  const followers = (databases[0]?.replicas ?? []).flatMap(({ node, leads }) => (leads === true ? [] : node));
  // A paused replica stays connected, and responds to reads, but applies nothing.
  for (const node of followers) await lab.on(node, 'valkey-cli -e CLIENT PAUSE 600000 WRITE');
  const { exitCode, stderr } = await quorate('drill', lab.name, '--restore');
  const { nodes, warnings } = await inspectWithCli(lab.name);
  const promotion = await quorate('do', lab.name, 'promote', followers[0] ?? '');
  for (const node of followers) await lab.on(node, 'valkey-cli -e CLIENT UNPAUSE');
  expect([promotion.exitCode, promotion.stderr]).toEqual([2, expect.stringContaining('Data would be lost')]);
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('Data would be lost')]);
  expect(nodes.map(({ state }) => state)).toEqual(['running', 'running', 'running']);
  expect(warnings).toMatchObject(followers.map((node) => ({ code: 'replica/behind', node })));
  await lab.healthy();
});

it('loses the writes of the old primary in a split', async () => {
  const report = await lab.experiment('split-brain');
  expect(report).toMatchObject({ complete: true, left: [] });
  expect(report.writes.lost).toBeGreaterThan(0);
  await lab.healthy();
});

it('leaves the split if the old primary has got a write of the user', async () => {
  const old = getLeaderNodeName(await lab.healthy());
  const { child, ended } = startQuorate(['experiment', lab.name, 'split-brain']);
  await new Promise((resolve) =>
    child.stderr.on('data', (bytes: Buffer) => /✓.*Isolate/.test(String(bytes)) && resolve(null)),
  );
  await lab.on(old, 'valkey-cli -e SET mine 1');
  const { stdout, stderr } = await ended;
  expect(stdout + stderr).toContain(`${old} got other writes than those of the clients`);
  expect(stderr).toContain('Unknown whether writes were lost');
  expect(await lab.on(old, 'valkey-cli -e GET mine')).toBe('1');
  await lab.refuses(`${old} has taken writes`, 'do', 'follow', old, '--yes');
  await lab.do('do', 'follow', old, '--yes', '--set', 'force=true');
});

it('advises a promotion, and shows the split when the old primary returns', async () => {
  const old = getLeaderNodeName(await lab.healthy());
  await lab.do('kill', old);
  await lab.followAdvice('database/no-active');
  await lab.do('start', old);
  await waitForInspectedView(lab.name, ({ warnings }) => warnings.some(({ code }) => code === 'database/split'));
  await lab.do('do', 'follow', old, '--yes');
  expect(getLeaderNodeName(await lab.healthy())).not.toBe(old);
});

/** A copy of the example with a change in its recipe. */
async function changed(from: RegExp, to: string) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-by-hand-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await cp(example, folder, { recursive: true });
  const text = await readFile(join(folder, 'recipe.yaml'), 'utf8');
  expect(text).toMatch(from);
  await writeFile(join(folder, 'recipe.yaml'), text.replace(from, to));
  return folder;
}

async function deployChanged(from: RegExp, to: string) {
  // There is no lab yet if the earlier tests were filtered out.
  await quorate('destroy', lab.name);
  await expectQuorateSucceeds('deploy', await changed(from, to), '--name', lab.name, '--yes');
}

it('acknowledges no write between the comparison and the rejoin', async () => {
  await deployChanged(
    / {6}- title: Follow\n/,
    '      - { title: Write, run: "timeout 1 valkey-cli SET late 1 >/tmp/late || :" }\n$&',
  );
  const splitByHand = async (old: string) => {
    await lab.do('do', 'promote', old === 'node-1' ? 'node-2' : 'node-1', '--yes');
    await lab.do('do', 'follow', old, '--yes');
  };
  for (const change of [() => lab.do('drill', '--restore'), () => lab.experiment('split-brain'), splitByHand]) {
    const old = getLeaderNodeName(await lab.healthy());
    await change(old);
    expect(await lab.on(old, 'cat /tmp/late && rm /tmp/late')).toBe('');
  }
  await lab.healthy();
});

it('without holdWrites, only erases an old primary by force', async () => {
  await deployChanged(/^ *(hold|release)Writes:.*\n/gm, '');
  const why = 'cannot be held back';
  await lab.refuses(why, 'drill', '--restore');
  await lab.refuses(why, 'experiment', 'split-brain');
  await lab.do('do', 'promote', 'node-2', '--yes');
  await lab.refuses(why, 'do', 'follow', 'node-1', '--yes');
  await lab.do('do', 'follow', 'node-1', '--yes', '--set', 'force=true');
  await lab.healthy();
});

it('without a digest, refuses a drill with a repair before its fault', async () => {
  await deployChanged(/ {2}digest:[^]*/, '');
  await lab.refuses('canary.digest', 'drill', '--restore');
  await lab.do('drill', '--restore', '--force');
  await lab.healthy();
});

it('`recipe test` finds a hold that holds nothing', async () => {
  expect(await runRecipeTestCommand(example, '--only', 'data/hold')).toMatchObject({ exitCode: 0, failed: [] });
  const { failed } = await runRecipeTestCommand(
    await changed(/holdWrites: .*/, 'holdWrites: echo held'),
    '--only',
    'data/hold',
  );
  expect(failed).toEqual(['data/hold | write after `holdWrites` | none is acknowledged | one was']);
});
