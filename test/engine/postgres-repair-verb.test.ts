import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { CommandHistory } from '../../electron/core/runs/history/history.ts';
import type { Inspection, RepairResult } from '../../shared/public/inspection.ts';
import { buildCli, quorate, quorateJson, testStateEnvironment } from './quorate.ts';

// Tests `quorate repair` on one lab. Each test starts from the state that the one before has left.

const lab = `repair-${randomBytes(3).toString('hex')}`;

async function run(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...args);
  expect(exitCode, `quorate ${args.join(' ')}\n${stderr}${stdout}`).toBe(0);
  return stdout;
}

const writeAsClient = (node: string) =>
  quorate('exec', lab, 'node-3', 'psql', '-h', node, '-U', 'app', '-c', 'CREATE TABLE t (); DROP TABLE t');

beforeAll(async () => {
  await buildCli();
  await run('deploy', 'postgres', '--name', lab);
}, 600_000);

afterAll(() => run('destroy', lab, '--yes'), 240_000);

it('suggests the lab for a mistyped name', async () => {
  const { exitCode, stderr } = await quorate('repair', `${lab}x`);
  expect(stderr).toContain(`Did you mean "${lab}"?`);
  expect(exitCode).toBe(2);
});

it('repairs pg_hba.conf with a command that has quotes, after confirmation', async () => {
  const reject = "sed -i '1i host app app all reject' /etc/postgresql/17/main/pg_hba.conf";
  await run('exec', lab, 'node-1', 'sh', '-c', `${reject} && systemctl reload postgresql`);
  const refused = await quorate('repair', lab);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('Run a command on node-1\n  sed -i ') });
  expect((await writeAsClient('node-1')).stderr).toContain('pg_hba.conf rejects');
  expect(await run('repair', lab, '--yes')).toContain(`${lab} is healthy.`);
  expect(await writeAsClient('node-1')).toMatchObject({ exitCode: 0 });
  const { entries } = await new CommandHistory(join(testStateEnvironment.XDG_STATE_HOME, 'quorate/history')).read(lab);
  expect(entries.at(-1)).toMatchObject({ state: 'done', rows: [{ on: 'node-1' }] });
});

it('repairs a killed node and a partition one by one, and succeeds only after both', async () => {
  await run('partition', lab, '--isolate', 'node-3');
  await run('kill', lab, 'node-2');
  const first = await quorate('repair', lab);
  expect(first).toMatchObject({ exitCode: 1, stdout: expect.stringContaining(`fix 1: quorate heal ${lab}`) });
  const second = await quorateJson<RepairResult>('repair', lab, '--timeout', '2m');
  expect(second).toMatchObject({ repair: { remedy: { do: 'heal' } }, healthy: true, repairs: [] });
});

it('starts all nodes with one command', async () => {
  await run('stop', lab);
  expect(await run('inspect', lab)).toContain(`fix 1: quorate start ${lab}\n`);
  await run('repair', lab, '--timeout', '2m');
  expect(await writeAsClient('node-1')).toMatchObject({ exitCode: 0 });
});

it('rejoins an old primary safely', async () => {
  await run('kill', lab, 'node-1');
  await run('do', lab, 'promote', 'node-2', '--yes');
  const result = await quorateJson<RepairResult>('repair', lab, '--timeout', '2m');
  expect(result).toMatchObject({ repair: { remedy: { flow: 'rejoin', node: 'node-1' } }, healthy: true });
});

it('runs a repair with a caution only after confirmation, and is refused by the guard', async () => {
  await run('kill', lab, 'node-2');
  await run('do', lab, 'promote', 'node-1', '--yes');
  const { repairs } = await quorateJson<Inspection>('inspect', lab);
  const start = repairs.find(({ remedy }) => remedy.do === 'start');
  const number = String(start?.number);
  expect(await quorate('repair', lab, number)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(`warning: ${start?.risk}`),
  });
  expect(await quorate('repair', lab, number, '--yes')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(`quorate start ${lab} node-2`),
  });
  await run('start', lab, 'node-2');
  await run('wait', lab, '--for', 'node-2$ psql -U postgres -d app -c "CREATE TABLE own AS SELECT 1 AS id"');
  expect(await quorate('repair', lab, '--yes')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('only runs if you give its number'),
  });
  const guarded = await quorate('repair', lab, '1', '--yes');
  expect(guarded.stderr).toContain('--set force=true');
  expect(guarded.exitCode).not.toBe(0);
  expect(await run('exec', lab, 'node-2', 'psql', '-U', 'postgres', '-d', 'app', '-Atc', 'TABLE own')).toBe('1\n');
});
