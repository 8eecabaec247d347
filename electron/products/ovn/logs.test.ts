import { expect, test } from 'vitest';
import { parseLogLines } from '../../core/recipes/log-file.ts';
import { ovsLogFile } from './logs.ts';

test.each([
  ['memory|INFO|7424 kB peak resident set size after 10.0 seconds', true],
  ['connmgr|INFO|br-int<->unix#4: 943 flow_mods in the 1 s starting 10 s ago (916 adds, 24 deletes)', true],
  ['poll_loop(ovn_pinctrl0)|INFO|wakeup due to [POLLIN] on fd 3 at lib/stream-fd.c:157 (99% CPU usage)', true],
  ['reconnect|INFO|Dropped 700 log messages in last 5 seconds (most recently, 0 seconds ago)', true],
  ['jsonrpc|WARN|unix#0: send error: Broken pipe', true],
  ['timeval|WARN|Unreasonably long 5012ms poll interval (0ms user, 0ms system)', false],
  ['reconnect|WARN|tcp:172.28.0.11:6642: connection dropped (Connection reset by peer)', false],
  ['netdev_linux|WARN|error sending Ethernet packet on eth1: Message too long', true],
])('%s is routine: %s', (text, isRoutine) => {
  const context = { node: 'node-1', previousLine: null, modifiedAt: 0 };
  const [line] = parseLogLines(`2027-01-05T03:50:08.718Z|00071|${text}`, ovsLogFile('/a.log'), context);
  expect(line?.isRoutine === true).toBe(isRoutine);
});
