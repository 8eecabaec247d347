import { expect, test } from 'vitest';
import { parseOvsLogText } from '../../../../../test/fakes/products/ovs-lines.ts';
import { connectionLogPatterns } from './daemon-advice.ts';
import { findBestLogLine } from './log-quotes.ts';

const foreign = '00003|stream_ssl|WARN|SSL_connect: error:0A000086:SSL routines::certificate verify failed';
const failed = '00004|reconnect|INFO|ssl:172.28.6.11:6642: connection attempt failed (Protocol error)';
const memory = '00005|memory|INFO|13648 kB peak resident set size after 10.8 seconds';
const best = (...lines: readonly (readonly [minute: number, text: string])[]) =>
  findBestLogLine(
    parseOvsLogText(lines.map(([at, text]) => `2026-12-26T10:0${at}:00.000Z|${text}`).join('\n')),
    connectionLogPatterns,
  )?.text;

test('quotes the cause instead of a later line about its effect, unless it is old', () => {
  expect(best([1, foreign], [1, failed], [5, memory])).toBe(foreign);
  expect(best([1, foreign], [5, failed])).toBe(failed);
  expect(best([5, memory])).toBeUndefined();
});

test('does not quote a failed attempt if a later one has worked', () => {
  const connected = (host: number) => `00006|reconnect|INFO|ssl:172.28.6.${host}:6642: connected`;
  expect(best([1, failed], [1, connected(11)])).toBeUndefined();
  expect(best([1, failed], [1, connected(12)])).toBe(failed);
  expect(best([1, connected(11)], [1, failed])).toBe(failed);
});
