import { beforeAll, expect, test } from 'vitest';
import { createSeriesPrefix } from '../../electron/core/recipes/series.ts';
import { deployLabWithFiles } from './lab-with-files.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli } from './quorate.ts';

beforeAll(buildCli, 300_000);

test.for([
  { recipe: 'etcd', nodes: '1', separator: '/', put: 'etcdctl put', list: "etcdctl get --prefix '' --keys-only" },
  { recipe: 'valkey', nodes: '3', separator: ':', put: 'valkey-cli -e SET', list: "valkey-cli -e KEYS '*'" },
])('a save of $recipe lacks the keys of Keep writing', { timeout: 600_000 }, async (product) => {
  const { recipe, nodes, separator, put, list } = product;
  const lab = await deployLabWithFiles('test-keys', recipe, '--nodes', nodes);
  const testKey = ['quorate', `${createSeriesPrefix()}.k1.0`, 7].join(separator);
  const ownKey = ['quorate', 'mine', 1].join(separator);
  const listKeys = async () => (await lab.read('leader', list)).split(/\s+/).toSorted();
  await lab.run('leader', `${put} ${testKey} ''; ${put} ${ownKey} 1`);
  expect(await quorateOk('data', 'save', lab.name, lab.path('saved'))).toContain('1 key');
  expect(await listKeys()).toEqual([testKey, ownKey]);
  await lab.load(lab.path('saved'));
  expect(await listKeys()).toEqual([ownKey]);
});
