import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { packTar } from '../../electron/lib/tar.ts';
import { describeEachEngine } from './each-subject.ts';
import { listEnginesUnderTest } from './subjects.ts';

/** The base image is imported like this if no registry is reachable. */
describeEachEngine(await listEnginesUnderTest(), ({ open }) => {
  const tag = `quorate/imported-${process.pid}:second`;
  let engine: Engine;
  let close: () => Promise<void> = () => Promise.resolve();
  beforeAll(async () => {
    const subject = await open();
    engine = subject.engine;
    close = () => subject.close();
  });
  afterAll(async () => {
    await engine.images.remove(tag);
    await close();
  });

  it('an imported file system becomes an image with exactly this name and tag', async () => {
    const tar = Readable.from([await packTar([{ path: 'etc/a', content: Buffer.from('a'), mode: 0o644 }])]);
    await engine.images.import({ tag, tar }, new AbortController().signal);
    const [name = ''] = tag.split(':');
    expect((await engine.images.list()).map((image) => image.tag).filter((each) => each.startsWith(name))).toEqual([
      tag,
    ]);
    expect(await engine.images.exists(tag)).toBe(true);
  });
});
