import { join } from 'node:path';
import { pino } from 'pino';
import { WebSocket } from 'ws';
import { startWebServer } from '../../electron/web/web-server.ts';
import { createWorkbench } from '../../electron/backend/workbench.ts';

/**
 * Runs Quorate's web server in its own process, and records the highest number of bytes that were waiting in one of its
 * WebSockets. This number only grows when something is sent, so checking it after each send is enough. The process
 * sends `{url}` once, and responds to each message `peak` with `{peak}`: the maximum since the last request.
 */
let peak = 0;
const send = Reflect.get(WebSocket.prototype, 'send') as (this: WebSocket, ...words: unknown[]) => void;
Reflect.set(WebSocket.prototype, 'send', function (this: WebSocket, ...words: unknown[]) {
  send.apply(this, words);
  peak = Math.max(peak, this.bufferedAmount);
});

const workbench = createWorkbench();
const server = await startWebServer({
  handlers: workbench.handlers,
  rendererFolder: join(import.meta.dirname, 'renderer'),
  port: 0,
  log: pino({ level: 'silent' }),
});
process.on('message', () => {
  process.send?.({ peak });
  peak = 0;
});
process.once('disconnect', () => void server.close().then(() => workbench.close()));
process.send?.({ url: server.url });
