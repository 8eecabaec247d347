import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { thisHost } from '../../electron/lib/host.ts';
import { getStateFolder } from '../../electron/lib/user-folders.ts';
import { buildCli, inspectWithCli, quorate, startQuorate, testStateEnvironment } from './quorate.ts';
import { retryInNode } from './recipe-rows.ts';
import { createTestFolder } from './run-lab.ts';
import { until } from './until.ts';

const lab = `initial-data-${process.pid}`;
const { folder, write } = createTestFolder();
const file = join(folder, 'lab.yaml');
const query = (sql: string) => retryInNode(lab, 'node-1', `psql -At -d app -c '${sql}'`);

beforeAll(buildCli);

function prepare(schema: string): void {
  write('schema.sql', schema);
  write('lab.yaml', `recipe: postgres\nname: ${lab}\nnodes: 1\ndata: [./schema.sql]\n`);
  onTestFinished(async () => void (await quorate('destroy', lab, '--yes')));
}

async function killDeploy(step = 'Create the database'): Promise<void> {
  const { child, ended } = startQuorate(['deploy', file], testStateEnvironment);
  child.stderr.on('data', (chunk) => String(chunk).includes(step) && child.kill('SIGKILL'));
  await ended;
  await until(
    async () => (await inspectWithCli(lab)).state === 'incomplete' || null,
    () => 'the lab is not incomplete',
  );
}

test('a deploy ends with its data', { timeout: 180_000 }, async () => {
  prepare('CREATE TABLE t (id int); INSERT INTO t VALUES (7);');
  expect(await quorate('deploy', file)).toMatchObject({ exitCode: 0 });
  expect(await query('TABLE t')).toBe('7');
  expect((await inspectWithCli(lab)).warnings).toEqual([]);
  rmSync(join(folder, 'schema.sql'));
  expect(await quorate('apply', file)).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('does not differ'),
  });
});

test('a file with an error fails the deploy, and the lab stays for a corrected one', { timeout: 180_000 }, async () => {
  prepare('CREATE TABEL t ();');
  const { exitCode, stderr } = await quorate('deploy', file);
  expect(exitCode).toBe(2);
  expect(stderr).toMatch(/syntax error at or near "TABEL".*quorate data load/s);
  expect((await inspectWithCli(lab)).state).toBe('incomplete');
  expect(await quorate('data', 'load', lab, write('right.sql', 'CREATE TABLE t ();'), '--yes')).toMatchObject({
    exitCode: 0,
  });
  expect(await inspectWithCli(lab)).toMatchObject({ state: 'complete', warnings: [] });
});

test('a deploy that is undone leaves no record of its load', { timeout: 180_000 }, async () => {
  prepare('SELECT 1;');
  const { ended } = startQuorate(['deploy', file, '--config', 'work_mme=1'], testStateEnvironment);
  expect((await ended).exitCode).toBe(1);
  expect(
    existsSync(join(getStateFolder({ ...thisHost(), env: testStateEnvironment }), 'due-data', `${lab}.json`)),
  ).toBe(false);
});

test.for([
  ['Create the network', []],
  ['Start node-1', ['--form']],
  ['Create the database', []],
] as const)('after a kill at "%s", `finish` loads the data', { timeout: 180_000 }, async ([step, options]) => {
  prepare('CREATE TABLE t (id int); INSERT INTO t VALUES (7);');
  await killDeploy(step);
  expect(await quorate('finish', lab, ...options)).toMatchObject({ exitCode: 0 });
  expect(await query('TABLE t')).toBe('7');
  expect(await inspectWithCli(lab)).toMatchObject({ state: 'complete', warnings: [] });
});

test('the lab stays incomplete if its file has changed or is gone', { timeout: 180_000 }, async () => {
  prepare('CREATE TABLE t (id int);');
  await killDeploy();
  const path = write('schema.sql', '');
  expect(await quorate('finish', lab)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('has changed') });
  rmSync(path);
  expect(await quorate('finish', lab)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(path) });
  expect((await inspectWithCli(lab)).state).toBe('incomplete');
});

test('after a kill, `finish` does not replace what was written since', { timeout: 180_000 }, async () => {
  prepare('CREATE TABLE t (id int);');
  await killDeploy();
  await query('CREATE TABLE mine AS SELECT 1');
  expect((await quorate('finish', lab)).stderr).toContain('The load would replace');
  expect(await query('TABLE mine')).toBe('1');
});
