import { rm } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { quorateJson, buildCli, quorate, startQuorate } from './quorate.ts';
import { copyRecipeWithChange, runRecipeTestCommand, readRecipeTestRecord } from './recipe-test-run.ts';
import { until } from './until.ts';

/** `quorate recipe test` on real labs: shipped recipes with one lie each, and tests that are cut short. */
const long = { timeout: 900_000 };
const folders: string[] = [];

async function changed(...change: Parameters<typeof copyRecipeWithChange>): Promise<string> {
  const folder = await copyRecipeWithChange(...change);
  folders.push(folder);
  return folder;
}

beforeAll(buildCli, 300_000);
afterAll(async () => {
  for (const name of ['changed-etcd', 'changed-patroni', 'changed-valkey']) await quorate('recipe', 'remove', name);
  for (const folder of folders) await rm(folder, { recursive: true });
});

const alwaysHealthy = `|
      [ "$node" = node-1 ] && exec echo '{"role":"leader"}'
      exec echo '{"role":"follower","leader":"node-1","connected":true}'`;

test.for([
  {
    lie: 'a status that stays healthy when its server stops',
    change: ['valkey', 'exec valkey-status valkey', alwaysHealthy],
    only: 'status/stopped',
    failed: /^status\/stopped \| status of valkey.* \| role stopped \| role follower$/,
  },
  {
    lie: 'a status that hides that no replica can be promoted',
    change: ['valkey', 'exec valkey-status valkey', `valkey-status valkey | sed 's/"its replica-priority is 0"/null/'`],
    only: 'verdict/test-2',
    failed: /^verdict\/test-2 \| kill node-\d \(primary\) \| writes go on \| no write for/,
  },
  {
    lie: 'a status that claims too small a quorum',
    change: ['etcd', 'exec etcd-status', "etcd-status | jq -c '.needed = 1'"],
    only: 'verdict/no-quorum',
    failed: /^verdict\/no-quorum \| kill node-\d and node-\d \| writes go on \| no write for/,
  },
  {
    lie: 'a client that acknowledges everything',
    change: ['etcd', `write: etcdctl put "quorate/$drill/$n" ''`, `write: etcdctl put "quorate/$drill/$n" '' || true`],
    only: 'canary/stopped',
    failed: /^canary\/stopped \| write from node-\d \| it fails \| it succeeds$/,
  },
  {
    lie: 'a client that takes a refusal for an acknowledgement',
    change: ['valkey', '-e -t 1 $primary SET', '-t 1 $primary SET'],
    only: 'verdict/test-4',
    failed: /^verdict\/test-4 \| write \| no writes \| a write was acknowledged, but no node has it$/,
  },
  {
    lie: 'a primary that accepts writes while it hands over',
    change: ['valkey', /valkey-cli .* min-replicas-to-write 99 .*/, ':'],
    only: 'members/remove-leader',
    failed: /^members\/remove-leader \| remove node-\d \(primary\) \| .* \| it has lost \d+ of \d+ acknowledged/,
  },
  {
    lie: 'a promotion that claims to have no effect',
    change: ['patroni', 'needs: postgres\n    effect: promotes node', 'needs: postgres\n    effect: none'],
    only: 'data/do-switchover',
    failed: /^data\/do-switchover \| .* \| it has lost \d+ of \d+ acknowledged/,
  },
] as const)('$lie fails the test', long, async ({ change: [recipe, from, to], only, failed }) => {
  const folder = await changed(recipe, from, to);
  const result = await runRecipeTestCommand(folder, '--only', only);
  expect(result, result.stderr).toMatchObject({
    exitCode: 1,
    failed: expect.arrayContaining([expect.stringMatching(failed)]) as unknown,
  });
  expect(await readRecipeTestRecord(folder)).toMatchObject({ passed: false });
});

test('a part that passes is not recorded', long, async () => {
  const folder = await changed('valkey', 'title: Valkey with Sentinel', `title: Valkey ${process.pid}`);
  expect(await runRecipeTestCommand(folder, '--only', 'file')).toMatchObject({ exitCode: 0 });
  expect(await readRecipeTestRecord(folder)).toBeUndefined();
});

/** Starts a test, and returns when its lab has a snapshot. */
async function testWithSnapshot() {
  const snapshots = () => quorateJson<readonly Snapshot[]>('snapshot', 'list');
  const before = (await snapshots()).map(({ lab }) => lab);
  const started = startQuorate(['recipe', 'test', 'valkey', '--only', 'lab/snapshot']);
  const isNew = ({ lab }: Snapshot) => lab.startsWith('recipe-test-') && !before.includes(lab);
  const { lab } = await until(
    async () => (await snapshots()).find(isNew) ?? null,
    () => 'no snapshot',
    400_000,
  );
  const left = async () => [
    ...(await quorateJson<readonly { name: string }[]>('list')).filter(({ name }) => name === lab),
    ...(await snapshots()).filter((one) => one.lab === lab),
  ];
  return { ...started, lab, left };
}

test('Ctrl-C leaves nothing', long, async () => {
  const { child, ended, left } = await testWithSnapshot();
  child.kill('SIGINT');
  expect(await ended).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('were removed') as unknown });
  expect(await left()).toEqual([]);
});

test('the next test removes what a killed one has left', long, async () => {
  const { child, ended, lab, left } = await testWithSnapshot();
  child.kill('SIGKILL');
  await ended;
  expect(await left()).not.toEqual([]);
  expect((await runRecipeTestCommand('valkey', '--only', 'file')).stderr).toContain(
    `Removing ${lab} of an earlier test`,
  );
  expect(await left()).toEqual([]);
});

test('finish removes what a killed test has left', long, async () => {
  const { child, ended, lab, left } = await testWithSnapshot();
  child.kill('SIGKILL');
  await ended;
  expect(await quorate('finish', lab)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('is removed') });
  expect(await left()).toEqual([]);
});
