import { expect, it } from 'vitest';
import { fillUserTexts, type UserTexts } from '../../../shared/model/secret-markers.ts';
import { separateSecrets } from './separate-secrets.ts';

/** Separates the secrets, and checks that nothing is lost, and that a second pass finds no more. */
function separate<T extends UserTexts>(input: T): T {
  const { request, secrets } = separateSecrets(input);
  expect(fillUserTexts(request, secrets)).toEqual(input);
  expect(separateSecrets(request)).toEqual({ request, secrets: {} });
  return request;
}

it.each([
  ['requirepass', '$HOME', '<secret:requirepass>'],
  ['primaryauth', 'x', '<secret:primaryauth>'],
  ['app.conninfo', "host=a password='$x y'", '<secret:app.conninfo>'],
  ['core.proxy_https', 'http://me:$x@proxy', '<secret:core.proxy_https>'],
  ['work_mem', '32MB', '32MB'],
  ['password_encryption', 'md5', 'md5'],
])('the parameter %s=%s becomes %s', (key, value, expected) => {
  expect(separate({ config: { [key]: value } }).config[key]).toBe(expected);
});

const key = ['-----BEGIN PRIVATE KEY-----', 'abc', '-----END PRIVATE KEY-----'];
const certificate = `c: |\n  -----BEGIN CERTIFICATE-----\n  ${'a1'.repeat(32)}\n  -----END CERTIFICATE-----\n`;

it.each([
  ['mysql --password=abc db', 'mysql --password=<secret:text> db'],
  ['curl -u me:abc https://you:def@host', 'curl -u me:<secret:text> https://you:<secret:text-2>@host'],
  [
    'config:\n  core.trust_password: a b;c # note\n',
    'config:\n  core.trust_password: <secret:core.trust_password> # note\n',
  ],
  [`a:\n  password: "$it's"\n  b: 1`, 'a:\n  password: "<secret:password>"\n  b: 1'],
  ['a:\n  maas.api.key: x:y:z\n', 'a:\n  maas.api.key: <secret:maas.api.key>\n'],
  ['password: >-\n  abc\nb: 1', 'password: >-\n  <secret:password>\nb: 1'],
  [`a:\n  cluster_key: |\n    ${key.join('\n    ')}\n  b: 1`, 'a:\n  cluster_key: |\n    <secret:cluster_key>\n  b: 1'],
  [`  ${key.join('\n')}`, '<secret:text>'],
])('the text %j becomes %j', (text, expected) => {
  expect(separate({ settings: { text } }).settings.text).toBe(expected);
});

it.each(['password: $PASSWORD\ncluster_token: "$TOKEN"', '- key: source\n  value: ""', 'password: ""', certificate])(
  'the text %j has no secret',
  (text) => expect(separate({ settings: { text } }).settings.text).toBe(text),
);

it('gives equal secrets one marker, and others one that is not taken', () => {
  const then = [{ with: { password: 'a' } }, { with: { password: 'b' } }, { with: { token: 'a' } }];
  expect(separate({ settings: { x: '<secret:password>' }, then }).then).toEqual([
    { with: { password: '<secret:password-2>' } },
    { with: { password: '<secret:password-3>' } },
    { with: { token: '<secret:password-2>' } },
  ]);
});
