import { describe, expect, it } from 'vitest';
import { checkPreseed } from './check-preseed.ts';
import { incusDialect, lxdDialect } from './dialect.ts';
import { bootstrapTemplate, joinTemplate } from './preseed.ts';

const config = 'config: { core.https_address: "$ADDRESS:8443" }';
const cluster = 'cluster: { server_name: $NODE, enabled: true }';
const join = joinTemplate('token');
const byPassword = joinTemplate('password');

type Case = readonly [what: string, text: string, line: number, message: string, fix: string];

const mistakesIn = (key: 'bootstrapPreseed' | 'joinPreseed', text: string, dialect = lxdDialect) =>
  checkPreseed(key, text, { dialect, hasSeparateNetworks: false, canRunInstances: false }).map(
    ({ at, message, fix }) => [at?.line, message, fix],
  );

describe('a preseed for the first node', () => {
  it.each([
    ['the words of YAML 1.1', `${config}\ncluster: { server_name: $NODE, enabled: On }\n`],
    ['aliases', `${config}\n${cluster}\nstorage_pools:\n- &a { name: a, driver: dir }\n- { <<: *a, name: b }\n`],
    [
      'all addresses for clients',
      `config: { core.https_address: ":8443", cluster.https_address: "$ADDRESS:8443" }\n${cluster}`,
    ],
  ])('is accepted with %s', (_what, text) => expect(mistakesIn('bootstrapPreseed', text)).toEqual([]));

  it.each<Case>([
    ['a single machine', `${config}\n`, 1, 'for a single machine', 'cluster:\n  server_name: $NODE\n  enabled: true'],
    [
      'a single machine, indented',
      `  ${config}\n  cluster: null\n`,
      2,
      'for a single machine',
      'Replace this line with:\n  cluster:',
    ],
    ['another name', `${config}\ncluster: { server_name: alpha, enabled: true }`, 2, '"alpha"', 'server_name: $NODE'],
    ['no address', `config: {}\n${cluster}`, 1, 'needs an address', 'core.https_address: $ADDRESS:8443'],
    [
      'an address of elsewhere',
      `config: { core.https_address: "192.0.2.1:8443" }\n${cluster}`,
      1,
      'not an address of the node',
      '$ADDRESS',
    ],
    [
      'a local address',
      `config: { core.https_address: "[::]:8443" }\n${cluster}`,
      1,
      'Other nodes cannot connect',
      '$ADDRESS',
    ],
    ['a join', join, 2, 'joins a cluster', 'join preseed'],
    [
      'ZFS',
      `${config}\n${cluster}\nstorage_pools:\n- { name: a, driver: zfs, config: { size: 5GiB } }`,
      4,
      'programs for zfs',
      '`driver: dir`, and remove `size`',
    ],
    [
      'a size',
      `${config}\n${cluster}\nstorage_pools:\n- { name: a, driver: dir, config: { size: 5GiB } }`,
      4,
      'no size',
      'Remove `size`',
    ],
    [
      'a folder',
      `${config}\n${cluster}\nstorage_pools:\n- { name: a, driver: dir, config: { source: /srv } }`,
      4,
      'no folder /srv',
      'Remove',
    ],
    [
      'a fan',
      `${config}\n${cluster}\nnetworks:\n- { name: a, config: { bridge.mode: fan } }`,
      4,
      'only Ubuntu',
      'ipv4.address: auto',
    ],
    ['a mistyped key', `${config}\n${cluster}\nstorage_pool: []`, 3, 'no `storage_pool`', '`storage_pools`'],
    ['no YAML', 'config: {{ config }}', 1, 'A key must be a word', 'put it in quotes'],
    ['a path', './boot.yaml', 1, 'a path is not read here', '--set-file bootstrapPreseed=FILE'],
    ['nothing', '# later', 1, 'is empty', ''],
  ])('with %s is refused', (_what, text, line, message, fix) => {
    const all = mistakesIn('bootstrapPreseed', text);
    expect(all).toEqual([
      [line, expect.stringContaining(message), fix === '' ? undefined : expect.stringContaining(fix)],
    ]);
  });
});

it.each([
  [lxdDialect, 'token', false],
  [lxdDialect, 'password', true],
  [incusDialect, 'token', true],
] as const)('accepts the preseeds of Quorate itself', (dialect, by, separate) => {
  const setting = { dialect, hasSeparateNetworks: separate, canRunInstances: false };
  expect(checkPreseed('bootstrapPreseed', bootstrapTemplate(dialect, by, separate), setting)).toEqual([]);
  expect(checkPreseed('joinPreseed', joinTemplate(by), setting)).toEqual([]);
});

it('can use btrfs if the nodes run instances', () => {
  const text = `${config}\n${cluster}\nstorage_pools:\n- { name: a, driver: btrfs, config: { size: 5GiB } }`;
  const found = (instances: boolean) =>
    checkPreseed('bootstrapPreseed', text, {
      dialect: lxdDialect,
      hasSeparateNetworks: false,
      canRunInstances: instances,
    });
  expect(found(true)).toEqual([]);
  expect(found(false)).toMatchObject([{ fix: expect.stringContaining('instances=true') as string }]);
});

describe('a preseed for the other nodes', () => {
  it.each([
    ['a token, which contains the name', join.replace('  server_name: $NODE\n', '')],
    ['the password', byPassword],
    ['its address in `config`', `${config}\n${join.replace('  server_address: $ADDRESS:8443\n', '')}`],
  ])('is accepted with %s', (_what, text) => expect(mistakesIn('joinPreseed', text)).toEqual([]));

  it.each<Case>([
    ['one name for all', byPassword.replace('$NODE', 'node-2'), 3, 'its own name', '$NODE'],
    ['one address for all', join.replace('$ADDRESS', '172.28.0.12'), 4, 'its own address', '$ADDRESS'],
    ['an old token', join.replace('$TOKEN', 'eyJ9'), 5, 'for another cluster', '$TOKEN'],
    ['no cluster to join', join.replace('  cluster_token: $TOKEN\n', ''), 2, 'which cluster', '$TOKEN'],
    [
      'another cluster',
      byPassword.replace('$BOOTSTRAP_ADDRESS', '192.0.2.1'),
      5,
      'not in this lab',
      '$BOOTSTRAP_ADDRESS',
    ],
    [
      'a certificate by path',
      byPassword.replace('cluster_certificate: "$CERTIFICATE"', 'cluster_certificate_path: /a.crt'),
      6,
      'no file /a.crt',
      '"$CERTIFICATE"',
    ],
    ['no cluster', config, 1, 'does not join a cluster', 'cluster_token: $TOKEN'],
  ])('with %s is refused', (_what, text, line, message, fix) => {
    expect(mistakesIn('joinPreseed', text)).toEqual([
      [line, expect.stringContaining(message), expect.stringContaining(fix)],
    ]);
  });

  it('cannot use a password with Incus', () => {
    expect(mistakesIn('joinPreseed', byPassword, incusDialect)).toEqual([
      [7, 'Incus has no `cluster_password` here.', expect.any(String)],
    ]);
  });
});
