import { beforeEach, expect, it } from 'vitest';
import type { RequestInput } from '../../../shared/model/request.ts';
import { ToyRuns } from '../../../test/fakes/runs/toy-runs.ts';
import { toyRecipe } from '../../../test/fakes/runs/toy-recipe.ts';
import { labelKeys } from '../../engines/labels.ts';
import { readLabRequest } from '../labs/read-lab-request.ts';
import { diffLabAgainstFile } from '../requests/lab-changes.ts';
import { concealRequest } from '../requests/request-secrets.ts';
import { readLabSecrets, secretsFilePath } from '../steps/lab-secrets.ts';
import { restoreLostSecrets } from './recovery/lost-secrets.ts';

const set = (value: string) => [{ do: 'set', with: { value } }];
const request = { name: 'a', recipe: 'toy', nodes: 2, memoryMiB: 256, settings: {} };

let toy: ToyRuns;
beforeEach(() => {
  toy = new ToyRuns();
});

const deploy = async (input: Omit<RequestInput, 'recipe'>) =>
  toy.runs.waitUntilSettled((await toy.runs.deploy({ recipe: 'toy', name: 'a', ...input })).runId);

it.each([
  ['that it recognises', { then: set('token=zq9') }, 'set token=zq9'],
  ['that the user has marked', { then: set('<secret:a>'), secrets: { a: '$zq9' } }, 'set $zq9'],
])('runs an action with a secret %s, which neither the run nor a label shows', async (_what, input, command) => {
  toy.answer = (line) => ({ stdout: line });
  const run = await deploy(input);
  expect(toy.typed).toContain(command);
  expect(JSON.stringify([run, await toy.engine.list('a'), toy.events])).not.toContain('zq9');
});

it.each<[Omit<RequestInput, 'recipe'>, string]>([
  [{ then: set('x'), secrets: { a: 'x' } }, 'There is no marker <secret:a>.'],
  [{ then: set('<secret:a>'), secrets: { a: '' } }, 'The secret a has no value.'],
  [{ then: set('<secret:a>'), secrets: { a: 'never' } }, 'Never.'],
  [{ then: set('••••••') }, 'value has the dots'],
  [{ then: set('<secret:a>') }, 'There is no value for <secret:a>.'],
])('refuses %j, and creates nothing', async (input, message) => {
  await expect(deploy(input)).rejects.toThrow(message);
  expect(toy.engine.calls.filter((call) => call.startsWith('create'))).toEqual([]);
});

it('masks the secret of an action in its commands and its error', async () => {
  await toy.deploy();
  toy.answer = (line) => ({ exitCode: 1, stderr: `bad: ${line}` });
  const run = await toy.action({ action: 'set', settings: { value: 'token=zq9' } });
  expect([run.state, toy.typed.at(-1)]).toEqual(['failed', 'set token=zq9']);
  expect(JSON.stringify(run)).not.toContain('zq9');
  await expect(toy.action({ action: 'set', settings: { value: '<secret:a>' } })).rejects.toThrow('no value for');
});

it('finishes a killed deploy with the secret that its nodes have', async () => {
  await toy.killDuring('form', set('token=zq9'));
  expect((await toy.finish(1)).state).toBe('done');
  expect(toy.typed).toContain('set token=zq9');
});

it('runs nothing with a marker if the secret is lost, until the user gives it again', async () => {
  await toy.killDuring('form', set('token=zq9'));
  for (const { id } of (await toy.engine.list('a')).nodes)
    await toy.engine.copyInto(id, [{ path: secretsFilePath, content: '', mode: 0o600 }]);
  expect((await toy.finish(1)).error?.fix).toContain('quorate finish a --secret value=VALUE');
  expect(toy.typed.filter((line) => line.startsWith('set'))).toEqual([]);
  await restoreLostSecrets(toy.engine, 'a', { value: 'zq9' });
  await expect(restoreLostSecrets(toy.engine, 'a', { value: 'other' })).rejects.toThrow('another value');
  await toy.finish(1);
  expect(toy.typed).toContain('set token=zq9');
});

it('shows markers for the secrets in the labels of an older lab, and knows their values', async () => {
  await toy.deploy();
  const found = await toy.engine.list('a');
  const labels = { [labelKeys.request]: JSON.stringify({ ...request, config: { requirepass: 'zq9' } }) };
  const older = { ...found, nodes: found.nodes.map((node) => ({ ...node, labels })) };
  expect(readLabRequest('a', older).config).toEqual({ requirepass: '<secret:requirepass>' });
  expect(await readLabSecrets(toy.engine, older)).toEqual({ requirepass: 'zq9' });
});

it('takes neither a choice nor a default for a secret', () => {
  const about = { title: '', help: '' };
  const parameters = [
    { ...about, key: 'auth', type: 'choice', default: 'none', choices: [] },
    { ...about, key: 'password', type: 'text', default: 'admin', max: 9 },
  ] as const;
  const settings = { auth: 'scram', password: 'admin' };
  expect(concealRequest({ ...request, settings }, {}, { ...toyRecipe.info, parameters })).toEqual({
    request: { ...request, settings, plainFields: ['settings.auth', 'settings.password'] },
    secrets: {},
  });
});

it.each([
  ['x token=<secret:a> y', []],
  ['x token=zq9 y', []],
  ['x token=other y', ['then.0']],
  ['x token=<secret:a> z', ['then.0']],
])('compares the action %j of a file with the one that has run, and shows no secret', (value, keys) => {
  const lab = { request, members: ['node-1', 'node-2'], actions: set('x token=zq9 y') };
  const { needsReplace } = diffLabAgainstFile(lab, { ...request, then: set(value) }, toyRecipe.info);
  expect(needsReplace.map(({ key }) => key)).toEqual(keys);
  expect(JSON.stringify(needsReplace)).not.toMatch(/zq9|other/);
});
