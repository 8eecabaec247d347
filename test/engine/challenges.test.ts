import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Challenge, Inspection } from '../../shared/public/index.ts';
import { runChallengeCheck, destroyChallengeLab, typeLine } from '../endurance/play-challenges.ts';
import { quorateJson, buildCli, quorate, startQuorate } from './quorate.ts';

beforeAll(buildCli, 300_000);

function labOf(purpose: string): string {
  const lab = `${purpose}-${process.pid}`;
  onTestFinished(() => destroyChallengeLab(lab), 120_000);
  return lab;
}

/** The role of clients is read-only. */
const readOnly = ['postgres', '--level', 'medium', '--seed', '0'];

test('gives nothing away, tells of erased data, starts again, and takes a repair that is not its own', async () => {
  const lab = labOf('erased');
  const first = await quorateJson<Challenge>('challenge', ...readOnly, '--name', lab);
  expect(first).toMatchObject({ state: 'running', hints: [], ending: null });
  for (const words of [['inspect'], ['inspect', '--json'], ['prove'], ['drill'], ['wait'], ['challenge check']]) {
    const [verb = '', ...rest] = words;
    const { stdout, stderr } = await quorate(...verb.split(' '), lab, ...rest);
    expect(`${stdout}${stderr}`, verb).toMatch(/challenge|Not solved/);
    expect(`${stdout}${stderr}`, verb).not.toMatch(/default_transaction_read_only|ALTER ROLE|Can lose (any|only)/);
  }
  expect((await quorate('challenge', 'check', lab)).stdout).toMatch(
    /The client on node-1 ran:.*INSERT INTO.*It got:.*cannot execute INSERT in a read-only transaction/s,
  );
  expect((await quorate('exec', lab, 'primary', 'true')).stderr).toContain('A challenge hides the roles');
  expect((await quorate('list', '--json')).stdout).not.toMatch(/read.only/i);

  const sql = (statement: string) => typeLine(`quorate exec ${lab} node-1 -- psql app -c '${statement}'`);
  await sql('ALTER ROLE app RESET ALL; DROP TABLE recipe_test');
  const erased = await quorate('challenge', 'check', lab);
  expect(erased.exitCode).toBe(1);
  expect(erased.stdout).toContain('Your repair has erased data: 3 of 3');
  expect(erased.stdout).toContain(`quorate challenge --again ${lab}`);

  await quorateJson('snapshot', 'take', lab, 'mine');
  expect(await quorate('challenge', '--again', lab)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('has snapshots, so nothing was destroyed') as string,
  });
  await quorateJson('snapshot', 'remove', lab, 'mine');
  expect(await quorateJson('challenge', '--again', lab)).toMatchObject({
    lab,
    seed: 0,
    report: first.report,
    hints: [],
  });
  const other = 'ALTER ROLE app IN DATABASE app SET default_transaction_read_only = off';
  await sql(other);
  expect(await runChallengeCheck(lab)).toMatchObject({
    exitCode: 0,
    state: 'solved',
    ending: {
      causes: [{ name: 'role-read-only' }],
      typed: [{ node: 'node-1', text: expect.stringContaining(other) as string }],
    },
  });
  expect((await quorateJson<Inspection>('inspect', lab)).verdict.healthy).toBe(true);
}, 600_000);

test('is not solved by a new node beside the broken one, nor by a server that would not survive a reboot', async () => {
  const lab = labOf('added');
  await quorateJson('challenge', 'postgres', '--level', 'medium', '--seed', '3', '--name', lab);
  await quorateJson('member', 'add', lab);
  expect((await runChallengeCheck(lab)).exitCode).toBe(1);
  await quorateJson('member', 'remove', lab, 'node-2');
  await typeLine(`quorate exec ${lab} node-3 -- systemctl disable postgresql`);
  expect((await runChallengeCheck(lab)).goals.find(({ id }) => id === 'margin')).toMatchObject({
    isMet: false,
    seen: 'It works for now, but postgresql.service would not start after a reboot of node-3.',
  });
  await typeLine(`quorate exec ${lab} node-3 -- systemctl enable postgresql`);
  expect(await runChallengeCheck(lab)).toMatchObject({ exitCode: 0, ending: { causes: [{ name: 'slot-missing' }] } });
});

test('says so if its process was killed before the trouble was staged, and hides nothing then', async () => {
  const lab = labOf('killed');
  const { child, ended } = startQuorate(['challenge', ...readOnly, '--name', lab]);
  child.stderr.on('data', (text: Buffer) => text.includes('Writing data') && child.kill('SIGKILL'));
  await ended;
  expect(await quorate('challenge', 'check', lab)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(`--again ${lab}`) as string,
  });
  expect((await quorateJson<Inspection>('inspect', lab)).concealed).toBeUndefined();
});

test("works for a user's folder, and shows all hints and the status after giving up", async () => {
  const lab = labOf('own');
  const parent = await mkdtemp(join(tmpdir(), 'challenge-'));
  onTestFinished(() => rm(parent, { recursive: true }));
  const folder = join(parent, 'mine');
  await quorateJson('recipe', 'new', folder);
  await quorateJson('challenge', folder, '--name', lab, '--yes');
  expect((await runChallengeCheck(lab)).exitCode).toBe(1);
  const { hints, ending } = await quorateJson<Challenge>('challenge', 'give-up', lab);
  expect(hints.map(({ kind }) => kind)).toEqual(['where', 'line', 'repair']);
  expect((await quorateJson<Inspection>('inspect', lab)).warnings.map(({ message }) => message)).toContain(
    ending?.causes[0]?.warning,
  );
  for (const line of hints[2]!.lines) await typeLine(line);
  expect(await runChallengeCheck(lab)).toMatchObject({ exitCode: 0, state: 'given-up' });
}, 600_000);

test('is not solved by a chassis that knows only one server, and gets its node back after a killed check', async () => {
  const lab = labOf('half');
  await quorateJson('challenge', 'ovn-raft', '--level', 'medium', '--seed', '2', '--name', lab);
  await quorateJson('challenge', 'hint', lab);
  await quorateJson('challenge', 'hint', lab);
  const [repair = ''] = (await quorateJson<Challenge>('challenge', 'hint', lab)).hints[2]!.lines;
  // Keeps only the first of the three addresses.
  await typeLine(repair.replace(/,.*/, ''));
  expect(await runChallengeCheck(lab)).toMatchObject({ exitCode: 1, goals: [{}, { isMet: false }, {}] });

  await typeLine(repair);
  const listCutNodes = async () => (await quorateJson<Inspection>('inspect', lab)).nodes.filter(({ cut }) => cut);
  const { child, ended } = startQuorate(['challenge', 'check', lab]);
  await expect.poll(listCutNodes, { timeout: 120_000 }).not.toEqual([]);
  child.kill('SIGKILL');
  await ended;
  await expect.poll(listCutNodes, { timeout: 60_000 }).toEqual([]);
  await expect.poll(() => runChallengeCheck(lab), { timeout: 300_000 }).toMatchObject({ state: 'solved' });
}, 900_000);
