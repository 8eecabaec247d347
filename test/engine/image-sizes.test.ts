import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { StoredImages } from '../../electron/engines/images/stored-images.ts';
import { packTar } from '../../electron/lib/tar.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { openEngine } from './open-engine.ts';

const { signal } = new AbortController();
const getTag = (name: string) => `quorate/sizes-${process.pid}-${name}:00000000`;
const megabytes = (bytes: number | null) => Math.round((bytes ?? Number.NaN) / 1e6);

/** Creates a file of which half can be compressed, like the programs of a real image. */
const createFile = (path: string, sizeMB: number) => ({
  path,
  content: Buffer.concat([randomBytes(sizeMB * 5e5), Buffer.alloc(sizeMB * 5e5, 'a')]),
  mode: 0o644,
});

/**
 * Builds a base of 8 MB, and on it a current and an old image that share a layer of 16 MB. The old image adds 4 MB, and
 * its child another 12 MB. Returns the service that sees only these images.
 */
async function buildFamily(engine: Engine): Promise<StoredImages> {
  onTestFinished(async () => {
    for (const name of ['child', 'old', 'current', 'base']) await engine.images.remove(getTag(name));
  });
  const build = async (name: string, parent: string, files: readonly ReturnType<typeof createFile>[]) => {
    const lines = [`FROM ${getTag(parent)}`, ...files.map(({ path }) => `COPY ${path} /`), 'CMD ["true"]'];
    const tar = await packTar([{ path: 'Dockerfile', content: Buffer.from(lines.join('\n')), mode: 0o644 }, ...files]);
    await engine.images.build({ tag: getTag(name), tar: Readable.from([tar]) }, () => undefined, signal);
  };
  await engine.images.import(
    { tag: getTag('base'), tar: Readable.from([await packTar([createFile('base', 8)])]) },
    signal,
  );
  const shared = createFile('shared', 16);
  await build('old', 'base', [shared, createFile('old', 4)]);
  await build('current', 'base', [shared, createFile('current', 2)]);
  await build('child', 'old', [createFile('child', 12)]);
  const list = async () => (await engine.images.list()).filter(({ tag }) => tag.includes(`/sizes-${process.pid}-`));
  return new StoredImages(
    {
      listCurrentTags: async () => new Set([getTag('base'), getTag('current')]),
      tag: async () => 'quorate/net:00000000',
      remove: (tag) => engine.images.remove(tag),
    },
    () => [{ engine: { traits: engine.traits, images: { ...engine.images, list } } }],
  );
}

/** @param readDiskBytes measures the space that the engine's files take on the disk */
async function expectTrueSizes(engine: Engine, readDiskBytes: () => number): Promise<void> {
  const emptyBytes = readDiskBytes();
  const storedImages = await buildFamily(engine);
  const listedBytes = (await storedImages.list()).reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
  // Containerd collects its garbage in the background. Folders and the engine's databases take up to 2 MB.
  const expectOnDisk = (bytes: number) =>
    expect
      .poll(() => Math.abs(readDiskBytes() - emptyBytes - bytes), { timeout: 30_000, interval: 1000 })
      .toBeLessThan(2e6);
  await expectOnDisk(listedBytes);
  const { freedBytes } = await storedImages.removeUnused();
  expect(freedBytes).toBeGreaterThan(15e6);
  await expectOnDisk(listedBytes - (freedBytes ?? 0));
  for (const name of ['current', 'base']) await engine.images.remove(getTag(name));
  await expectOnDisk(0);
}

it("counts shared layers once on the machine's engine", async () => {
  const engine = await openEngine();
  onTestFinished(() => engine.close());
  const storedImages = await buildFamily(engine);
  const images = await storedImages.list();
  // Other programs use this engine's disk too, so the sizes are compared with each other. The containerd image store
  // also keeps the compressed layers, which makes all sizes larger by the same factor.
  const factor = (images[0]?.bytes ?? 0) / 8e6;
  expect(images.map(({ tag, bytes }) => [tag, megabytes((bytes ?? 0) / factor)])).toEqual([
    [getTag('base'), 8],
    [getTag('child'), 12],
    [getTag('current'), 18],
    [getTag('old'), 4],
  ]);
  expect(megabytes(((await storedImages.removeUnused()).freedBytes ?? 0) / factor)).toBe(16);
});

for (const name of ['docker', 'podman'] as const)
  await describeOnOtherEngine(name, [], (other) => {
    it('reports the space that the images take on the disk, and that their removal frees', async () => {
      // The state folder is `SLOT/run/state`, and the engine stores its images in `SLOT/data`.
      const dataFolder = join(other().environment['XDG_STATE_HOME'] ?? '', '..', '..', 'data');
      const readDiskBytes = () => {
        // Docker's builder holds its layers for 8 hours. Any prune ends that, even one that matches nothing.
        const prune = ['image', 'prune', '--force', '--filter', 'label=matches-nothing'];
        if (name === 'docker')
          execFileSync('docker', ['--host', other().environment['DOCKER_HOST'] ?? 'none', ...prune]);
        return Number.parseInt(String(execFileSync('du', ['-sx', '--block-size=1', dataFolder])));
      };
      await expectTrueSizes(other().engine, readDiskBytes);
    });
  });
