import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { formatEndpoint } from './endpoints.ts';
import { ListenerSource } from './listener-source.ts';

/** A node whose OVSDB server has one socket, and only reports its remote when the test says so. */
function createNode() {
  const hex = (text: string) => Buffer.from(text).toString('hex');
  const requests: ((remote: string) => void)[] = [];
  const node = {
    port: 6641,
    northdOptions: [] as string[],
    requests,
    sockets: {
      ...usualTiming,
      stream: () => {
        const port = node.port.toString(16).toUpperCase();
        const lines = [
          `P 7 0 ${hex('ovsdb-server')} ${hex('ovsdb-server')}`,
          `P 8 0 ${hex('ovn-northd')} ${hex(['ovn-northd', ...node.northdOptions].join('\0'))}`,
          `L 00000000:${port} 0 7`,
        ];
        return Readable.from([Buffer.from(`${lines.join('\n')}\n`)]);
      },
      open: () => {
        let send: (text: string) => void = () => {};
        return {
          onText: (listener: typeof send) => (send = listener),
          onClose: () => {},
          onAbsent: () => {},
          close: () => {},
          write: (text: string) => {
            const { id, method } = JSON.parse(text);
            requests.push((remote) =>
              send(JSON.stringify({ id, error: null, result: method === 'transact' ? [{ rows: [] }] : remote })),
            );
          },
        };
      },
    },
  };
  return node;
}

test('the endpoints follow each response of a poll, although they are cached in between', async () => {
  const node = createNode();
  const source = new ListenerSource(
    { node: 'node-1', sockets: node.sockets as unknown as NodeSockets, now: Date.now, onChange: () => {} },
    [{ id: 'nb', socket: '/run/ovn/ovnnb_db.sock' } as ObservedOvnDatabase],
  );
  onTestFinished(() => source.close());
  const listEndpoints = () => source.listEndpoints('nb', '10.0.0.1')?.map(formatEndpoint);
  const waitForRequests = () => vi.waitUntil(() => node.requests.length > 0, 5000);
  const reportRemote = (remote: string) => {
    for (const respond of node.requests.splice(0)) respond(remote);
  };

  await waitForRequests();
  expect(listEndpoints()).toBeUndefined();
  reportRemote('ptcp:6641');
  await expect.poll(listEndpoints).toEqual(['tcp:10.0.0.1:6641']);

  node.port = 7641;
  source.refresh();
  await waitForRequests();
  expect(listEndpoints()).toEqual([]);
  reportRemote('pssl:7641');
  await expect.poll(listEndpoints).toEqual(['ssl:10.0.0.1:7641']);
});

test("the clients' TLS files follow the options of northd", async () => {
  const node = createNode();
  node.northdOptions = ['--private-key=/pki/key.pem', '--certificate=/pki/cert.pem', '--ca-cert=/pki/ca.pem'];
  const source = new ListenerSource(
    { node: 'node-1', sockets: node.sockets as unknown as NodeSockets, now: Date.now, onChange: () => {} },
    [],
  );
  onTestFinished(() => source.close());
  await expect
    .poll(() => source.clientTlsFiles)
    .toEqual({ key: '/pki/key.pem', certificate: '/pki/cert.pem', caCertificate: '/pki/ca.pem' });

  node.northdOptions = [];
  source.refresh();
  await expect.poll(() => source.clientTlsFiles).toBeNull();
});
