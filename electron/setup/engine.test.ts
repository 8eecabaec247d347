import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { thisHost } from '../lib/host.ts';
import { listKnownSockets } from '../engines/discovery/known-sockets.ts';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { ensureEngine } = (await import(join(import.meta.dirname, 'engine.mjs'))) as {
  ensureEngine(cli: string, kind: 'any'): Promise<string>;
};
const { listEngineTracePaths } = (await import(join(import.meta.dirname, 'docker.mjs'))) as {
  listEngineTracePaths(): string[];
};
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

describe.runIf(process.platform === 'linux')('with Podman beside a stopped Docker', () => {
  const blocked = [{ message: 'The packet filter drops traffic.', fix: 'iptables …' }];

  /** Docker responds as soon as the set-up has run a command that starts it. */
  function ensureBeside(notes: readonly object[], containers = ''): Promise<string> {
    for (const name of ['dockerd', 'systemctl', 'setsid']) program(name);
    writeFileSync(join(folder, 'podman'), `#!/bin/sh\nprintf '${containers}'\n`, { mode: 0o755 });
    writeFileSync(join(folder, 'calls'), '');
    const [docker, stopped, podman] = [
      { state: 'ready', engine: 'docker', version: '28' },
      { state: 'missing', message: 'No engine.', fix: 'service docker start' },
      { state: 'ready', engine: 'podman', version: '5', notes },
    ].map((health) => JSON.stringify(health));
    const isStarted = `require('fs').readFileSync(__dirname + '/calls', 'utf8') !== ''`;
    const health = `${isStarted} ? ${docker} : process.env.QUORATE_ENGINE === 'docker' ? ${stopped} : ${podman}`;
    writeFileSync(join(folder, 'cli.cjs'), `console.log(JSON.stringify({ engine: ${health} }))`);
    return ensureEngine(join(folder, 'cli.cjs'), 'any');
  }

  it('--yes starts Docker, unless that would disturb a Podman that works', async () => {
    vi.stubEnv('npm_config_yes', 'true');
    expect(await ensureBeside(blocked, 'a-node-1')).toBe('docker 28 responds');
    expect(await ensureBeside([])).toBe('docker 28 responds');
    expect(await ensureBeside([], 'a-node-1')).toBe('podman 5 responds');
    expect(calls()).toBe('');
  });

  it('without consent, changes nothing, and only mentions Docker if Podman has a problem', async () => {
    expect(await ensureBeside(blocked)).toMatch(
      /^podman 5 responds\n.*drops traffic.*Start it\?.*service docker start/s,
    );
    expect(calls()).toBe('');
    expect(await ensureBeside([{ message: 'No instances.', fix: '' }])).toBe('podman 5 responds');
  });

  it('leaves a Podman that the user has chosen', async () => {
    vi.stubEnv('npm_config_yes', 'true');
    vi.stubEnv('QUORATE_ENGINE', 'podman');
    expect(await ensureBeside(blocked)).toBe('podman 5 responds');
  });
});

it.runIf(process.platform === 'linux')('knows a trace of every engine that the app would find', () => {
  vi.stubEnv('XDG_RUNTIME_DIR', '/run/user/1000');
  const unknown = listKnownSockets(thisHost()).filter(
    ({ path }) => !listEngineTracePaths().some((trace) => path.startsWith(trace)),
  );
  expect(unknown).toEqual([]);
});
