import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { Images } from './images.ts';

describe('Images', () => {
  let resources = '';
  let engine: FakeEngine;
  let images: Images;
  const { signal } = new AbortController();
  const quiet = () => undefined;
  beforeEach(async () => {
    resources = await mkdtemp(join(tmpdir(), 'quorate-test-'));
    for (const [name, text] of [
      ['ovn', 'ARG PARENT\nFROM ${PARENT}\n'],
      ['microovn', 'ARG PARENT=quorate/ovn\nFROM ${PARENT}\n'],
    ] as const) {
      await mkdir(join(resources, name));
      await writeFile(join(resources, name, 'Dockerfile'), text);
    }
    engine = new FakeEngine();
    images = new Images({ engine, imagesFolder: resources, platform: 'darwin', isRoot: false });
  });
  afterEach(() => rm(resources, { recursive: true }));
  const built = () => engine.calls.filter((call) => call.startsWith('buildImage'));

  it('builds the parent first, and nothing twice', async () => {
    engine.imageTags.add('quorate/base:trixie');
    expect(await images.state('microovn')).toBe('to-build');
    const tag = await images.ensure('microovn', quiet, signal);
    expect(tag).toMatch(/^quorate\/microovn:[0-9a-f]{8}$/);
    expect(built()).toEqual([`buildImage ${await images.tag('ovn')}`, `buildImage ${tag}`]);
    expect(await images.ensure('microovn', quiet, signal)).toBe(tag);
    expect([built().length, await images.state('microovn')]).toEqual([2, 'ready']);
  });

  it('reports which part of an image is being built, with its latest output', async () => {
    engine.imageTags.add('quorate/base:trixie');
    const seen: unknown[] = [];
    engine.images.build = async ({ tag }, onLine) => {
      onLine(`Unpacking for ${tag.split(':')[0]}`);
      seen.push(await images.findProgress('microovn'));
      engine.imageTags.add(tag);
    };
    await images.prebuild('microovn', quiet, signal);
    expect(seen).toEqual([
      { part: 2, partCount: 3, line: 'Unpacking for quorate/ovn' },
      { part: 3, partCount: 3, line: 'Unpacking for quorate/microovn' },
    ]);
    expect(await images.findProgress('microovn')).toBeNull();
  });

  it('gives a child a new tag when its parent has changed', async () => {
    const before = await images.tag('microovn');
    await writeFile(join(resources, 'ovn', 'more'), 'x');
    expect(await images.tag('microovn')).not.toBe(before);
  });

  it('shares one build between two callers, and cancels it only when both are aborted', async () => {
    engine.imageTags.add('quorate/base:trixie');
    const aborts = [new AbortController(), new AbortController()];
    let given: AbortSignal | undefined;
    engine.images.build = (source, _onLine, abort) => {
      engine.calls.push(`buildImage ${source.tag}`);
      given = abort;
      return new Promise((_resolve, reject) =>
        abort.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.'))),
      );
    };
    const waiting = aborts.map((abort) => images.ensure('ovn', quiet, abort.signal));
    const outcomes = Promise.allSettled(waiting);
    while (given === undefined) await new Promise((resolve) => setImmediate(resolve));
    aborts[0]?.abort();
    await expect(waiting[0]).rejects.toMatchObject({ code: 'cancelled' });
    expect([built().length, given.aborted]).toEqual([1, false]);
    aborts[1]?.abort();
    await outcomes;
    expect(given.aborted).toBe(true);
  });

  it("uses Debian's own image if it can be pulled", async () => {
    engine.images.pull = (tag, onLine) => {
      onLine(`pulling ${tag}`);
      engine.imageTags.add(tag);
      return Promise.resolve();
    };
    const lines: string[] = [];
    expect(await images.ensure('base:trixie', (line) => lines.push(line), signal)).toBe('debian:trixie-slim');
    expect(lines).toEqual(['Pull debian:trixie-slim', 'pulling debian:trixie-slim']);
  });

  describe('with images for another processor', () => {
    const pulled: string[] = [];
    function addForeign(...tags: readonly string[]) {
      pulled.length = 0;
      tags.forEach((tag) => engine.imageTags.add(tag));
      engine.images.hasOtherArchitecture = async (tag) => tags.includes(tag);
      engine.images.pull = async (tag) => {
        pulled.push(tag);
        engine.imageTags.add(tag);
      };
    }

    it("pulls Debian under its other name, which leaves the user's image alone", async () => {
      addForeign('debian:trixie-slim', 'quorate/base:trixie');
      expect(await images.state('base:trixie')).toBe('to-build');
      await images.ensure('microovn', quiet, signal);
      expect([pulled, await images.state('base:trixie')]).toEqual([['debian:13-slim'], 'ready']);
    });

    it('replaces none if both names are taken, and says so', async () => {
      addForeign('debian:trixie-slim', 'debian:13-slim');
      await expect(images.ensure('ovn', quiet, signal)).rejects.toMatchObject({
        detail: expect.stringContaining('for another processor') as string,
      });
      expect(pulled).toEqual([]);
    });

    it('builds a parent again', async () => {
      addForeign(await images.tag('ovn'));
      await images.ensure('microovn', quiet, signal);
      expect(built()).toHaveLength(2);
    });
  });

  it.each(['linux', 'darwin'] as const)('after a rate limit on %s, advises a pull with a login', async (platform) => {
    await writeFile(join(resources, 'apt-get'), '', { mode: 0o755 });
    vi.stubEnv('PATH', resources);
    images = new Images({ engine, imagesFolder: resources, platform });
    const detail = 'toomanyrequests: You have reached your unauthenticated pull rate limit.';
    engine.images.pull = () => Promise.reject(new LabError('image/unavailable', 'Not pulled.', { detail }));
    await expect(images.ensure('ovn', quiet, signal)).rejects.toMatchObject({
      fix: expect.stringContaining('`docker login` and `docker pull debian:trixie-slim`') as string,
    });
    vi.unstubAllEnvs();
  });

  it('without a base image, says what was tried and how to load one', async () => {
    await expect(images.ensure('ovn', quiet, signal)).rejects.toMatchObject({
      code: 'image/unavailable',
      fix: expect.stringContaining('`docker load <') as string,
      detail: expect.stringContaining('Pull debian:trixie-slim') as string,
    });
  });

  it.each([
    [true, '`apt-get install mmdebstrap debian-archive-keyring`'],
    [false, '`sudo apt-get install mmdebstrap debian-archive-keyring uidmap`'],
  ])(
    'on Linux without a program that builds the base image, says how to install one (root: %s)',
    async (isRoot, command) => {
      await writeFile(join(resources, 'apt-get'), '', { mode: 0o755 });
      vi.stubEnv('PATH', resources);
      images = new Images({ engine, imagesFolder: resources, platform: 'linux', isRoot });
      await expect(images.ensure('ovn', quiet, signal)).rejects.toMatchObject({
        fix: expect.stringContaining(command) as string,
      });
      vi.unstubAllEnvs();
    },
  );

  it('reports a failed build for the image and its children, with a remedy, until it is built', async () => {
    engine.imageTags.add('quorate/base:trixie');
    const detail = "Temporary failure resolving 'mirror.example'";
    engine.fail('buildImage', 1, new LabError('image/build-failed', 'Not built.', { detail }));
    await expect(images.prebuild('ovn', quiet, signal)).rejects.toThrow('Not built.');
    await expect(images.prebuild('microovn', quiet, signal)).rejects.toThrow('Not built.');
    expect(built()).toHaveLength(1);
    expect(await images.findFailure('microovn')).toMatchObject({
      detail,
      fix: expect.stringContaining('DNS') as string,
    });
    await images.ensure('ovn', quiet, signal);
    expect([await images.findFailure('ovn'), await images.findFailure('microovn')]).toEqual([null, null]);
  });

  it('forgets that the base image was unavailable when the user has loaded one', async () => {
    await expect(images.prebuild('ovn', quiet, signal)).rejects.toMatchObject({ code: 'image/unavailable' });
    expect(await images.findFailure('microovn')).toMatchObject({ code: 'image/unavailable' });
    engine.imageTags.add('quorate/base:trixie');
    expect(await images.findFailure('microovn')).toBeNull();
  });

  it('interrupts the background builds that a deploy does not need, and starts them again afterwards', async () => {
    await mkdir(join(resources, 'lxd'));
    await writeFile(join(resources, 'lxd', 'Dockerfile'), 'ARG PARENT\nFROM ${PARENT}\n');
    engine.imageTags.add('quorate/base:trixie');
    const running = new Map<string, () => void>();
    const started: string[] = [];
    engine.images.build = ({ tag }, _onLine, abort) => {
      const name = /\/(.*):/.exec(tag)?.[1] ?? '';
      started.push(name);
      return new Promise<void>((resolve, reject) => {
        running.set(name, () => resolve(void engine.imageTags.add(tag)));
        abort.addEventListener('abort', () => reject(new LabError('cancelled', 'Cancelled.')));
      }).finally(() => running.delete(name));
    };
    const runs = (...names: string[]) => vi.waitFor(() => expect([...running.keys()].toSorted()).toEqual(names));
    const background = ['ovn', 'lxd'].map((name) => images.prebuild(name, quiet, signal));
    await runs('lxd', 'ovn');
    const deploy = images.ensure('microovn', quiet, signal);
    for (const name of ['ovn', 'microovn', 'lxd']) {
      await runs(name);
      running.get(name)?.();
    }
    await Promise.all([deploy, ...background]);
    expect(started.slice(2)).toEqual(['microovn', 'lxd']);
    expect(await images.findFailure('lxd')).toBeNull();
  });

  it('builds only on the Debian release that an image names', async () => {
    await mkdir(join(resources, 'lxd'));
    await writeFile(join(resources, 'lxd', 'Dockerfile'), 'ARG PARENT=quorate/base:bookworm\nFROM ${PARENT}\n');
    engine.imageTags.add('quorate/base:trixie');
    const pulled: string[] = [];
    engine.images.pull = (tag) => {
      pulled.push(tag);
      engine.imageTags.add(tag);
      return Promise.resolve();
    };
    const tag = await images.tag('lxd');
    expect(await images.ensure('lxd', quiet, signal)).toBe(tag);
    expect(pulled).toEqual(['debian:bookworm-slim']);
    expect([await images.state('base:bookworm'), await images.state('base:trixie')]).toEqual(['ready', 'ready']);
    engine.imageTags.delete('quorate/base:trixie');
    expect(await images.state('base:trixie')).toBe('to-build');
    expect(await images.tag('base:bookworm')).toBe('quorate/base:bookworm');
    await expect(images.tag('base:sid')).rejects.toMatchObject({ code: 'input/unknown' });
  });

  it.each(['ovn', 'postgres', 'node', 'net', 'incus'])('never builds %s on an existing Debian 12', async (name) => {
    const shipped = join(import.meta.dirname, '..', '..', '..', 'resources', 'images');
    images = new Images({ engine, imagesFolder: shipped, platform: 'darwin' });
    engine.imageTags.add('debian:bookworm-slim').add('quorate/base:bookworm');
    await expect(images.ensure(name, quiet, signal)).rejects.toMatchObject({
      code: 'image/unavailable',
      detail: expect.stringContaining('Pull debian:trixie-slim') as string,
    });
    expect(built()).toEqual([]);
  });

  it('reports an unknown state while the engine is unreachable, and refuses names outside its folder', async () => {
    engine.goAway();
    expect(await images.state('ovn')).toBe('unknown');
    await expect(images.tag('../ovn')).rejects.toMatchObject({ code: 'input/unknown' });
    await expect(images.tag('none')).rejects.toMatchObject({ code: 'input/unknown' });
  });
});
