import { existsSync } from 'node:fs';
import { JsonRpcSession, type Json } from '../../../../../shared/ovsdb/session.ts';
import { connectUnix, nodeTimers, textStreamOf, unixctl } from './streams.ts';
import { until } from './until.ts';
import { log } from './log.ts';
import { wordsOf } from './refusal.ts';

/**
 * Whether an ovsdb-server is connected to a majority for a database. `gone`: it has left, or never had the
 * database.
 */
export type ServerState = 'connected' | 'disconnected' | 'gone';

/**
 * Reads the state of an ovsdb-server (`_Server.Database`, ovsdb-server(5)).
 * @param patience how long the server can wait for a majority before it responds, in ms
 * @throws Error if it does not respond
 */
export async function serverState(socketPath: string, database: string, patience = 0): Promise<ServerState> {
  const session = new JsonRpcSession(database, textStreamOf(await connectUnix(socketPath, 1000)), nodeTimers);
  try {
    const own = { table: 'Database', where: [['name', '==', database]], columns: ['connected'] };
    if (patience > 0) {
      // Without this, a server disconnects its clients when it joins (ovsdb-server(7)).
      await session.call('set_db_change_aware', [true], 2000);
      const wait = { op: 'wait', ...own, until: '==', rows: [{ connected: true }], timeout: patience };
      await session.call('transact', ['_Server', wait], patience + 2000);
    }
    const answer = await session.call('transact', ['_Server', { op: 'select', ...own }], 2000);
    const row = (answer as readonly { rows?: readonly { connected?: Json }[] }[])[0]?.rows?.[0];
    return row === undefined ? 'gone' : row.connected === true ? 'connected' : 'disconnected';
  } finally {
    session.close();
  }
}

/** How long a server can wait for a majority before it responds, in ms. This saves repeated requests. */
const PATIENCE = 250;

/** Waits until a server has this state. `limit` in milliseconds. */
export async function untilServer(socketPath: string, database: string, state: ServerState, limit: number) {
  const missing = new Error(`there is no socket ${socketPath}`);
  await until(`${database} to be ${state}`, limit, async () => {
    // A failed connection costs far more than this look, and the starting server needs the processor.
    if (!existsSync(socketPath)) throw missing;
    const now = await serverState(socketPath, database, state === 'connected' ? PATIENCE : 0);
    if (now === state) return true;
    throw new Error(`it is ${now}`);
  });
}

/** Control and client socket of an ovsdb-server. */
export interface ServerSockets {
  readonly control: string;
  readonly socket: string;
}

/** Time limit for the election of another leader, in ms. */
const STEP_DOWN_LIMIT = 2000;

/**
 * Removes a server from the Raft cluster of its database, and waits until the others have confirmed it. A
 * leader steps down first. Otherwise it would send its request before there is a new leader, and repeat it only
 * after an election timer of 16 s (ovsdb/raft.c, raft_leave).
 * @param limit milliseconds
 */
export async function leaveRaft({ control, socket }: ServerSockets, database: string, limit: number): Promise<void> {
  if (leaderOf(await unixctl(control, 'cluster/status', [database])) === 'self') {
    await stepDown(control, database).catch((error: unknown) => log(`${database}: ${wordsOf(error)}`));
  }
  await unixctl(control, 'cluster/leave', [database]);
  await untilServer(socket, database, 'gone', limit);
}

/**
 * Makes a leader step down. The command is meant for tests, so it only makes leaving faster, and nothing else
 * depends on it.
 */
async function stepDown(control: string, database: string): Promise<void> {
  await unixctl(control, 'cluster/failure-test', ['transfer-leadership']);
  await until('another leader', STEP_DOWN_LIMIT, async () => {
    const leader = leaderOf(await unixctl(control, 'cluster/status', [database]));
    return leader === 'self' || leader === 'unknown' ? null : true;
  });
}

/** First four digits of the leader's ID, `self` or `unknown`: line `Leader: …` of `cluster/status`. */
function leaderOf(status: string): string {
  return /^Leader: (\S+)/m.exec(status)?.[1] ?? 'unknown';
}
