import { expect, it } from 'vitest';
import { parseOvsLogText } from '../../../../../test/fakes/products/ovs-lines.ts';
import { findFailedWrite } from './failed-writes.ts';

// Recorded from ovsdb-server 3.1 on a full file system.
const started = '2026-12-21T01:23:55Z|00001|vlog|INFO|opened log file /var/log/ovn/ovsdb-server-nb.log\n';
const failed = `${started}2026-12-21T01:23:55.802Z|00003|ovsdb_log|WARN|/dev/shm/db: write failed (No space left on device)
2026-12-21T01:23:55.806Z|00006|ovsdb_server|ERR|I/O error: /dev/shm/db: write failed (No space left on device)
`;
const entry = (date: number) =>
  `OVSDB JSON 166 068dce6f40b6b21bc841e67ce7c034b91359c2a4\n{"_date":${date},"Logical_Switch":{"7cf6e558":{"name":"a"}},"_is_diff":true}\n`;

it('returns why the last write failed', () => {
  expect(findFailedWrite(parseOvsLogText(failed), entry(1797816235092) + entry(1797816235754))?.text).toContain(
    'No space left on device',
  );
});

it('returns null if a later write succeeded, or none failed', () => {
  expect(findFailedWrite(parseOvsLogText(failed), entry(1797816235092) + entry(1797816235965))).toBeNull();
  expect(findFailedWrite(parseOvsLogText(started), entry(1797816235092))).toBeNull();
  // The last entry is longer than the end that was read.
  expect(findFailedWrite(parseOvsLogText(failed), '"Logical_Switch":{}}')).toBeNull();
});
