import { join } from 'node:path';
import { EngineTargets } from '../../engines/routing/engine-targets.ts';
import { thisHost } from '../../lib/host.ts';
import { joinEngines } from '../../engines/routing/joined-engine.ts';
import { LabStore } from '../../engines/routing/lab-store.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import type { EngineCli } from '../cli.ts';

/** Runs a command with the engines, but without the rest of the backend, which would load all recipes and list all labs. */
export async function withEngine(signal: AbortSignal, verb: (cli: EngineCli) => Promise<number>): Promise<number> {
  const targets = new EngineTargets({ kept: new LabStore(join(stateFolder(thisHost()), 'engines')) });
  const engine = joinEngines(targets);
  const { stdin, stdout, stderr } = process;
  const withBackend: EngineCli['withBackend'] = async (ask) =>
    (await import('./in-workbench.ts')).inWorkbench({ json: false, write: () => undefined, signal }, ask);
  try {
    return await verb({ engine, stdin, stdout, stderr, signal, withBackend, look: () => targets.look() });
  } finally {
    await targets.close();
  }
}
