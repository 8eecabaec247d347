import { request } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { LabError } from '../../../../shared/errors.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';

export interface Question {
  readonly path: string;
  /** Sent as JSON with POST. Without a body the request is a GET. */
  readonly body?: unknown;
  readonly method?: 'DELETE';
  /** Milliseconds until the complete response must have arrived. */
  readonly timeout: number;
}

/**
 * Sends a request to a daemon over its unix socket.
 * @returns `metadata` of the response (doc/rest-api.md of LXD 5.0: `{"type": "sync", "metadata": …}`)
 * @throws LabError 'source/silent' if nobody listens, or if the response is not complete in time; 'source/unreadable'
 *   with the daemon's own message if it refuses, or if the response has another format
 */
export function askDaemon(sockets: NodeSockets, socket: string, question: Question): Promise<unknown> {
  return askOver(() => sockets.stream(socket), { ...question, timeout: question.timeout * sockets.timeoutFactor });
}

/** {@link askDaemon} over any connection, which it closes. */
export async function askOver(createConnection: () => Duplex, question: Question): Promise<unknown> {
  const { path, body, timeout } = question;
  const answer = await new Promise<string>((resolve, reject) => {
    const sent = request(
      {
        path,
        method: question.method ?? (body === undefined ? 'GET' : 'POST'),
        headers: { host: 'unix', connection: 'close', 'content-type': 'application/json' },
        createConnection,
      },
      (response) => {
        text(response).then(resolve, fail);
      },
    );
    const timer = setTimeout(() => {
      fail(
        new LabError('source/silent', `${path}: no response within ${timeout / 1000} s.`, { reason: 'no-response' }),
      );
      sent.destroy();
    }, timeout);
    timer.unref();
    const fail = (error: unknown) => {
      clearTimeout(timer);
      reject(error instanceof LabError ? error : new LabError('source/silent', `${path}: ${String(error)}`));
    };
    sent.on('error', fail);
    sent.on('close', () => clearTimeout(timer));
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
  return readAnswer(answer);
}

/**
 * `metadata` of a response.
 * @throws LabError 'source/unreadable'; if the daemon refused, with the HTTP status as detail
 */
export function readAnswer(answer: string): unknown {
  let value: unknown = null;
  try {
    value = JSON.parse(answer);
  } catch {
    // Reported below.
  }
  if (typeof value !== 'object' || value === null || !('type' in value))
    throw new LabError('source/unreadable', 'The response of the daemon has an unknown format.', { detail: answer });
  if (value.type === 'error')
    throw new LabError(
      'source/unreadable',
      'error' in value ? String(value.error) : '',
      'error_code' in value ? { detail: String(value.error_code) } : {},
    );
  return 'metadata' in value ? value.metadata : null;
}
