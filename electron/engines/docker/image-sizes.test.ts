import { expect, it } from 'vitest';
import type { DockerApi } from './api.ts';
import { measureImages } from './image-sizes.ts';

/**
 * Creates an engine whose images have these layers, each written as `NAME=BYTES`, the oldest first.
 * @param sizeFactor how much larger an image is than its unpacked layers
 */
function createApi(layersByTag: Readonly<Record<string, string>>, sizeFactor = 1) {
  const readHistory = (tag: string) =>
    (layersByTag[tag] ?? '')
      .split(' ')
      .map((layer) => ({ Created: 1, CreatedBy: layer, Size: Number(layer.split('=')[1]) }))
      .toReversed();
  const getSize = (tag: string) => readHistory(tag).reduce((sum, { Size: size }) => sum + size * sizeFactor, 0);
  const docker = {
    listImages: async () =>
      Object.keys(layersByTag).map((tag) => ({ Id: tag, RepoTags: [tag], Created: 1, Size: getSize(tag) })),
    getImage: (id: string) => ({ history: async () => readHistory(id) }),
  };
  return { withClient: (_call: unknown, use: (client: unknown) => unknown) => use(docker) } as DockerApi;
}

const family = {
  'quorate/microovn:old': 'debian=80 ovn=100 scripts=2 node=60',
  'quorate/ovn:old': 'debian=80 ovn=100 scripts=2',
  'quorate/ovn:new': 'debian=80 ovn=100 scripts=4',
};
const measure = async (...args: Parameters<typeof measureImages>) => Object.fromEntries(await measureImages(...args));

it('counts a shared layer once, for an image that stays', async () => {
  expect(await measure(createApi(family), [['quorate/microovn:old', 'quorate/ovn:old']])).toEqual({
    'quorate/ovn:new': 184,
    'quorate/ovn:old': 2,
    'quorate/microovn:old': 60,
  });
});

it('frees nothing with an image whose child stays, or goes later', async () => {
  expect(await measure(createApi(family), [['quorate/ovn:old']])).toMatchObject({ 'quorate/ovn:old': 0 });
  const groups = [['quorate/ovn:old'], ['quorate/microovn:old']];
  expect(await measure(createApi(family), groups)).toMatchObject({ 'quorate/ovn:old': 0, 'quorate/microovn:old': 62 });
});

it("does not count as freed what another program's image keeps", async () => {
  const api = createApi({ 'localhost/quorate/ovn:old': 'debian=80 ovn=100', 'debian:trixie-slim': 'debian=80' });
  expect(await measure(api, [['quorate/ovn:old']])).toEqual({ 'quorate/ovn:old': 100 });
});

it('includes the compressed layers of the containerd image store', async () => {
  expect(await measure(createApi(family, 1.5), [['quorate/microovn:old', 'quorate/ovn:old']])).toEqual({
    'quorate/ovn:new': 276,
    'quorate/ovn:old': 3,
    'quorate/microovn:old': 90,
  });
});
