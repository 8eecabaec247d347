import { RpcClient } from '../../../shared/rpc/rpc-client.ts';
import type { EngineTargets } from '../../engines/routing/engine-targets.ts';
import { memoryTransports } from '../../lib/rpc/memory-transport.ts';
import { directClient } from '../../lib/rpc/direct-client.ts';
import { serveClient } from '../../lib/rpc/rpc-server.ts';
import { createWorkbench } from '../../backend/workbench.ts';
import type { Cli } from '../cli.ts';
import * as verbs from '../verbs.ts';

/**
 * Runs a command against a backend (the workbench) that is created in this process and closed afterwards. The command
 * uses it through the same RPC contract as the app.
 */
export async function inWorkbench<T>(
  baseContext: Pick<Cli, 'json' | 'write' | 'signal'>,
  command: (cli: Cli, commands: typeof verbs) => Promise<T>,
  targets?: EngineTargets,
): Promise<T> {
  const workbench = createWorkbench({ scope: 'asked', keepsPast: false, targets });
  const [clientTransport, serverTransport] = memoryTransports();
  serveClient(serverTransport, workbench.handlers);
  const client = new RpcClient(clientTransport);
  const { stdin, stdout, stderr } = process;
  const { engine, recipes, openCapture, openTrials } = workbench;
  try {
    return await command(
      {
        ...baseContext,
        client,
        directClient: directClient(() => workbench.handlers),
        engine,
        recipes,
        openCapture,
        openTrials,
        stdin,
        stdout,
        stderr,
      },
      verbs,
    );
  } finally {
    client.close();
    await workbench.close();
  }
}
