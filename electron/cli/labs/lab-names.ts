import { LabError } from '../../../shared/errors.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { withFallback } from '../../lib/with-timeout.ts';
import type { EngineCliContext } from '../cli.ts';
import { createDraftWriter, canShowDrafts } from '../draft-lines.ts';

/** How long to wait for the names. After that, `quorate list` shows no draft. */
const namesTimeoutMs = 500;

/** While the backend is still loading, shows a draft of `quorate list` on a terminal, with only the labs' names. */
export async function showLabNamesDraft({
  engine: engines,
  stdout,
}: Pick<EngineCliContext, 'engine' | 'stdout'>): Promise<void> {
  if (!canShowDrafts(stdout)) return;
  const names = await withFallback(readLabNames(engines), namesTimeoutMs, [], { ref: false });
  if (names.length > 0) createDraftWriter(stdout)(['NAME', ...names]);
}

/** Reads the names from the labs' networks, which an engine lists in one request. */
export async function readLabNames(engines: EngineCliContext['engine']): Promise<readonly string[]> {
  try {
    // Check only the default engine: `engines.health()` would also wait for the engines of earlier labs, which can be
    // on other machines.
    const defaultEngine = await engines.getByTarget();
    await defaultEngine.health();
    const networks = await engines.networks.list();
    return [...new Set(networks.map(({ lab }) => lab))].toSorted(compareNames);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    // The names are only a convenience. The command itself reports an engine that fails.
    return [];
  }
}
