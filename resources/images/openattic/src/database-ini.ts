import { readFileSync } from 'node:fs';
import { OpenAtticError } from './refusal.ts';

export const databaseIniPath = '/etc/openattic/database.ini';

/** The login in `/etc/openattic/database.ini`, with the keys of openATTIC 2.x. */
export interface DatabaseLogin {
  readonly name: string;
  readonly user: string;
  readonly password: string;
  readonly host: string;
  readonly port: number;
}

/** Parses the text of `database.ini`. @throws OpenAtticError if a key is missing */
export function parseDatabaseIni(text: string): DatabaseLogin {
  // Matches lines like `host = localhost`.
  const values = new Map(
    [...text.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(.*?)[ \t]*$/gm)].map(([, key = '', value = '']) => [key, value]),
  );
  const getRequired = (key: string) => {
    const value = values.get(key);
    if (value !== undefined && value !== '') return value;
    throw new OpenAtticError(400, `${databaseIniPath} has no "${key}".`);
  };
  return {
    name: getRequired('name'),
    user: getRequired('user'),
    password: values.get('password') ?? '',
    host: getRequired('host'),
    port: Number(values.get('port') || 5432),
  };
}

/** Reads this host's database login. @throws OpenAtticError if the file cannot be read */
export function readDatabaseLogin(): DatabaseLogin {
  try {
    return parseDatabaseIni(readFileSync(databaseIniPath, 'utf8'));
  } catch (error) {
    if (error instanceof OpenAtticError) throw error;
    throw new OpenAtticError(500, `${databaseIniPath} cannot be read.`);
  }
}

export const isLocalDatabase = ({ host }: DatabaseLogin): boolean => host === 'localhost' || host === '127.0.0.1';

/** Returns the text of `database.ini` with the password replaced. */
export const withPassword = (text: string, password: string): string =>
  text.replace(/^([ \t]*password[ \t]*=).*$/m, `$1 ${password}`);
