import type { LogBatch, LogLine } from '../../../shared/model/logs.ts';

/** Builds a batch of the `logs` topic from these lines. A line's timestamp defaults to the current time. */
export const logBatch = (lines: readonly Partial<LogLine>[], more: Partial<LogBatch> = {}): LogBatch => ({
  first: false,
  lines: lines.map((line) => ({ at: Date.now(), node: 'node-1', file: 'chassis', level: 'info', text: '', ...line })),
  files: ['ovn-ovsdb-server-nb', 'chassis'],
  notes: [],
  completeFrom: null,
  ...more,
});

/** Builds the log lines of a Raft election, dated 30, 20 and 10 seconds ago. */
export const election = (): LogBatch =>
  logBatch(
    [
      { at: Date.now() - 30_000, text: '00007|reconnect|INFO|tcp:172.28.31.11:6642: connected' },
      {
        at: Date.now() - 20_000,
        node: 'node-2',
        file: 'ovn-ovsdb-server-nb',
        level: 'warning',
        text: '00021|reconnect|WARN|tcp:172.28.31.11:6643: connection dropped (Connection reset by peer)',
      },
      {
        at: Date.now() - 10_000,
        node: 'node-3',
        file: 'ovn-ovsdb-server-nb',
        text: '00030|raft|INFO|term 4: elected leader by 2+ of 3 servers',
      },
    ],
    { first: true },
  );
