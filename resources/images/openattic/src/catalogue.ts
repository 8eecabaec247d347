import pg from 'pg';
import type { DatabaseLogin } from './database-ini.ts';
import { explainConnectionError } from './explain.ts';

/**
 * The contents of the shared openATTIC database: every host and the objects that it owns. An object's host carries out
 * the commands for it.
 */
export interface Inventory {
  readonly hosts: readonly Host[];
  readonly disks: readonly Disk[];
  readonly pools: readonly Pool[];
  readonly volumes: readonly Volume[];
}
export interface Host {
  readonly name: string;
  readonly address: string;
  readonly version: string;
}
interface OwnedObject {
  readonly name: string;
  readonly host: string;
  /** The size in megabytes, under openATTIC's name for it. */
  readonly megs: number;
  /** The kind of storage behind the object, e.g. `sparse file`. */
  readonly type: string;
}
export interface Disk extends OwnedObject {
  readonly serial: string;
}
export type Pool = OwnedObject;
export interface Volume extends OwnedObject {
  readonly pool: string;
}

/** A simplified version of openATTIC's tables, written for Quorate. */
export const sharedDatabaseSchema = `
CREATE TABLE IF NOT EXISTS host (name text PRIMARY KEY, address inet NOT NULL, version text NOT NULL);
CREATE TABLE IF NOT EXISTS disk (serial text PRIMARY KEY, host text NOT NULL REFERENCES host, name text NOT NULL, megs int NOT NULL, type text NOT NULL);
CREATE TABLE IF NOT EXISTS pool (name text PRIMARY KEY, host text NOT NULL REFERENCES host, megs int NOT NULL, type text NOT NULL);
CREATE TABLE IF NOT EXISTS volume (name text PRIMARY KEY, pool text NOT NULL REFERENCES pool, megs int NOT NULL, type text NOT NULL);
CREATE TABLE IF NOT EXISTS token (token text PRIMARY KEY, owner text NOT NULL);
`;

export const inventoryQuery = `SELECT json_build_object(
  'hosts', (SELECT coalesce(json_agg(json_build_object('name', name, 'address', host(address), 'version', version) ORDER BY name), '[]') FROM host),
  'disks', (SELECT coalesce(json_agg(d ORDER BY host, name), '[]') FROM disk d),
  'pools', (SELECT coalesce(json_agg(p ORDER BY host, name), '[]') FROM pool p),
  'volumes', (SELECT coalesce(json_agg(v ORDER BY host, name), '[]')
    FROM (SELECT volume.*, pool.host FROM volume JOIN pool ON pool.name = volume.pool) v)
) AS inventory`;

/** A session with the shared database. */
export type SharedDatabaseSession = Pick<pg.Client, 'query'>;

/** Opens a session for one piece of work. @throws OpenAtticError if there is no connection */
export async function withDatabase<T>(
  login: DatabaseLogin,
  work: (session: SharedDatabaseSession) => Promise<T>,
): Promise<T> {
  const { name, ...rest } = login;
  const client = new pg.Client({ ...rest, database: name, connectionTimeoutMillis: 3000, query_timeout: 5000 });
  // Ignore the event, because a broken connection also fails the pending query.
  client.on('error', () => undefined);
  try {
    await client.connect();
  } catch (error) {
    throw explainConnectionError(error, login);
  }
  try {
    return await work(client);
  } finally {
    await client.end().catch(() => undefined);
  }
}

export async function readInventory(session: SharedDatabaseSession): Promise<Inventory> {
  const { rows } = await session.query<{ readonly inventory: Inventory }>(inventoryQuery);
  return rows[0]?.inventory ?? { hosts: [], disks: [], pools: [], volumes: [] };
}
