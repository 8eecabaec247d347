import { existsSync } from 'node:fs';
import { JsonRpcSession, type Json } from '../../../../../shared/ovsdb/session.ts';
import { connectUnix, nodeTimers, toTextStream, unixctl } from './streams.ts';
import { pollUntil } from './until.ts';
import { writeDaemonLog } from './log.ts';
import { describeThrownValue } from './refusal.ts';

/**
 * Whether an ovsdb-server is connected to a majority for a database. `gone`: it has left, or never had the
 * database.
 */
export type ServerState = 'connected' | 'disconnected' | 'gone';

/**
 * Reads the state of an ovsdb-server (`_Server.Database`, ovsdb-server(5)).
 * @param majorityWaitMs how long the server may wait for a majority before it responds
 * @throws Error if it does not respond
 */
export async function readServerState(socketPath: string, database: string, majorityWaitMs = 0): Promise<ServerState> {
  const session = new JsonRpcSession(database, toTextStream(await connectUnix(socketPath, 1000)), nodeTimers);
  try {
    const databaseRow = { table: 'Database', where: [['name', '==', database]], columns: ['connected'] };
    if (majorityWaitMs > 0) {
      // Without this, a server disconnects its clients when it joins (ovsdb-server(7)).
      await session.call('set_db_change_aware', [true], 2000);
      const wait = { op: 'wait', ...databaseRow, until: '==', rows: [{ connected: true }], timeout: majorityWaitMs };
      await session.call('transact', ['_Server', wait], majorityWaitMs + 2000);
    }
    const response = await session.call('transact', ['_Server', { op: 'select', ...databaseRow }], 2000);
    const row = (response as readonly { rows?: readonly { connected?: Json }[] }[])[0]?.rows?.[0];
    if (row === undefined) return 'gone';
    return row.connected === true ? 'connected' : 'disconnected';
  } finally {
    session.close();
  }
}

/** How long a query lets the server wait for a majority. Waiting in the server saves repeated queries. */
const MAJORITY_WAIT_MS = 250;

/** Waits until a server has this state. An error only fails one poll, and explains the timeout if it was the last. */
export async function waitForServerState(socketPath: string, database: string, state: ServerState, timeoutMs: number) {
  const missingSocketError = new Error(`there is no socket ${socketPath}`);
  await pollUntil(`${database} to be ${state}`, timeoutMs, async () => {
    // A failed connection costs far more than this check, and the starting server needs the CPU.
    if (!existsSync(socketPath)) throw missingSocketError;
    const currentState = await readServerState(socketPath, database, state === 'connected' ? MAJORITY_WAIT_MS : 0);
    if (currentState === state) return true;
    throw new Error(`it is ${currentState}`);
  });
}

/** The paths of an ovsdb-server's sockets. */
export interface ServerSockets {
  readonly controlSocket: string;
  readonly clientSocket: string;
}

/** The timeout for the election of another leader. */
const STEP_DOWN_TIMEOUT_MS = 2000;

/**
 * Removes a server from the Raft cluster of its database, and waits until the others have confirmed it.
 * A leader steps down first. Otherwise the server would send its request to leave before there is a new leader, and
 * repeat the request only after an election timer of 16 s (ovsdb/raft.c, raft_leave).
 */
export async function leaveRaft(
  { controlSocket, clientSocket }: ServerSockets,
  database: string,
  timeoutMs: number,
): Promise<void> {
  if (parseLeader(await unixctl(controlSocket, 'cluster/status', [database])) === 'self') {
    await stepDown(controlSocket, database).catch((error: unknown) =>
      writeDaemonLog(`${database}: ${describeThrownValue(error)}`),
    );
  }
  await unixctl(controlSocket, 'cluster/leave', [database]);
  await waitForServerState(clientSocket, database, 'gone', timeoutMs);
}

/**
 * Makes a leader step down. OVSDB offers this command only for tests, so callers must tolerate its failure. It only
 * makes leaving faster.
 */
async function stepDown(controlSocket: string, database: string): Promise<void> {
  await unixctl(controlSocket, 'cluster/failure-test', ['transfer-leadership']);
  await pollUntil('another leader', STEP_DOWN_TIMEOUT_MS, async () => {
    const leader = parseLeader(await unixctl(controlSocket, 'cluster/status', [database]));
    return leader === 'self' || leader === 'unknown' ? null : true;
  });
}

/** First four digits of the leader's ID, `self` or `unknown`: line `Leader: …` of `cluster/status`. */
function parseLeader(status: string): string {
  return /^Leader: (\S+)/m.exec(status)?.[1] ?? 'unknown';
}
