import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { createFolder } from '../fakes/layers.ts';
import { isShortenedRun, sampleSeed, shuffleBySeed } from '../runner/sample.ts';
import { expectWrites } from './expect-safe.ts';
import { createLayer, listFolders } from './layered-lab.ts';
import { deployOperatedLab, quorateOk } from './operated-lab.ts';
import { buildCli, quorateJson } from './quorate.ts';

beforeAll(buildCli, 300_000);

const labs = [...recipes.keys(), 'etcd', 'patroni', 'valkey', 'etcd --set version=previous'];

test.for(isShortenedRun ? shuffleBySeed(labs, sampleSeed ?? '').slice(0, 3) : labs)(
  '%s is rolled onto a layer while clients write, and grows after its files are gone',
  { timeout: 900_000, tags: ['independent'] },
  async (words) => {
    const [recipe = '', ...options] = words.split(' ');
    const lab = await deployOperatedLab(`ly-${recipe}`, recipe, ...options);
    const layer = createLayer('new');
    const upgrade = ['do', lab.name, 'upgrade', '--set', `layer=${layer}`, '--yes'];
    expectWrites((await quorateJson<{ verdict: string }>(...upgrade)).verdict).toBe('kept');
    await lab.green();
    const count = (await listFolders(lab.name)).length + 1;
    const file = (await quorateOk('export', lab.name)).replace(/^nodes: \d+$/m, `nodes: ${count}`);
    expect(file).toContain(layer);
    rmSync(layer, { recursive: true });
    await quorateOk('apply', join(createFolder({ 'lab.yaml': file }), 'lab.yaml'), '--yes');
    expect(await listFolders(lab.name)).toEqual(Array(count).fill(layer));
    expect(await lab.read(`node-${count}`, 'cat /opt/name')).toBe('new');
    expect(await lab.snapshots()).toEqual([]);
  },
);
