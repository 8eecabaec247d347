import { PassThrough } from 'node:stream';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { createFolderWithFiles, UserRecipeFixture } from '../../../test/fakes/own-recipes.ts';
import { createNeedyRecipes, toyNeed } from '../../../test/fakes/runs/needy-recipe.ts';
import { recipes } from '../../products/index.ts';
import type { CliContext } from '../cli.ts';
import { allowRecipeNeed } from './allow-need.ts';

function openToy(): UserRecipeFixture {
  const backend = new UserRecipeFixture({ recipes: createNeedyRecipes() });
  backend.engine.imageTags.add('quorate/ovn:1');
  return backend;
}
const countNodes = async ({ engine }: UserRecipeFixture) => (await engine.list('a')).nodes.length;
const refusal = { code: 'input/unapproved', fix: expect.stringContaining('`--allow containers`') };

it('deploys with `--allow`, and asks nothing', async () => {
  const backend = openToy();
  const { error, stderr } = await backend.quorate('deploy', 'toy', '--name', 'a', '--allow', 'containers');
  expect([error, stderr.includes('[y/N]'), await countNodes(backend)]).toEqual([null, false, 2]);
});

it('asks in a terminal, and creates nothing after a no', async () => {
  const backend = openToy();
  expect(await backend.quorate('deploy', 'toy', '--name', 'a')).toMatchObject({
    error: { code: 'cancelled' },
    stderr: expect.stringMatching(/take over this machine.*--on vm.*\[y\/N\]/s),
  });
  expect(await countNodes(backend)).toBe(0);
});

it.each([
  [true, ['recipe.allow']],
  [false, []],
])('takes a typed yes, but not a missing terminal, as consent (terminal: %s)', async (isTTY, calls) => {
  const [stdin, stderr] = [0, 1].map(() => Object.assign(new PassThrough(), { isTTY }));
  stdin?.write('y\n');
  const call = vi.fn<(name: string) => Promise<void>>(() => Promise.resolve());
  const cli = { stdin, stderr, client: { call }, signal: new AbortController().signal } as unknown as CliContext;
  const error = new LabError('input/unapproved', 'No.');
  expect(await allowRecipeNeed(cli, toyNeed, error, {}).catch((thrown: unknown) => thrown)).toBe(
    isTTY ? undefined : error,
  );
  expect(call.mock.calls.map(([name]) => name)).toEqual(calls);
});

it('names a misspelt `--allow`', async () => {
  expect((await openToy().quorate('deploy', 'toy', '--allow', 'container')).error).toMatchObject({
    code: 'input/invalid',
    message: 'There is no privilege "container" to allow.',
    fix: 'toy needs `--allow containers`.',
  });
});

it('keeps the old lab if `--replace` lacks the consent', async () => {
  const backend = openToy();
  await backend.quorate('deploy', 'toy', '--name', 'a', '--allow', 'containers');
  await backend.restart();
  expect((await backend.quorate('deploy', 'toy', '--name', 'a', '--replace', '--yes')).error).toMatchObject(refusal);
  expect(await countNodes(backend)).toBe(2);
});

it('prints the script without consent', async () => {
  expect(await openToy().quorate('script', 'toy')).toMatchObject({ error: null, stdout: expect.stringMatching(/^#!/) });
});

it.each([
  'deploy ovn-raft',
  'deploy ovn-raft --set form=false',
  'deploy FILE',
  'challenge ovn-raft',
  'recipe test ovn-raft',
  'walkthrough run WALKTHROUGH',
  'walkthrough start WALKTHROUGH',
])('refuses `%s --yes`, and checks its `--allow`', async (line) => {
  const folder = createFolderWithFiles({
    'lab.yaml': 'recipe: ovn-raft\n',
    'tour.md':
      '---\ntitle: Tour\nminutes: 1\nrecipe: ovn-raft\nnodes: 1\n---\n\n## Begin\n\n~~~bash node-1\ntrue\n~~~\n',
  });
  const paths: Record<string, string> = { FILE: join(folder, 'lab.yaml'), WALKTHROUGH: join(folder, 'tour.md') };
  const args = line.split(' ').map((word) => paths[word] ?? word);
  const backend = new UserRecipeFixture({ recipes: createNeedyRecipes(recipes.get('ovn-raft')) });
  expect(await backend.quorate(...args, '--yes')).toMatchObject({ error: refusal });
  expect((await backend.quorate(...args, '--yes', '--allow', 'all')).error).toMatchObject({
    message: 'There is no privilege "all" to allow.',
  });
  expect(await backend.engine.list()).toMatchObject({ nodes: [], networks: [] });
});
