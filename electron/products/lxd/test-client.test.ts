import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { usualTiming } from '../../../test/fakes/engines/fake-sockets.ts';
import type { ClientNode } from '../../core/recipes/test-client.ts';
import { createLxdTestClient } from './test-client.ts';

/** A connection to a daemon that refuses every request. */
const refusing = (status: number, error: string) =>
  daemon((_request, response) => response.end(JSON.stringify({ type: 'error', error_code: status, error })));

async function daemon(onRequest: RequestListener) {
  const server = createServer(onRequest);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const stream = () => connect((server.address() as AddressInfo).port, '127.0.0.1');
  const from = { node: 'node-2', sockets: { stream, ...usualTiming } } as unknown as ClientNode;
  const none = () => {};
  const events = { onRole: none, onArrival: none, onEnded: none };
  return createLxdTestClient(from, '/unix.socket').connect({ address: '', node: 'node-2' }, events);
}

test('a series without its project has no mark and no writes', async () => {
  const connection = await refusing(404, 'Project not found');
  expect([await connection.write('a', 1), await connection.hasWrite('a', 1)]).toEqual([false, false]);
});

test('lists the numbered profiles of its own projects, and removes only the series that it is asked to', async () => {
  const project = (name: string, ...profiles: string[]) => ({
    name,
    used_by: profiles.map((profile) => `/1.0/profiles/${profile}?project=${name}`),
  });
  const metadata = [project('mine', '1'), project('quorate-canary-a', '7', 'default'), project('quorate-canary-b')];
  const deleted: unknown[] = [];
  const connection = await daemon(({ method, url }, response) => {
    if (method === 'DELETE') deleted.push(url);
    response.end(JSON.stringify({ type: 'sync', metadata }));
  });
  expect(Object.fromEntries(await connection.readAllRows())).toEqual({ a: new Set([7]), b: new Set() });
  await connection.cleanUp(['a', 'gone']);
  expect(deleted).toEqual(['/1.0/profiles/7?project=quorate-canary-a', '/1.0/projects/quorate-canary-a']);
});

test('sends no further write to a daemon that waits for its database', async () => {
  const waiting: (() => void)[] = [];
  let hangs = true;
  let writes = 0;
  const connection = await daemon(({ method }, response) => {
    const answer = () => response.end(JSON.stringify({ type: 'sync', metadata: null }));
    if (method === 'POST') writes++;
    if (method === 'POST' && hangs) waiting.push(answer);
    else answer();
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const results = Promise.allSettled([1, 2, 3].map((n) => connection.write('a', n)));
  await vi.advanceTimersByTimeAsync(2000);
  expect(await results).toMatchObject(Array(3).fill({ reason: { code: 'source/silent' } }));
  hangs = false;
  for (const answer of waiting) answer();
  expect([await connection.write('a', 4), writes]).toEqual([true, 2]);
});

test('a mark can exist already', async () => {
  await expect(
    (await refusing(409, 'This "projects" entry already exists')).registerSeries('a'),
  ).resolves.toBeUndefined();
});

test.each([
  [403, 'not authorized', 'source/unreadable'],
  [500, 'leadership lost', 'source/silent'],
])(
  'after status %i, a write counts as refused only if it cannot be committed any more',
  async (status, message, code) => {
    await expect((await refusing(status, message)).write('a', 1)).rejects.toMatchObject({ code, message });
  },
);
