import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { collectDiagnostics } from './diagnostics.ts';
import { LogFile } from './log-file.ts';
import { Preferences } from './preferences.ts';
import { prepareProfileFolder } from './profile-folder.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-desktop-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(path: string, text: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}
const rethrow = (error: unknown) => {
  throw error;
};

it('the log masks secrets, and keeps only its newest entries', () => {
  const log = new LogFile(folder, 500);
  for (let count = 1; count <= 100; count++) log.write('backend', `entry ${count} with --password hunter2`);
  expect(readdirSync(dirname(log.path)).toSorted()).toEqual(['desktop.1.log', 'desktop.log']);
  expect(readFileSync(log.path, 'utf8')).toMatch(/Z backend: entry 100 with --password \$PASSWORD\n$/);
  expect(statSync(log.previousPath).size).toBeLessThan(600);
});

it('the diagnostics mask the logs, and say what is missing while the backend is down', async () => {
  const logPaths = [write(join(folder, 'jobs.log'), 'postgres://app:hunter2@db failed\n'), join(folder, 'absent.log')];
  const text = await collectDiagnostics({ appVersion: '1.2.3', isPackaged: true, client: null, work: [], logPaths });
  expect(text).toContain('Quorate 1.2.3, from a package');
  expect(text).toContain('## Labs\n\nNot available: The backend is not running.');
  expect(text).toContain('## jobs.log\n\npostgres://app:$PASSWORD@db failed\n\n## absent.log\n\nNone.');
});

it('the preferences replace an invalid value, and keep the others and those of later versions', async () => {
  const path = write(join(folder, 'desktop.json'), '{"window":{"x":"left"},"labsOnQuit":"stop","tray":true}');
  const preferences = new Preferences(folder, rethrow);
  await preferences.load();
  expect(preferences.values).toMatchObject({ window: null, labsOnQuit: 'stop' });
  preferences.update({ labsOnQuit: 'keep' });
  await preferences.flush();
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual({ window: null, labsOnQuit: 'keep', tray: true });
});

describe("Chromium's profile", () => {
  it('leaves the state folder on macOS, and takes the localStorage along once', () => {
    const state = join(folder, 'Library', 'Application Support', 'Quorate');
    const storage = join('Local Storage', 'leveldb', '000003.log');
    write(join(state, storage), 'earlier');
    const prepare = (env = {}) => prepareProfileFolder(state, { platform: 'darwin', env, home: folder }, rethrow);
    const profile = prepare();
    expect(profile).toBe(`${state} Desktop`);
    expect(readFileSync(join(profile, storage), 'utf8')).toBe('earlier');
    write(join(profile, storage), 'later');
    expect(prepare({ XDG_STATE_HOME: '/elsewhere' })).toBe(profile);
    expect(readFileSync(join(profile, storage), 'utf8')).toBe('later');
  });

  it.each([
    ['linux', '.config/Quorate'],
    ['darwin', 'chosen-with-user-data-dir'],
  ] as const)('stays where it is on %s in %s', (platform, name) => {
    const profile = join(folder, name);
    expect(prepareProfileFolder(profile, { platform, env: {}, home: folder }, rethrow)).toBe(profile);
  });
});
