import { rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

beforeAll(buildCli, 300_000);

const products = [
  {
    recipe: 'postgres',
    nodes: 1,
    write: (name: string) => `for n in {1..20}; do psql -qc "INSERT INTO t VALUES ('${name}')"; done`,
    count: (name: string) => `psql -Atc "SELECT count(*) FROM t WHERE name = '${name}'"`,
    prepare: "psql -c 'CREATE TABLE t (name text)'",
    stopSyncing: "psql -c 'ALTER SYSTEM SET fsync = off' -c 'SELECT pg_reload_conf()'",
  },
  {
    recipe: 'etcd',
    nodes: 3,
    write: (name: string) => `for n in {1..20}; do etcdctl put ${name}/$n x; done`,
    count: (name: string) => `set -o pipefail; etcdctl get --prefix ${name}/ -w json | jq '.count // 0'`,
    prepare: 'true',
    stopSyncing: "echo 'unsafe-no-fsync: true' >>/etc/etcd.yaml; systemctl restart etcd; etcdctl endpoint health",
  },
];

test.for(products)(
  '$recipe loses acknowledged writes at a power failure only if it does not sync',
  { timeout: 400_000 },
  async ({ recipe, nodes, write, count, prepare, stopSyncing }) => {
    const lab = await deployOperatedLab('power', recipe, '--nodes', String(nodes), '--set', 'diskFaults=true');
    const keptOf = async (name: string, ...options: string[]) => {
      expect(await lab.sh('node-1', write(name))).toMatchObject({ exitCode: 0 });
      await quorateOk('kill', lab.name, ...options);
      await quorateOk('start', lab.name);
      return Number(await lab.read('node-1', count(name)));
    };
    await lab.read('node-1', prepare);
    expectWrites(await keptOf('synced', '--power')).toBe(20);
    for (let node = 1; node <= nodes; node++) await lab.read(`node-${node}`, stopSyncing);
    // In this order, since a power failure after a checkpoint without syncs leaves PostgreSQL unable to start.
    expect(await keptOf('unsynced', '--power')).toBeLessThan(20);
    expectWrites(await keptOf('killed')).toBe(20);
  },
);

test('without the setting, a fault is refused with its name', { timeout: 200_000 }, async () => {
  const lab = await deployOperatedLab('no-faults', 'postgres', '--nodes', '1');
  for (const words of [
    ['disk', lab.name, 'node-1', '--full'],
    ['kill', lab.name, 'node-1', '--power'],
  ])
    expect(await quorate(...words)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('diskFaults=true') });
  const wipe = await quorate('disk', lab.name, 'node-1', '--wipe', '--yes');
  expect(wipe).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('--force') });
  expect(await lab.read('node-1', "psql -Atc 'SELECT 1'")).toBe('1');
});

test('an experiment breaks disks, and puts the lab back with its data', { timeout: 600_000 }, async () => {
  const lab = await deployOperatedLab('disk-steps', 'etcd', '--set', 'diskFaults=true');
  await lab.read('node-1', 'etcdctl put mine kept');
  const steps = [
    { disk: 'leader', slow: '300ms' },
    { kill: 'leader', power: true },
    { disk: 'follower', errors: true },
    // Without its data, the node that has bootstrapped the cluster starts another one.
    { disk: 'node-1', wipe: true },
  ].flatMap((step) => [step, { wait: '2s' }, 'recover']);
  const file = join(tmpdir(), `${lab.name}.experiment.yaml`);
  onTestFinished(() => rm(file));
  await writeFile(file, JSON.stringify({ experiment: 'Bad disks', steps }));
  const report = JSON.parse(await quorateOk('experiment', lab.name, file, '--json'));
  expectWrites(report.writes.lost ?? 0).toEqual(0);
  expect(report).toMatchObject({ complete: true, left: [], writes: { lost: 0 } });
  for (const { name } of (await lab.green()).nodes)
    expectWrites(await lab.read(name, 'etcdctl get --consistency=s mine --print-value-only')).toBe('kept');
});
