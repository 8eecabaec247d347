import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, STATUS_CODES, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocketServer, type WebSocket } from 'ws';
import { maxFrameBytes } from '../../shared/rpc/frames.ts';
import type { RpcHandlers } from '../lib/rpc/handlers.ts';
import { serveClient } from '../lib/rpc/rpc-server.ts';
import { createWebSocketTransport } from '../lib/rpc/websocket-transport.ts';
import { contentSecurityPolicy } from '../lib/security-policy.ts';
import { checkFileRequest, checkUpgradeRequest, subProtocol } from './guard.ts';
import { readStaticFile } from './static-files.ts';

/** The server listens only on this address. */
const listenAddress = '127.0.0.1';

/**
 * The interval between pings. A page that misses one is disconnected, because programs in its terminals would block
 * while they wait for it to read their output.
 */
const pingIntervalMs = 20_000;

/** The text that a browser shows if it has reached the server under any other host name than these two. */
const foreignHostMessage = `Quorate only answers to the names localhost and 127.0.0.1, so that no other web page can reach it.

On this machine, open the address that Quorate printed when it started.
On another computer, forward the port with ssh, then open the same address there:

  ssh -L PORT:127.0.0.1:PORT USER@MACHINE
`;

const securityHeaders = {
  'content-security-policy': contentSecurityPolicy,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
} as const;

/** The options of `startWebServer`. */
export interface WebServerOptions {
  readonly handlers: RpcHandlers;
  /** The absolute path of the built user interface. */
  readonly rendererFolder: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Logs refused requests and bugs, but never the token. */
  readonly log: Readonly<Record<'warn' | 'error', (fields: object, message: string) => void>>;
}

/** The running web server of `quorate serve`. */
export interface WebServer {
  /**
   * The URL to open. It has the token in its fragment, which browsers do not send. Treat it like a root password: it
   * gives access to the container engine.
   */
  readonly url: string;
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Starts the web server for browsers on this machine. It serves the renderer's files, and the backend's RPC over a
 * token-protected WebSocket.
 * @throws the system's error `EADDRINUSE` if the port is in use
 */
export async function startWebServer(options: WebServerOptions): Promise<WebServer> {
  const { log } = options;
  const token = randomBytes(32).toString('base64url');
  const httpServer = createServer();
  const webSocketServer = new WebSocketServer({
    noServer: true,
    maxPayload: maxFrameBytes,
    perMessageDeflate: false,
    handleProtocols: () => subProtocol,
  });

  const logRefusal = (request: IncomingMessage, reason: string) => {
    const { method, url, headers: requestHeaders } = request;
    log.warn({ reason, method, url, host: requestHeaders.host, origin: requestHeaders.origin }, 'refused');
  };
  httpServer.on('request', (request, response) => {
    handleRequest(request, response).catch((error: unknown) => {
      log.error({ err: error }, 'a request failed');
      response.destroy();
    });
  });
  const handleRequest = async (request: IncomingMessage, response: ServerResponse) => {
    const refusal = checkFileRequest(request);
    if (refusal) {
      logRefusal(request, refusal.reason);
      const isForeignHost = refusal.status === 421;
      sendError(response, refusal.status, isForeignHost ? foreignHostMessage : '');
      return;
    }
    const file = await readStaticFile(options.rendererFolder, request.url ?? '/');
    if (!file) {
      logRefusal(request, 'no such file');
      sendError(response, 404, '');
      return;
    }
    response.writeHead(200, { ...securityHeaders, 'content-type': file.type, 'content-length': file.body.length });
    response.end(file.body);
  };
  httpServer.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    const refusal = checkUpgradeRequest(request, token);
    if (!refusal)
      return webSocketServer.handleUpgrade(request, socket, head, (webSocket) => serveWebSocket(webSocket, request));
    logRefusal(request, refusal.reason);
    socket.end(
      `HTTP/1.1 ${refusal.status} ${STATUS_CODES[refusal.status]}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`,
    );
  });
  webSocketServer.on('wsClientError', (error, socket, request) => {
    logRefusal(request, error.message);
    socket.destroy();
  });
  const serveWebSocket = (webSocket: WebSocket, request: IncomingMessage) => {
    webSocket.on('error', (error) => logRefusal(request, error.message));
    startHeartbeat(webSocket);
    serveClient(createWebSocketTransport(webSocket), options.handlers, {
      onProtocolViolation: (reason) => logRefusal(request, reason),
      onHandlerBug: (error, call) => log.error({ err: error, call }, 'a handler failed'),
    });
  };

  httpServer.listen(options.port, listenAddress);
  await once(httpServer, 'listening');
  const { port } = httpServer.address() as AddressInfo;
  return {
    port,
    url: `http://${listenAddress}:${port}/#token=${token}`,
    close: async () => {
      for (const webSocket of webSocketServer.clients) webSocket.close(1001, 'The backend is shutting down.');
      const closed = once(httpServer, 'close');
      httpServer.close();
      httpServer.closeAllConnections();
      for (const webSocket of webSocketServer.clients) webSocket.terminate();
      await closed;
    },
  };
}

function sendError(response: ServerResponse, status: number, body: string): void {
  const contentTypeHeader = body === '' ? {} : { 'content-type': 'text/plain; charset=utf-8' };
  response.writeHead(status, { ...securityHeaders, ...contentTypeHeader, ...(status === 405 ? { allow: 'GET' } : {}) });
  response.end(body);
}

/** Disconnects a client that stops responding without closing the connection, e.g. because its computer sleeps. */
function startHeartbeat(webSocket: WebSocket): void {
  let hasResponded = true;
  webSocket.on('pong', () => {
    hasResponded = true;
  });
  const timer = setInterval(() => {
    if (!hasResponded) return webSocket.terminate();
    hasResponded = false;
    webSocket.ping();
  }, pingIntervalMs);
  webSocket.once('close', () => clearInterval(timer));
}
