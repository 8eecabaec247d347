import { expect, it } from 'vitest';
import { findPgpassPassword } from './password-file.ts';

const lookup = { hosts: ['node-1', '172.28.0.11'], port: 5432, database: 'app', user: 'app' };

it.each([
  ['*:*:*:app:secret\n', 'secret'],
  ['*:*:*:app:first\n*:*:*:app:second', 'first'],
  ['*:*:*:app:own\n*:*:*:reports:other', 'own'],
  ['node-2:*:*:app:other\nnode-1:5432:app:*:own', 'own'],
  [String.raw`*:*:*:app:a\:b\\c`, String.raw`a:b\c`],
  ['#*:*:*:app:old\n*:5433:*:app:other\nnonsense', null],
])('finds in %j the password %j', (text, password) => expect(findPgpassPassword(text, lookup)).toBe(password));
