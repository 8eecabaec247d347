import { expect, it } from 'vitest';
import { findFailureLogLine } from './failure-lines.ts';

const logged = (time: string, level: string, result: string, call: string) =>
  `Dec 26 ${time} node-2 pacemaker-controld  [100] (log_executor_event) \t${level}: Result of ${result} | CIB update 55, graph action unconfirmed; ${call}\n`;
const monitor = 'monitor operation for ovndb_servers on node-2';
const timedOut = `${monitor}: Timed Out after 20s (Resource agent did not complete within 20s)`;
const results = [
  logged(
    '10:14:19.491',
    'notice',
    'probe operation for ovndb_servers on node-2: not running',
    'call=10 key=ovndb_servers_monitor_0 rc=7',
  ),
  logged('10:16:15.419', 'error', timedOut, 'call=16 key=ovndb_servers_monitor_15000'),
  logged('10:16:48.011', 'notice', `${monitor}: promoted`, 'call=16 key=ovndb_servers_monitor_15000 rc=8'),
].join('');
const failure = {
  node: 'node-2',
  operationKey: 'ovndb_servers_monitor_15000',
  actionName: 'monitor',
  callId: '16',
  result: 'Timed Out',
  reason: '',
  at: '',
};
const now = Date.parse('2026-12-26T10:20:00Z');

it('finds the line of a failure, even if the same monitor has succeeded since', () => {
  const line = findFailureLogLine(failure, results, now);
  expect(line?.text).toContain(timedOut);
  expect(line?.log).toEqual({ file: 'pacemaker', at: Date.parse('2026-12-26T10:16:15.419Z') });
});

it('does not take the line of another call', () => {
  expect(findFailureLogLine({ ...failure, callId: '1' }, results, now)).toBeNull();
});
