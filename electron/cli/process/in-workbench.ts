import { RpcClient } from '../../../shared/rpc/rpc-client.ts';
import type { EngineTargets } from '../../engines/routing/engine-targets.ts';
import { createMemoryTransports } from '../../lib/rpc/memory-transport.ts';
import { createDirectClient } from '../../lib/rpc/direct-client.ts';
import { serveClient } from '../../lib/rpc/rpc-server.ts';
import { createWorkbench } from '../../backend/workbench.ts';
import type { CliContext } from '../cli.ts';
import * as verbs from '../verbs.ts';
import { bindLabs } from './bind-labs.ts';

/**
 * Runs a command against a backend (the workbench) that is created in this process and closed afterwards. The command
 * uses it through the same RPC contract as the app.
 */
export async function runWithWorkbench<T>(
  baseContext: Pick<CliContext, 'json' | 'write' | 'signal'>,
  command: (cli: CliContext, allVerbs: typeof verbs) => Promise<T>,
  targets?: EngineTargets,
): Promise<T> {
  // A command observes only the labs that it requests, and records no timeline of them.
  const workbench = createWorkbench({ observedLabs: 'asked', retainsPastViews: false, targets });
  const [clientTransport, serverTransport] = createMemoryTransports();
  serveClient(serverTransport, workbench.handlers);
  const client = new RpcClient(clientTransport);
  const { stdin, stdout, stderr } = process;
  const { engine, history, recipes, openCapture, applications, openTrials } = workbench;
  try {
    const cli: CliContext = {
      ...baseContext,
      client,
      directClient: createDirectClient(() => workbench.handlers),
      engine,
      history,
      recipes,
      openCapture,
      applications,
      openTrials,
      stdin,
      stdout,
      stderr,
    };
    return await command(bindLabs(cli, workbench.hasRunIn), verbs);
  } finally {
    client.close();
    await workbench.close();
  }
}
