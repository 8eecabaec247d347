import { describe, expect, it } from 'vitest';
import { parseLogLines } from '../../../core/recipes/log-file.ts';
import { postgresServerLog } from '../logs.ts';
import { analyseStandbyLog, findStopReasonInLog } from './server-log.ts';

const log = (...lines: readonly string[]) =>
  parseLogLines(lines.map((line, at) => `2026-01-02 10:00:0${at}.000 UTC [57] ${line}\n`).join(''), postgresServerLog, {
    node: 'node-2',
    previousLine: null,
    modifiedAt: 0,
  });
const slot = 'FATAL:  could not start WAL streaming: ERROR:  replication slot "n3" does not exist';
const lower = 'DETAIL:  max_connections = 100 is a lower setting than on the primary server, where its value was 200.';

it('finds the last error of the server itself, not of a session', () => {
  const lines = log(slot, 'app@app FATAL:  password authentication failed for user "app"', 'LOG:  waiting for WAL');
  expect(analyseStandbyLog(lines).error).toEqual({
    node: 'node-2',
    text: `[57] ${slot}`,
    log: { file: 'postgresql', at: Date.parse('2026-01-02T10:00:00Z') },
  });
});

it('forgets errors from before a change of the source', () => {
  const change = [
    'LOG:  parameter "primary_conninfo" changed to ""',
    'FATAL:  terminating walreceiver process due to administrator command',
  ];
  expect(analyseStandbyLog(log(slot, ...change)).error).toBeNull();
});

it('finds the settings because of which replay has paused', () => {
  expect(analyseStandbyLog(log(lower, 'LOG:  recovery has paused')).requiredSettings).toEqual({ max_connections: 200 });
});

it('forgets these settings with a restart', () => {
  expect(analyseStandbyLog(log(lower, 'LOG:  entering standby mode'))).toEqual({
    error: null,
    requiredSettings: {},
    settingTooLowQuote: null,
  });
});

describe('the reason of a stopped server', () => {
  const ready = 'LOG:  database system is ready to accept connections';
  const asked = 'LOG:  received fast shutdown request';
  const down = 'LOG:  database system is shut down';
  const library = 'FATAL:  could not access file "missing": No such file or directory';
  const panic = 'app@app PANIC:  could not write to file "pg_wal/xlogtemp.9": No space left on device';
  const startup = 'LOG:  startup process (PID 9) exited with exit code 1';

  it.each([
    ['a shutdown', [ready, asked, 'FATAL:  terminating walreceiver process due to administrator command', down], asked],
    ['a start that failed after a shutdown', [ready, asked, down, library, down], library],
    ['a start that failed after a kill', [ready, library, down], library],
    ['a crash in a session', [ready, panic, 'LOG:  terminating any other active server processes', down], panic],
    [
      'a failed replay',
      [ready, 'FATAL:  recovery aborted because of insufficient parameter settings', lower, startup, down],
      lower,
    ],
    [
      'a kill, whatever failed before',
      [library, down, ready, slot, 'FATAL:  archive command failed', 'LOG:  checkpoint starting'],
      null,
    ],
  ])('is found for %s', (_what, lines, reason) => {
    expect(findStopReasonInLog(log(...lines))?.text.slice('[57] '.length) ?? null).toBe(reason);
  });
});
