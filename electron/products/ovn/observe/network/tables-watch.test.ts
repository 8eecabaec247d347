import { expect, test, vi } from 'vitest';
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
