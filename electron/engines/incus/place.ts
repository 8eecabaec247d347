import type { Host } from '../../lib/host.ts';
import type { Place, PlaceSource } from '../place.ts';
import { createIncusEngine } from './incus.ts';
import { Remotes, type Remote } from './remotes.ts';

/** The clusters that were added with `quorate remote add`. */
export const incusPlaces: PlaceSource = async (host: Host) => (await new Remotes(host).list()).map(incusPlace);

function incusPlace(remote: Remote): Place {
  const place = { name: `incus:${remote.name}`, title: `Incus cluster ${remote.name}` };
  const connect: Place['connect'] = async (containers) => {
    const engine = createIncusEngine(remote, containers);
    const health = await engine.health();
    const close = () => {
      engine.close();
      return Promise.resolve();
    };
    if (health.state === 'ready') {
      const identity = `incus ${remote.fingerprint} ${remote.project}`;
      return { health, engine, close, place, identity };
    }
    await close();
    return { health, engine: null, close: () => Promise.resolve() };
  };
  return { ...place, connect };
}
