import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { readStaticFile } from '../../../electron/web/static-files.ts';

const origins = new Map<string, Promise<string>>();

/**
 * Serves a built page until this process ends. A tab only keeps the compiled script while its address stays the same.
 * Routes of Playwright would take longer for that script than most tests do.
 * @returns the origin
 */
export function servePage(folder: string): Promise<string> {
  const origin = origins.get(folder) ?? listen(folder);
  origins.set(folder, origin);
  return origin;
}

async function listen(folder: string): Promise<string> {
  const server = createServer((request, response) => {
    void readStaticFile(folder, request.url ?? '/').then((file) =>
      file === null ? response.writeHead(404).end() : response.setHeader('content-type', file.type).end(file.body),
    );
  });
  server.on('connection', (socket) => socket.unref());
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
