import type { EngineTargets } from '../../engines/routing/engine-targets.ts';
import { joinEngines } from '../../engines/routing/joined-engine.ts';
import { createUserEngineTargets } from '../../engines/routing/user-targets.ts';
import type { EngineCliContext } from '../cli.ts';

/**
 * Runs a command with access to the engines, but without the rest of the backend, which would load all recipes and list
 * all labs.
 * @param command also gets the engine targets, so that it can pass them on to a backend
 */
export async function withEngine<T>(
  signal: AbortSignal,
  command: (cli: EngineCliContext, targets: EngineTargets) => Promise<T>,
): Promise<T> {
  const targets = createUserEngineTargets();
  const engine = joinEngines(targets);
  const { stdin, stdout, stderr } = process;
  const withBackend: EngineCliContext['withBackend'] = async (request) =>
    (await import('./in-workbench.ts')).runWithWorkbench({ json: false, write: () => undefined, signal }, request);
  try {
    return await command(
      { engine, stdin, stdout, stderr, signal, withBackend, detectEngine: () => targets.checkAll() },
      targets,
    );
  } finally {
    await targets.close();
  }
}
