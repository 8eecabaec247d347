import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { expectWrites } from './expect-safe.ts';
import { deployLabWithFiles } from './lab-with-files.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli } from './quorate.ts';
import { getLocalRowCommands } from './recipe-rows.ts';
import { findRows, RowWriter } from './row-writer.ts';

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
