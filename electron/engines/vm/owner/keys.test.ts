import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { utils } from 'ssh2';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { loadOrCreateAgentKeys } from './keys.ts';

const unreadable = { private: 'cut short', public: 'cut short' };
let file = '';
beforeEach(() => (file = join(mkdtempSync(join(tmpdir(), 'quorate-keys-')), 'keys.json')));
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(dirname(file), { recursive: true });
});

it('returns the same keys each time', async () => {
  expect(await loadOrCreateAgentKeys(file)).toEqual(await loadOrCreateAgentKeys(file));
});

it('makes other keys if the new ones cannot be read', async () => {
  vi.spyOn(utils, 'generateKeyPairSync').mockReturnValueOnce(unreadable);
  expect(utils.parseKey((await loadOrCreateAgentKeys(file)).private)).toMatchObject({ type: 'ssh-ed25519' });
});

it('replaces stored keys that cannot be read', async () => {
  writeFileSync(file, JSON.stringify(unreadable));
  expect(utils.parseKey((await loadOrCreateAgentKeys(file)).private)).toMatchObject({ type: 'ssh-ed25519' });
});
