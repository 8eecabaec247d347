import { request } from 'node:http';
import type { ApiError } from '../api.ts';
import { extractIpAddress } from './ovn-env.ts';
import { DaemonApiError, describeThrownValue } from './refusal.ts';
import { connectPinned, type PinnedCertificates } from './streams.ts';
import { stretchTimeout } from '../load.ts';

/** A request to another member over HTTPS. */
export interface PeerRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** With its query, e.g. `/core/1.0/ready`. */
  readonly path: string;
  readonly body?: unknown;
  /** The timeout for connecting. */
  readonly connectTimeoutMs: number;
  /** The timeout for the response, counted from when the connection is established. */
  readonly responseTimeoutMs: number;
}

/**
 * Sends a request to another member's daemon, and returns the parsed response.
 * @param address `ip:port`
 * @throws DaemonApiError if the member responds with an error, Error `Get "https://…": <cause>` if it does not respond
 */
export async function callPeer(
  address: string,
  pinnedCertificates: PinnedCertificates,
  peerRequest: PeerRequest,
): Promise<unknown> {
  const url = `https://${address}${peerRequest.path}`;
  try {
    const port = Number(address.slice(address.lastIndexOf(':') + 1));
    const socket = await connectPinned(
      extractIpAddress(address),
      port,
      pinnedCertificates,
      peerRequest.connectTimeoutMs,
    );
    const { status, text } = await sendRequest(socket, peerRequest);
    const value: unknown = JSON.parse(text);
    if (status === 200) return value;
    throw new DaemonApiError(status, (value as ApiError).error);
  } catch (error) {
    if (error instanceof DaemonApiError) throw error;
    // Imitates Go's HTTP errors, which write `GET` as `Get`.
    const goMethodName = peerRequest.method.charAt(0) + peerRequest.method.slice(1).toLowerCase();
    throw new Error(`${goMethodName} "${url}": ${describeThrownValue(error)}`, { cause: error });
  }
}

function sendRequest(
  socket: Awaited<ReturnType<typeof connectPinned>>,
  peerRequest: PeerRequest,
): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => socket.destroy(new Error('context deadline exceeded')),
      stretchTimeout(peerRequest.responseTimeoutMs),
    );
    const body = peerRequest.body === undefined ? '' : JSON.stringify(peerRequest.body);
    const headers = { host: 'microovn', connection: 'close', 'content-length': Buffer.byteLength(body) };
    const outgoing = request({
      method: peerRequest.method,
      path: peerRequest.path,
      headers,
      createConnection: () => socket,
    });
    outgoing.on('response', (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => (text += chunk));
      response.on('error', reject);
      response.on('end', () => {
        clearTimeout(timer);
        socket.destroy();
        resolve({ status: response.statusCode ?? 500, text });
      });
    });
    outgoing.on('error', (error) => {
      clearTimeout(timer);
      reject(error);
    });
    outgoing.end(body);
  });
}
