import { readFile, realpath } from 'node:fs/promises';
import { extname, join, sep } from 'node:path';
import { contentSecurityPolicy } from '../lib/security-policy.ts';

/**
 * The URL scheme from which the desktop app loads its page. It is used instead of `file:`, so that the page has its own
 * origin and cannot read other files.
 */
export const appScheme = 'quorate-app';
export const appOrigin = `${appScheme}://app`;

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.woff2': 'font/woff2',
  '.json': 'application/json',
};

/**
 * Serves a file of the renderer. Paths outside the folder and other hosts get 404, and methods other than GET get 405.
 * Every response carries the content security policy.
 * @param folder absolute path of `dist/renderer`
 */
export async function serveAppFile(
  folder: string,
  request: { readonly method: string; readonly url: string },
): Promise<Response> {
  const headers = { 'content-security-policy': contentSecurityPolicy, 'x-content-type-options': 'nosniff' };
  if (request.method !== 'GET') return new Response(null, { status: 405, headers });
  const notFound = new Response(null, { status: 404, headers });
  const url = new URL(request.url);
  if (url.host !== 'app') return notFound;
  try {
    // Resolve links first, since a link in the folder can lead outside.
    const path = await realpath(join(folder, decodeURIComponent(url.pathname === '/' ? '/index.html' : url.pathname)));
    if (!path.startsWith((await realpath(folder)) + sep)) return notFound;
    const body = await readFile(path);
    const type = contentTypes[extname(path)] ?? 'application/octet-stream';
    return new Response(new Uint8Array(body), { headers: { ...headers, 'content-type': type } });
  } catch {
    return notFound;
  }
}
