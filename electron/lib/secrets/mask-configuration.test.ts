import { expect, it } from 'vitest';
import { createConfigurationMasker } from './mask-configuration.ts';

function mask(text: string, path = '/etc/server.conf', isPrivate = false): string {
  const lines = text.split('\n');
  const maskLine = createConfigurationMasker(path, lines, isPrivate);
  return lines.map((_line, index) => maskLine(index)).join('\n');
}

it.each([
  'requirepass hunter2',
  'masterauth "my hunter2"',
  '# requirepass hunter2',
  'sentinel auth-pass lab hunter2',
  'user default on sanitize-payload >hunter2 ~* +@all',
  'user default on #hunter2 ~* +@all',
  'password = my $ hunter2',
  'password: $hunter2',
  'password=-hunter2',
  'export DB_PASSWORD_2=hunter2',
  'SECRET_KEY_BASE=hunter2',
  'Environment="API_KEY=hunter2"',
  'Environment=A=1 API_KEY=hunter2',
  'Environment=A=1 REDISCLI_AUTH=hunter2',
  '  "client_secret": "a\\"hunter2",',
  '    superuser: { username: postgres, password: "my hunter2" }',
  '    superuser: { username: postgres, password: my hunter2 }',
  "primary_conninfo = 'user=a password=''my hunter2'' host=b'",
  'host all all all ldap ldapbindpasswd=hunter2',
  'url = postgres://app:hunter2@db/app',
  '*:*:*:postgres:hunter2',
  '10.0.0.1:5432:app:app:my hunter2',
  '    stats auth admin:hunter2',
  '    user admin insecure-password hunter2',
  'exec server --port 1 --requirepass hunter2',
  'valkey-cli -h a -a hunter2 ping',
  'etcdctl --user=root:hunter2 get a',
  'ETCDCTL_USER=root:hunter2',
  '<nvpair id="a" name="passwd" value="hunter2"/>',
  'password: |\n  first\n  hunter2',
  'password:\r\n  hunter2\r',
  '-----BEGIN EC PRIVATE KEY-----\nProc-Type: 4\n\nhunter2/\n-----END EC PRIVATE KEY-----',
  `option ${'a '.repeat(290)}password="my hunter2 ${'b '.repeat(100)}"`,
])('masks the secret in %j', (text) => {
  expect(mask(text)).not.toContain('hunter2');
});

it.each([
  "archive_command = 'cp %p /srv/archive/%f'",
  'password_encryption = md5',
  'host all all 0.0.0.0/0 password',
  'client-cert-auth: true',
  'requirepass ""',
  '  key-file: /etc/etcd/peer.key',
  "ssl_key_file = '/etc/ssl/server.key'",
  '    token: 3000',
  'postgres:x:101:104:PostgreSQL administrator:/var/lib/postgresql:/bin/bash',
  'etcd3: { hosts: "10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379,10.0.0.4:2379" }',
  'NB=tcp:10.0.0.1:6641,tcp:10.0.0.2:6641,tcp:10.0.0.3:6641',
  'fe00::0\tip6-localnet',
  'exec ovn-northd --ovnnb-db=unix:/var/run/ovn/ovnnb_db.sock --private-key=/etc/ovn/key.pem',
])('leaves %j as it is', (text) => {
  expect(mask(text)).toBe(text);
});

it('goes on with the lines after a key or a block', () => {
  expect(mask('-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\nsecret: |\n  a\nport: 1')).toBe(
    '$CERTIFICATE\n$CERTIFICATE\n$CERTIFICATE\nsecret: $SECRET\n  $SECRET\nport: 1',
  );
});

it.each(['/etc/shadow', '/etc/corosync/authkey', '/etc/app/db.key', '/etc/app/secrets/db', '/etc/app/password.txt'])(
  'masks every line of %s',
  (path) => expect(mask('a b\nc d', path)).toBe('$SECRET\n$SECRET'),
);

it('takes a single word for a secret only in a private file', () => {
  expect([mask('hunter2', '/etc/app/x', true), mask('node-1', '/etc/hostname')]).toEqual(['$SECRET', 'node-1']);
});
