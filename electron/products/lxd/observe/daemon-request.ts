import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { LabError } from '../../../../shared/errors.ts';
import type { Timers } from '../../../../shared/ovsdb/session.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';

/** A request to the REST API of an LXD or Incus daemon. */
export interface DaemonRequest {
  readonly path: string;
  /** The body, sent as JSON. */
  readonly body?: unknown;
  /** By default POST if there is a body, and GET otherwise. */
  readonly method?: 'DELETE';
  readonly timeoutMs: number;
}

/**
 * Sends a request to a daemon over its unix socket.
 * @returns the `metadata` of the response (doc/rest-api.md of LXD 5.0: `{"type": "sync", "metadata": …}`)
 * @throws LabError 'source/silent' if nothing listens, or if the response is not complete in time; 'source/unreadable'
 *   with the daemon's own message if it returns an error, or if the response has an unknown format
 */
export function requestDaemon(
  sockets: NodeSockets,
  socketPath: string,
  daemonRequest: DaemonRequest,
): Promise<unknown> {
  return requestOverConnection(() => sockets.stream(socketPath), sockets.timers, {
    ...daemonRequest,
    timeoutMs: daemonRequest.timeoutMs * sockets.timeoutFactor,
  });
}

/** Like {@link requestDaemon}, but over any connection, which is closed afterwards. */
export async function requestOverConnection(
  createConnection: () => Duplex,
  timers: Timers,
  daemonRequest: DaemonRequest,
): Promise<unknown> {
  const { path, body, timeoutMs } = daemonRequest;
  const responseBody = await new Promise<string>((resolve, reject) => {
    const httpRequest = request(
      {
        path,
        method: daemonRequest.method ?? (body === undefined ? 'GET' : 'POST'),
        headers: { host: 'unix', connection: 'close', 'content-type': 'application/json' },
        createConnection,
      },
      (response) => {
        text(response).then(resolve, fail);
      },
    );
    const stopTimer = timers.after(timeoutMs, () => {
      fail(
        new LabError('source/silent', `${path}: no response within ${timeoutMs / 1000} s.`, { reason: 'no-response' }),
      );
      httpRequest.destroy();
    });
    const fail = (error: unknown) => {
      stopTimer();
      reject(error instanceof LabError ? error : new LabError('source/silent', `${path}: ${String(error)}`));
    };
    httpRequest.on('error', fail);
    httpRequest.on('close', stopTimer);
    httpRequest.end(body === undefined ? undefined : JSON.stringify(body));
  });
  return parseDaemonResponse(responseBody);
}

/**
 * Parses the body of a response and returns its `metadata`.
 * @throws LabError 'source/unreadable'; for an error response, with the HTTP status as its detail
 */
export function parseDaemonResponse(responseBody: string): unknown {
  let envelope: unknown = null;
  try {
    envelope = JSON.parse(responseBody);
  } catch {
    // Invalid JSON is reported below as an unknown format.
  }
  if (typeof envelope !== 'object' || envelope === null || !('type' in envelope))
    throw new LabError('source/unreadable', 'The response of the daemon has an unknown format.', {
      detail: responseBody,
    });
  if (envelope.type === 'error')
    throw new LabError(
      'source/unreadable',
      'error' in envelope ? String(envelope.error) : '',
      'error_code' in envelope ? { detail: String(envelope.error_code) } : {},
    );
  return 'metadata' in envelope ? envelope.metadata : null;
}
