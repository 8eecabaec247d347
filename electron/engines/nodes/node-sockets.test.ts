import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer as createHttpServer, get } from 'node:http';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { startLocalNode, type LocalNode } from '../../../test/fakes/engines/local-node.ts';
import { NodeSockets, type NodeSocket } from './node-sockets.ts';

let node: LocalNode;
let sockets: NodeSockets;
const servers: Server[] = [];

beforeEach(async () => {
  node = await startLocalNode();
  sockets = new NodeSockets(node.engine, node.id);
});

afterEach(async () => {
  sockets.close();
  for (const server of servers.splice(0)) server.close();
  await vi.waitFor(() => expect(node.programs.running).toBe(0), 3000);
  node.remove();
});

const path = (name: string) => join(node.folder, name);

async function listen(name: string, onSocket: (socket: Socket) => void): Promise<Server> {
  const server = createServer(onSocket);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(path(name), resolve));
  return server;
}

/** Records everything that arrives from a socket. */
function record(socket: NodeSocket): { text: string; closed: string | null; absent: boolean } {
  const recorded = { text: '', closed: null as string | null, absent: false };
  socket.onText((text) => (recorded.text += text));
  socket.onClose((reason) => (recorded.closed = reason));
  socket.onAbsent(() => (recorded.absent = true));
  return recorded;
}

test('one program carries several sockets, with all data in order', async () => {
  await listen('echo', (socket) => socket.pipe(socket));
  await listen('upper', (socket) => socket.on('data', (bytes) => socket.write(bytes.toString().toUpperCase())));
  const [echo, upper] = [sockets.open(path('echo')), sockets.open(path('upper'))];
  const [fromEcho, fromUpper] = [record(echo), record(upper)];
  const big = '{"ä\n}'.repeat(60_000);
  echo.write(big);
  upper.write('hello');
  await vi.waitFor(() => expect([fromEcho.text.length, fromUpper.text]).toEqual([big.length, 'HELLO']), 5000);
  expect(fromEcho.text === big).toBe(true);
  expect(node.programs.started).toBe(1);
  sockets.close();
  expect(fromEcho.closed).toBe('closed');
});

test('reports that nobody listens, and sends earlier data as soon as somebody does', async () => {
  const socket = sockets.open(path('late'));
  const late = record(socket);
  socket.write('early');
  await vi.waitFor(() => expect(late.absent).toBe(true), 3000);
  await listen('late', (peer) => peer.pipe(peer));
  await vi.waitFor(() => expect(late.text).toBe('early'), 3000);
});

test('reports that a server listens, also after it has hung for so long that its queue is full', async () => {
  const server = spawn(process.execPath, [
    '-e',
    'net.createServer().listen({ path: process.argv[1], backlog: 1 }, () => process.kill(process.pid, "SIGSTOP"))',
    path('hung'),
  ]);
  onTestFinished(() => void server.kill('SIGKILL'));
  await vi.waitFor(() => expect(readFileSync(`/proc/${server.pid}/stat`, 'utf8')).toContain(') T '), 10_000);
  const reports = Array.from({ length: 5 }, () => {
    const socket = sockets.open(path('hung'));
    return new Promise((resolve) => {
      socket.onListening(() => resolve('listens'));
      socket.onAbsent(() => resolve('absent'));
    });
  });
  expect(new Set(await Promise.all(reports))).toEqual(new Set(['listens']));
});

test('reads open sockets before it opens the next one, so many new connections do not delay answers', async () => {
  const order: string[] = [];
  // The kernel answers this one while it is being opened.
  sockets.open('addresses:').onText(() => order.push('addresses'));
  for (const name of ['one', 'two']) sockets.open(path(name)).onAbsent(() => order.push(name));
  await vi.waitFor(() => expect(order).toEqual(expect.arrayContaining(['addresses', 'one', 'two'])), 3000);
  expect(order[0]).toBe('addresses');
});

test('reports the end of one socket while another stays open', async () => {
  await listen('ends', (socket) => socket.end('bye'));
  await listen('stays', (socket) => socket.pipe(socket));
  const [ends, stays] = [sockets.open(path('ends')), sockets.open(path('stays'))];
  const [fromEnds, fromStays] = [record(ends), record(stays)];
  await vi.waitFor(() => expect(fromEnds).toMatchObject({ text: 'bye', closed: 'end of file' }), 3000);
  stays.write('still here');
  await vi.waitFor(() => expect(fromStays).toMatchObject({ text: 'still here', closed: null }), 3000);
});

test('closing one socket ends only its own connection', async () => {
  let [connections, ended] = [0, false];
  await listen('one', (socket) => {
    connections++;
    socket.resume().on('end', () => (ended = true));
  });
  sockets.open(path('one')).close();
  const one = sockets.open(path('one'));
  one.write('x');
  await vi.waitFor(() => expect(connections).toBe(1), 3000);
  one.close();
  await vi.waitFor(() => expect([ended, node.programs.running]).toEqual([true, 1]), 3000);
});

test('all sockets end with their node, and a new socket starts the program again', async () => {
  await listen('echo', (socket) => socket.pipe(socket));
  const first = record(sockets.open(path('echo')));
  await vi.waitFor(() => expect(node.programs.started).toBe(1));
  await node.engine.nodes.kill(node.id);
  node.killProgram();
  await vi.waitFor(() => expect(first.closed).not.toBeNull(), 3000);
  const stopped = record(sockets.open(path('echo')));
  await vi.waitFor(() => expect(stopped.closed).toMatch(/not run/), 3000);
  await node.engine.nodes.start(node.id);
  const next = sockets.open(path('echo'));
  const fromNext = record(next);
  next.write('back');
  await vi.waitFor(() => expect(fromNext.text).toBe('back'), 3000);
});

test('the HTTP client of Node.js works over a unix socket, and over TCP to an address of the node itself', async () => {
  const bytes = Uint8Array.from({ length: 200_000 }, (_, i) => i % 256);
  const server = () => {
    const made = createHttpServer((request, response) => response.end(request.url === '/big' ? bytes : 'small'));
    servers.push(made);
    return made;
  };
  await new Promise<void>((resolve) => server().listen(path('http'), resolve));
  const tcp = server();
  await new Promise<void>((resolve) => tcp.listen(0, '127.0.0.1', resolve));
  const fetched = (socket: string, url: string) =>
    new Promise<Buffer>((resolve, reject) =>
      get({ path: url, createConnection: () => sockets.stream(socket) }, (response) => resolve(buffer(response))).on(
        'error',
        reject,
      ),
    );
  const own = `tcp:127.0.0.1:${(tcp.address() as AddressInfo).port}`;
  const answers = await Promise.all([fetched(path('http'), '/big'), fetched(own, '/big'), fetched(own, '/')]);
  expect(answers.map((answer) => answer.equals(Buffer.from(bytes)))).toEqual([true, true, false]);
  expect(answers[2]?.toString()).toBe('small');
  await expect(fetched(path('nobody'), '/')).rejects.toThrow(/nobody listens/);
  await expect(fetched('tcp:127.0.0.1:1', '/')).rejects.toThrow(/refused/);
  // Nothing is sent to an address that does not belong to the node.
  await expect(fetched('tcp:192.0.2.1:80', '/')).rejects.toThrow(/assign requested address/);
  expect(node.programs.started).toBe(1);
});

test('connects to another node, sends earlier data, and reports a refused connection', async () => {
  const server = createServer((socket) => socket.on('data', (bytes) => socket.write(`got ${bytes.toString()}`)));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const socket = sockets.open(`peer:tcp:127.0.0.1:${String(port)}`);
  const peer = record(socket);
  socket.write('early');
  await vi.waitFor(() => expect(peer.text).toBe('got early'), 3000);
  socket.close();
  await new Promise((resolve) => server.close(resolve));
  const nobody = record(sockets.open(`peer:tcp:127.0.0.1:${String(port)}`));
  await vi.waitFor(() => expect(nobody.closed).toBe('Connection refused'), 3000);
});

test('if the engine cannot start the program, all sockets end with the reason that it prints', async () => {
  node.engine.onAttach = (program) =>
    void setImmediate(() => program.print(Buffer.from('OCI runtime exec failed: no such process\n')));
  const reason = new Promise<string>((resolve) => sockets.open('/run/x.sock').onClose(resolve));
  expect(await reason).toBe('OCI runtime exec failed: no such process');
});

test('gives up a program that never responds, and starts another one for the next socket', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { onAttach } = node.engine;
  node.engine.onAttach = () => undefined;
  sockets.timeoutFactor = 2;
  const first = record(sockets.open(path('echo')));
  await vi.advanceTimersByTimeAsync(29_000);
  expect(first.closed).toBeNull();
  await vi.advanceTimersByTimeAsync(1000);
  expect(first.closed).toBe('the relay has not responded within 30 s');

  node.engine.onAttach = onAttach;
  await listen('echo', (socket) => socket.pipe(socket));
  const next = sockets.open(path('echo'));
  next.write('back');
  expect(await new Promise((resolve) => next.onText(resolve))).toBe('back');
  const fromNext = record(next);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(fromNext.closed).toBeNull();
  vi.useRealTimers();
});

test("keeps an observer's connections until a new relay runs, and answers pings through that one", async () => {
  await listen('echo', (socket) => socket.pipe(socket));
  let closedAtReconnection: string | null = 'never';
  const onReconnected = () => (closedAtReconnection = received.closed);
  sockets = new NodeSockets(node.engine, node.id, { onSilenceChange: () => {}, onReconnected });
  const socket = sockets.open(path('echo'));
  const received = record(socket);
  socket.write('a');
  await vi.waitFor(() => expect(received.text).toBe('a'), 10_000);
  node.killProgram();
  await vi.waitFor(() => expect(received.closed).not.toBeNull(), 10_000);
  await sockets.clock?.waitForContact();
  expect([closedAtReconnection, node.programs.started, sockets.clock?.lapseCount]).toEqual([null, 2, 1]);
});
