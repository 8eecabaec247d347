import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { startLocalNode, type LocalNode } from '../../../../test/fakes/engines/local-node.ts';
import { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { attemptOvsdb, TlsProbeThrottle, type OvsdbAttempt } from './probe.ts';

let node: LocalNode;
let sockets: NodeSockets;
const path = (name: string) => join(node.folder, name);

beforeAll(async () => {
  node = await startLocalNode();
  sockets = new NodeSockets(node.engine, node.id);
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'.split(' ');
  for (const name of ['ours', 'foreign'])
    execFileSync('openssl', [...request, '-subj', `/CN=${name}`, '-keyout', `${name}.key`, '-out', name], {
      cwd: node.folder,
      stdio: 'ignore',
    });
});

afterAll(() => {
  sockets.close();
  node.remove();
});

const aborted = [{ uuid: ['uuid', '1'] }, { error: 'aborted', details: 'aborted by request' }];

/** A server that gives every request this result. @param certificate its own, for TLS */
async function serve(result: unknown, certificate?: string) {
  const seen = { params: [] as unknown[], ended: 0 };
  const answer = (socket: Socket) => {
    socket.on('end', () => seen.ended++);
    socket.on('data', (bytes: Buffer) => {
      const { id, params } = JSON.parse(bytes.toString()) as { id: number; params: unknown };
      seen.params.push(params);
      socket.write(JSON.stringify({ id, result, error: null }));
    });
  };
  const read = (name: string) => readFileSync(path(name));
  const server: Server =
    certificate === undefined
      ? createServer(answer)
      : createTlsServer({ cert: read(certificate), key: read(`${certificate}.key`) }, answer);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return { seen, server, address: `${certificate === undefined ? 'tcp' : 'ssl'}:127.0.0.1:${port}` };
}

function attempt(address: string, more: Partial<OvsdbAttempt> = {}) {
  const tls = { certificate: path('ours'), key: path('ours.key'), caCertificate: path('ours') };
  const target = { node: 'node-1', clientNode: 'node-2', acceptsWrites: true, address, sockets, timeout: 4000 };
  return attemptOvsdb(target, { database: 'nb', tls, isBackup: false, ...more });
}

test.each([undefined, 'ours'])('sends an insert that is aborted, and hangs up (certificate: %s)', async (own) => {
  const { seen, address } = await serve(aborted, own);
  await attempt(address);
  expect(seen.params).toEqual([['OVN_Northbound', { op: 'insert', table: 'DNS', row: {} }, { op: 'abort' }]]);
  await vi.waitFor(() => expect(seen.ended).toBe(1));
});

test('does not try to write to a backup', async () => {
  const { seen, address } = await serve([]);
  await attempt(address, { database: 'sb', isBackup: true });
  expect(seen.params).toEqual([['OVN_Southbound']]);
});

test("fails with the server's words if it refuses the insert", async () => {
  const details = 'insert operation not allowed when database server is in read only mode';
  const { address } = await serve([{ error: 'not allowed', details }, null]);
  await expect(attempt(address)).rejects.toMatchObject({
    code: 'source/unreadable',
    message: `not allowed: ${details}`,
  });
});

test('fails if nobody listens', async () => {
  const { server, address } = await serve([]);
  await new Promise((resolve) => server.close(resolve));
  await expect(attempt(address)).rejects.toMatchObject({ code: 'source/silent', message: 'Connection refused' });
});

test("fails if the server's certificate is foreign, or the client's does not fit its key", async () => {
  const { address } = await serve(aborted, 'foreign');
  await expect(attempt(address)).rejects.toMatchObject({
    code: 'source/unreadable',
    message: 'certificate verify failed: DEPTH_ZERO_SELF_SIGNED_CERT',
  });
  const tls = { certificate: path('ours'), key: path('foreign.key'), caCertificate: path('foreign') };
  await expect(attempt(address, { tls })).rejects.toThrow(`${path('ours')}: key values mismatch`);
});

test('a server that hangs up after the handshake has refused', async () => {
  const { server, address } = await serve(aborted, 'ours');
  server.removeAllListeners('secureConnection').on('secureConnection', (socket: Socket) => socket.destroy());
  await expect(attempt(address)).rejects.toMatchObject({ code: 'source/unreadable' });
});

test('an attempt is only spared after a recent success in the same state', async () => {
  let now = 0;
  const handshakes = new TlsProbeThrottle(() => now);
  const attempt = vi.fn(() => Promise.resolve());
  const callsAfter = async (at: number, state: string) => {
    now = at;
    await handshakes.run('node-1', state, 1000, attempt);
    return attempt.mock.calls.length;
  };
  expect([await callsAfter(0, 'a'), await callsAfter(999, 'a'), await callsAfter(1000, 'a')]).toEqual([1, 1, 2]);
  attempt.mockRejectedValueOnce(new Error('refused'));
  await expect(callsAfter(1001, 'b')).rejects.toThrow('refused');
  expect(await callsAfter(1002, 'a')).toBe(4);
});
