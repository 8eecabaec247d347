import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { Refusal } from './refusal.ts';

/** One call of the API. */
export interface Call {
  /** Parts of the path, e.g. `id`. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly content: Buffer;
  /** The content as parsed JSON. */
  readonly body: <T>() => T;
  readonly response: ServerResponse;
}

/**
 * Handlers by method and path. `:id` is one part of the path, `*id` can have several. What a handler returns is the
 * response: bytes, or a value as JSON. A handler can also write the response itself.
 */
export type Routes = Readonly<Record<string, (call: Call) => unknown>>;

/** Takes over the connection of a call that begins the streams of a command. `accept` sends the response. */
export type Upgrade = (id: string, socket: Socket, accept: () => void) => Promise<void>;

/** Serves the API over HTTP. */
export function serveApi(routes: Routes, upgrade: Upgrade): Server {
  const table = Object.entries(routes).map(([route, handle]) => {
    const [method = '', path = ''] = route.split(' ');
    const pattern = path.replaceAll(/:(\w+)/g, '(?<$1>[^/]+)').replaceAll(/\*(\w+)/g, '(?<$1>.+)');
    return { method, pattern: new RegExp(`^${pattern}$`), handle };
  });

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const content = await buffer(request);
    const { path, query } = addressOf(request);
    for (const { method, pattern, handle } of table) {
      const found = method === request.method?.replace('HEAD', 'GET') ? pattern.exec(path) : null;
      if (found === null) continue;
      const parameters = Object.fromEntries(
        Object.entries(found.groups ?? {}).map(([name, value]) => [name, decodeURIComponent(value)]),
      );
      const body = <T>() => JSON.parse(content.toString()) as T;
      const result = await handle({ parameters, query, content, body, response });
      if (response.headersSent) return;
      if (result === undefined) response.writeHead(204).end();
      else response.end(Buffer.isBuffer(result) ? result : JSON.stringify(result));
      return;
    }
    throw new Refusal(404, `page not found: ${request.method} ${path}`);
  }

  const server = createServer((request, response) => {
    answer(request, response).catch((error: unknown) => {
      if (response.headersSent) return response.destroy();
      const { status, message } = explain(error);
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify({ message }));
    });
  });
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    const id = /^\/exec\/([^/]+)\/start$/.exec(addressOf(request).path)?.[1] ?? '';
    const begin = async () => {
      await skipBody(socket, head, Number(request.headers['content-length'] ?? 0));
      await upgrade(id, socket, () =>
        socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n'),
      );
    };
    begin().catch((error: unknown) => {
      const { status, message } = explain(error);
      const body = JSON.stringify({ message });
      const length = Buffer.byteLength(body);
      socket.end(`HTTP/1.1 ${status} Error\r\nContent-Length: ${length}\r\nConnection: close\r\n\r\n${body}`);
    });
  });
  return server;
}

/** Clients can put the version of the API before the path, e.g. `/v1.41/info`. */
function addressOf(request: IncomingMessage): { readonly path: string; readonly query: URLSearchParams } {
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://owner');
  return { path: pathname.replace(/^\/v\d+\.\d+(?=\/)/, ''), query: searchParams };
}

function explain(error: unknown): { readonly status: number; readonly message: string } {
  if (error instanceof Refusal) return { status: error.status, message: error.message };
  console.error(error);
  return { status: 500, message: error instanceof Error ? error.message : String(error) };
}

/** After the headers, Node leaves the connection as it is, so the body still comes before the input of the command. */
async function skipBody(socket: Socket, head: Buffer, length: number): Promise<void> {
  let got = head;
  while (got.length < length) {
    const more = await new Promise<Buffer>((resolve, reject) => {
      socket.once('data', resolve);
      socket.once('close', () => reject(new Error('The client has closed the connection.')));
    });
    got = Buffer.concat([got, more]);
  }
  socket.pause();
  if (got.length > length) socket.unshift(got.subarray(length));
}
