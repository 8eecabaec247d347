import { setTimeout } from 'node:timers/promises';
import { LabError } from '../../../shared/errors.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { EngineCli } from '../cli.ts';
import { draftLines, showsDrafts } from '../draft-lines.ts';

/** Milliseconds. The rest of `list` waits no longer for the names. */
const limit = 500;

/** Shows the first column of `list` on a terminal, before the backend is loaded. */
export async function draftNames({ engine, stdout }: Pick<EngineCli, 'engine' | 'stdout'>): Promise<void> {
  if (!showsDrafts(stdout)) return;
  const names = await Promise.race([labNames(engine), setTimeout(limit, [], { ref: false })]);
  if (names.length > 0) draftLines(stdout)(['NAME', ...names]);
}

/** Every lab has networks, and these take only one request. */
async function labNames(engines: EngineCli['engine']): Promise<readonly string[]> {
  try {
    // Only the usual search: an engine on another machine could take seconds.
    await (await engines.at()).health();
    const networks = await engines.networks.list();
    return [...new Set(networks.map(({ lab }) => lab))].toSorted(compareNames);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    // The full listing follows, and reports an engine that fails.
    return [];
  }
}
