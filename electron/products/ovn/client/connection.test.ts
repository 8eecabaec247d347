import { expect, test } from 'vitest';
import type { Json } from '../../../../shared/ovsdb/session.ts';
import { connectOvsdb } from './connection.ts';

test('accepts the news of a new leader at any moment while the connection is set up', async () => {
  let send: (message: Json) => void = () => {};
  const thrown: unknown[] = [];
  const update = { Database: { row: { modify: { leader: true } } } };
  /** Sends the update in each of the next microtasks, because the response is also delivered in one of them. */
  const sendUpdates = (times: number) => {
    if (times === 0) return;
    try {
      send({ method: 'update2', params: [['quorate', '_Server'], update], id: null });
    } catch (error) {
      thrown.push(error);
    }
    queueMicrotask(() => sendUpdates(times - 1));
  };
  const row = { name: 'OVN_Northbound', model: 'clustered', leader: false, connected: true };
  const roles: unknown[] = [];
  const link = connectOvsdb(
    'tcp:10.0.0.1:6641',
    {
      write: (text) => {
        const { id, method } = JSON.parse(text) as { id: number; method: string };
        queueMicrotask(() => {
          send({ id, result: method === 'monitor_cond' ? { Database: { row: { initial: row } } } : {}, error: null });
          if (method === 'monitor_cond') sendUpdates(10);
        });
      },
      onText: (listener) => (send = (message) => listener(JSON.stringify(message))),
      onClose: () => {},
      close: () => {},
    },
    { onRole: (role) => roles.push(role), onArrival: () => {}, onEnded: () => {} },
  );
  await expect.poll(() => roles).toContain('leader');
  expect(thrown).toEqual([]);
  link.close();
});
