import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import type { Engine } from '../../electron/engines/engine.ts';
import { ensureBaseImage } from '../../electron/engines/images/base-image.ts';
import { buildWithArchiveFallback } from '../../electron/engines/debian-archive.ts';
import { hasProgram, thisHost } from '../../electron/lib/host.ts';
import { packTar } from '../../electron/lib/tar.ts';
import { openEngine } from '../engine/open-engine.ts';
import { FakeEngine } from '../fakes/engines/fake-engine.ts';
import { startDebianProxy, type DebianProxy } from './debian-proxy.ts';

// Real builds with apt on the machine's Docker, behind a proxy that pretends that Debian has archived some suites.

const { signal } = new AbortController();
const imagesFolder = join(import.meta.dirname, '..', '..', 'resources', 'images');
const ownTags: string[] = [];
let [configFolder, baseTag] = ['', ''];
let engine: Engine;
let proxy: DebianProxy;
let output: string[] = [];
const recordLine = (line: string) => void output.push(line);

function createOwnTag(): string {
  ownTags.push(`quorate-test/archive-${process.pid}:${ownTags.length}`);
  return ownTags.at(-1) ?? '';
}

/** Builds an image from these lines of a Dockerfile, and returns its tag. */
async function build(parentTag: string, ...lines: readonly string[]): Promise<string> {
  // The tag is also a label, so that no step comes from the cache.
  const tag = createOwnTag();
  const olderPackages = await readFile(join(imagesFolder, 'node', 'older', 'older-packages'));
  const installPackages = await readFile(join(imagesFolder, 'server', 'build', 'sbin', 'install-packages'));
  const installSettings = await readFile(join(imagesFolder, 'server', 'build', 'etc', 'install-packages.conf'));
  const pack = (parent: string) =>
    packTar([
      {
        path: 'Dockerfile',
        content: Buffer.from([`FROM ${parent}`, `LABEL test=${tag}`, ...lines].join('\n')),
        mode: 0o644,
      },
      { path: 'older-packages', content: olderPackages, mode: 0o755 },
      { path: 'install-packages', content: installPackages, mode: 0o755 },
      { path: 'install-packages.conf', content: installSettings, mode: 0o644 },
    ]);
  await buildWithArchiveFallback(engine.images, { tag, parentTag, pack }, recordLine, signal);
  return tag;
}

const installAndRun = 'RUN apt-get update && apt-get install -y less && less --version';
const expectFromArchive = (pattern: RegExp) =>
  expect(proxy.archivedPaths).toContainEqual(expect.stringMatching(pattern));

/** Returns this machine's address in the network of Docker's builds. */
function readBridgeAddress(): string {
  const addresses = String(execFileSync('ip', ['-4', '-brief', 'address', 'show', 'docker0']));
  const address = /([\d.]+)\/\d+/.exec(addresses)?.[1];
  if (address === undefined) throw new Error(`Docker's bridge has no address: ${addresses}`);
  return address;
}

beforeAll(async () => {
  proxy = await startDebianProxy(readBridgeAddress());
  configFolder = await mkdtemp(join(tmpdir(), 'quorate-test-'));
  engine = await openEngine();
  baseTag = await ensureBaseImage({ engine, suite: 'trixie', canBootstrap: true }, recordLine, signal);
  await writeFile(
    join(configFolder, 'config.json'),
    JSON.stringify({ proxies: { default: { httpProxy: proxy.url } } }),
  );
  vi.stubEnv('DOCKER_CONFIG', configFolder);
  vi.stubEnv('http_proxy', proxy.url);
});

afterEach(() => {
  output = [];
  proxy.archivedPaths.length = 0;
});

afterAll(async () => {
  vi.unstubAllEnvs();
  for (const tag of ownTags.toReversed()) await engine.images.remove(tag);
  engine.close();
  proxy.close();
  await rm(configFolder, { recursive: true });
});

it('builds on an existing base image whose release is archived, with its security updates', async () => {
  proxy.losses = { goneFromMirrors: /./, goneFromArchive: /trixie-updates/ };
  await build(baseTag, installAndRun);
  expectFromArchive(/\/less_.*\.deb$/);
  expectFromArchive(/trixie-security\/main\//);
  expect(output).toContainEqual(expect.stringContaining('Neither the mirror nor the archive has trixie-updates'));
});

it("installs incus-next's backports on a pulled base image", async () => {
  // The sources of `debian:trixie-slim`.
  const formatStanza = (uri: string, suites: string) =>
    `Types: deb\\nURIs: ${uri}\\nSuites: ${suites}\\nComponents: main\\nSigned-By: /usr/share/keyrings/debian-archive-keyring.gpg\\n\\n`;
  const stanzas =
    formatStanza('http://mirror.example/debian', 'trixie trixie-updates') +
    formatStanza('http://mirror.example/debian-security', 'trixie-security');
  const pulledBase = await build(
    baseTag,
    `RUN cd /etc/apt && rm -f sources.list && printf '${stanzas}' >sources.list.d/debian.sources`,
  );
  const dockerfile = await readFile(join(imagesFolder, 'incus-next', 'Dockerfile'), 'utf8');
  const addBackports = /^RUN sed .*\n.*/m.exec(dockerfile)?.[0] ?? '';
  proxy.losses = { goneFromMirrors: /trixie-|bpo13/, goneFromArchive: /trixie-(updates|security)/ };
  await build(pulledBase, addBackports, 'RUN apt-get update && apt-get download incus-client/trixie-backports');
  expectFromArchive(/\/incus-client_.*bpo13.*\.deb$/);
});

it('lets older-packages install from archived backports, and takes the rest from the mirror', async () => {
  proxy.losses = { goneFromMirrors: /bookworm-backports|bpo12/ };
  await build(
    baseTag,
    'COPY older-packages install-packages /usr/local/sbin/',
    'COPY install-packages.conf /usr/local/etc/',
    'RUN older-packages bookworm-backports libbpf1',
  );
  expectFromArchive(/\/libbpf1_.*bpo12.*\.deb$/);
  expect(proxy.archivedPaths.filter((path) => path.includes('trixie'))).toEqual([]);
});

it('accepts an expired Release file', async () => {
  // A signed file cannot be made older, so this makes apt expire every file after a second.
  const impatientBase = await build(baseTag, `RUN echo 'Acquire::Max-ValidTime "1";' >/etc/apt/apt.conf.d/expire`);
  proxy.losses = {};
  await build(impatientBase, installAndRun);
  expect(output).toContainEqual(expect.stringContaining('is expired'));
});

it('refuses a Release file of the archive whose signature is wrong', async () => {
  proxy.losses = { goneFromMirrors: /./, forgesArchive: true };
  await expect(build(baseTag, installAndRun)).rejects.toMatchObject({
    detail: expect.stringContaining('is not signed') as string,
  });
});

it('bootstraps an archived release, and builds on the result', { timeout: 900_000 }, async ({ skip }) => {
  skip(!(await hasProgram(thisHost(), 'mmdebstrap')), 'mmdebstrap is not installed');
  proxy.losses = { goneFromMirrors: /./ };
  const tag = createOwnTag();
  // An engine without a base image and without a registry.
  const emptyEngine = new FakeEngine();
  emptyEngine.images.import = ({ tar }) => engine.images.import({ tag, tar }, signal);
  await ensureBaseImage({ engine: emptyEngine, suite: 'trixie', canBootstrap: true }, recordLine, signal);
  expectFromArchive(/\/base-files_.*\.deb$/);
  await build(tag, installAndRun);
  expectFromArchive(/trixie-security\/main\//);
});
