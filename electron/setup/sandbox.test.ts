import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { ensureSandbox, buildProfile } = (await import(join(import.meta.dirname, 'sandbox.mjs'))) as {
  ensureSandbox(binary: string, paths: { profilesFolder: string; restrictionSetting: string }): Promise<string | null>;
  buildProfile(binary: string): { name: string; text: string };
};

describe.runIf(process.platform === 'linux')('the sandbox on Ubuntu 24.04', () => {
  let folder = '';
  const writeProgram = (name: string, script = '') =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const readCalls = () => (existsSync(join(folder, 'calls')) ? readFileSync(join(folder, 'calls'), 'utf8') : '');
  const listProfiles = () => readdirSync(join(folder, 'profiles'));
  const ensure = () =>
    ensureSandbox(join(folder, 'electron'), {
      profilesFolder: join(folder, 'profiles'),
      restrictionSetting: join(folder, 'restriction'),
    });

  beforeEach(() => {
    folder = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-sandbox-')));
    mkdirSync(join(folder, 'profiles'));
    writeFileSync(join(folder, 'restriction'), '1\n');
    for (const name of ['electron', 'chrome-sandbox']) writeProgram(name);
    writeProgram('unshare', 'exit 1');
    writeProgram('sudo', 'while [ "${1#-}" != "$1" ]; do shift; done; exec "$@"');
    writeProgram('apparmor_parser', `echo "$1" >>${folder}/calls`);
    vi.stubEnv('PATH', `${folder}:${process.env['PATH']}`);
    vi.stubEnv('CI', '');
    vi.stubEnv('npm_config_yes', 'true');
    vi.spyOn(process, 'getuid').mockReturnValue(1000);
    vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });

  it('gets a profile with --yes, and keeps it when Electron is installed again', async () => {
    expect(await ensure()).toBeNull();
    const [name = ''] = listProfiles();
    expect(readFileSync(join(folder, 'profiles', name), 'utf8')).toContain(
      `profile ${name} "${folder}/electron" flags=(unconfined) {\n  userns,\n}`,
    );
    rmSync(join(folder, 'electron'));
    writeProgram('electron');
    vi.stubEnv('npm_config_yes', '');
    expect(await ensure()).toBeNull();
    expect(readCalls()).toBe('--replace\n');
  });

  it('changes nothing without consent, and names the commands for the setuid helper', async () => {
    vi.stubEnv('npm_config_yes', '');
    expect(await ensure()).toContain(`sudo chown root '${folder}/chrome-sandbox' && sudo chmod 4755`);
    expect([readCalls(), listProfiles()]).toEqual(['', []]);
  });

  it('stores no profile that AppArmor has refused', async () => {
    writeProgram('apparmor_parser', 'exit 1');
    expect(await ensure()).toContain("restricts Electron's sandbox");
    expect(listProfiles()).toEqual([]);
  });

  it('adds no profile if user namespaces work, or if something else than AppArmor restricts them', async () => {
    writeFileSync(join(folder, 'restriction'), '0\n');
    expect(await ensure()).toContain("restricts Electron's sandbox");
    writeFileSync(join(folder, 'restriction'), '1\n');
    writeProgram('unshare');
    expect(await ensure()).toBeNull();
    expect(listProfiles()).toEqual([]);
  });
});

it('writes the special characters of a path so that the profile matches only that path', () => {
  expect(buildProfile('/home/Ü x/*"/electron').text).toContain('"/home/\\xc3\\x9c x/\\x2a\\x22/electron"');
});
