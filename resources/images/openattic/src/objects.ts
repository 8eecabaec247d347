import type { SharedDatabaseSession } from './catalogue.ts';
import { OpenAtticError } from './refusal.ts';
import { storage } from './storage.ts';

/** The kinds of storage object that can be created and deleted. A pool belongs to a host, and a volume to a pool. */
export type StorageObjectKind = 'pools' | 'volumes';
export const storageObjectKinds: readonly StorageObjectKind[] = ['pools', 'volumes'];

/**
 * A request to create a pool or volume of `megs` MiB. A request for a pool names its owner in `host`, and a request for
 * a volume names its owner in `pool`.
 */
export interface CreateObjectRequest {
  readonly name: string;
  readonly megs: number;
  readonly host?: string;
  readonly pool?: string;
}

/** Validates the body of a request to create a pool or volume. @throws OpenAtticError with the reason */
export function parseCreateObjectRequest(kind: StorageObjectKind, body: unknown): CreateObjectRequest {
  const { name, megs, host, pool } = (typeof body === 'object' && body !== null ? body : {}) as Record<string, unknown>;
  if (typeof name !== 'string' || !/^[a-z0-9][a-z0-9_-]{0,39}$/i.test(name))
    throw new OpenAtticError(400, '"name" must have letters, digits, "-" and "_", and at most 40 of them.');
  if (typeof megs !== 'number' || !Number.isInteger(megs) || megs < 1 || megs > 1_000_000)
    throw new OpenAtticError(400, '"megs" must be a whole number from 1 to 1000000.');
  const owner = kind === 'pools' ? host : pool;
  const ownerKey = kind === 'pools' ? 'host' : 'pool';
  if (typeof owner !== 'string' || owner === '') throw new OpenAtticError(400, `"${ownerKey}" is missing.`);
  return { name, megs, [ownerKey]: owner };
}

/** Returns the host that must carry out a request for a new object. @throws OpenAtticError if there is none */
export async function getNewObjectHost(session: SharedDatabaseSession, request: CreateObjectRequest): Promise<string> {
  const { host, pool } = request;
  const { rows } =
    pool === undefined
      ? await session.query<{ host: string }>('SELECT name AS host FROM host WHERE name = $1', [host])
      : await session.query<{ host: string }>('SELECT host FROM pool WHERE name = $1', [pool]);
  const [row] = rows;
  if (row !== undefined) return row.host;
  throw new OpenAtticError(404, pool === undefined ? `There is no host "${host}".` : `There is no pool "${pool}".`);
}

/** Returns the host of an existing object. @throws OpenAtticError if there is none */
export async function getObjectHost(
  session: SharedDatabaseSession,
  kind: StorageObjectKind,
  name: string,
): Promise<string> {
  const query =
    kind === 'pools'
      ? 'SELECT host FROM pool WHERE name = $1'
      : 'SELECT pool.host FROM volume JOIN pool ON pool.name = volume.pool WHERE volume.name = $1';
  const { rows } = await session.query<{ host: string }>(query, [name]);
  const [row] = rows;
  if (row !== undefined) return row.host;
  throw new OpenAtticError(404, `There is no ${kind.slice(0, -1)} "${name}".`);
}

/**
 * Creates an object on this host: first its row, then its storage. If the storage cannot be created, the row is rolled
 * back.
 * @throws OpenAtticError if the name is taken, or the pool has too little space
 */
export function createStorageObject(
  session: SharedDatabaseSession,
  kind: StorageObjectKind,
  { name, megs, host, pool = '' }: CreateObjectRequest,
): Promise<void> {
  return inTransaction(session, async () => {
    if (kind === 'pools') {
      await insertUnique(session, 'INSERT INTO pool (name, host, megs, type) VALUES ($1, $2, $3, $4)', [
        ...[name, host, megs, storage.typeLabels.pool],
      ]);
      storage.makePool(name, megs);
      return;
    }
    const { rows } = await session.query<{ free: number }>(
      `SELECT megs - (SELECT coalesce(sum(megs), 0)::int FROM volume WHERE pool = $1) AS free FROM pool WHERE name = $1 FOR UPDATE`,
      [pool],
    );
    const free = rows[0]?.free ?? 0;
    if (free < megs) throw new OpenAtticError(409, `"${pool}" has only ${free} MB free.`);
    await insertUnique(session, 'INSERT INTO volume (name, pool, megs, type) VALUES ($1, $2, $3, $4)', [
      ...[name, pool, megs, storage.typeLabels.volume],
    ]);
    storage.makeVolume(pool, name, megs);
  });
}

/** Deletes an object of this host. @throws OpenAtticError for a pool that still has volumes */
export function removeStorageObject(
  session: SharedDatabaseSession,
  kind: StorageObjectKind,
  name: string,
): Promise<void> {
  return inTransaction(session, async () => {
    if (kind === 'volumes') {
      const { rows } = await session.query<{ pool: string }>('DELETE FROM volume WHERE name = $1 RETURNING pool', [
        name,
      ]);
      storage.removeVolume(rows[0]?.pool ?? '', name);
      return;
    }
    const { rows } = await session.query('SELECT name FROM volume WHERE pool = $1 LIMIT 1', [name]);
    if (rows.length > 0) throw new OpenAtticError(409, `"${name}" still has volumes.`, 'Delete them first.');
    await session.query('DELETE FROM pool WHERE name = $1', [name]);
    storage.removePool(name);
  });
}

/**
 * Removes a host from the database, with everything it owns. Its files are not touched.
 * @throws OpenAtticError if there is no such host
 */
export function removeHost(session: SharedDatabaseSession, name: string): Promise<void> {
  return inTransaction(session, async () => {
    await session.query('DELETE FROM volume USING pool WHERE volume.pool = pool.name AND pool.host = $1', [name]);
    await session.query('DELETE FROM pool WHERE host = $1', [name]);
    await session.query('DELETE FROM disk WHERE host = $1', [name]);
    const { rowCount } = await session.query('DELETE FROM host WHERE name = $1', [name]);
    if (rowCount === 0) throw new OpenAtticError(404, `There is no host "${name}".`);
  });
}

/** Inserts a row, and explains the error if its name, the first of `values`, is taken. */
async function insertUnique(session: SharedDatabaseSession, query: string, values: readonly unknown[]): Promise<void> {
  try {
    await session.query(query, [...values]);
  } catch (error) {
    // 23505 is PostgreSQL's code for unique_violation.
    if ((error as { code?: string }).code !== '23505') throw error;
    throw new OpenAtticError(409, `"${String(values[0])}" exists already.`);
  }
}

async function inTransaction(session: SharedDatabaseSession, work: () => Promise<void>): Promise<void> {
  await session.query('BEGIN');
  try {
    await work();
    await session.query('COMMIT');
  } catch (error) {
    await session.query('ROLLBACK');
    throw error;
  }
}
