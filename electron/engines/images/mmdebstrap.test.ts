import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { extract, pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { buildMmdebstrapArgs, slimBaseTar } from './mmdebstrap.ts';

it('has the same arguments as the set-up', async () => {
  const early = (await import(join(import.meta.dirname, '..', '..', 'setup', 'early-base.mjs'))) as {
    mmdebstrapArguments(): string[];
  };
  expect(early.mmdebstrapArguments()).toEqual(buildMmdebstrapArgs('trixie'));
});

it("leaves out devices, manuals and this machine's files, and adds its settings once", async () => {
  const tar = pack();
  tar.entry({ name: './dev/', type: 'directory' });
  tar.entry({ name: './dev/null', type: 'character-device' });
  const files = [
    'etc/resolv.conf',
    'usr/bin/sh',
    'usr/share/doc/a/README',
    'usr/share/doc/a/copyright',
    'usr/share/man/a.1',
  ];
  for (const name of [...files, 'usr/sbin/policy-rc.d']) tar.entry({ name: `./${name}` }, 'x');
  tar.finalize();
  const kept: string[] = [];
  for await (const entry of (await slimBaseTar(Readable.from(tar))).pipe(extract()))
    kept.push(`${entry.header.name}${(await text(entry)).includes('exit 101') ? ' exits' : ''}`);
  expect(kept).toEqual([
    './dev/',
    './usr/bin/sh',
    './usr/share/doc/a/copyright',
    './usr/sbin/policy-rc.d exits',
    './etc/dpkg/dpkg.cfg.d/quorate',
    './etc/apt/apt.conf.d/quorate',
  ]);
});
