import { expect, it } from 'vitest';
import { maskPasswords } from './mask-passwords.ts';

it.each([
  'pg_basebackup --no-password -D /data',
  'psql --no-password shop',
  'psql --password -h node-1',
  'a --token "$t"',
  'a --bypass cache --ask-pass host --pass-through x',
  'pcs cluster config update totem token=3000',
])('keeps %s', (command) => expect(maskPasswords(command)).toBe(command));

it.each([
  [`psql -c "ALTER ROLE a PASSWORD 'it''s'"`, `psql -c "ALTER ROLE a PASSWORD '$PASSWORD'"`],
  ['psql postgres://a:p@ss@node-1/db', 'psql postgres://a:$PASSWORD@node-1/db'],
  ['valkey-cli --pass hunter2 ping', 'valkey-cli --pass $PASSWORD ping'],
  ['a --db-pass=hunter2 --passwd x', 'a --db-pass=$PASSWORD --passwd $PASSWORD'],
  ['a --password hunter2; ls', 'a --password $PASSWORD; ls'],
])('masks %s', (command, masked) => expect(maskPasswords(command)).toBe(masked));
