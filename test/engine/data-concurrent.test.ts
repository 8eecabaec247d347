import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { expectWrites } from './expect-safe.ts';
import { deployLabWithFiles } from './lab-with-files.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli, quorate, startQuorate } from './quorate.ts';
import { getLocalRowCommands } from './recipe-rows.ts';
import { findRows, RowWriter } from './row-writer.ts';
import { until } from './until.ts';

beforeAll(buildCli, 300_000);

test.for([
  ['postgres', '1'],
  ['valkey', '3'],
  ['etcd', '3'],
] as const)('a write during a load of %s is in the lab or in its earlier data', async ([recipe, nodes]) => {
  const lab = await deployLabWithFiles(`load-writes-${recipe}`, recipe, '--nodes', nodes);
  const readRows = async () => findRows(await lab.read('node-1', getLocalRowCommands(recipe).read));
  const writer = new RowWriter(lab.name, recipe);
  onTestFinished(() => writer.stop());
  const findMissing = (rows: readonly string[]) => writer.acknowledged.filter((row) => !rows.includes(row));
  await writer.write(1);
  await quorateOk('data', 'save', lab.name, lab.path('saved'));
  if (recipe === 'valkey') {
    await lab.make('valkey-cli -e RENAME rows aside; valkey-cli --rdb other; valkey-cli -e RENAME aside rows');
    writer.start();
    await lab.load(lab.path('other'), '--add', '--yes');
    await writer.stop();
    expectWrites(findMissing(await readRows()), '--add').toEqual([]);
  }

  writer.start();
  const { earlierData } = await lab.load(lab.path('saved'), '--yes');
  await writer.stop();
  const rowsAfterLoad = await readRows();
  expect(findMissing(rowsAfterLoad)).not.toEqual([]);
  await lab.load(earlierData, '--yes');
  expectWrites(findMissing([...rowsAfterLoad, ...(await readRows())])).toEqual([]);
});

test.for([
  ['ovn-raft', '3'],
  ['microovn', '1'],
  ['ovn-active-backup', '2'],
  ['postgres', '1'],
  ['valkey', '3'],
] as const)('the earlier data of %s has the writes after its backup, also after kill -9', async ([recipe, nodes]) => {
  const lab = await deployLabWithFiles(`last-${recipe}`, recipe, '--nodes', nodes);
  const readRows = async () => findRows(await lab.read('node-1', getLocalRowCommands(recipe).read));
  const writer = new RowWriter(lab.name, recipe);
  const onWriter = (script: string) => lab.run(recipe.includes('ovn') ? 'leader-nb' : 'node-1', script);
  await writer.write(1);
  await quorateOk('data', 'save', lab.name, lab.path('saved'));
  for (const isKilled of [false, true]) {
    // The switch waits for this lock, which it takes after the backup.
    await onWriter('setsid -f flock /var/tmp sleep 301 &>/dev/null');
    const { child, ended } = startQuorate(['data', 'load', lab.name, lab.path('saved'), '--yes', '--json']);
    await until(async () => (await onWriter('pgrep -f "^flock --close /var/tmp " || :')).match(/\d\d+/));
    await writer.write(2);
    // Killed at once, Quorate would take the uploaded file with it, before the switch.
    if (isKilled) child.kill('SIGSTOP');
    await onWriter('pkill -fx "sleep 301"; timeout 100 pidwait -f "^flock --close /var/tmp " || :');
    if (isKilled) child.kill('SIGKILL');
    const { stdout } = await ended;
    const [earlierData = ''] = /\/[^\s"]+\.db/.exec(isKilled ? await finish(lab.name) : stdout) ?? [];
    const lastRows = writer.acknowledged.slice(-2);
    expect(await readRows()).not.toContain(lastRows[0]);
    await onWriter('! ls /var/tmp/quorate-replaced.*');
    expect((await lab.load(earlierData, '--yes')).notes.join()).not.toContain('last writes');
    expectWrites(await readRows()).toEqual(expect.arrayContaining(writer.acknowledged));
  }
});

async function finish(lab: string): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate('finish', lab);
  expect(exitCode, stderr).toBe(0);
  return stdout + stderr;
}
