import { chmodSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LabLayer } from '../../../shared/model/layer.ts';
import { createFolder, fakePackage, fromBase } from '../../../test/fakes/layers.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import { setBaseImage } from './layer-parts.ts';
import { packLayerContext } from './pack-layer.ts';
import { readLayer, readLayerContent } from './read-layer.ts';

const versionOf = (layer: string) => readLayer({ layer }).layerVersion;

function listErrors(layer: LabLayer): readonly string[] {
  const errors = new ErrorCollector();
  errors.attempt(() => readLayer(layer), {});
  return errors.all.map(({ field, message }) => `${field?.replace(/\.\d+$/, '')}: ${message}`);
}

it('gives a lab without packages and without a folder no layer', () => {
  expect(readLayer({ packages: [] })).toEqual({});
});

it('keeps the hash that labs have stored', () => {
  const folder = createFolder({ Dockerfile: fromBase, 'a.deb': fakePackage });
  chmodSync(join(folder, 'a.deb'), 0o755);
  expect(readLayer({ packages: ['tree', join(folder, 'a.deb')], layer: folder }).layerVersion).toMatchInlineSnapshot(
    `"0a8289fcef4c57b5ecd3c82f218836e17c978b9cbd95ff313dd592c50793459e"`,
  );
});

it('hashes the content, whatever its path, its times, the order of packages and the line ends of the Dockerfile', () => {
  const one = createFolder({ Dockerfile: fromBase, a: '1' });
  const other = createFolder({ Dockerfile: fromBase.replaceAll('\n', '\r\n'), a: '1' });
  utimesSync(join(other, 'a'), 1, 1);
  expect(readLayer({ layer: one, packages: ['jq', 'tree'] }).layerVersion).toBe(
    readLayer({ layer: other, packages: ['tree', 'jq', 'jq'] }).layerVersion,
  );
});

it.skipIf(process.platform === 'win32')('notices a new mode, link or hidden file', () => {
  const folder = createFolder({ Dockerfile: fromBase, a: '1' });
  const versions = [
    () => {},
    () => chmodSync(join(folder, 'a'), 0o700),
    () => symlinkSync('/nowhere', join(folder, 'link')),
    () => writeFileSync(join(folder, '.hidden'), ''),
  ].map((change) => (change(), versionOf(folder)));
  expect(new Set(versions).size).toBe(4);
});

it('notices a change that keeps the size and the modification time of a file whose digest is remembered', async () => {
  vi.stubEnv('XDG_CACHE_HOME', createFolder({}));
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 60_000 });
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  const folder = createFolder({ Dockerfile: fromBase, a: '1' });
  utimesSync(join(folder, 'a'), 1, 1);
  const before = versionOf(folder);
  await new Promise((resolve) => setTimeout(resolve, 20));
  writeFileSync(join(folder, 'a'), '2');
  utimesSync(join(folder, 'a'), 1, 1);
  expect(versionOf(folder)).not.toBe(before);
});

it('leaves out what .dockerignore names', () => {
  const files = { '.git/HEAD': '', 'src/a.o': '', 'src/a.c': '', 'out/big': '', 'out/keep': '' };
  const layer = createFolder({
    Dockerfile: fromBase,
    '.dockerignore': '# all\n.git\n**/*.o\n/out/\n!out/keep',
    ...files,
  });
  expect(readLayerContent({ layer }).folder?.entries.map(({ path }) => path)).toEqual([
    '.dockerignore',
    'out/keep',
    'src',
    'src/a.c',
  ]);
});

it.each(['postgresql-17-pgvector', 'g++', 'etcd-server=3.5.16-4', 'vim=2:9.1~rc1+b1'])(
  'accepts the package %s',
  (name) => {
    expect(listErrors({ packages: [name] })).toEqual([]);
  },
);

it.each(['', '-oDebug=1', 'etcd-', 'etcd=1-', 'a b', 'Tree', 'x;id', 'lib*', '?obsolete', 'tree\n'])(
  'refuses the package %j',
  (name) => {
    expect(listErrors({ packages: [name] })).toEqual([expect.stringMatching(/^packages: .* is not the name/s)]);
  },
);

it('refuses paths that are relative, on a share, missing, or something else', () => {
  const folder = createFolder({ 'text.deb': 'text' });
  expect(
    [
      { layer: './image', packages: ['a.deb'] },
      { layer: '//host/share', packages: [String.raw`\\host\a.deb`] },
      { layer: join(folder, 'gone'), packages: [join(folder, 'gone.deb')] },
      { layer: folder, packages: [join(folder, 'text.deb')] },
    ].map((layer) => listErrors(layer).map((text) => text.replace(/ .* is not a \w+:/, ''))),
  ).toEqual([
    ['packages', 'layer'].map((field) => `${field}: it is not known which folder the path is relative to.`),
    ['packages', 'layer'].map((field) => `${field}: it is on a network share.`),
    ['packages', 'layer'].map((field) => `${field}: it does not exist, or is a link to nothing.`),
    ["packages: it does not have the format of Debian's packages.", 'layer: it has no Dockerfile.'],
  ]);
});

it.each([
  ['FROM debian', 'Line 1', 'must be based on ${BASE}'],
  [`${fromBase}FROM scratch`, 'Line 3', 'must be based on ${BASE}'],
  [`${fromBase}USER nobody`, 'Line 3', 'start as root'],
  [`${fromBase}VOLUME /data`, 'Line 3', 'VOLUME'],
  [`${fromBase}ENTRYPOINT ["sh"]`, 'Line 3', 'supervisor'],
  [`${fromBase}LABEL io.quorate.lab=other`, 'Line 3', 'io.quorate'],
  [`${fromBase}RUN --network=host true`, 'Line 3', 'no options'],
])('refuses the Dockerfile %j', (Dockerfile, line, reason) => {
  const [error] = listErrors({ layer: createFolder({ Dockerfile }) });
  expect(error).toContain(`layer: ${line}`);
  expect(error).toContain(reason);
});

it('builds on the node image, whatever the Dockerfile sets BASE to', () => {
  expect(setBaseImage('ARG BASE=other\nFROM $BASE AS build\nFROM golang\nFROM ${BASE}\n', 'quorate/a:1')).toBe(
    'ARG BASE=other\nFROM quorate/a:1 AS build\nFROM golang\nFROM quorate/a:1\n',
  );
});

it('refuses files that no longer have the requested hash', () => {
  const layer = createFolder({ Dockerfile: fromBase });
  expect(listErrors({ layer, layerVersion: '0'.repeat(64) })).toEqual([expect.stringContaining('have changed')]);
});

it.skipIf(process.platform === 'win32')('packs the files as they are, and links without following them', async () => {
  const layer = createFolder({ Dockerfile: fromBase, 'run.sh': '#!/bin/sh\r\n' });
  chmodSync(join(layer, 'run.sh'), 0o640);
  symlinkSync('/nowhere', join(layer, 'link'));
  const entries = [];
  const context = packLayerContext(readLayerContent({ layer }).folder?.entries ?? [], [], () => {});
  for await (const entry of context.pipe(extract()))
    entries.push([entry.header.name, entry.header.mode, entry.header.linkname ?? String(await buffer(entry))]);
  expect(entries).toEqual([
    ['link', 0o777, '/nowhere'],
    ['run.sh', 0o640, '#!/bin/sh\r\n'],
  ]);
});

it('does not complete a context whose file has changed since it was hashed', async () => {
  const layer = createFolder({ Dockerfile: fromBase, a: '1' });
  const entries = readLayerContent({ layer }).folder?.entries ?? [];
  writeFileSync(join(layer, 'a'), '2');
  const changed = await new Promise((resolve) =>
    packLayerContext(entries, [], resolve)
      .on('end', () => resolve('complete'))
      .resume(),
  );
  expect(changed).toMatchObject({ path: 'a' });
});

it('reports each wrong package at its own place in the list', () => {
  const errors = new ErrorCollector();
  errors.attempt(() => readLayer({ packages: ['jq', 'JQ', '/gone.deb', 'jq htop'] }), {});
  expect(errors.all.map(({ field }) => field).toSorted()).toEqual(['packages.1', 'packages.2', 'packages.3']);
});
