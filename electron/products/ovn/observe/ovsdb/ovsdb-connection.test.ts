import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSocket, NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { serverInactivityProbe } from './database-server.ts';
import { OvsdbConnection, type InactivityProbe } from './ovsdb-connection.ts';

/** One opened socket, and what a test can let happen on it. */
interface Opened {
  text: (text: string) => void;
  listening: () => void;
  absent: () => void;
  close: (reason: string) => void;
}

let opened: Opened[];
let connection: OvsdbConnection;
/** Times at which an `echo` was sent. */
let echoes: number[];
/** `answers` after each change. */
let changes: boolean[];

function connect(use: InactivityProbe | null = null, timeoutFactor = 1): OvsdbConnection {
  const open = (): NodeSocket => {
    const one: Opened = { text: () => {}, listening: () => {}, absent: () => {}, close: () => {} };
    opened.push(one);
    return {
      write: () => void echoes.push(Date.now()),
      onText: (listener) => (one.text = listener),
      onListening: (listener) => (one.listening = listener),
      onAbsent: (listener) => (one.absent = listener),
      onClose: (listener) => (one.close = listener),
      close: () => {},
    };
  };
  connection = new OvsdbConnection({
    sockets: { open, ...usualTiming, timeoutFactor } as unknown as NodeSockets,
    socketPath: '/run/db.sock',
    name: 'OVN_Northbound on node-1',
    now: () => Date.now(),
    inactivityProbe: use,
    onSessionOpened: () => {},
    onChange: () => void changes.push(connection.answers),
  });
  return connection;
}
const answer = () => opened[0]?.text('{"id":0,"result":[],"error":null}');

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  opened = [];
  echoes = [];
  changes = [];
});
afterEach(() => {
  connection.close();
  vi.useRealTimers();
});

test('a connection is in the state `asking` until the first data, or until something fails', async () => {
  expect(connect().asking).toBe(true);
  answer();
  expect([connection.asking, connection.answers]).toEqual([false, true]);
  opened[0]?.close('gone');
  expect(connection.asking).toBe(false);

  connection.close();
  opened = [];
  connect();
  opened[0]?.absent();
  expect([connection.asking, connection.isProcessAbsent]).toEqual([false, true]);

  connection.close();
  opened = [];
  connect();
  opened[0]?.close('the relay ended');
  expect(connection.asking).toBe(false);
  await vi.advanceTimersByTimeAsync(250);
  expect(opened).toHaveLength(2);
  expect(connection.asking).toBe(false);
});

test('a database server that hangs right after an answer no longer counts after 1.8 s', async () => {
  connect(serverInactivityProbe);
  answer();
  await vi.advanceTimersByTimeAsync(1000);
  expect(echoes).toEqual([1000]);
  await vi.advanceTimersByTimeAsync(790);
  expect(connection.answers).toBe(true);
  await vi.advanceTimersByTimeAsync(20);
  expect(connection.answers).toBe(false);
  // It continues, and answers the same request.
  answer();
  expect(connection.answers).toBe(true);
});

test('a server on a slow node has more time to answer', async () => {
  connect(serverInactivityProbe, 5);
  answer();
  await vi.advanceTimersByTimeAsync(4990);
  expect(connection.answers).toBe(true);
  await vi.advanceTimersByTimeAsync(20);
  expect(connection.answers).toBe(false);
});

test('the time starts again with each answer, also on another socket of the process', async () => {
  connect(serverInactivityProbe);
  answer();
  await vi.advanceTimersByTimeAsync(1100);
  answer();
  await vi.advanceTimersByTimeAsync(900);
  connection.noteProcessResponded();
  await vi.advanceTimersByTimeAsync(990);
  expect(echoes).toEqual([1000]);
  await vi.advanceTimersByTimeAsync(10);
  expect(echoes).toEqual([1000, 3000]);
  connection.noteProcessResponded();
  await vi.advanceTimersByTimeAsync(1790);
  expect(connection.answers).toBe(true);
  await vi.advanceTimersByTimeAsync(20);
  expect(connection.answers).toBe(false);
});

test('a server that already hangs is silent 3 s after it was reached, however long that took', async () => {
  connect(serverInactivityProbe);
  await vi.advanceTimersByTimeAsync(5000);
  opened[0]?.listening();
  await vi.advanceTimersByTimeAsync(2900);
  expect([connection.asking, connection.isUnresponsive, changes]).toEqual([true, false, []]);
  await vi.advanceTimersByTimeAsync(200);
  expect([connection.asking, connection.isUnresponsive, changes]).toEqual([false, true, [false]]);
  answer();
  expect([connection.answers, connection.isUnresponsive]).toEqual([true, false]);
});
