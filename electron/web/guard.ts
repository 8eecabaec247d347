import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';

/** The sub-protocol that a page requests. It also requests `token.TOKEN`, which the server does not send back. */
export const subProtocol = 'quorate';
const tokenPrefix = 'token.';

/** Path of the WebSocket. */
const socketPath = '/rpc';

/**
 * The names of this machine, with any port: a port that ssh forwards can have another number on the user's computer.
 * Every other name could be that of a foreign web page that was made to lead here (DNS rebinding).
 */
const ownHost = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d{1,5})?$/i;

const isForeign = ({ headers }: IncomingMessage): boolean => !ownHost.test(headers.host ?? '');

/** Why a request for a file is refused; null if it is allowed. The files contain nothing secret. */
export function refuseRequest(request: IncomingMessage): { status: number; reason: string } | null {
  if (isForeign(request)) return { status: 421, reason: 'foreign host' };
  if (request.method !== 'GET') return { status: 405, reason: 'method' };
  return null;
}

/**
 * Why an upgrade to a WebSocket is refused; null if it is allowed. Only who knows the token gets in. Browsers always
 * send the Origin header, and pages cannot change it, so pages of other servers on this machine cannot even try.
 */
export function refuseUpgrade(request: IncomingMessage, token: string): { status: number; reason: string } | null {
  if (isForeign(request)) return { status: 421, reason: 'foreign host' };
  if (request.headers.origin === undefined) return { status: 403, reason: 'no origin' };
  if (request.headers.origin !== `http://${request.headers.host}`) return { status: 403, reason: 'foreign origin' };
  if (request.url !== socketPath) return { status: 404, reason: 'no such path' };
  const offered = (request.headers['sec-websocket-protocol'] ?? '').split(',').map((name) => name.trim());
  if (!offered.includes(subProtocol)) return { status: 400, reason: 'sub-protocol' };
  const given = offered.find((name) => name.startsWith(tokenPrefix));
  if (given === undefined) return { status: 401, reason: 'no token' };
  return isSame(given.slice(tokenPrefix.length), token) ? null : { status: 401, reason: 'wrong token' };
}

/** Compares in constant time. Hashing makes both values equally long. */
function isSame(given: string, expected: string): boolean {
  const hash = (text: string) => createHash('sha256').update(text).digest();
  return timingSafeEqual(hash(given), hash(expected));
}
