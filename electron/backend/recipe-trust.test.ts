import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import {
  createFolderWithFiles,
  buildMinimalRecipeFiles,
  UserRecipeFixture,
  writeFiles,
} from '../../test/fakes/own-recipes.ts';

const unapproved = { code: 'input/unapproved' };
const needs = (...names: readonly string[]) => `needs: { ${names.map((name) => `${name}: Because`).join(', ')} }`;

describe('a folder that is not approved', () => {
  it('is neither built nor deployed, and no name is taken for it', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles())];
    const { hash, approved } = await own.review(folder);
    expect(approved).toBe(false);
    await expect(own.deploy(folder)).rejects.toMatchObject({ ...unapproved, recipeVersion: hash });
    await expect(own.deploy('mine', { recipeVersion: hash })).rejects.toMatchObject(unapproved);
    await expect(own.client.call('lab.check', { recipe: folder })).rejects.toMatchObject(unapproved);
    await expect(own.deploy('mine')).rejects.toMatchObject({ code: 'input/unknown' });
    expect([own.images(), (await own.engine.list()).networks]).toEqual([[], []]);
  });

  it('is not started by a walkthrough that the user has confirmed', async () => {
    const own = new UserRecipeFixture();
    const text = '---\ntitle: T\nminutes: 1\nrecipe: ./r\n---\n\nAbout it.\n\n## One\n\nLook.\n';
    const folder = createFolderWithFiles({ 'w.md': text });
    writeFiles(join(folder, 'r'), buildMinimalRecipeFiles());
    await own.client.call('engine.look', {});
    const start = own.client.call('walkthrough.start', {
      name: join(folder, 'w.md'),
      confirmed: true,
      hostRights: true,
    });
    await expect(start).rejects.toMatchObject(unapproved);
  });

  it('cannot be approved after it has changed', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles())];
    const { hash } = await own.review(folder);
    writeFiles(folder, buildMinimalRecipeFiles('', 'other'));
    await expect(own.client.call('recipe.approve', { hash })).rejects.toThrow('have changed or are gone');
  });

  it('is shown with all its files, without characters that hide text', async () => {
    const files = {
      ...buildMinimalRecipeFiles(needs('net-raw', 'other-users')),
      'a.md': 'Hi',
      run: '#!/bin/sh\nrm x\rok\u202e\0\n',
      z: '\0',
    };
    const review = await new UserRecipeFixture().review(createFolderWithFiles(files));
    expect(review.files.map(({ path, text }) => [path, text])).toEqual([
      ['Dockerfile', files.Dockerfile],
      ['recipe.yaml', files['recipe.yaml']],
      ['run', '#!/bin/sh\nrm x\\u000dok\\u202e\\u0000\n'],
      ['z', null],
      ['a.md', 'Hi'],
    ]);
    expect(review.privileges.map(({ need, level }) => `${need} ${level}`)).toEqual([
      'other-users usual',
      'net-raw network',
    ]);
  });
});

describe('an approval', () => {
  it('is for one version, and the next one is shown as a difference', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles({ ...buildMinimalRecipeFiles(), old: 'x' })];
    const first = await own.approve(folder);
    await own.restart();
    await own.deploy(folder);
    expect(own.images()).toHaveLength(1);
    writeFiles(folder, { ...buildMinimalRecipeFiles(needs('tun'), 'other'), added: 'y' });
    rmSync(join(folder, 'old'));
    await expect(own.deploy(folder, { name: 'b' })).rejects.toMatchObject(unapproved);
    expect(await own.review(folder)).toMatchObject({
      earlier: { hash: first.hash, removedFiles: ['old'] },
      files: [
        { change: 'changed', difference: ['@ line 1', ' FROM quorate/node', '-RUN true', '+RUN other', ' '] },
        { change: 'changed' },
        { path: 'added', change: 'new' },
      ],
      privileges: [{ need: 'tun', isNew: true }],
    });
  });

  it('of a folder holds for its later versions, until their needs grow', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles(needs('tun')))];
    await own.approve(folder, { trustFolder: true });
    writeFiles(folder, buildMinimalRecipeFiles('', 'other'));
    await own.restart();
    await own.deploy(folder);
    expect((await own.review(createFolderWithFiles(buildMinimalRecipeFiles('', 'third')))).approved).toBe(false);
    writeFiles(folder, buildMinimalRecipeFiles(needs('tun', 'low-ports')));
    await expect(own.deploy(folder, { name: 'b' })).rejects.toMatchObject(unapproved);
  });

  it('grants a need that reaches the host only if it names it', async () => {
    const [own, folder] = [
      new UserRecipeFixture(),
      createFolderWithFiles(buildMinimalRecipeFiles(needs('containers', 'net-settings'))),
    ];
    await own.approve(folder, { allow: ['net-settings'] });
    await expect(own.deploy(folder)).rejects.toMatchObject({
      ...unapproved,
      fix: expect.stringMatching(/: `--allow containers`$/) as string,
    });
    await expect(own.approve(folder, { allow: ['all'] })).rejects.toThrow('has no need "all"');
    await own.approve(folder, { allow: ['containers'] });
    expect((await own.deploy(folder)).state).toBe('done');
  });

  it('ends when the recipe is removed', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles())];
    await own.approve(folder, { add: true, trustFolder: true });
    await own.client.call('recipe.remove', { name: 'mine' });
    await expect(own.deploy(folder)).rejects.toMatchObject(unapproved);
    await expect(own.client.call('recipe.remove', { name: 'etcd' })).rejects.toMatchObject({ code: 'input/unknown' });
  });
});

it("needs an approval for new nodes in somebody else's lab, which does not cover the build", async () => {
  const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles())];
  const { hash } = await own.approve(folder);
  await own.deploy(folder);
  await own.runToCompletion(() => own.client.call('snapshot.take', { lab: 'a', name: 's' }));
  vi.stubEnv('SUDO_USER', 'somebody-else');
  await own.loseState();
  const changes = [
    () => own.client.call('member.add', { lab: 'a' }),
    () => own.client.call('lab.finish', { lab: 'a' }),
    () => own.client.call('snapshot.restore', { lab: 'a', name: 's' }),
  ] as const;
  for (const change of changes)
    await expect(own.runToCompletion(change)).rejects.toMatchObject({ ...unapproved, recipeVersion: hash });
  const { review } = await own.client.call('recipe.look', { hash });
  expect(review).toMatchObject({ origin: 'lab', partial: true, files: [{ path: 'recipe.yaml' }] });
  await own.client.call('recipe.approve', { hash });
  await own.runToCompletion(changes[0]);
  expect((await own.review(folder)).approved).toBe(false);
});

describe('the command line', () => {
  it('shows the scripts and the privileges, and does nothing after a no', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles(needs('net-admin')))];
    const { error, stderr } = await own.quorate('deploy', folder);
    expect(error).toMatchObject({ code: 'cancelled' });
    expect(stderr).toMatch(/│ RUN true\n[^]*join-it[^]*WARNING: net-admin: NET_ADMIN[^]*Approve mine\? \[y\/N\]/);
    expect([own.images(), (await own.review(folder)).approved]).toEqual([[], false]);
  });

  it('takes --yes for the approval, but not for a need that reaches the host', async () => {
    const [own, folder] = [
      new UserRecipeFixture(),
      createFolderWithFiles(buildMinimalRecipeFiles(needs('containers'))),
    ];
    const words = ['deploy', folder, '--set', 'form=false', '--yes'];
    expect((await own.quorate(...words)).error).toMatchObject(unapproved);
    expect(await own.quorate(...words, '--allow', 'containers')).toMatchObject({ error: null, stdout: 'mine-1\n' });
  });

  it('keeps the old lab if the recipe of its replacement is refused', async () => {
    const [own, folder] = [new UserRecipeFixture(), createFolderWithFiles(buildMinimalRecipeFiles())];
    await own.approve(folder);
    await own.deploy(folder);
    writeFiles(folder, buildMinimalRecipeFiles(needs('containers')));
    expect((await own.quorate('deploy', folder, '--name', 'a', '--replace', '--yes')).error).toMatchObject(unapproved);
    expect((await own.engine.list('a')).nodes).toHaveLength(1);
  });
});
