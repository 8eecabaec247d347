import { afterEach, expect, it, vi } from 'vitest';
import type { EngineHealth } from '../../shared/model/engine.ts';
import { FakeEngine } from '../../test/fakes/engines/fake-engine.ts';
import { addFakePreflight } from '../../test/fakes/engines/fake-preflight.ts';
import { listPrebuiltImages } from '../core/recipes/node-images.ts';
import { recipes } from '../products/index.ts';
import { prebuildAppImages } from './prebuild-images.ts';

afterEach(() => vi.unstubAllEnvs());

async function listBuiltImages(engine = new FakeEngine(), notes: EngineHealth['notes'] = []) {
  const built: string[] = [];
  const images = {
    tag: async (name: string) => name,
    prebuild: async (name: string) => {
      built.push(name);
      engine.imageTags.add(name);
    },
  };
  const health = { ...(await engine.health()), notes };
  const targets = { whenReady: () => Promise.resolve(), main: engine, getHealth: () => health };
  await prebuildAppImages({ targets, images, recipes }, new AbortController().signal);
  return built;
}

it('builds the first image in an installed app, and all images after npm start', async () => {
  vi.stubEnv('QUORATE_MAKE_IMAGES', undefined);
  expect(await listBuiltImages()).toEqual(['microovn']);
  vi.stubEnv('QUORATE_MAKE_IMAGES', 'yes');
  expect(await listBuiltImages()).toEqual(listPrebuiltImages(recipes));
});

it('builds nothing in the environment of the tests', async () => {
  expect(await listBuiltImages()).toEqual([]);
});

it('runs a preflight check that is due in the sidecar image, and only once', async () => {
  vi.stubEnv('QUORATE_MAKE_IMAGES', undefined);
  const engine = new FakeEngine();
  const preflight = addFakePreflight(engine);
  expect(await listBuiltImages(engine)).toEqual(['microovn', 'net']);
  expect(await listBuiltImages(engine)).toEqual(['microovn']);
  expect(preflight.images).toEqual(['net']);
});

it('builds nothing on an engine that cannot run labs', async () => {
  vi.stubEnv('QUORATE_MAKE_IMAGES', 'yes');
  expect(await listBuiltImages(new FakeEngine(), [{ message: '', why: '', fix: '', blocksLabs: true }])).toEqual([]);
});
