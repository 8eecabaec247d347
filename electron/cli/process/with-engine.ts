import type { EngineTargets } from '../../engines/routing/engine-targets.ts';
import { joinEngines } from '../../engines/routing/joined-engine.ts';
import { userTargets } from '../../engines/routing/user-targets.ts';
import type { EngineCli } from '../cli.ts';

/**
 * Runs a command with the engines, but without the rest of the backend, which would load all recipes and list all labs.
 * @param verb also gets the engines, so that it can pass them on to a backend
 */
export async function withEngine<T>(
  signal: AbortSignal,
  verb: (cli: EngineCli, targets: EngineTargets) => Promise<T>,
): Promise<T> {
  const targets = userTargets();
  const engine = joinEngines(targets);
  const { stdin, stdout, stderr } = process;
  const withBackend: EngineCli['withBackend'] = async (ask) =>
    (await import('./in-workbench.ts')).inWorkbench({ json: false, write: () => undefined, signal }, ask);
  try {
    return await verb({ engine, stdin, stdout, stderr, signal, withBackend, look: () => targets.look() }, targets);
  } finally {
    await targets.close();
  }
}
