import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { OwnerApiError } from './api-error.ts';

/** One request to the owner process's API, as a route handler sees it. */
export interface OwnerApiRequest {
  /** The parameters in the path, e.g. `id`. */
  readonly parameters: Readonly<Record<string, string>>;
  readonly query: URLSearchParams;
  readonly rawBody: Buffer;
  /** Parses the body as JSON. */
  readonly parseJsonBody: <T>() => T;
  readonly response: ServerResponse;
}

/**
 * Handlers by method and path. `:id` matches one path segment, and `*id` one or more. A handler returns the response as
 * bytes or as a value to encode as JSON, or writes the response itself.
 */
export type OwnerApiRoutes = Readonly<Record<string, (request: OwnerApiRequest) => unknown>>;

/**
 * Takes over the connection of an `/exec/ID/start` request for the command's streams. `accept` sends the upgrade
 * response.
 */
export type ExecUpgradeHandler = (id: string, socket: Socket, accept: () => void) => Promise<void>;

/**
 * Creates the HTTP server for the Docker-compatible API of the owner process, which runs all virtual machines. An
 * ordinary request goes to the first of `routes` that matches. A request to upgrade the connection starts a command,
 * and goes to `handleExecUpgrade`. Errors become JSON responses with a `message`, as in Docker.
 */
export function createOwnerApiServer(routes: OwnerApiRoutes, handleExecUpgrade: ExecUpgradeHandler): Server {
  const compiledRoutes = Object.entries(routes).map(([route, handle]) => {
    const [method = '', path = ''] = route.split(' ');
    // Turns `/containers/:id` into `/containers/(?<id>[^/]+)`.
    const pattern = path.replaceAll(/:(\w+)/g, '(?<$1>[^/]+)').replaceAll(/\*(\w+)/g, '(?<$1>.+)');
    return { method, pattern: new RegExp(`^${pattern}$`), handle };
  });

  async function handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const rawBody = await buffer(request);
    const { path, query } = parseRequestUrl(request);
    for (const { method, pattern, handle } of compiledRoutes) {
      // A HEAD request is served by the GET route.
      const match = method === request.method?.replace('HEAD', 'GET') ? pattern.exec(path) : null;
      if (match === null) continue;
      const parameters = Object.fromEntries(
        Object.entries(match.groups ?? {}).map(([name, value]) => [name, decodeURIComponent(value)]),
      );
      const parseJsonBody = <T>() => JSON.parse(rawBody.toString()) as T;
      const result = await handle({ parameters, query, rawBody, parseJsonBody, response });
      if (response.headersSent) return;
      if (result === undefined) response.writeHead(204).end();
      else response.end(Buffer.isBuffer(result) ? result : JSON.stringify(result));
      return;
    }
    throw new OwnerApiError(404, `page not found: ${request.method} ${path}`);
  }

  const server = createServer((request, response) => {
    handleRequest(request, response).catch((error: unknown) => {
      if (response.headersSent) return response.destroy();
      const { status, message } = toErrorResponse(error);
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify({ message }));
    });
  });
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    const execId = /^\/exec\/([^/]+)\/start$/.exec(parseRequestUrl(request).path)?.[1] ?? '';
    const startCommand = async () => {
      await skipBody(socket, head, Number(request.headers['content-length'] ?? 0));
      await handleExecUpgrade(execId, socket, () =>
        socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n'),
      );
    };
    startCommand().catch((error: unknown) => {
      const { status, message } = toErrorResponse(error);
      const body = JSON.stringify({ message });
      const length = Buffer.byteLength(body);
      socket.end(`HTTP/1.1 ${status} Error\r\nContent-Length: ${length}\r\nConnection: close\r\n\r\n${body}`);
    });
  });
  return server;
}

/** Splits a request's URL into path and query, dropping an API version prefix as in `/v1.41/info`. */
function parseRequestUrl(request: IncomingMessage): { readonly path: string; readonly query: URLSearchParams } {
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://owner');
  return { path: pathname.replace(/^\/v\d+\.\d+(?=\/)/, ''), query: searchParams };
}

function toErrorResponse(error: unknown): { readonly status: number; readonly message: string } {
  if (error instanceof OwnerApiError) return { status: error.status, message: error.message };
  console.error(error);
  return { status: 500, message: error instanceof Error ? error.message : String(error) };
}

/**
 * Discards the body of an upgrade request. Node.js leaves the body on the connection, where it precedes the command's
 * stdin.
 * @param head the bytes that have already been read after the headers
 * @param length the size of the body
 */
async function skipBody(socket: Socket, head: Buffer, length: number): Promise<void> {
  let received = head;
  while (received.length < length) {
    const more = await new Promise<Buffer>((resolve, reject) => {
      socket.once('data', resolve);
      socket.once('close', () => reject(new Error('The client has closed the connection.')));
    });
    received = Buffer.concat([received, more]);
  }
  socket.pause();
  if (received.length > length) socket.unshift(received.subarray(length));
}
