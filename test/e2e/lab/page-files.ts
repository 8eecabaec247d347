import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from '@playwright/test';
import { readStatic } from '../../../electron/serve/static-files.ts';

/** Serves a built page while a tab is open. Routes of Playwright would take longer for its script than most tests do. @returns the origin */
export async function servePage(page: Page, folder: string): Promise<string> {
  const server = createServer((request, response) => {
    void readStatic(folder, request.url ?? '/').then((file) =>
      file === null ? response.writeHead(404).end() : response.setHeader('content-type', file.type).end(file.body),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  page.once('close', () => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
