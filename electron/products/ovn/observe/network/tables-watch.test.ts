import { expect, test, vi } from 'vitest';
import { LabError } from '../../../../../shared/errors.ts';
import type { JsonRpcSession } from '../../../../../shared/ovsdb/session.ts';
import { OvsdbMonitors } from '../ovsdb/monitors.ts';
import { TablesWatch } from './tables-watch.ts';

test('loads the contents again when a conversion has ended the monitor', async () => {
  let notify: (method: string, params: unknown) => void = () => {};
  let name = 'before';
  const session = {
    onNotify: (listener: typeof notify) => (notify = listener),
    call: () => Promise.resolve({ Chassis: { one: { initial: { name } } } }),
  };
  const monitors = new OvsdbMonitors(session as unknown as JsonRpcSession);
  const sources = [{ node: 'node-1', answers: true, lastAnswerAt: 1, monitors, freshnessRank: 2 } as const];
  const watch: TablesWatch = new TablesWatch('OVN_Southbound', { Chassis: {} }, () => watch.selectSource(sources));
  const shown = () => watch.tables.getTable('Chassis').get('one')?.['name'];
  watch.selectSource(sources);
  await vi.waitFor(() => expect(shown()).toBe('before'));

  name = 'after';
  notify('monitor_canceled', [['quorate', 'OVN_Southbound']]);
  await vi.waitFor(() => expect(shown()).toBe('after'));
});

const buildSource = (node: string, freshnessRank: 1 | 2, call: () => Promise<unknown>) => ({
  node,
  answers: true,
  lastAnswerAt: 1,
  monitors: new OvsdbMonitors({ onNotify: () => {}, call } as unknown as JsonRpcSession),
  freshnessRank,
});
const sendContents = () => Promise.resolve({ Chassis: { one: { initial: { name: 'one' } } } });

test('reads from a follower if the leader fails to send the contents', async () => {
  const sources = [
    buildSource('node-1', 2, () => Promise.reject(new LabError('source/silent', 'No response'))),
    buildSource('node-2', 1, sendContents),
  ];
  const watch = new TablesWatch('OVN_Southbound', { Chassis: {} }, () => {});
  await vi.waitFor(() => {
    watch.selectSource(sources);
    expect(watch.observed()).toMatchObject({ source: 'OVN_Southbound on node-2', answers: true });
  });
});

test('shows nothing of a source that was discarded', async () => {
  const watch = new TablesWatch('OVN_Southbound', { Chassis: {} }, () => {});
  watch.selectSource([buildSource('node-3', 2, sendContents)]);
  await vi.waitFor(() => expect(watch.tables.getTable('Chassis').size).toBe(1));
  watch.discardSource();
  expect([watch.tables.getTable('Chassis').size, watch.observed().answers]).toEqual([0, false]);
});
