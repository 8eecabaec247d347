import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { findClientRefusal } from './client-owner.ts';

beforeEach(({ skip }) => skip(process.platform !== 'linux', 'Only Linux names the owner of a socket.'));

async function openConnection(host: string) {
  const server = createServer({ allowHalfOpen: true, pauseOnConnect: true });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect((server.address() as AddressInfo).port, host);
  const [accepted] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => {
    client.destroy();
    accepted.destroy();
    server.close();
  });
  return { client, accepted };
}

it("lets in the user's client with an IPv6 socket", async ({ skip }) => {
  skip(!existsSync('/proc/net/tcp6'), 'This kernel has no IPv6.');
  const { accepted } = await openConnection('::ffff:127.0.0.1');
  expect(
    await findClientRefusal(accepted, { platform: 'linux', env: {}, geteuid: () => process.geteuid?.() ?? 0 }),
  ).toBeNull();
});

it("does not take a closed socket for root's", async () => {
  const { client, accepted } = await openConnection('127.0.0.1');
  await once(client.destroy(), 'close');
  expect(await findClientRefusal(accepted, { platform: 'linux', env: {} })).toContain('it was closed');
});
