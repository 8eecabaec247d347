import { existsSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { beforeAll, expect, test } from 'vitest';
import { docker } from '../e2e/docker.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { deployLabWithFiles } from './lab-with-files.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli, startQuorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

beforeAll(buildCli, 300_000);

const timeout = 600_000;

const postgres = {
  makeFile: `echo 'CREATE TABLE items AS SELECT generate_series(1, 300000);' >file`,
  addOne: `psql -c 'CREATE TABLE items AS SELECT 1'`,
  count: `psql -Atc 'SELECT count(*) FROM items'`,
};
/** The file is large enough for the load to delay the Sentinels' failover. */
const valkey = {
  makeFile: `valkey-server --port 0 --unixsocket /tmp/s --dbfilename file --enable-debug-command yes >/dev/null &
until valkey-cli -s /tmp/s DEBUG POPULATE 3000000; do sleep 0.05; done; valkey-cli -s /tmp/s SHUTDOWN SAVE; wait`,
  addOne: 'valkey-cli -e SET own 1',
  count: `valkey-cli -e EVAL_RO 'return #redis.call("KEYS", "[ok][we]*")' 0`,
};

test.for([
  {
    recipe: 'patroni',
    ...postgres,
    // The lock on the database makes its rename wait.
    addOne: `${postgres.addOne}; setsid -f psql template1 -c "COMMENT ON DATABASE postgres IS ''; SELECT pg_sleep(600)" &>/dev/null`,
    untilSwitch: `until psql template1 -Atc 'SELECT granted FROM pg_locks' | grep f; do sleep 0.05; done`,
  },
  { recipe: 'valkey', ...valkey, untilSwitch: 'until valkey-cli ROLE | grep -x slave; do sleep 0.01; done' },
])('$recipe gets its earlier data back on request if the primary dies in a load', { timeout }, async (one) => {
  const lab = await deployLabWithFiles(`load-failover-${one.recipe}`, one.recipe, '--memory', '1024');
  await lab.make(`${one.makeFile}; ${one.addOne}`);
  const { child, ended } = startQuorate(['data', 'load', lab.name, lab.path('file'), '--yes']);
  await new Promise<void>((resolve) =>
    createInterface(child.stderr)
      .on('line', (line) => line.includes('Save the present data') && resolve())
      .on('close', resolve),
  );
  await docker('exec', `${lab.name}-node-1`, 'timeout', '30', 'sh', '-c', one.untilSwitch);
  await docker('kill', `${lab.name}-node-1`);
  const { exitCode, stderr } = await ended;
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('It was not rolled back')]);
  await quorateOk('start', lab.name, 'node-1');
  await quorateOk('finish', lab.name);
  await lab.green();
  await lab.load(/quorate data load \S+ (\S+\.db)/.exec(stderr)?.[1] ?? expect.fail(stderr), '--yes');
  for (const node of ['node-1', 'node-2', 'node-3']) {
    expectWrites(await lab.read(node, one.count), node).toBe('1');
    if (one.recipe === 'valkey')
      expect(await lab.run(node, 'valkey-cli -p 26379 SENTINEL PRIMARY lab')).toContain('after-milliseconds\n3000\n');
  }
});

await describeOnOtherEngine('podman', ['postgres'], () => {
  test('loaded data reaches a replaced node, and the earlier data comes back', { timeout }, async () => {
    const lab = await deployLabWithFiles('load-podman', 'postgres', '--nodes', '2');
    await lab.make(`${postgres.makeFile}; ${postgres.addOne} app`);
    const { earlierData } = await lab.load(lab.path('file'), '--yes');
    await quorateOk('member', 'replace', lab.name, 'node-2', '--yes');
    expect([await lab.read('node-2', `${postgres.count} app`), await lab.snapshots()]).toEqual(['300000', []]);
    await lab.load(earlierData, '--yes');
    expect([await lab.read('node-2', `${postgres.count} app`), existsSync(earlierData)]).toEqual(['1', false]);
    await lab.cleanedUp();
  });
});
