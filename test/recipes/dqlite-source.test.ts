import { connect, type AddressInfo, type Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { DqliteSource, type DqliteStatus } from '../../electron/products/lxd/observe/dqlite-source.ts';
import { lxdSources } from '../../electron/products/lxd/observe/sources.ts';
import { usualTiming } from '../fakes/engines/fake-sockets.ts';
import type { NodeSockets } from '../../electron/engines/nodes/node-sockets.ts';
import { issueCertificate } from '../../resources/images/microovn/src/daemon/x509.ts';
import { readRecordedLxdBytes } from '../fakes/products/recorded-lxd.ts';

/** A server that responds like dqlite behind LXD's `POST /internal/database`, with recorded responses. */
const pair = issueCertificate({ subject: [['CN', 'node-1']], validityDays: 1 });
const leader = readRecordedLxdBytes('dqlite-answers.txt', 'leader');
let server: Server;
let connections: TLSSocket[];
let refusesServer: boolean;
let lastFile: string;
let hangs: boolean;
/** The connection that has sent a question. */
let asked: TLSSocket | null;
let source: DqliteSource;
let statuses: (DqliteStatus | null)[];
let troubles: number;

beforeEach(async () => {
  [connections, hangs, asked, statuses, troubles] = [[], false, null, [], 0];
  refusesServer = false;
  server = createServer({ cert: pair.certificate, key: pair.key }, (socket) => {
    connections.push(socket);
    socket.on('error', () => undefined);
    socket.once('data', () => {
      if (refusesServer && lastFile.endsWith('/server.key')) return void socket.write('HTTP/1.1 403 Forbidden\r\n\r\n');
      socket.write('HTTP/1.1 101 Switching Protocols\r\n\r\n');
      socket.on('data', () => {
        asked = socket;
        if (!hangs) socket.write(leader);
      });
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const file = (text: string) => new PassThrough().end(text);
  const stream = (path: string): PassThrough | Socket => {
    if (path.startsWith('tcp:')) return connect(port, '127.0.0.1');
    lastFile = path;
    return file(path.endsWith('.key') ? pair.key : pair.certificate);
  };
  source = new DqliteSource({
    sockets: { stream, ...usualTiming } as unknown as NodeSockets,
    daemonPaths: lxdSources,
    now: Date.now,
    onChange: () => statuses.push(source.status),
    onPossibleStop: () => troubles++,
  });
  source.setPolledAddress('127.0.0.1:8443');
});

afterEach(() => {
  source.setPolledAddress(null);
  for (const socket of connections) socket.destroy();
  server.close();
});

test('a dqlite server that hangs has no status after less than 2 s, and has one again when it responds', async () => {
  await expect.poll(() => source.status?.hasStableLeader).toBe(true);
  expect(source.status?.leader).toBe('10.77.8.11:8443');
  hangs = true;
  const start = performance.now();
  await expect.poll(() => source.isLate, { timeout: 5000, interval: 10 }).toBe(true);
  expect(performance.now() - start).toBeLessThan(2000);
  expect([source.status, troubles]).toEqual([null, 1]);
  hangs = false;
  // It resumes on the same connection.
  for (const socket of connections) socket.write(leader);
  await expect.poll(() => source.status?.hasStableLeader).toBe(true);
  expect([source.isLate, connections.length]).toEqual([false, 1]);
});

test('reports no missing leader if the list of servers arrives before the leader', async () => {
  hangs = true;
  const socket = await vi.waitUntil(() => asked);
  socket.write(readRecordedLxdBytes('dqlite-answers.txt', 'servers'));
  socket.write(leader);
  await expect.poll(() => source.settled).toBe(true);
  expect(statuses[0]).toMatchObject({ leader: '10.77.8.11:8443', servers: expect.any(Array) });
});

test('a server that ends its connection is not late, and is asked again', async () => {
  await expect.poll(() => source.status?.hasStableLeader).toBe(true);
  connections[0]?.destroy();
  await expect.poll(() => statuses.at(-1)).toBeNull();
  expect(source.isLate).toBe(false);
  await expect.poll(() => source.status?.hasStableLeader, { timeout: 5000 }).toBe(true);
  expect(connections).toHaveLength(2);
});

test("asks with the cluster's certificate if that of the member is not trusted", async () => {
  refusesServer = true;
  await expect.poll(() => source.settled).toBe(true);
  expect([statuses[0]?.leader, lastFile]).toEqual(['10.77.8.11:8443', `file:${lxdSources.clusterKeyPath}`]);
});
