import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import {
  createFolderWithFiles,
  buildMinimalRecipeFiles,
  UserRecipeFixture,
  writeFiles,
} from '../../test/fakes/own-recipes.ts';
import { createRecipeStore } from './all-recipes.ts';
import { labelKeys } from '../engines/labels.ts';
import { buildRecipeManifest, computeVersionHash } from '../core/recipe-folders/storage/version.ts';
import { listPrebuiltImages } from '../core/recipes/node-images.ts';

const titled = (title: string) => buildMinimalRecipeFiles(`title: ${title}`, `echo ${title}`);

async function deployed(own: UserRecipeFixture, title = 'First', name = 'a') {
  const folder = createFolderWithFiles(titled(title));
  await own.approve(folder);
  await own.deploy(folder, { name });
  return folder;
}

const recipeOfLab = (own: UserRecipeFixture, lab = 'a') =>
  own.client.call('engine.look', {}).then(() => own.client.call('lab.recipe', { lab }));

describe('the list of recipes', () => {
  it('gets a recipe that another process adds, and loses it again', async () => {
    const own = new UserRecipeFixture();
    let cards: readonly RecipeCard[] = [];
    own.client.subscribe('recipes', {}, (now) => (cards = now));
    const origins = () => Object.fromEntries(cards.map(({ kind, version }) => [kind, version?.origin]));
    await vi.waitFor(() => expect(origins()).toMatchObject({ postgres: undefined, etcd: 'shipped' }), 5000);
    const other = createRecipeStore();
    await other.approve({
      hash: other.review({ path: createFolderWithFiles(buildMinimalRecipeFiles()) }).review?.hash ?? '',
      add: true,
    });
    await vi.waitFor(() => expect(origins()['mine']).toBe('added'), 5000);
    await other.remove('mine');
    await vi.waitFor(() => expect(origins()).not.toHaveProperty('mine'), 5000);
  });

  it('does not wait for an engine that is silent', async () => {
    const own = new UserRecipeFixture();
    await own.client.call('engine.look', {});
    vi.spyOn(own.engine.images, 'exists').mockReturnValue(new Promise(() => undefined));
    const cards = await new Promise<readonly RecipeCard[]>((resolve) => own.client.subscribe('recipes', {}, resolve));
    expect(cards).toContainEqual(expect.objectContaining({ kind: 'postgres', image: 'unknown' }));
  });

  it('deploys an added recipe from its copy', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles())];
    await own.approve(folder, { add: true });
    rmSync(folder, { recursive: true });
    await own.restart();
    await own.deploy('mine');
    expect(own.images()).toEqual([expect.stringMatching(/^quorate\/own-mine:[0-9a-f]{32}$/)]);
  });

  it('lets no recipe take the name of one of Quorate', async () => {
    const own = new UserRecipeFixture();
    await expect(own.review(createFolderWithFiles(buildMinimalRecipeFiles('name: postgres')))).rejects.toThrow(
      'itself',
    );
    await expect(
      own.approve(createFolderWithFiles(buildMinimalRecipeFiles('name: etcd')), { add: true }),
    ).rejects.toThrow('itself');
  });

  it('builds no image of a folder in advance', () => {
    expect(listPrebuiltImages(createRecipeStore()).filter((name) => name.startsWith('own-'))).toEqual([]);
  });

  it('takes the images of earlier versions for old ones', async () => {
    const own = new UserRecipeFixture();
    await deployed(own);
    const [first] = own.images();
    await deployed(own, 'Second', 'b');
    const oldImages = (await own.client.call('image.list', {})).filter(({ isOld }) => isOld);
    expect(oldImages).toMatchObject([{ tag: first, usedBy: ['a-node-1'] }]);
  });
});

describe('a lab', () => {
  it('keeps its version beside another one, and says what has become of its folder', async () => {
    const own = new UserRecipeFixture();
    const folder = await deployed(own);
    expect(await recipeOfLab(own)).not.toHaveProperty('changed');
    writeFiles(folder, titled('Second'));
    await own.approve(folder);
    await own.deploy(folder, { name: 'b' });
    await own.restart();
    expect(
      [await recipeOfLab(own), await recipeOfLab(own, 'b')].map(({ card, changed }) => [card?.title, changed]),
    ).toEqual([
      ['First', expect.stringContaining(`The recipe in ${folder} has changed.`)],
      ['Second', undefined],
    ]);
    rmSync(folder, { recursive: true });
    expect((await recipeOfLab(own)).changed).toContain('is gone');
  });

  it('shows a placeholder for the label with its recipe, which its script has in full', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles())];
    await own.approve(folder);
    const { steps } = await own.deploy(folder);
    expect(steps.find(({ id }) => id === 'networks')?.commands[0]?.line).toContain('file=<recipe.yaml as JSON>');
    expect((await own.client.call('lab.script', { lab: 'a' })).script).toMatch(/network create .*run: join-it/);
  });

  it('follows a folder that was moved before its deploy', async () => {
    const [own, first, moved] = [
      new UserRecipeFixture(),
      createFolderWithFiles(buildMinimalRecipeFiles()),
      createFolderWithFiles(buildMinimalRecipeFiles()),
    ];
    await own.approve(first);
    rmSync(first, { recursive: true });
    await own.deploy(moved);
    await own.restart();
    expect((await recipeOfLab(own)).card?.version?.folder).toBe(moved);
  });

  it('tells in `inspect` whether its version was tested, and that it has changed', async () => {
    const own = new UserRecipeFixture();
    const folder = await deployed(own);
    const { hash } = await own.review(folder);
    expect((await own.quorate('inspect', 'a')).stdout).toContain('of its recipe has not been tested on this machine');
    const result = { passed: false, scope: 'quick' as const, endedAt: 1, cases: 2, failed: ['Healthy'], warnings: [] };
    await own.client.call('recipe.keepTest', { hash, result });
    writeFiles(folder, titled('Second'));
    expect((await own.quorate('inspect', 'a')).stdout).toMatch(
      /has failed `quorate recipe test`: Healthy.\nThe recipe in .* has changed/,
    );
  });

  it('adds a node with the image of the others, without its folder, the state folder or the same parent image', async () => {
    const own = new UserRecipeFixture();
    rmSync(await deployed(own), { recursive: true });
    await own.loseState();
    // An update of Quorate gives the same files another tag.
    const [tag = ''] = own.images();
    const earlier = `quorate/own-mine:${'0'.repeat(32)}`;
    own.engine.imageTags.delete(tag);
    own.engine.imageTags.add(earlier);
    vi.spyOn(own.engine.images, 'list').mockResolvedValue([{ tag: earlier, usedBy: ['a-node-1'] }]);
    const create = vi.spyOn(own.engine.nodes, 'create');
    await own.runToCompletion(() => own.client.call('member.add', { lab: 'a' }));
    await own.runToCompletion(() => own.client.call('lab.finish', { lab: 'a' }));
    expect(create.mock.calls.map(([{ node, image }]) => [node, image])).toEqual([['node-2', earlier]]);
  });

  it('gets its version back from a snapshot, also after it was destroyed', async () => {
    const own = new UserRecipeFixture();
    await deployed(own);
    await own.runToCompletion(() => own.client.call('snapshot.take', { lab: 'a', name: 's' }));
    await own.runToCompletion(() => own.client.call('lab.destroy', { lab: 'a', keepSnapshots: true }));
    await own.loseState();
    await own.runToCompletion(() => own.client.call('snapshot.restore', { lab: 'a', name: 's' }));
    await own.loseState();
    expect((await recipeOfLab(own)).card?.title).toBe('First');
    expect(await own.client.call('snapshot.list', {})).toMatchObject([{ recipeTitle: 'First' }]);
  });

  const later = buildRecipeManifest([
    { path: 'recipe.yaml', content: Buffer.from('format: 2\nname: mine\n'), mode: 0o644 },
  ]);
  it.each([
    ['a later format', later, 'recipe.yaml:1:'],
    [
      'a label that is not that of its hash',
      { ...later, text: buildMinimalRecipeFiles()['recipe.yaml'] },
      'missing or damaged',
    ],
  ])('with %s can be broken and destroyed', async (_, carried, why) => {
    const own = new UserRecipeFixture();
    const request = {
      name: 'a',
      recipe: 'mine',
      recipeVersion: computeVersionHash(later),
      nodes: 1,
      memoryMiB: 256,
      settings: {},
    };
    const labels = { [labelKeys.lab]: 'a', [labelKeys.request]: JSON.stringify(request) };
    const { signal } = new AbortController();
    const network = { name: 'a-net', lab: 'a', role: 'net', subnet: '172.28.1.0/24', internal: true };
    await own.engine.networks.create(
      { ...network, labels: { ...labels, [labelKeys.recipeFile]: JSON.stringify(carried) } },
      signal,
    );
    const spec = { name: 'a-node-1', lab: 'a', node: 'node-1', image: 'quorate/base:trixie', networks: [], needs: [] };
    await own.engine.nodes.create(
      { ...spec, memoryMiB: 256, pids: 9, environment: {}, labels: { ...labels, [labelKeys.node]: 'node-1' } },
      signal,
    );
    expect(await recipeOfLab(own)).toEqual({ card: null, problem: expect.stringContaining(why) as string });
    for (const action of ['start', 'kill'] as const)
      await own.client.call('node.act', { lab: 'a', node: 'node-1', action });
    await own.runToCompletion(() => own.client.call('lab.destroy', { lab: 'a' }));
    expect(await own.engine.list()).toMatchObject({ nodes: [], networks: [] });
  });
});

describe('a lab file', () => {
  it('names a folder from where it is itself, and `apply` keeps the version of the lab', async () => {
    const own = new UserRecipeFixture();
    const text = (nodes: number) => `recipe: ./r\nname: a\nnodes: ${nodes}\nsettings: { form: false }\n`;
    const folder = createFolderWithFiles({ 'a.quorate.yaml': text(1) });
    const file = join(folder, 'a.quorate.yaml');
    writeFiles(join(folder, 'r'), buildMinimalRecipeFiles());
    expect(await own.quorate('deploy', file, '--yes')).toMatchObject({ error: null, stdout: 'a\n' });
    expect((await own.quorate('export', 'a')).stdout).toContain(`recipe: ${join(folder, 'r')}\n`);
    writeFiles(join(folder, 'r'), titled('Second'));
    await own.restart();
    expect((await own.quorate('apply', file)).stdout).toBe(
      'a does not differ from the file, apart from the version of its recipe.\n',
    );
    rmSync(join(folder, 'r'), { recursive: true });
    writeFiles(folder, { 'a.quorate.yaml': text(2) });
    await own.restart();
    expect(await own.quorate('apply', file)).toMatchObject({ error: null, stdout: '+ add 1 node\n' });
  });

  it('is exported with a warning only if its folder has another version than the lab', async () => {
    const own = new UserRecipeFixture();
    const [first, second] = [createFolderWithFiles(buildMinimalRecipeFiles()), createFolderWithFiles(titled('Second'))];
    await own.quorate('deploy', first, '--name', 'a', '--set', 'form=false', '--yes');
    await own.quorate('recipe', 'add', second, '--yes');
    expect((await own.quorate('export', 'a')).stderr).toBe('');
    writeFiles(first, titled('Third'));
    await own.restart();
    expect((await own.quorate('export', 'a')).stderr).toContain('A lab from this file does not get it.');
  });

  it('has a mistake if its folder has one', async () => {
    const folder = createFolderWithFiles({ 'a.quorate.yaml': 'nodes: 1\nrecipe: ./r\n' });
    writeFiles(join(folder, 'r'), { ...buildMinimalRecipeFiles(), Dockerfile: 'FROM debian\n' });
    const { stdout } = await new UserRecipeFixture().quorate('validate', join(folder, 'a.quorate.yaml'));
    expect(stdout).toMatch(/^a.quorate.yaml:2:9: The recipe in .* has a mistake: Dockerfile:1: /);
  });
});
