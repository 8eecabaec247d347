import { describe, expect, it } from 'vitest';
import { parseDatabaseIni, withPassword } from './database-ini.ts';
import { explainConnectionError } from './explain.ts';
import { parseCreateObjectRequest } from './objects.ts';
import { validateHostName } from './this-host.ts';

const ini =
  '[default]\nname     = openattic\nuser     = openattic\npassword =\nhost     = openattic01.yourdomain.com\nport     =\n';
const login = parseDatabaseIni(ini);

describe('database.ini', () => {
  it('has the login, with the usual port if there is none', () => {
    expect(login).toEqual({
      name: 'openattic',
      user: 'openattic',
      password: '',
      host: 'openattic01.yourdomain.com',
      port: 5432,
    });
    expect(parseDatabaseIni(withPassword(ini, 'a=b')).password).toBe('a=b');
    expect(() => parseDatabaseIni('host = a')).toThrow('has no "name"');
  });
});

describe('a failed connection names the step that is missing', () => {
  it.each([
    ['ECONNREFUSED', '', 'listen_addresses'],
    ['28000', 'no pg_hba.conf entry for host "10.0.0.2"', 'pg_hba.conf there'],
    ['28P01', 'password authentication failed', 'step 2'],
    ['3D000', 'database "openattic" does not exist', 'first host'],
    ['ENOTFOUND', '', '/etc/hosts'],
  ])('%s', (code, message, hint) => {
    expect(explainConnectionError({ code, message }, login).hint).toContain(hint);
  });

  it('keeps the words of the server if the cause is not known', () => {
    expect(explainConnectionError({ code: '53300', message: 'too many clients' }, login)).toMatchObject({
      message: 'connection to server at "openattic01.yourdomain.com", port 5432 failed: too many clients',
      hint: null,
    });
  });
});

it('a host needs a full name, as in openATTIC', () => {
  expect(validateHostName('openattic01.yourdomain.com')).toBe('openattic01.yourdomain.com');
  for (const name of ['openattic01', '12345.example.com', 'a-name-with-too-many-letters.example.com'])
    expect(() => validateHostName(name)).toThrow();
});

it('new objects need a name without special characters, a size and an owner', () => {
  expect(parseCreateObjectRequest('volumes', { name: 'data', megs: 10, pool: 'p' })).toEqual({
    name: 'data',
    megs: 10,
    pool: 'p',
  });
  for (const body of [
    null,
    { name: '../etc/passwd', megs: 10, pool: 'p' },
    { name: "a'; DROP TABLE host", megs: 10, pool: 'p' },
    { name: 'data', megs: 0.5, pool: 'p' },
    { name: 'data', megs: '10', pool: 'p' },
    { name: 'data', megs: 10 },
  ])
    expect(() => parseCreateObjectRequest('volumes', body)).toThrow(/"(name|megs|pool)"/);
});
