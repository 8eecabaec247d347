import { Readable } from 'node:stream';
import { afterEach, expect, test, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSocket, NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { ovsdbSync } from '../../traits.ts';
import { SyncSource } from './source.ts';

const database = {
  id: 'nb',
  title: 'OVN Northbound',
  short: 'OVN NB',
  ...ovsdbSync,
  name: 'OVN_Northbound',
  socket: '/run/nb.sock',
  controlSocket: '/run/nb.ctl',
} as const;

/**
 * A server that answers at once: as OVSDB does on its database socket, and with this `sync-status` on its control
 * socket.
 */
function server(status = 'state: active\n') {
  const asked: string[] = [];
  const open = (path: string): NodeSocket => {
    if (path.startsWith('sockets:')) return connections(() => asked.push('sockets'));
    let text: (piece: string) => void = () => {};
    return {
      write: (line) => {
        const { id, method } = JSON.parse(line) as { id: number; method: string };
        asked.push(method);
        const result = path === database.controlSocket ? status : {};
        queueMicrotask(() => text(JSON.stringify({ id, result, error: null })));
      },
      onText: (listener) => (text = listener),
      onListening: () => {},
      onAbsent: () => {},
      onClose: () => {},
      close: () => {},
    };
  };
  return { asked, sockets: { open, ...usualTiming } as unknown as NodeSockets };
}

/** One connection to 172.28.31.11 port 6641. */
function connections(onAsked: () => void): NodeSocket {
  return {
    write: () => {},
    onText: (listener) => listener('0C1F1CAC:B0F2 0B1F1CAC:19F1 01\n'),
    onClose: (listener) => {
      onAsked();
      listener('end of file');
    },
    onListening: () => {},
    onAbsent: () => {},
    close: () => {},
  };
}

let source: SyncSource | null = null;
afterEach(() => source?.close());

test('a new server is asked for its role at once, even if its arrival causes more questions', async () => {
  vi.useFakeTimers();
  try {
    const { asked, sockets } = server();
    const made: SyncSource = new SyncSource({
      sockets,
      node: 'node-1',
      database,
      now: () => 5,
      // As SyncWatch does after each change.
      onChange: () => void source?.poll(),
    });
    source = made;
    // No time passes. This only lets pending promises finish.
    await vi.advanceTimersByTimeAsync(0);
    expect(asked).toContain('ovsdb-server/sync-status');
    expect([made.answers, made.status?.state]).toEqual([true, 'active']);
  } finally {
    vi.useRealTimers();
  }
});

test('an established connection is checked every few seconds, and at once after a change', async () => {
  vi.useFakeTimers();
  try {
    const { asked, sockets } = server('state: backup\nreplicating: tcp:172.28.31.11:6641\n');
    const made = new SyncSource({ sockets, node: 'node-2', database, now: () => Date.now(), onChange: () => {} });
    source = made;
    await vi.advanceTimersByTimeAsync(500);
    expect(made.isConnectedToUpstream).toBe(true);
    const checks = () => asked.filter((one) => one === 'sockets').length;
    const questions = () => asked.filter((one) => one === 'ovsdb-server/sync-status').length;
    expect(checks()).toBe(1);
    await vi.advanceTimersByTimeAsync(10_000);
    expect([checks(), questions()]).toEqual([2, 12]);
    await made.poll();
    expect(checks()).toBe(3);
  } finally {
    vi.useRealTimers();
  }
});

test.each([
  ['a database file', true],
  ['no database file', false],
])('if no server listens and there is %s, a server was stopped: %s', (_what, isThere) => {
  const open = (path: string): NodeSocket => ({
    write: () => {},
    onText: (listener) => void (path === 'file:/nb.db' && isThere && listener('OVSDB JSON 1')),
    onListening: () => {},
    onAbsent: (listener) => void (path === database.socket && setImmediate(listener)),
    onClose: (listener) => void (path === 'file:/nb.db' && listener('No such file or directory')),
    close: () => {},
  });
  return new Promise<void>((resolve) => {
    const made: SyncSource = new SyncSource({
      sockets: {
        open,
        stream: () => Readable.from([]),
        ...usualTiming,
      } as unknown as NodeSockets,
      node: 'node-1',
      database: { ...database, file: '/nb.db' },
      now: () => 5,
      onChange: () => {
        if (!made.settled) return;
        expect([made.isAbsent, made.isStopped, made.asking]).toEqual([true, isThere, false]);
        resolve();
      },
    });
    source = made;
  });
});

test('a server whose socket was deleted only counts as absent once it has exited', async () => {
  let boundSockets = `0000: 00000002 00000000 00010000 0001 01 77 ${database.socket}\n`;
  const open = (path: string): NodeSocket => ({
    ...connections(() => {}),
    onText: () => {},
    onClose: () => {},
    onAbsent: (listener) => void (path === database.socket && setImmediate(listener)),
  });
  const stream = () => Readable.from([Buffer.from(boundSockets)]);
  const sockets = { open, stream, ...usualTiming } as unknown as NodeSockets;
  const made = new SyncSource({ sockets, node: 'node-1', database, now: () => 5, onChange: () => {} });
  source = made;
  await vi.waitFor(() =>
    expect([made.deletedSocket, made.isAbsent, made.settled]).toEqual([database.socket, false, true]),
  );
  boundSockets = '';
  await vi.waitFor(() => expect([made.deletedSocket, made.isAbsent]).toEqual([null, true]), 5000);
});
