import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { readInventory, schema, withDatabase, type Session } from './catalogue.ts';
import { databaseIni, databaseLogin, isLocal, withPassword, type DatabaseLogin } from './database-ini.ts';
import { makeDisk } from './disks.ts';
import { Refusal } from './refusal.ts';
import { hostName, ownAddress, version } from './this-host.ts';

const programs = '/usr/lib/postgresql/17/bin';
const data = '/var/lib/postgresql/17/main';
/**
 * Size of the disk that each host gets. Small, because a snapshot of a container stores a sparse file in its full size.
 */
const diskMegs = 16;

/**
 * `oaconfig install`, as in openATTIC 2.x: on the first host it creates the database, on others it only uses it. Then
 * it registers this host with its disk. Can be run again.
 * @param say reports each thing that was done
 */
export async function install(say: (line: string) => void): Promise<void> {
  const name = hostName();
  const before = databaseLogin();
  const login = isLocal(before) ? makeDatabase(before, say) : before;
  await withDatabase(login, async (session) => {
    if (isLocal(login)) await session.query(schema);
    await refuseOtherVersions(session, name);
    await register(session, name);
    say(`Registered ${name} (${ownAddress()})`);
  });
  // So that psql and other clients on this host need no password.
  writeFileSync('/root/.pgpass', `*:*:*:${login.user}:${login.password}\n`, { mode: 0o600 });
}

/** Starts the local PostgreSQL, and creates the role and the database if they are missing. */
function makeDatabase(login: DatabaseLogin, say: (line: string) => void): DatabaseLogin {
  const { name, user } = login;
  if (!existsSync(`${data}/PG_VERSION`)) {
    asPostgres(`${programs}/initdb`, '--data-checksums', '--allow-group-access', '--encoding=UTF8', '--no-sync', data);
    say('Created the PostgreSQL cluster 17/main');
  }
  if (!isPostgresRunning()) {
    execFileSync('systemctl', ['start', 'postgresql']);
    say('Started PostgreSQL');
  }
  const roles = psql(`SELECT 1 FROM pg_roles WHERE rolname = '${literal(user)}'`);
  if (roles !== '' && login.password !== '') return login;
  const password = randomBytes(16).toString('hex');
  const verb = roles === '' ? 'CREATE' : 'ALTER';
  psql(`${verb} ROLE "${identifier(user)}" LOGIN PASSWORD '${password}'`);
  writeFileSync(databaseIni, withPassword(readFileSync(databaseIni, 'utf8'), password));
  if (psql(`SELECT 1 FROM pg_database WHERE datname = '${literal(name)}'`) === '')
    psql(`CREATE DATABASE "${identifier(name)}" OWNER "${identifier(user)}"`);
  say(`Created the role "${user}" and the database "${name}"; the password is in ${databaseIni}`);
  return { ...login, password };
}

const literal = (text: string): string => text.replaceAll("'", "''");
const identifier = (text: string): string => text.replaceAll('"', '""');

/** Runs SQL as the superuser. It is passed as input, because command lines are visible to everybody on the host. */
const psql = (query: string): string =>
  execFileSync('psql', ['-XqAt', '--set=ON_ERROR_STOP=1'], { input: query, encoding: 'utf8' }).trim();

const asPostgres = (...argv: readonly string[]): void =>
  void execFileSync('runuser', ['-u', 'postgres', '--', ...argv], { stdio: ['ignore', 'ignore', 'pipe'] });

function isPostgresRunning(): boolean {
  try {
    execFileSync('pg_isready', ['--quiet']);
    return true;
  } catch {
    return false;
  }
}

async function refuseOtherVersions(session: Session, name: string): Promise<void> {
  const { rows } = await session.query<{ exists: boolean }>("SELECT to_regclass('host') IS NOT NULL AS exists");
  if (rows[0]?.exists !== true)
    throw new Refusal(409, 'The database is empty.', 'Run `oaconfig install` on the first host first (step 1).');
  const ownVersion = version();
  const other = (await readInventory(session)).hosts.find((host) => host.name !== name && host.version !== ownVersion);
  if (other === undefined) return;
  throw new Refusal(
    409,
    `This host has version ${ownVersion}, but ${other.name} has ${other.version}.`,
    'All hosts need the same version (step 1).',
  );
}

async function register(session: Session, name: string): Promise<void> {
  await session.query(
    'INSERT INTO host VALUES ($1, $2, $3) ON CONFLICT (name) DO UPDATE SET address = excluded.address, version = excluded.version',
    [name, ownAddress(), version()],
  );
  const serial = createHash('sha256').update(name).digest('hex').slice(0, 8);
  makeDisk(serial, diskMegs);
  await session.query('INSERT INTO disk VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING', [
    ...[serial, name, `disk-${serial}`, diskMegs, 'sparse file'],
  ]);
  await session.query("INSERT INTO token SELECT $1, 'admin' WHERE NOT EXISTS (SELECT FROM token)", [
    randomBytes(20).toString('hex'),
  ]);
}
