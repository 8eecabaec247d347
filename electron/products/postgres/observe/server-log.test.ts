import { expect, it } from 'vitest';
import { readLog } from './server-log.ts';

const log = (...lines: readonly string[]) => lines.map((line) => `2026-01-02 10:00:00.123 UTC [57] ${line}\n`).join('');
const slot = 'FATAL:  could not start WAL streaming: ERROR:  replication slot "n3" does not exist';

it('finds the last error of the server itself, not of a session', () => {
  const text = log(slot, 'app@app FATAL:  password authentication failed for user "app"', 'LOG:  waiting for WAL');
  expect(readLog(text).error).toBe('could not start WAL streaming: ERROR: replication slot "n3" does not exist');
});

it('forgets errors from before a change of the source', () => {
  const change = [
    'LOG:  parameter "primary_conninfo" changed to ""',
    'FATAL:  terminating walreceiver process due to administrator command',
  ];
  expect(readLog(log(slot, ...change)).error).toBeNull();
});

it('finds the settings because of which replay has paused', () => {
  const detail =
    'DETAIL:  max_connections = 100 is a lower setting than on the primary server, where its value was 200.';
  expect(readLog(log(detail, 'LOG:  recovery has paused')).neededLimits).toEqual({ max_connections: 200 });
});
