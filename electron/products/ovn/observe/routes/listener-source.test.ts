import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { readRunningPrograms } from '../../../../core/observers/running-programs.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readListeners } from '../../client/listeners.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { formatEndpoint } from './endpoints.ts';
import { ListenerSource } from './listener-source.ts';

vi.mock(import('../../../../core/observers/running-programs.ts'), { spy: true });
vi.mock(import('../../client/listeners.ts'), { spy: true });

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('the endpoints follow each response of a poll, although they are cached in between', async () => {
  const listenOn = (port: number) =>
    vi.mocked(readRunningPrograms).mockResolvedValue({
      programs: [{ pid: 7, uid: 0, name: 'ovsdb-server', argv: ['ovsdb-server'] }],
      listeners: [{ address: '0.0.0.0', port, uid: 0, pid: 7 }],
    });
  let reportRemote: (remote: string) => void = () => {};
  vi.mocked(readListeners).mockImplementation(
    () => new Promise((resolve) => (reportRemote = (remote) => resolve({ remotes: [remote], connections: [] }))),
  );
  listenOn(6641);
  const source = new ListenerSource(
    { node: 'node-1', sockets: { timeoutFactor: 1 } as NodeSockets, now: Date.now, onChange: () => {} },
    [{ id: 'nb', socket: '/run/ovn/ovnnb_db.sock' } as ObservedOvnDatabase],
  );
  onTestFinished(() => source.close());
  const listAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    return source.listEndpoints('nb', '10.0.0.1')?.map(formatEndpoint);
  };

  expect(await listAfter(0)).toBeUndefined();
  reportRemote('ptcp:6641');
  expect(await listAfter(0)).toEqual(['tcp:10.0.0.1:6641']);

  listenOn(7641);
  source.refresh();
  expect(await listAfter(1000)).toEqual([]);
  reportRemote('pssl:7641');
  expect(await listAfter(0)).toEqual(['ssl:10.0.0.1:7641']);
});
