import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { ApiError } from '../api.ts';
import { DaemonApiError, describeThrownValue } from './refusal.ts';
import { writeDaemonLog } from './log.ts';

/** The input of a handler. `params` has the decoded values of the route's parameters, such as `:name`. */
export interface RestInput {
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string>>;
  readonly body: unknown;
  readonly request: IncomingMessage;
  /** Runs `work` after the response was sent. */
  afterResponse(work: () => void): void;
}

export type RestHandler = (input: RestInput) => Promise<unknown>;

const MAX_BODY_BYTES = 1024 * 1024;

/**
 * Creates an HTTP request listener that dispatches to JSON handlers.
 * @param routes the handlers by `METHOD /path/:parameter`
 */
export function createRestListener(routes: Readonly<Record<string, RestHandler>>): RequestListener {
  const routeTable = Object.entries(routes).map(([route, handler]) => {
    const [method = '', path = ''] = route.split(' ');
    return { method, segments: path.split('/'), handler };
  });
  return (request, response) => {
    void handleRequest(routeTable, request, response);
  };
}

interface Route {
  readonly method: string;
  readonly segments: readonly string[];
  readonly handler: RestHandler;
}

/**
 * Finds the route that matches a request, calls its handler, and sends the result or the error as JSON. A route's
 * segment such as `:name` matches any segment, and captures it as a parameter.
 */
async function handleRequest(
  routeTable: readonly Route[],
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  try {
    const url = new URL(request.url ?? '/', 'http://control.socket');
    const requestSegments = url.pathname.split('/').map(decodeURIComponent);
    const route = routeTable.find(
      ({ method, segments }) =>
        method === request.method &&
        segments.length === requestSegments.length &&
        segments.every((segment, i) => segment.startsWith(':') || segment === requestSegments[i]),
    );
    if (route === undefined) throw new DaemonApiError(404, 'Not Found');
    const params = Object.fromEntries(
      route.segments.flatMap((segment, i) =>
        segment.startsWith(':') ? [[segment.slice(1), requestSegments[i] ?? '']] : [],
      ),
    );
    const body = await readJsonBody(request);
    const value = await route.handler({
      params,
      query: Object.fromEntries(url.searchParams),
      body,
      request,
      afterResponse: (work) => response.once('close', work),
    });
    sendJson(response, 200, value ?? null);
  } catch (error) {
    const status = error instanceof DaemonApiError ? error.status : 500;
    writeDaemonLog(`rest: ${request.method ?? ''} ${request.url ?? ''}: ${status} ${describeThrownValue(error)}`);
    sendJson(response, status, { error: describeThrownValue(error), code: status } satisfies ApiError);
  }
}

async function readJsonBody(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > MAX_BODY_BYTES) throw new DaemonApiError(413, 'Request body too large');
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString('utf8');
  if (text === '') return null;
  try {
    return JSON.parse(text) as unknown;
  } catch {
    throw new DaemonApiError(400, 'Request body is not JSON');
  }
}

function sendJson(response: ServerResponse, status: number, value: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
  response.end(JSON.stringify(value));
}
