import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { createFolderWithFiles, UserRecipeFixture } from '../../../test/fakes/own-recipes.ts';
import { createNeedyRecipes, toyNeed } from '../../../test/fakes/runs/needy-recipe.ts';
import { StateFile } from '../../lib/state/state-file.ts';
import { NeedConsents } from './need-consents.ts';

const recipes = createNeedyRecipes();
const refusal = { code: 'input/unapproved', needToAllow: toyNeed };

async function openBackend(isApp = false): Promise<UserRecipeFixture> {
  vi.stubEnv('QUORATE_MAKE_IMAGES', 'no');
  const backend = new UserRecipeFixture({ recipes, isApp });
  backend.engine.imageTags.add('quorate/ovn:1');
  await backend.client.call('engine.look', {});
  return backend;
}
const deploy = (backend: UserRecipeFixture, name = 'a') => backend.deploy('toy', { name, settings: {} });

/** Deploys the lab `a` with the snapshot `s`, and then forgets the consent. */
async function openWithLab(): Promise<UserRecipeFixture> {
  const backend = await openBackend();
  await backend.client.call('recipe.allow', toyNeed);
  await deploy(backend);
  await backend.runToCompletion(() => backend.client.call('snapshot.take', { lab: 'a', name: 's' }));
  await backend.restart();
  return backend;
}
const destroy = (backend: UserRecipeFixture) =>
  backend.runToCompletion(() => backend.client.call('lab.destroy', { lab: 'a', keepSnapshots: true }));
const restore = (backend: UserRecipeFixture) =>
  backend.runToCompletion(() => backend.client.call('snapshot.restore', { lab: 'a', name: 's' }));
const addNode = (backend: UserRecipeFixture) =>
  backend.runToCompletion(() => backend.client.call('member.add', { lab: 'a' }));

describe('a built-in recipe with a need to allow', () => {
  it('is refused before anything is created or built, with the risk and both ways on', async () => {
    const backend = await openBackend();
    const images = [...backend.engine.imageTags];
    await expect(deploy(backend)).rejects.toMatchObject({
      ...refusal,
      message: expect.stringMatching(/can take over this machine\. SYS_ADMIN: run instances\.$/),
      fix: expect.stringMatching(/`--allow containers`.*`--on vm`/),
    });
    expect(await backend.engine.list('a')).toMatchObject({ nodes: [], networks: [] });
    expect([...backend.engine.imageTags]).toEqual(images);
  });

  it('passes the check of a form, which allows nothing', async () => {
    const { client } = await openBackend();
    expect(await client.call('lab.check', { recipe: 'toy', beforeConsent: true })).toMatchObject({ nodes: 2 });
    await expect(client.call('lab.check', { recipe: 'toy' })).rejects.toMatchObject(refusal);
  });

  it('is refused by an engine that cannot run it, before the question', async () => {
    const backend = await openBackend();
    const unsupportedFeatures = [{ missingAbilities: ['containers'], message: 'Rootless.', why: '', fix: '' }];
    Object.assign(backend.engine, { traits: { ...backend.engine.traits, unsupportedFeatures } });
    await expect(deploy(backend)).rejects.toMatchObject({ code: 'engine/refused', message: 'Rootless.' });
  });

  it("needs no new consent in the user's own lab, but for another lab", async () => {
    const backend = await openWithLab();
    await addNode(backend);
    await destroy(backend);
    await restore(backend);
    await expect(deploy(backend, 'b')).rejects.toMatchObject(refusal);
  });

  it("needs consent in somebody else's lab, and for its snapshot", async () => {
    const backend = await openWithLab();
    vi.stubEnv('SUDO_USER', 'somebody-else');
    await expect(addNode(backend)).rejects.toMatchObject(refusal);
    await destroy(backend);
    await expect(restore(backend)).rejects.toMatchObject(refusal);
  });
});

describe("the app's answer", () => {
  it('is remembered until it is withdrawn, and does not count for a command', async () => {
    const backend = await openBackend(true);
    await backend.client.call('recipe.allow', toyNeed);
    await backend.restart({ recipes });
    await expect(deploy(backend)).rejects.toMatchObject(refusal);
    await backend.restart({ recipes, isApp: true });
    await deploy(backend);
    let cards: readonly RecipeCard[] = [];
    backend.client.subscribe('recipes', {}, (value) => (cards = value));
    await vi.waitFor(() => expect(cards[0]?.consent).toEqual({ need: 'containers', isGiven: true }), 5000);
    await backend.client.call('recipe.disallow', toyNeed);
    await vi.waitFor(() => expect(cards[0]?.consent?.isGiven).toBe(false), 5000);
    await expect(deploy(backend, 'b')).rejects.toMatchObject(refusal);
  });

  it('is not written by a command', async () => {
    const backend = await openBackend();
    await backend.client.call('recipe.allow', toyNeed);
    expect(existsSync(join(backend.state, 'quorate', 'allowed-needs.json'))).toBe(false);
  });

  it('counts for one recipe and one need, and keeps the keys of later versions', async () => {
    const path = join(createFolderWithFiles(), 'needs.json');
    writeFileSync(path, '{"later":1,"allowed":[]}');
    const consents = new NeedConsents(new StateFile(path));
    await consents.setAllowed(toyNeed, true);
    const needs = [toyNeed, { ...toyNeed, recipe: 'other' }, { ...toyNeed, need: 'namespaces' }];
    expect(await Promise.all(needs.map((need) => consents.isAllowed(need)))).toEqual([true, false, false]);
    expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual({ later: 1, allowed: [toyNeed] });
  });

  it('is no if its file cannot be read', async () => {
    const path = join(createFolderWithFiles(), 'needs.json');
    mkdirSync(path);
    const consents = new NeedConsents(new StateFile(path));
    expect(await consents.isAllowed(toyNeed)).toBe(false);
    await expect(consents.setAllowed(toyNeed, true)).rejects.toThrow('cannot be stored');
  });
});
