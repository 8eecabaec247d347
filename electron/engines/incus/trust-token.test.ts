import { expect, it } from 'vitest';
import { parseTrustToken } from './trust-token.ts';

const fingerprint = '57bb0ff4340b5bb28517e062023101adf788c37846dc8b619eb2c3cb4ef29436';
const content = {
  client_name: 'anna',
  fingerprint,
  addresses: ['10.98.30.229:8443'],
  secret: '2b2284d44db32675923fe0d2020477e0e9be11801ff70c435e032b97028c35cd',
  expires_at: '0001-01-01T00:00:00Z',
};
const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64');

it('reads a token, also with the line that Incus prints before it', () => {
  const text = encode(content);
  const read = { encoded: text, fingerprint, addresses: ['10.98.30.229:8443'] };
  expect(parseTrustToken(text)).toEqual(read);
  expect(parseTrustToken(`Client anna certificate add token:\n${text}\n`)).toEqual(read);
});

it('refuses an expired token, a token for a server, and anything else, and says how to get one', () => {
  const refused = (text: string) => {
    try {
      return parseTrustToken(text, Date.parse('2026-01-02T00:00:00Z'));
    } catch (error) {
      return error;
    }
  };
  const fix = expect.stringContaining('incus config trust add') as string;
  const error = (message: string) =>
    expect.objectContaining({ code: 'input/invalid', field: 'token', message, fix }) as unknown;
  expect(refused(encode({ ...content, expires_at: '2026-01-01T00:00:00Z' }))).toEqual(
    error('This token expired at 2026-01-01T00:00:00.000Z.'),
  );
  const server = { server_name: 'm4', fingerprint, addresses: [], secret: '' };
  expect(refused(encode(server))).toEqual(error('This token adds a server to the cluster, not a client.'));
  for (const text of ['', 'word', encode({ ...content, fingerprint: 'none' })])
    expect(refused(text)).toEqual(error('This is not a token of an Incus cluster.'));
});
