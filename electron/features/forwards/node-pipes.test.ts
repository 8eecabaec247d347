import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startLocalNode } from '../../../test/fakes/engines/local-node.ts';
import { LocalPort } from './local-port.ts';
import { NodePipes } from './node-pipes.ts';
import { maxConnectionsPerNode } from './port-pipe.ts';

vi.setConfig({ testTimeout: 60_000 });
const soon = (check: () => unknown) => vi.waitFor(check, 20_000);
const echo = (socket: Socket) => void socket.pipe(socket);
const digest = (bytes: Buffer) => createHash('sha256').update(bytes).digest('hex');

/** A server of this machine behind the real `pipe.pl`. */
async function forwarded(serve: (socket: Socket) => void, host = '127.0.0.1') {
  const node = await startLocalNode();
  const server = createServer({ allowHalfOpen: true }, (socket) => serve(socket.on('error', () => socket.destroy())));
  await once(server.listen({ port: 0, host, backlog: 1024 }), 'listening');
  const { port } = server.address() as AddressInfo;
  const said: string[] = [];
  const say = (message: string) => void said.push(message);
  const pipes = new NodePipes(node.engine, 'a', [port]).on('refused', say);
  const listener = new LocalPort(0, (client) => pipes.connect('node-1', port, client), say, say);
  onTestFinished(async () => {
    listener.close();
    pipes.close();
    server.close();
    await soon(() => expect(node.programs.running).toBe(0));
    node.remove();
  });
  await pipes.open('node-1');
  await listener.open(port);
  pipes.on('change', () => listener.setObstacle(pipes.explainUnreachable('node-1', port)));
  const local = Number(listener.address.split(':')[1]);
  const dial = () => connect({ port: local, host: '127.0.0.1', allowHalfOpen: true });
  return { node, server, port, local, pipes, said, dial, ask: (words: string) => text(dial().end(words)) };
}

async function greeted(client: Socket): Promise<Socket> {
  client.on('error', () => client.destroy()).write('hello');
  await once(client, 'data');
  return client;
}

test('carries large transfers on many connections unchanged, through one program', async () => {
  const { node, dial } = await forwarded(echo);
  const sent = Array.from({ length: 20 }, () => randomBytes(1_000_000));
  const back = await Promise.all(sent.map((bytes) => buffer(dial().end(bytes))));
  expect(back.map(digest)).toEqual(sent.map(digest));
  expect(node.programs.started).toBe(1);
});

test('lets a client go on writing after the server has ended its side', async () => {
  let received: Promise<Buffer> | undefined;
  const { dial } = await forwarded((socket) => {
    received = buffer(socket.end());
  });
  const client = dial().resume();
  await once(client, 'end');
  const bytes = randomBytes(2_000_000);
  await once(client.end(bytes), 'close');
  expect(digest((await received) ?? Buffer.alloc(0))).toBe(digest(bytes));
});

test('stops the senders of connections that nobody reads, and serves the others', async () => {
  const piece = Buffer.alloc(65_536);
  let written = 0;
  const flood = (socket: Socket) => socket.write(piece, (error) => error ?? ((written += piece.length), flood(socket)));
  let isStalling = true;
  let stalled = 0;
  const { dial, ask } = await forwarded((socket) => (isStalling ? (stalled++, flood(socket)) : echo(socket)));
  for (let count = 0; count < 4; count++) flood(dial().on('error', () => undefined));
  await soon(() => expect(stalled).toBe(4));
  isStalling = false;
  const long = 'x'.repeat(1_000_000);
  await soon(async () => {
    const before = written;
    expect(await ask(long)).toHaveLength(long.length);
    expect(written).toBe(before);
  });
});

test('resets a connection above the limit, says why, and has room again when one has ended', async () => {
  const { dial, ask, said } = await forwarded(echo);
  const clients = await Promise.all(Array.from({ length: maxConnectionsPerNode }, () => greeted(dial())));
  await expect(text(dial())).rejects.toThrow('ECONNRESET');
  expect(said).toEqual([expect.stringContaining('the limit of 512 connections to one node is reached')]);
  clients[0]?.end();
  await soon(async () => expect(await ask('again')).toBe('again'));
});

test('passes a reset on in both directions', async () => {
  const served: Socket[] = [];
  const { dial } = await forwarded((socket) => (served.push(socket), echo(socket)));
  const [first, second] = [await greeted(dial()), await greeted(dial())];
  first.resetAndDestroy();
  served[1]?.resetAndDestroy();
  await soon(() => expect([served[0]?.errored, second.errored]).toMatchObject(Array(2).fill({ code: 'ECONNRESET' })));
});

test('reaches a server that listens on another address of the node', async () => {
  expect(await (await forwarded(echo, '127.0.0.7')).ask('there')).toBe('there');
});

test('refuses while nothing listens in the node, keeps open connections, and gets its port back', async () => {
  const { server, port, local, dial, ask, said } = await forwarded(echo);
  const open = await greeted(dial());
  server.close();
  await soon(() => expect(said.at(-1)).toContain(`refuses connections. Nothing listens on port ${port} of node-1.`));
  await expect(ask('now')).rejects.toThrow('ECONNREFUSED');
  await greeted(open);

  const other = createServer();
  await once(other.listen(local, '127.0.0.1'), 'listening');
  server.listen(port, '127.0.0.1');
  await soon(() => expect(said.at(-1)).toContain('is in use'));
  other.close();
  await soon(() => expect(said.at(-1)).toContain('accepts connections'));
  expect(await ask('back')).toBe('back');
});

test('already refuses when a client learns that its node has died, and accepts when the node is back', async () => {
  const { node, pipes, dial, ask } = await forwarded(echo);
  const open = await greeted(dial());
  node.killProgram();
  await once(open, 'error');
  await expect(ask('now')).rejects.toThrow('ECONNREFUSED');
  pipes.updateRunningNodes([{ name: 'node-1', state: 'running', cut: false }]);
  await soon(async () => expect(await ask('back')).toBe('back'));
});
