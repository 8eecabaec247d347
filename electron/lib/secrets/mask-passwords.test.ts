import { expect, it } from 'vitest';
import { maskPasswords } from './mask-passwords.ts';

it.each([
  'pg_basebackup --no-password -D /data',
  'psql --no-password shop',
  'psql --password -h node-1',
  'a --token "$t"',
  'pcs cluster config update totem token=3000',
])('keeps %s', (command) => expect(maskPasswords(command)).toBe(command));

it.each([
  [`psql -c "ALTER ROLE a PASSWORD 'it''s'"`, `psql -c "ALTER ROLE a PASSWORD '$PASSWORD'"`],
  ['psql postgres://a:p@ss@node-1/db', 'psql postgres://a:$PASSWORD@node-1/db'],
  ['a --password hunter2; ls', 'a --password $PASSWORD; ls'],
])('masks %s', (command, masked) => expect(maskPasswords(command)).toBe(masked));
