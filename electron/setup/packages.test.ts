import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { ensurePackages } = (await import(join(import.meta.dirname, 'packages.mjs'))) as {
  ensurePackages(names: readonly string[]): Promise<string>;
};
let folder = '';

/** Puts a program on the PATH that writes its arguments to a file. */
const program = (name: string, script: string) =>
  writeFileSync(join(folder, name), `#!/bin/sh\necho "${name} $*" >> "${folder}/calls"\n${script}\n`, { mode: 0o755 });
const calls = () => readFileSync(join(folder, 'calls'), 'utf8').split('\n');

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-packages-'));
  program('dpkg-query', '');
  program('apt-get', 'case "$*" in "-s "*docker.io*) echo "Remv docker-desktop [4.38.0]";; esac');
  program('sudo', 'test ! -e "$0.password"');
  vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
  vi.stubEnv('CI', '');
  vi.stubEnv('npm_config_yes', '');
  vi.spyOn(process, 'getuid').mockReturnValue(0);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

it('does not install a package if apt would remove another one for it, even with --yes', async () => {
  vi.stubEnv('npm_config_yes', 'true');
  await expect(ensurePackages(['docker.io'])).rejects.toThrow('apt would remove docker-desktop. Nothing was changed.');
  expect(calls().filter((call) => /^apt-get .*Timeout/.test(call))).toEqual([]);
});

it('installs nothing if there is no terminal to ask in, and names the command', async () => {
  await expect(ensurePackages(['podman'])).rejects.toMatchObject({
    fix: expect.stringMatching(/^apt-get install podman, .*--yes/) as string,
  });
  expect(calls().filter((call) => /^apt-get .*Timeout/.test(call))).toEqual([]);
});

it.each([
  ['CI=true', () => vi.stubEnv('CI', 'true')],
  ['npm start --yes', () => vi.stubEnv('npm_config_yes', 'true')],
  ['npm start -- --yes', () => vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', 'start.mjs', '--yes'])],
  ['npm start -- -y', () => vi.spyOn(process, 'argv', 'get').mockReturnValue(['node', 'start.mjs', '-y'])],
])('installs without a question after %s', async (_name, agree) => {
  agree();
  expect(await ensurePackages(['podman', 'runc'])).toBe('installed podman runc');
  expect(calls().at(-2)).toMatch(/^apt-get .* install -y --no-install-recommends --no-remove -qq podman runc$/);
});

it('installs with sudo for another user, and stops if sudo needs a password that nobody can type', async () => {
  vi.stubEnv('CI', 'true');
  vi.spyOn(process, 'getuid').mockReturnValue(1000);
  await ensurePackages(['podman']);
  expect(calls().at(-2)).toMatch(/^sudo -n .*apt-get .* install .* podman$/);
  writeFileSync(join(folder, 'sudo.password'), '');
  await expect(ensurePackages(['runc'])).rejects.toMatchObject({
    exitCode: 3,
    message: expect.stringContaining('needs a password') as string,
  });
  expect(calls().at(-2)).toBe('sudo -n true');
});
