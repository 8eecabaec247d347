import { afterEach, expect, it, vi } from 'vitest';
import { listPrebuiltImages } from '../core/recipes/node-images.ts';
import { recipes } from '../products/index.ts';
import { prebuildAppImages } from './prebuild-images.ts';

afterEach(() => vi.unstubAllEnvs());

async function listBuiltImages(): Promise<readonly string[]> {
  const built: string[] = [];
  const images = { prebuild: async (name: string) => void built.push(name) };
  const targets = { whenReady: () => Promise.resolve() };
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
