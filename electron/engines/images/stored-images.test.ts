import { beforeEach, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { StoredImages, type ImageStore } from './stored-images.ts';

const [base, sidecar, current, old, oldInUse] = [
  'quorate/base:trixie',
  'quorate/net:00000000',
  'quorate/ovn:11111111',
  'quorate/ovn:22222222',
  'quorate/ovn:33333333',
] as const;
let engine: FakeEngine;
let stores: ImageStore[];
const storedImages = new StoredImages(
  {
    listCurrentTags: () => Promise.resolve(new Set([sidecar, current])),
    tag: () => Promise.resolve(sidecar),
    remove: (tag, { images }) => images.remove(tag),
  },
  () => stores,
);

/** Creates an engine in which each image uses 100 bytes. */
function createEngine(tags: readonly string[]): FakeEngine {
  const created = new FakeEngine();
  for (const tag of tags) created.imageTags.add(tag);
  created.images.measure = () => Promise.resolve(new Map([...created.imageTags].map((tag) => [tag, 100])));
  return created;
}

async function createNode(on: FakeEngine, image: string): Promise<void> {
  const limits = { memoryMiB: 64, pids: 50, needs: [], environment: {}, networks: [], labels: {} };
  await on.nodes.create({ ...limits, name: 'a-node-1', lab: 'a', node: 'node-1', image }, new AbortController().signal);
}

beforeEach(async () => {
  engine = createEngine([base, sidecar, current, old, oldInUse, 'other/ovn:44444444']);
  stores = [{ engine }];
  await createNode(engine, oldInUse);
});

it('offers the unused images for removal, but not the base image or the sidecar image', async () => {
  expect(await storedImages.list()).toEqual([
    { tag: base, isOld: false, usedBy: [], isRemovable: false, bytes: 100 },
    { tag: sidecar, isOld: false, usedBy: [], isRemovable: false, bytes: 100 },
    { tag: current, isOld: false, usedBy: [], isRemovable: true, bytes: 100 },
    { tag: old, isOld: true, usedBy: [], isRemovable: true, bytes: 100 },
    { tag: oldInUse, isOld: true, usedBy: ['a-node-1'], isRemovable: false, bytes: 100 },
  ]);
});

it('removes only the unused old images by default', async () => {
  expect(await storedImages.removeUnused()).toEqual({ removed: [{ tag: old, why: '' }], freedBytes: 100 });
  expect([...engine.imageTags]).toEqual([base, sidecar, current, oldInUse, 'other/ovn:44444444']);
});

it('removes no more than was chosen, and nothing that is needed', async () => {
  const chosen = [base, current, oldInUse, 'other/ovn:44444444'].map((tag) => ({ tag }));
  expect(await storedImages.removeUnused(chosen)).toEqual({
    removed: [
      { tag: base, why: 'Quorate still needs it.' },
      { tag: current, why: '' },
      { tag: oldInUse, why: 'It is used by a-node-1.' },
    ],
    freedBytes: 100,
  });
  expect([...engine.imageTags]).toEqual([base, sidecar, old, oldInUse, 'other/ovn:44444444']);
});

it('counts nothing as freed for an image that the engine refuses to remove', async () => {
  engine.fail('removeImage', 1, new LabError('engine/conflict', 'In use.'));
  expect(await storedImages.removeUnused()).toEqual({ removed: [{ tag: old, why: 'In use.' }], freedBytes: 0 });
});

it('says that sizes are unknown if the engine cannot measure them', async () => {
  engine.images.measure = () => Promise.reject(new LabError('engine/refused', 'No.'));
  expect((await storedImages.list()).map(({ bytes }) => bytes)).toEqual([null, null, null, null, null]);
  expect(await storedImages.removeUnused()).toEqual({ removed: [{ tag: old, why: '' }], freedBytes: null });
});

it('keeps an image that a virtual machine was made from, and cleans up a second container engine', async () => {
  const [machines, podman] = [createEngine([old]), createEngine([oldInUse])];
  await createNode(machines, old);
  stores.push(
    { place: 'vm', engine: { images: machines.images, traits: { ...machines.traits, kind: 'vm' } } },
    { place: 'podman', engine: podman },
  );
  expect((await storedImages.removeUnused()).removed).toEqual([{ tag: oldInUse, place: 'podman', why: '' }]);
});
