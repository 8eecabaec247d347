import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { deferred, type Deferred } from '../../lib/deferred.ts';
import { recipes } from '../../products/index.ts';
import { Images } from '../../engines/images/images.ts';
import { buildImagesInOrder, listPrebuiltImages, watchImages } from './node-images.ts';

test('nodeImages lists each image once, in the order of the recipes, and images of upgrades only on request', () => {
  const names = listPrebuiltImages(recipes);
  expect(names[0]).toBe('microovn');
  expect(new Set(names).size).toBe(names.length);
  expect(names).toContain('haproxy');
  expect(listPrebuiltImages(recipes, true).filter((name) => !names.includes(name))).toEqual(['lxd-next', 'incus-next']);
});

test('makeImages builds the first image alone, then two at a time, and goes on after a failure', async () => {
  const builds = new Map<string, Deferred<void>>();
  const build = (name: string) => {
    const one = deferred();
    builds.set(name, one);
    return one.promise;
  };
  const started = (...names: string[]) => vi.waitFor(() => expect([...builds.keys()]).toEqual(names));
  const made = buildImagesInOrder(['a', 'b', 'c', 'd'], build, new AbortController().signal);
  await started('a');
  builds.get('a')?.resolve();
  await started('a', 'b', 'c');
  const error = new Error('no space');
  builds.get('b')?.reject(error);
  await started('a', 'b', 'c', 'd');
  for (const name of ['c', 'd']) builds.get(name)?.resolve();
  expect([...(await made)]).toEqual([['b', error]]);
});

test('watchImages reports an image as missing, building, ready and failed', async () => {
  const resources = await mkdtemp(join(tmpdir(), 'quorate-test-'));
  await mkdir(join(resources, 'ovn'));
  await writeFile(join(resources, 'ovn', 'Dockerfile'), 'ARG PARENT\nFROM ${PARENT}\n');
  const engine = new FakeEngine();
  engine.imageTags.add('quorate/base:trixie');
  const build = deferred();
  const buildImage = engine.images.build.bind(engine);
  engine.images.build = async (...words) => {
    await build.promise;
    return buildImage(...words);
  };
  const images = new Images({ engine, imagesFolder: resources, isRoot: false });
  const raft = recipes.get('ovn-raft');
  const reported: unknown[] = [];
  const onEngine = (listener: () => void) => {
    listener();
    return () => undefined;
  };
  const undo = watchImages(images, new Map(raft === undefined ? [] : [['ovn-raft', raft]]), onEngine, (states) =>
    reported.push(states['ovn-raft']),
  );
  await vi.waitFor(() => expect(reported).toEqual(['to-build']));
  const made = images.ensure('ovn', () => {}, new AbortController().signal);
  await vi.waitFor(() => expect(reported).toEqual(['to-build', 'building']));
  build.resolve();
  await made;
  await vi.waitFor(() => expect(reported).toEqual(['to-build', 'building', 'ready']));
  engine.imageTags.delete(await images.tag('ovn'));
  engine.fail('buildImage', 1, new LabError('image/build-failed', 'Not built.'));
  await expect(images.prebuild('ovn', () => {}, new AbortController().signal)).rejects.toThrow('Not built.');
  await vi.waitFor(() => expect(reported.at(-1)).toMatchObject({ message: 'Not built.' }));
  undo();
  await rm(resources, { recursive: true });
});
