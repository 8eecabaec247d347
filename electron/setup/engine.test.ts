import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { thisHost } from '../lib/host.ts';
import { knownSockets } from '../engines/discovery/known-sockets.ts';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { ensureEngine } = (await import(join(import.meta.dirname, 'engine.mjs'))) as {
  ensureEngine(cli: string, kind: 'any'): Promise<string>;
};
const { engineTraces } = (await import(join(import.meta.dirname, 'docker.mjs'))) as { engineTraces(): string[] };
let folder = '';

/** Puts a program on the PATH that only writes its arguments to a file. */
const program = (name: string) =>
  writeFileSync(join(folder, name), `#!/bin/sh\necho "${name} $*" >> "${folder}/calls"\n`, { mode: 0o755 });
const calls = () => readFileSync(join(folder, 'calls'), 'utf8');

/** Runs the set-up with a `quorate doctor` that finds an engine in this state. */
function ensure(state: string): Promise<string> {
  const cli = join(folder, 'cli.cjs');
  const report = JSON.stringify({ engine: { state, engine: 'Docker', version: '28', message: 'No engine.', fix: '' } });
  writeFileSync(cli, `require('fs').appendFileSync(__dirname + '/calls', 'look;'); console.log('${report}');`);
  return ensureEngine(cli, 'any');
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-engine-'));
  for (const name of ['dpkg-query', 'apt-get']) program(name);
  writeFileSync(join(folder, 'which'), `#!/bin/sh\ntest -x "${folder}/$1"\n`, { mode: 0o755 });
  // Nothing else is on the PATH, so no real package manager or engine can be started.
  vi.stubEnv('PATH', folder);
  for (const name of ['DOCKER_HOST', 'CONTAINER_HOST', 'DOCKER_CONTEXT', 'QUORATE_ENGINE', 'CI', 'npm_config_yes'])
    vi.stubEnv(name, '');
  vi.spyOn(process, 'getuid').mockReturnValue(0);
});

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

it('changes nothing if an engine responds, also without dockerd', async () => {
  expect(await ensure('ready')).toBe('Docker 28 responds');
  expect(calls()).toBe('look;');
});

it.runIf(process.platform === 'linux')('looks first, then asks before it installs or starts Docker', async () => {
  await expect(ensure('absent')).rejects.toThrow(/docker\.io.*nothing was changed/s);
  expect(calls()).toMatch(/^look;.*apt-get -s .*docker\.io/s);
  program('dockerd');
  await expect(ensure('absent')).rejects.toThrow('Start it?');
  expect(calls()).not.toContain('dockerd');
});

it('installs nothing beside an engine that denies access, or that the user has chosen', async () => {
  await expect(ensure('denied')).rejects.toThrow('No engine.');
  vi.stubEnv('DOCKER_CONTEXT', 'desktop-linux');
  await expect(ensure('absent')).rejects.toThrow('No engine.');
  expect(calls()).not.toContain('install');
});

it.runIf(process.platform === 'linux')(
  'adds a user to the group of Docker after a question, and opens its socket at once',
  async () => {
    vi.spyOn(process, 'getuid').mockReturnValue(1000);
    writeFileSync(join(folder, 'stat'), '#!/bin/sh\necho docker\n', { mode: 0o755 });
    program('sudo');
    const cli = join(folder, 'cli.cjs');
    const denied = { state: 'denied', tried: ['/var/run/docker.sock: permission denied'], message: '', fix: '' };
    const ready = { state: 'ready', engine: 'Docker', version: '28' };
    const isOpen = `require('fs').readFileSync(__dirname + '/calls', 'utf8').includes('chown')`;
    writeFileSync(
      cli,
      `console.log(JSON.stringify({ engine: ${isOpen} ? ${JSON.stringify(ready)} : ${JSON.stringify(denied)} }))`,
    );
    writeFileSync(join(folder, 'calls'), '');
    await expect(ensureEngine(cli, 'any')).rejects.toThrow(/root access.*nothing was changed/s);
    expect(calls()).toBe('');
    vi.stubEnv('npm_config_yes', 'true');
    expect(await ensureEngine(cli, 'any')).toBe('Docker 28 responds');
    expect(calls()).toMatch(/gpasswd --add \S+ docker\n.*chown \S+ \/var\/run\/docker.sock\n$/s);
  },
);

it.runIf(process.platform === 'linux')('knows a trace of every engine that the app would find', () => {
  vi.stubEnv('XDG_RUNTIME_DIR', '/run/user/1000');
  const unknown = knownSockets(thisHost()).filter(
    ({ path }) => !engineTraces().some((trace) => path.startsWith(trace)),
  );
  expect(unknown).toEqual([]);
});
