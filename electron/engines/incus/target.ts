import type { HostEnvironment } from '../../lib/host.ts';
import type { EngineTarget, TargetSource } from '../target.ts';
import { createIncusEngine } from './incus.ts';
import { IncusRemotes, type IncusRemote } from './remotes.ts';

/** Lists an engine target for each Incus cluster that was added with `quorate remote add`. */
export const listIncusTargets: TargetSource = async (host: HostEnvironment) =>
  (await new IncusRemotes(host).list()).map(createIncusTarget);

function createIncusTarget(remote: IncusRemote): EngineTarget {
  const target = { name: `incus:${remote.name}`, title: `Incus cluster ${remote.name}` };
  const connect: EngineTarget['connect'] = async (localImages) => {
    const engine = createIncusEngine(remote, localImages);
    const health = await engine.health();
    const close = () => {
      engine.close();
      return Promise.resolve();
    };
    if (health.state === 'ready') {
      const identity = `incus ${remote.fingerprint} ${remote.project}`;
      return { health, engine, close, target, identity };
    }
    await close();
    return { health, engine: null, close: () => Promise.resolve() };
  };
  return { ...target, connect };
}
