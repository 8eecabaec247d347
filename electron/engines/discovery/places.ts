import { containerPlace } from './detect.ts';
import { readContexts } from './contexts.ts';
import { hasProgram, type Host } from '../../lib/host.ts';
import type { Place, PlaceSource } from '../place.ts';
import { vmPlace } from '../vm/place.ts';

const containerEngines: PlaceSource = (host) =>
  Promise.resolve(
    ['docker', 'podman'].map((name) => ({
      ...containerPlace(host, name),
      isOffered: () => hasProgram(host, name),
    })),
  );

const dockerContexts: PlaceSource = async (host) =>
  (await readContexts(host)).map(({ name }) => containerPlace(host, name));

const machines: PlaceSource = (host) => Promise.resolve([vmPlace(host)]);

/** Loaded only now, because it loads TLS, which most commands do not need. */
const incusPlaces: PlaceSource = async (host) => (await import('../incus/place.ts')).incusPlaces(host);

/** A new kind of place needs one line here. */
const sources: readonly PlaceSource[] = [containerEngines, machines, dockerContexts, incusPlaces];

/** Everywhere that labs might run, in the order in which users see it. */
export async function allPlaces(host: Host): Promise<readonly Place[]> {
  return (await Promise.all(sources.map((source) => source(host)))).flat();
}
