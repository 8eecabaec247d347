import { inspect } from 'node:util';
import { toWireError } from '../../shared/errors.ts';
import { createPortTransport } from '../lib/rpc/port-transport.ts';
import { serveClient } from '../lib/rpc/rpc-server.ts';
import { createWorkbench, getAppWorkbenchOptions } from '../backend/workbench.ts';
import { startLoggingServer } from '../web/run-serve.ts';
import type { BackendMessage, MainMessage } from './backend-messages.ts';
import { PortChannel, type Envelope } from './port-channel.ts';

/**
 * The entry point of the desktop app's backend process. It serves one client on each port that the main process sends.
 * It rolls back its work in progress before it exits, even if the main process has died.
 */
type Parent = Pick<PortChannel<BackendMessage, MainMessage>, 'on' | 'postMessage'>;

/** Writes to stderr, which the main process stores in the log file. */
const logDefect = (what: string, thrown: unknown) => process.stderr.write(`${what}: ${inspect(thrown)}\n`);
// Writing fails once the main process is gone, which must not interrupt the rollback.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
process.on('unhandledRejection', (reason) => logDefect('A promise was rejected, and nothing handled it', reason));

const workbench = createWorkbench(getAppWorkbenchOptions());
// A host that loads this bundle without forking it supplies the channel as `process.parentPort`.
const parent = (process.parentPort as Parent | undefined) ?? connectToMainProcess();
let isEnding = false;
/** The web server for browsers, which is only started if the window's page does not work. */
let webServer: Promise<{ readonly url: string }> | null = null;

function connectToMainProcess(): Parent {
  // With a callback, sending to a process that is gone is not an uncaught error.
  const channel = new PortChannel<BackendMessage, MainMessage>((envelope) => process.send?.(envelope, () => undefined));
  process.on('message', (envelope) => channel.receive(envelope as Envelope));
  const onDisconnect = () => {
    channel.closePorts();
    end();
  };
  if (process.connected) process.once('disconnect', onDisconnect);
  else setImmediate(onDisconnect);
  return channel;
}

function end(): void {
  if (isEnding) return;
  isEnding = true;
  parent.postMessage({ kind: 'ending' });
  workbench.close().then(
    () => process.exit(0),
    (error: unknown) => {
      logDefect('The backend did not close cleanly', error);
      process.exit(1);
    },
  );
}

async function rollBack(): Promise<void> {
  const error = await workbench.rollBack().then(() => null, toWireError);
  parent.postMessage({ kind: 'rolledBack', error: error && `${error.message} ${error.fix ?? ''}`.trim() });
}

async function serveBrowsers(): Promise<void> {
  try {
    const { url } = await (webServer ??= startLoggingServer(/* port */ 0, workbench.handlers));
    parent.postMessage({ kind: 'serving', url });
  } catch (error) {
    parent.postMessage({ kind: 'serving', url: null, error: toWireError(error).message });
  }
}

workbench.work.onChange((change) => parent.postMessage({ kind: 'work', change }));
parent.on('message', ({ data, ports: [port] }) => {
  if (data.connect === true && port !== undefined)
    serveClient(createPortTransport(port), workbench.handlers, {
      onHandlerBug: (thrown, call) => logDefect(`The handler of ${call} failed`, thrown),
      onProtocolViolation: (reason) => logDefect('A client broke the protocol', reason),
    });
  else if (data.serve === true) void serveBrowsers();
  else if (data.rollBack === true) void rollBack();
  else if (data.end === true) end();
});
// Unlike on the command line, a second signal does not exit at once: a logout sends SIGTERM and SIGHUP together.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, end);
