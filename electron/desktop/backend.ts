import { createPortTransport } from '../lib/rpc/port-transport.ts';
import { serveClient } from '../lib/rpc/rpc-server.ts';
import { createWorkbench, getAppWorkbenchOptions } from '../backend/workbench.ts';

/**
 * The entry point of the desktop app's backend process. It serves one client on each message port that the main process
 * sends.
 */
const workbench = createWorkbench(getAppWorkbenchOptions());

process.parentPort.on('message', ({ data, ports }) => {
  const port = ports[0];
  if (data.connect === true && port !== undefined) serveClient(createPortTransport(port), workbench.handlers);
  else if (data.end === true) void workbench.close().then(() => process.exit(0));
});
