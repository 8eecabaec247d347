import { spawn } from 'node:child_process';
import { chmodSync, statfsSync, writeFileSync } from 'node:fs';
import { createServer, connect, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { startLocalNode, type LocalNode } from '../../../test/fakes/engines/local-node.ts';
import { buildNodeProgramCommand } from '../commands/program.ts';
import { readFreeBytes } from './free-space.ts';
import { NodeSockets } from './node-sockets.ts';

let node: LocalNode;
let sockets: NodeSockets;

beforeEach(async () => {
  node = await startLocalNode();
  sockets = new NodeSockets(node.engine, node.id);
});

afterEach(async () => {
  sockets.close();
  await vi.waitFor(() => expect(node.programs.running).toBe(0), 3000);
  node.remove();
});

const path = (name: string) => join(node.folder, name);
const read = (opened: string) => buffer(sockets.stream(opened));

test('reads a whole file or its end, and reports why a file cannot be read', async () => {
  writeFileSync(path('some'), Buffer.from([0, 255, 10, 13, 0]));
  expect([...(await read(`file:${path('some')}`))]).toEqual([0, 255, 10, 13, 0]);
  writeFileSync(path('long'), `${'a'.repeat(20_000)}end`);
  expect((await read(`tail:${path('long')}`)).toString()).toBe(`${'a'.repeat(16_381)}end`);
  await expect(read(`file:${path('none')}`)).rejects.toThrow(/No such file/);
});

test('knocks at a port without a connection that its server could count', async () => {
  let accepted = 0;
  const server = createServer((socket) => socket.on('error', () => undefined).end(String(++accepted)));
  await new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(null)));
  const { port } = server.address() as AddressInfo;
  expect(String(await read(`knock:127.0.0.1:${port} 2`))).toBe('');
  expect(String(await buffer(connect(port, '127.0.0.1')))).toBe('1');
  await new Promise((resolve) => server.close(resolve));
  expect(String(await read(`knock:127.0.0.1:${port} 2`))).toBe('');
});

test('reports the free space under a path', async () => {
  const { bavail, bsize } = statfsSync(node.folder);
  // Other programs write meanwhile.
  expect(((await readFreeBytes(sockets, node.folder)) ?? 0) / (bavail * bsize)).toBeCloseTo(1, 1);
  expect(await readFreeBytes(sockets, '/proc')).toBe(0);
  expect(await readFreeBytes(sockets, path('none'))).toBeNull();
});

test.skipIf(process.getuid?.() !== 0)('reads a file as another user, and is root again afterwards', async () => {
  chmodSync(node.folder, 0o755);
  writeFileSync(path('own'), 'text', { mode: 0o600 });
  await expect(read(`file-as:nobody:${path('own')}`)).rejects.toThrow(/Permission denied/);
  await expect(read(`file-as:nobody:${path('none')}`)).rejects.toThrow(/No such file/);
  await expect(read(`tail-as:nobody:${path('own')}`)).rejects.toThrow(/Permission denied/);
  expect(Number(await read(`space-as:nobody:${path('own')}`))).toBeGreaterThan(0);
  expect((await read(`file:${path('own')}`)).toString()).toBe('text');
});

test('lists the TCP sockets of the process in a pid file, and of no other', async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const client = connect(port, '127.0.0.1');
  await new Promise((resolve) => client.once('connect', resolve));
  const other = spawn('sleep', ['30']);
  writeFileSync(path('own.pid'), `${process.pid}\n`);
  writeFileSync(path('other.pid'), `${String(other.pid)}\n`);
  const hex = port.toString(16).toUpperCase().padStart(4, '0');
  // LOCAL REMOTE STATE, where 01 is established.
  expect((await read(`sockets:${path('own.pid')}`)).toString()).toMatch(
    new RegExp(`^\\w+:\\w{4} 0100007F:${hex} 01$`, 'm'),
  );
  expect((await read(`sockets:${path('other.pid')}`)).toString()).toBe('');
  await expect(read(`sockets:${path('none.pid')}`)).rejects.toThrow(/No such file/);
  other.kill();
  client.destroy();
  server.close();
});

test('if Quorate is killed, the last request is sent until a server has done it', async () => {
  const requests: string[] = [];
  const listen = async (answer: string) => {
    const server = createServer((socket: Socket) =>
      socket.on('data', (bytes) => {
        requests.push(`${answer}: ${bytes.toString()}`);
        socket.write(answer);
      }),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return { server, path: `peer:tcp:127.0.0.1:${(server.address() as AddressInfo).port}` };
  };
  const servers = [await listen('1 deleted, then failed'), await listen('2 deleted'), await listen('never asked')];
  // A node has socat, this machine may not.
  const socat = `#!/usr/bin/perl
use IO::Socket::INET; my ($to) = $ARGV[-1] =~ /^TCP4:([0-9.:]+),/; my $s = IO::Socket::INET->new($to) or exit 1;
if (my $pid = fork) { while (sysread $s, my $b, 4096) { syswrite STDOUT, $b } kill 'TERM', $pid } else { while (sysread STDIN, my $b, 4096) { syswrite $s, $b } }`;
  writeFileSync(path('socat'), socat);
  chmodSync(path('socat'), 0o755);
  vi.stubEnv('PATH', `${node.folder}:${process.env['PATH'] ?? ''}`);

  const [program = '', ...args] = buildNodeProgramCommand('relay');
  const relay = spawn(program, args, { stdio: ['pipe', 'ignore', 'inherit'] });
  const request = ['delete rows', 'deleted', 'failed', ...servers.map((server) => server.path)].join('\n');
  relay.stdin.end(`H 0 0\nW 0 ${request.length}\n${request}`);
  await new Promise((resolve) => relay.once('close', resolve));
  expect(requests).toEqual(['1 deleted, then failed: delete rows', '2 deleted: delete rows']);

  vi.unstubAllEnvs();
  for (const { server } of servers) server.close();
});

test('the program ends by itself if its input stays open but its first frame is not answered', async () => {
  const ends = async (answer: string) => {
    const [program = '', ...args] = buildNodeProgramCommand('relay');
    const child = spawn(program, [...args, '1'], { stdio: ['pipe', 'pipe', 'ignore'] });
    const first = new Promise<string>((resolve) =>
      child.stdout.once('data', (bytes: Buffer) => resolve(String(bytes))),
    );
    const ended = new Promise<boolean>((resolve) => {
      child.once('close', () => resolve(true));
      setTimeout(() => resolve(false), 4000);
    });
    expect(await first).toBe('H 0 0\n');
    child.stdin.write(answer);
    const hasEnded = await ended;
    child.stdin.end();
    return hasEnded;
  };
  expect(await Promise.all([ends('O 1 10\n/not/there'), ends('H 0 0\n')])).toEqual([true, false]);
});
