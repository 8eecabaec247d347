import { join } from 'node:path';
import { EnginePlaces } from '../../engines/routing/engine-places.ts';
import { thisHost } from '../../lib/host.ts';
import { joinEngines } from '../../engines/routing/joined-engine.ts';
import { LabStore } from '../../engines/routing/lab-store.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import type { EngineCli } from '../cli.ts';

/** Runs a command with the engines, but without the rest of the backend, which would load all recipes and list all labs. */
export async function withEngine(signal: AbortSignal, verb: (cli: EngineCli) => Promise<number>): Promise<number> {
  const places = new EnginePlaces({ kept: new LabStore(join(stateFolder(thisHost()), 'engines')) });
  const engine = joinEngines(places);
  const { stdin, stdout, stderr } = process;
  try {
    return await verb({ engine, stdin, stdout, stderr, signal, look: () => places.look() });
  } finally {
    await places.close();
  }
}
