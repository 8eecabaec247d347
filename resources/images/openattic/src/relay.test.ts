import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { forwardToOwner } from './relay.ts';

/** Forwards a request to a server that responds in this way. */
async function forwardTo(respond: (response: ServerResponse) => void) {
  const server = createServer((_, response) => respond(response)).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return forwardToOwner({
    method: 'DELETE',
    path: '/openattic/api/pools/p',
    body: '',
    token: 'example',
    ownerName: 'two',
    ownerAddress: '127.0.0.1',
    ownerPort: (server.address() as AddressInfo).port,
    thisHostName: 'one',
  });
}

it.for([
  [200, { by: ['two'] }, { by: ['one', 'two'] }],
  [404, { error: 'There is no such pool.', hint: null }, { error: 'There is no such pool.', hint: null }],
] as const)("passes on the owner's response with the status %i", async ([status, sent, body]) => {
  expect(await forwardTo((response) => response.writeHead(status).end(JSON.stringify(sent)))).toEqual({ status, body });
});

it.for(['<html></html>', '', 'null', '{"by":1}', '{"ok":true}'])(
  'fails if another program responds with %j',
  async (text) => {
    await expect(forwardTo((response) => response.end(text))).rejects.toMatchObject({
      status: 502,
      message: expect.stringMatching(/^two owns this object, but .*port \d+ .*not openATTIC's agent/),
    });
  },
);

it('fails if the response breaks off', async () => {
  await expect(forwardTo((response) => response.write('{"by"', () => response.destroy()))).rejects.toMatchObject({
    status: 502,
    message: 'two owns this object, but its agent does not respond: aborted',
  });
});
