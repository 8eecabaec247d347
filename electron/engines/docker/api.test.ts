import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import url from 'node:url';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { DockerApi } from './api.ts';

let folder: string;
let server: Server;
let api: DockerApi;
let answer: (request: IncomingMessage, response: ServerResponse) => void;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-api-'));
  server = createServer((request, response) => answer(request, response));
  server.listen(join(folder, 'engine.sock'));
  await once(server, 'listening');
  api = new DockerApi({ socketPath: join(folder, 'engine.sock') });
});

afterEach(async () => {
  api.close();
  server.closeAllConnections();
  server.close();
  await rm(folder, { recursive: true });
});

const call = { method: 'GET', path: '/x', purpose: 'do it' } as const;

it('encodes the query and the body, and parses the response', async () => {
  answer = (request, response) => {
    const pieces: Buffer[] = [];
    request.on('data', (piece: Buffer) => pieces.push(piece));
    request.on('end', () => {
      const { 'content-type': type } = request.headers;
      response.end(JSON.stringify({ url: request.url, type, body: Buffer.concat(pieces).toString() }));
    });
  };
  const query = { all: true, filters: { label: ['a=b'] } };
  expect(await api.json({ ...call, method: 'POST', query, body: { Name: 'ü' } })).toEqual({
    url: '/x?all=true&filters=%7B%22label%22%3A%5B%22a%3Db%22%5D%7D',
    type: 'application/json',
    body: '{"Name":"ü"}',
  });
});

it("sends the options of dockerode's calls once, and gives a deadline to those that take no signal", async () => {
  const requests: string[] = [];
  answer = (request, response) => {
    text(request).then(
      (body) => {
        requests.push(`${request.method} ${request.url} ${body}`);
        response.end('{"Id":"c"}');
      },
      (error: Error) => response.destroy(error),
    );
  };
  await api.withClient(call, (docker) => docker.createContainer({ name: 'a', Image: 'i' }));
  await api.withClient(call, (docker) => docker.getContainer('c').stop({ t: 3 }));
  await api.withClient(call, (docker) => docker.getNetwork('n').disconnect({ Container: 'c' }));
  expect(requests).toEqual([
    'POST /containers/create?name=a {"Image":"i"}',
    'POST /containers/c/stop?t=3 ',
    'POST /networks/n/disconnect {"Container":"c"}',
  ]);
  answer = () => undefined;
  const history = api.withClient({ purpose: 'do it', timeout: 50 }, (docker) => docker.getImage('i').history());
  await expect(history).rejects.toMatchObject({ code: 'engine/unreachable' });
});

it('does not depend on DOCKER_HOST, which may name another engine', async () => {
  vi.stubEnv('DOCKER_HOST', 'tcp://far:port');
  answer = (_request, response) => void response.end('{"here":true}');
  expect(await api.json(call)).toEqual({ here: true });
  expect(process.env['DOCKER_HOST']).toBe('tcp://far:port');
  vi.unstubAllEnvs();
});

it('returns an empty object for a response without JSON, and accepts no status but the expected ones', async () => {
  answer = (_request, response) => void response.end('OK\n');
  expect(await api.json(call)).toEqual({});
  answer = (_request, response) => void response.writeHead(304).end();
  expect(await api.json({ ...call, acceptedStatuses: [304] })).toEqual({});
  await expect(api.json(call)).rejects.toMatchObject({ code: 'engine/refused' });
});

it("reports the engine's own message when any kind of call is refused", async () => {
  answer = (_request, response) => void response.writeHead(404).end('{"message":"No such container: c898"}\n');
  const refusal = { code: 'engine/not-found', detail: 'No such container: c898' };
  await expect(api.json(call)).rejects.toMatchObject(refusal);
  await expect(api.stream(call)).rejects.toMatchObject(refusal);
  await expect(api.hijack(call)).rejects.toMatchObject(refusal);
});

it('gives up at the deadline, even in the middle of a response, and names the call', async () => {
  answer = (_request, response) => void response.write('{"half":');
  await expect(api.json({ ...call, timeout: 50 })).rejects.toMatchObject({
    code: 'engine/unreachable',
    message: 'The container engine did not respond within 0.05 s (do it).',
  });
});

it('closes the connection to the engine when the signal fires', async () => {
  const abort = new AbortController();
  const closed = new Promise<void>((resolve) => {
    answer = (request) => {
      request.socket.once('close', () => resolve());
      abort.abort();
    };
  });
  await expect(api.json({ ...call, signal: abort.signal })).rejects.toMatchObject({ code: 'cancelled' });
  await closed;
});

it('reuses one connection for consecutive calls', async () => {
  let connections = 0;
  server.on('connection', () => connections++);
  answer = (_request, response) => void response.end('{}');
  for (let asked = 0; asked < 5; asked++) await api.json(call);
  expect(connections).toBe(1);
});

it('returns an upgraded connection without losing bytes that arrived with its headers', async () => {
  server.on('upgrade', (_request, socket: Duplex) => {
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\nfirst ');
    socket.on('data', (bytes: Buffer) => socket.end(`heard ${bytes.toString()}`));
  });
  const socket = await api.hijack({ ...call, method: 'POST', body: {} });
  socket.write('me');
  let heard = '';
  for await (const bytes of socket) heard += String(bytes);
  expect(heard).toBe('first heard me');
});

it('starts an engine of its own again, and repeats what did not reach it', async () => {
  let starts = 0;
  const listen = () => {
    starts += 1;
    server.listen(join(folder, 'engine.sock'));
    return once(server, 'listening');
  };
  const own = new DockerApi({ socketPath: join(folder, 'engine.sock') }, { restart: listen });
  answer = (_request, response) => void response.end('{"n":1}');
  server.close();
  expect(await own.json({ ...call, method: 'POST' })).toEqual({ n: 1 });
  // It ends while it answers: only a call that reads is repeated.
  answer = (request) => {
    answer = (_request, response) => void response.end('{"n":2}');
    server.close();
    request.socket.destroy();
  };
  expect(await own.json(call)).toEqual({ n: 2 });
  answer = (request) => void request.socket.destroy();
  await expect(own.json({ ...call, method: 'POST' })).rejects.toMatchObject({ code: 'engine/unreachable' });
  expect(starts).toBe(2);
  own.close();
});

it('refuses a call with an empty id before it is sent', async () => {
  const call = { method: 'GET', path: '/containers//json', purpose: 'inspect the node' } as const;
  await expect(new DockerApi({ socketPath: 'unused' }).json(call)).rejects.toMatchObject({ code: 'engine/not-found' });
});

it('reaches a TCP port without `url.parse`, for which Node 24 prints a warning', async () => {
  const tcpServer = createServer(({ url: path, headers }, response) =>
    response.end(JSON.stringify([headers.host, path])),
  );
  await once(tcpServer.listen(0, '127.0.0.1'), 'listening');
  const { port } = tcpServer.address() as AddressInfo;
  const tcpApi = new DockerApi({ host: '127.0.0.1', port });
  const parse = vi.spyOn(url, 'parse');
  onTestFinished(() => {
    parse.mockRestore();
    tcpApi.close();
    tcpServer.close();
  });
  expect(await tcpApi.json({ ...call, query: { name: 'a b' } })).toEqual([`127.0.0.1:${port}`, '/x?name=a%20b']);
  expect(parse).not.toHaveBeenCalled();
});
