import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { readInventory, sharedDatabaseSchema, withDatabase, type SharedDatabaseSession } from './catalogue.ts';
import {
  databaseIniPath,
  readDatabaseLogin,
  isLocalDatabase,
  withPassword,
  type DatabaseLogin,
} from './database-ini.ts';
import { makeDisk } from './disks.ts';
import { OpenAtticError } from './refusal.ts';
import { readFullHostName, ownAddress, readOpenAtticVersion } from './this-host.ts';

const postgresBinDir = '/usr/lib/postgresql/17/bin';
const postgresDataDir = '/var/lib/postgresql/17/main';
/**
 * Size of the disk that each host gets. Small, because a snapshot of a container stores a sparse file in its full size.
 */
const diskSizeMiB = 16;

/**
 * `oaconfig install`, as in openATTIC 2.x. On the first host it creates the database, and on other hosts it only
 * connects to it. Then it registers this host with its disk. It is safe to run again.
 */
export async function installHost(reportProgress: (line: string) => void): Promise<void> {
  const hostName = readFullHostName();
  const configuredLogin = readDatabaseLogin();
  const login = isLocalDatabase(configuredLogin)
    ? ensureLocalDatabase(configuredLogin, reportProgress)
    : configuredLogin;
  await withDatabase(login, async (session) => {
    if (isLocalDatabase(login)) await session.query(sharedDatabaseSchema);
    await assertDatabaseCompatible(session, hostName);
    await registerHost(session, hostName);
    reportProgress(`Registered ${hostName} (${ownAddress()})`);
  });
  // So that psql and other clients on this host need no password.
  writeFileSync('/root/.pgpass', `*:*:*:${login.user}:${login.password}\n`, { mode: 0o600 });
}

/**
 * Starts the local PostgreSQL. Unless the role exists and the login has a password, it also generates a password,
 * writes it to `database.ini`, and creates the role and the database if they are missing. Returns the login with its
 * password.
 */
function ensureLocalDatabase(login: DatabaseLogin, reportProgress: (line: string) => void): DatabaseLogin {
  const { name, user } = login;
  if (!existsSync(`${postgresDataDir}/PG_VERSION`)) {
    // An interrupted initdb must leave nothing that passes for a data directory.
    const partialDir = `${postgresDataDir}.partial`;
    runAsPostgres('rm', '-rf', partialDir);
    runAsPostgres(
      `${postgresBinDir}/initdb`,
      '--data-checksums',
      '--allow-group-access',
      '--encoding=UTF8',
      '--no-sync',
      partialDir,
    );
    runAsPostgres('mv', '-T', partialDir, postgresDataDir);
    reportProgress('Created the PostgreSQL cluster 17/main');
  }
  if (!isPostgresRunning()) {
    execFileSync('systemctl', ['start', 'postgresql@17-main']);
    reportProgress('Started PostgreSQL');
  }
  const hasRole = runPsql(`SELECT 1 FROM pg_roles WHERE rolname = '${escapeLiteral(user)}'`) !== '';
  if (hasRole && login.password !== '') return login;
  const password = randomBytes(16).toString('hex');
  const verb = hasRole ? 'ALTER' : 'CREATE';
  runPsql(`${verb} ROLE "${escapeIdentifier(user)}" LOGIN PASSWORD '${password}'`);
  const hasDatabase = runPsql(`SELECT 1 FROM pg_database WHERE datname = '${escapeLiteral(name)}'`) !== '';
  if (!hasDatabase) runPsql(`CREATE DATABASE "${escapeIdentifier(name)}" OWNER "${escapeIdentifier(user)}"`);
  // Last, because a later attempt takes the password for the sign that all this is done.
  writeFileSync(databaseIniPath, withPassword(readFileSync(databaseIniPath, 'utf8'), password));
  reportProgress(`Created the role "${user}" and the database "${name}"; the password is in ${databaseIniPath}`);
  return { ...login, password };
}

const escapeLiteral = (text: string): string => text.replaceAll("'", "''");
const escapeIdentifier = (text: string): string => text.replaceAll('"', '""');

/** Runs SQL as the superuser. It is passed as input, because command lines are visible to everybody on the host. */
const runPsql = (query: string): string =>
  execFileSync('psql', ['-XqAt', '--set=ON_ERROR_STOP=1'], { input: query, encoding: 'utf8' }).trim();

const runAsPostgres = (...argv: readonly string[]): void =>
  void execFileSync('runuser', ['-u', 'postgres', '--', ...argv], { stdio: ['ignore', 'ignore', 'pipe'] });

function isPostgresRunning(): boolean {
  try {
    execFileSync('pg_isready', ['--quiet']);
    return true;
  } catch {
    return false;
  }
}

/** Throws if the database has no tables yet, or if another host has a different version of openATTIC. */
async function assertDatabaseCompatible(session: SharedDatabaseSession, hostName: string): Promise<void> {
  const { rows } = await session.query<{ exists: boolean }>("SELECT to_regclass('host') IS NOT NULL AS exists");
  if (rows[0]?.exists !== true)
    throw new OpenAtticError(409, 'The database is empty.', 'Run `oaconfig install` on the first host first (step 1).');
  const ownVersion = readOpenAtticVersion();
  const mismatchedHost = (await readInventory(session)).hosts.find(
    (host) => host.name !== hostName && host.version !== ownVersion,
  );
  if (mismatchedHost === undefined) return;
  throw new OpenAtticError(
    409,
    `This host has version ${ownVersion}, but ${mismatchedHost.name} has ${mismatchedHost.version}.`,
    'All hosts need the same version (step 1).',
  );
}

/** Records this host and its one disk in the database, and creates the API token if there is none yet. */
async function registerHost(session: SharedDatabaseSession, hostName: string): Promise<void> {
  await session.query(
    'INSERT INTO host VALUES ($1, $2, $3) ON CONFLICT (name) DO UPDATE SET address = excluded.address, version = excluded.version',
    [hostName, ownAddress(), readOpenAtticVersion()],
  );
  const serial = createHash('sha256').update(hostName).digest('hex').slice(0, 8);
  makeDisk(serial, diskSizeMiB);
  await session.query('INSERT INTO disk VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING', [
    ...[serial, hostName, `disk-${serial}`, diskSizeMiB, 'sparse file'],
  ]);
  await session.query("INSERT INTO token SELECT $1, 'admin' WHERE NOT EXISTS (SELECT FROM token)", [
    randomBytes(20).toString('hex'),
  ]);
}
