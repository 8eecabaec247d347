import { expect, it } from 'vitest';
import { createLineMasker, maskSecrets } from './mask-secrets.ts';

const keyLines = ['-----BEGIN EC PRIVATE KEY-----', 'MHcCAQEE/IIr+short', 'oUQD/Qg==', '-----END EC PRIVATE KEY-----'];

it.each([
  ['postgres://app:s3cret@db/app', 'postgres://app:$PASSWORD@db/app'],
  ['{"join_token": "a b\\"c", "lab": "a"}', '{"join_token": "$SECRET", "lab": "a"}'],
  ["authorization: 'Bearer abc.def'", "authorization: 'Bearer $TOKEN'"],
  [`cluster join ${'eyJ0b2tlbiI6'.repeat(4)} failed`, 'cluster join $TOKEN failed'],
  [`before\n${keyLines.join('\n')}\nafter`, 'before\n$PRIVATE_KEY\nafter'],
  ['at run (/opt/Quorate/dist/backend.js:12:3)', 'at run (/opt/Quorate/dist/backend.js:12:3)'],
])('masks %j', (text, masked) => {
  expect(maskSecrets(text)).toBe(masked);
});

it('masks a key that arrives line by line, and nothing after it, even if it is truncated', () => {
  const masked = Array<string>(4).fill('$PRIVATE_KEY');
  expect([...keyLines, 'done'].map(createLineMasker())).toEqual([...masked, 'done']);
  expect([...keyLines.slice(0, 2), 'Error: cut'].map(createLineMasker())).toEqual([...masked.slice(2), 'Error: cut']);
});
