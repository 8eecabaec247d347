import { expect, test } from 'vitest';
import { parseOvsLogText } from '../../../../../test/fakes/products/ovs-lines.ts';
import { findOvsdbLogError } from './server-log.ts';

const errorIn = (log: string) => findOvsdbLogError(parseOvsLogText(log));

const opened =
  '2026-12-20T21:40:19.018Z|00001|vlog|INFO|opened log file /var/log/ovn/ovsdb-server-nb.log\n2026-12-20T21:40:19.030Z|00002|raft|INFO|term 4: starting election\n';
const full =
  '2026-12-20T21:39:56.083Z|00021|ovsdb_log|WARN|/var/lib/ovn/ovnnb_db.db: write failed (No space left on device)\n';
const damaged =
  "2026-12-20T21:40:19.023Z|00002|ovsdb_server|WARN|failed to open database '/var/lib/ovn/ovnnb_db.db': ovsdb error: error reading record 38 from OVN_Northbound log: record 38 with index 32 skips past expected index 20\n2026-12-20T21:40:19.027Z|00003|ovsdb_server|WARN|failed to configure databases\n";

test('finds why a server cannot write', () => {
  expect(errorIn(opened + full)).toMatchObject({ operation: 'write', reason: 'No space left on device' });
  expect(errorIn(opened + full)?.quote).toEqual({
    node: 'node-1',
    text: '00021|ovsdb_log|WARN|/var/lib/ovn/ovnnb_db.db: write failed (No space left on device)',
    log: { file: 'some', at: Date.parse('2026-12-20T21:39:56.083Z') },
  });
  // The line with the start of the process may be before the part that was read.
  expect(errorIn(full)).toMatchObject({ operation: 'write', reason: 'No space left on device' });
});

const syncFailed = (reason: string) =>
  `2027-01-02T03:07:23.040Z|00001|ovsdb_log(log_fsync3)|WARN|fsync failed (${reason})\n`;

test.each(['Input/output error', 'No space left on device'])('finds a sync that failed with "%s"', (reason) => {
  expect(errorIn(opened + syncFailed(reason))).toMatchObject({ operation: 'sync', reason });
});

test.each(['Invalid argument', 'Bad file descriptor'])('a sync that failed with "%s" is no disk fault', (reason) => {
  expect(errorIn(opened + syncFailed(reason))).toBeNull();
  expect(errorIn(opened + full + syncFailed(reason))?.operation).toBe('write');
});

test('finds why a server does not start', () => {
  expect(errorIn(opened + damaged)).toMatchObject({
    operation: 'open',
    reason: 'error reading record 38 from OVN_Northbound log: record 38 with index 32 skips past expected index 20',
  });
});

test('a server that is restarted again and again still fails for the same reason, even if its last start has not logged anything yet', () => {
  const [first = ''] = opened.split('\n');
  expect(errorIn(`${opened}${damaged}${first}\n`)?.operation).toBe('open');
});

test('a compaction repairs what could not be written before', () => {
  const compacted =
    '2026-12-20T21:49:36.145Z|00041|ovsdb_server|INFO|compacting OVN_Northbound database by user request\n';
  expect(errorIn(opened + full + compacted)).toBeNull();
  expect(errorIn(opened + full + compacted + full)?.operation).toBe('write');
});

test('the errors of an earlier process do not count', () => {
  expect(errorIn(full + opened)).toBeNull();
  expect(errorIn('')).toBeNull();
});
