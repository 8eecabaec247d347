import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ProofView } from '../../shared/model/proof.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { quorateJson, buildCli, cli, inspectWithCli, testStateEnvironment, quorate } from './quorate.ts';
import { until } from './until.ts';
import { expectWrites } from './expect-safe.ts';

/** `quorate prove` on a real lab in which one node is stopped, and one is disconnected and paused. */
const lab = `prove-${process.pid}`;
const long = { timeout: 600_000 };

const sql = async (statement: string) =>
  (await quorate('exec', lab, 'node-1', '--', 'psql', '-d', 'app', '-Atc', statement)).stdout.trim();

/** What must be the same after a proof. */
async function state() {
  const view = await inspectWithCli(lab);
  return {
    state: view.state,
    nodes: view.nodes.map((node) => `${node.name} ${node.state}${node.cut ? ' cut' : ''}`),
    tables: await sql(
      "SELECT string_agg(tablename, ' ' ORDER BY tablename) FROM pg_tables WHERE schemaname = 'public'",
    ),
    mine: await sql('SELECT note FROM mine'),
    snapshots: await quorateJson<readonly Snapshot[]>('snapshot', 'list', lab),
  };
}
let began: Awaited<ReturnType<typeof state>>;

/** Starts a proof, and resolves when it has killed node-2. */
async function proveUntilKill() {
  const child = spawn(process.execPath, [cli, 'prove', lab, '--yes'], {
    env: { ...process.env, ...testStateEnvironment },
  });
  const exited = once(child, 'close') as Promise<[number | null]>;
  const printed = { text: '' };
  child.stderr.on('data', (data: Buffer) => (printed.text += data.toString()));
  await until(
    async () => (/Kill node-2/.test(printed.text) ? true : null),
    () => printed.text,
    240_000,
  );
  return { child, exited, printed };
}

beforeAll(async () => {
  await buildCli();
  expect(await quorate('deploy', 'postgres', '--name', lab, '--nodes', '4')).toMatchObject({ exitCode: 0 });
  await sql("CREATE TABLE mine AS SELECT 'kept' AS note");
  await quorateJson('stop', lab, 'node-4');
  await quorateJson('cut', lab, 'node-3');
  await quorateJson('pause', lab, 'node-3');
  began = await state();
  expect(began).toMatchObject({
    nodes: ['node-1 running', 'node-2 running', 'node-3 paused cut', 'node-4 stopped'],
    mine: 'kept',
    snapshots: [],
  });
}, 600_000);
afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

test('a proof tries the running nodes, and the lab ends as it began', long, async () => {
  expect(await quorateJson<ProofView>('prove', lab, '--yes')).toMatchObject({
    judgement: 'right',
    trials: [
      { node: 'node-2', predicted: true, happened: 'writes' },
      { node: 'node-1', predicted: false, happened: 'no-writes' },
    ],
    skipped: [{ node: 'node-3' }, { node: 'node-4' }],
    restores: [],
  });
  expect(await state()).toEqual(began);
});

test('the exit code is 1 if clients cannot write although the headline says so', long, async () => {
  // No probe can see this, since it only affects the table of the test client.
  await sql('CREATE TABLE quorate_canary (drill text, n text CHECK (false))');
  const { exitCode, stdout } = await quorate('prove', lab, '--yes');
  await sql('DROP TABLE quorate_canary');
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('clients cannot write even before a kill')]);
  expect(stdout).toContain('No node was restarted.');
});

test('Ctrl+C puts the lab back', long, async () => {
  const { child, exited, printed } = await proveUntilKill();
  child.kill('SIGINT');
  expect(await exited).toEqual([1, null]);
  expect(printed.text).toContain('Cancelled; the lab was restored.');
  expect(await state()).toEqual(began);
});

test('after kill -9 the lab says that it needs finish, which puts it back', long, async () => {
  const { child, exited } = await proveUntilKill();
  child.kill('SIGSTOP');
  const early = await quorate('finish', lab).finally(() => child.kill('SIGKILL'));
  expect(early.stderr).toContain(`Another Quorate process is proving ${lab}.`);
  await exited;
  const view = await inspectWithCli(lab);
  expect([view.state, view.warnings[0]?.code]).toEqual(['incomplete', 'proof/interrupted']);
  expect((await quorate('inspect', lab)).stdout).toContain(`fix 1: quorate finish ${lab}`);
  expect((await quorate('list')).stdout).toMatch(new RegExp(`${lab} .* incomplete`));
  expect(await sql("SELECT to_regclass('quorate_canary')")).toBe('quorate_canary');
  await sql('CREATE TABLE later AS SELECT 1');
  expect(await quorate('finish', lab)).toMatchObject({ exitCode: 0 });
  expectWrites(await sql('TABLE later')).toBe('1');
  await sql('DROP TABLE later');
  expect(await state()).toEqual(began);
});
