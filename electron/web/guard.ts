import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

/**
 * The WebSocket sub-protocol that a page requests. The page sends its access token as a second sub-protocol,
 * `token.TOKEN`, which the server never selects.
 */
export const subProtocol = 'quorate';
const tokenPrefix = 'token.';

/** Path of the WebSocket. */
const socketPath = '/rpc';

/**
 * Matches the loopback host names with any port, since a port forwarded by ssh can have another number on the user's
 * computer. Any other name could belong to a foreign web page whose DNS points here (DNS rebinding).
 */
const loopbackHostPattern = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d{1,5})?$/i;

const hasForeignHost = ({ headers }: IncomingMessage): boolean => !loopbackHostPattern.test(headers.host ?? '');

/**
 * Checks an HTTP request for a static file. Returns why it is refused, or null if it is allowed. No token is needed,
 * since the files contain nothing secret.
 */
export function checkFileRequest(request: IncomingMessage): { status: number; reason: string } | null {
  if (hasForeignHost(request)) return { status: 421, reason: 'foreign host' };
  if (request.method !== 'GET') return { status: 405, reason: 'method' };
  return null;
}

/**
 * Checks a WebSocket upgrade request. Returns why it is refused, or null if it is allowed. It must carry the token and
 * come from the same origin. Browsers always send the Origin header, and pages cannot change it, so pages of other
 * servers on this machine cannot even try tokens.
 */
export function checkUpgradeRequest(
  request: IncomingMessage,
  token: string,
): { status: number; reason: string } | null {
  if (hasForeignHost(request)) return { status: 421, reason: 'foreign host' };
  if (request.headers.origin === undefined) return { status: 403, reason: 'no origin' };
  if (request.headers.origin !== `http://${request.headers.host}`) return { status: 403, reason: 'foreign origin' };
  if (request.url !== socketPath) return { status: 404, reason: 'no such path' };
  const offeredProtocols = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((name) => name.trim());
  if (!offeredProtocols.includes(subProtocol)) return { status: 400, reason: 'sub-protocol' };
  const tokenProtocol = offeredProtocols.find((name) => name.startsWith(tokenPrefix));
  if (tokenProtocol === undefined) return { status: 401, reason: 'no token' };
  return isSameToken(tokenProtocol.slice(tokenPrefix.length), token) ? null : { status: 401, reason: 'wrong token' };
}

/** Compares two tokens in constant time. Hashing makes both values equally long. */
function isSameToken(given: string, expected: string): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest();
  return timingSafeEqual(hash(given), hash(expected));
}
