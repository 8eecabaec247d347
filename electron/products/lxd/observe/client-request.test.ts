import { expect, test } from 'vitest';
import { getClientUrl } from './client-request.ts';

test.each([
  ['172.28.32.11:9443', 'https://172.28.32.11:9443'],
  ['172.28.32.11', 'https://172.28.32.11:8443'],
  [':8444', 'https://172.28.31.11:8444'],
  ['[::]', 'https://172.28.31.11:8443'],
  ['0.0.0.0:8444', 'https://172.28.31.11:8444'],
  ['node-1:8444', 'https://172.28.31.11:8443'],
  [null, 'https://172.28.31.11:8443'],
])('clients reach a member with core.https_address %s at %s', (setting, url) => {
  expect(getClientUrl(setting, '172.28.31.11:8443')).toBe(url);
});

test('a host name that was not resolved gives no URL', () => {
  expect(getClientUrl(null, 'node-1:8443')).toBeNull();
});
