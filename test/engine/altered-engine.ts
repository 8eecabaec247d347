import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { ContainerCreateOptions } from 'dockerode';
import { onTestFinished } from 'vitest';

const dockerSocket = '/var/run/docker.sock';

/** How an altered engine differs from the machine's Docker. A test can change these at any time. */
export interface Alterations {
  /** Replaces fields of `GET /info` and `GET /version`. */
  properties?: object;
  /** Changes a container before Docker creates it. An error becomes the response. */
  onCreate?: ((body: ContainerCreateOptions, name: string) => void | Promise<void>) | undefined;
  /** Is called before Docker gets a request. */
  onRequest?: ((path: string) => void) | undefined;
}

/**
 * Serves the machine's Docker on another socket until the test ends, with alterations that make its real containers
 * fail as they do on other people's engines.
 * @returns the environment in which `quorate` uses it, with an empty state folder, and the containers that it created
 */
export async function serveAlteredEngine(alterations: Alterations) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-altered-'));
  const createdNames: string[] = [];
  const sockets = new Set<Socket>();

  async function forward(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url: path = '', method, headers } = incoming;
    alterations.onRequest?.(path);
    let body: string | undefined;
    if (path.includes('/containers/create')) {
      const container = (await json(incoming)) as ContainerCreateOptions;
      const name = new URL(path, 'http://docker').searchParams.get('name') ?? '';
      await alterations.onCreate?.(container, name);
      createdNames.push(name);
      body = JSON.stringify(container);
      headers['content-length'] = String(Buffer.byteLength(body));
    }
    const outgoing = request({ socketPath: dockerSocket, path, method, headers, agent: false });
    response.once('close', () => outgoing.destroy());
    if (body === undefined) incoming.pipe(outgoing);
    else outgoing.end(body);
    const [answer] = (await once(outgoing, 'response')) as [IncomingMessage];
    if (/\/(info|version)$/.test(path))
      return void response.end(JSON.stringify({ ...((await json(answer)) as object), ...alterations.properties }));
    response.writeHead(answer.statusCode ?? 500, { ...answer.headers, connection: 'keep-alive' }).flushHeaders();
    answer.pipe(response);
  }

  const server = createServer({ requestTimeout: 0 }, (incoming, response) => {
    forward(incoming, response).catch(({ message }: Error) => response.writeHead(500).end(JSON.stringify({ message })));
  });
  server.on('connection', (socket) => sockets.add(socket));
  server.on('upgrade', ({ method, url, headers }: IncomingMessage, socket: Socket, head: Buffer) => {
    alterations.onRequest?.(url ?? '');
    const docker = connect({ path: dockerSocket, allowHalfOpen: true });
    const headerLines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    docker.write(`${method} ${url} HTTP/1.1\r\n${headerLines.join('')}\r\n`);
    docker.write(head);
    socket.pipe(docker).pipe(socket);
    socket.on('error', () => docker.destroy()).on('close', () => docker.destroy());
    docker.on('error', () => socket.destroy());
  });
  await once(server.listen(join(folder, 'docker.sock')), 'listening');
  onTestFinished(async () => {
    sockets.forEach((socket) => socket.destroy());
    server.close();
    await rm(folder, { recursive: true });
  });
  const environment = { DOCKER_HOST: `unix://${join(folder, 'docker.sock')}`, XDG_STATE_HOME: join(folder, 'state') };
  return { environment, createdNames };
}
