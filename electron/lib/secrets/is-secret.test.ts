import { expect, it } from 'vitest';
import { isSecret } from './is-secret.ts';

it('hides tokens, passwords and keys, and shows everything else', () => {
  const token = `eyJzZWNyZXQiOi${'Jh3'.repeat(20)}`;
  const saved = [
    ['token', 'a'],
    ['DB_PASSWORD', 'hunter2'],
    ['apiKey', '12'],
    ['output', `Member node-2 join token:\n${token}`],
    ['pem', '-----BEGIN EC PRIVATE KEY-----\nMHcCAQEEI\n'],
    ['address', '172.28.0.11'],
    ['id', '3a1f1a52-5e5f-4f7e-9c4c-0d9a4f8d8c11'],
    ['path', '/var/snap/microovn/common/data/central/db/ovnnb_db_backup_2026.db'],
    ['keyboard', 'us'],
  ] as const;
  expect(saved.filter(([name, value]) => isSecret(name, value)).map(([name]) => name)).toEqual([
    ...['token', 'DB_PASSWORD', 'apiKey', 'output', 'pem'],
  ]);
});
