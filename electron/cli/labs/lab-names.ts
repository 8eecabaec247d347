import { LabError } from '../../../shared/errors.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { withFallback } from '../../lib/with-timeout.ts';
import type { EngineCli } from '../cli.ts';
import { draftLines, showsDrafts } from '../draft-lines.ts';

/** Milliseconds after which `list` goes on without showing the names first. */
const limit = 500;

/** Shows the first column of `list` on a terminal, before the backend is loaded. */
export async function draftNames({ engine, stdout }: Pick<EngineCli, 'engine' | 'stdout'>): Promise<void> {
  if (!showsDrafts(stdout)) return;
  const names = await withFallback(labNames(engine), limit, [], { ref: false });
  if (names.length > 0) draftLines(stdout)(['NAME', ...names]);
}

/** Reads the names from the labs' networks, which an engine lists in one request. */
async function labNames(engines: EngineCli['engine']): Promise<readonly string[]> {
  try {
    // `engines.health()` would also wait for the engines of earlier labs, which can be on other machines.
    await (await engines.at()).health();
    const networks = await engines.networks.list();
    return [...new Set(networks.map(({ lab }) => lab))].toSorted(compareNames);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    // The full listing follows, and reports an engine that fails.
    return [];
  }
}
