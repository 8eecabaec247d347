import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { ClientNode } from '../../recipes/test-client.ts';
import { apiClient } from './test-client.ts';

/** A connection to a daemon that refuses every request. */
async function refusing(status: number, error: string) {
  const server = createServer((_request, response) =>
    response.end(JSON.stringify({ type: 'error', error_code: status, error })),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const stream = () => connect((server.address() as AddressInfo).port, '127.0.0.1');
  const from = { node: 'node-2', sockets: { stream, patience: 1, timeoutFactor: 1 } } as unknown as ClientNode;
  const none = () => {};
  const events = { serves: none, arrived: none, ended: none };
  return apiClient(from, '/unix.socket').connect({ address: '', node: 'node-2' }, events);
}

test('a series without its project has no mark, no writes and nothing to clean up', async () => {
  const connection = await refusing(404, 'Project not found');
  expect([await connection.write('a', 1), await connection.read('a', 1)]).toEqual([false, false]);
  await expect(connection.cleanUp(['a'])).resolves.toBeUndefined();
});

test('a mark can exist already', async () => {
  await expect((await refusing(409, 'This "projects" entry already exists')).mark('a')).resolves.toBeUndefined();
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
