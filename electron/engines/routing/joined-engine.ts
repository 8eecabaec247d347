import type { Engine, Engines } from '../engine.ts';
import type { EngineEvent, Found } from '../found.ts';
import type { EngineTargets } from './engine-targets.ts';
import { accessThrough } from './forward.ts';
import { LabTargets } from './lab-targets.ts';
import type { ConnectedEngine } from './connected-engine.ts';

/** Milliseconds until events are followed again after that failed for one of several engines. */
const retryAfter = 1000;

/**
 * Reads the engines in use as one. Without an engine, calls throw `engine/unreachable` or `engine/denied`, `list` says
 * so in `missing`, and `events` waits for one. `events` also end when there is another engine, so a caller whose events
 * ended (`onEnd`) calls `events` again and then lists everything.
 */
export function joinEngines(targets: EngineTargets): Engines {
  const known = new LabTargets(() => targets.inUse.length > 1);
  const nothing: Found = { nodes: [], networks: [], missing: [] };

  const listAll = async (): Promise<Found> => {
    const askedAt = Date.now();
    const answers = await Promise.all(
      targets.inUse.map(async (connected) => ({ connected, found: await connected.engine.list() })),
    );
    if (answers.every(({ found }) => found.missing.length > 0))
      return { ...nothing, missing: answers.flatMap(({ found }) => found.missing) };
    // One after the other: the first engine with a lab of that name keeps it.
    const kept = answers.map(({ connected, found }) => known.keepAll(connected, found, askedAt));
    return {
      ...nothing,
      nodes: kept.flatMap(({ nodes }) => nodes),
      networks: kept.flatMap(({ networks }) => networks),
    };
  };

  /** The engine that has a lab; null if none has. */
  const findLab = async (lab: string): Promise<ConnectedEngine | null> => {
    if (known.ofLab(lab) === undefined) await targets.opened();
    const { inUse, preferred } = targets;
    if (inUse.length === 1) return preferred;
    if (known.ofLab(lab) === undefined) await listAll();
    const connected = known.ofLab(lab) ?? null;
    // Its engine may still be starting, e.g. Podman's service.
    if (connected?.watch.current().state === 'looking') await connected.watch.look();
    return connected;
  };

  const of = async (lab: string): Promise<Engine> => {
    const connected = await findLab(lab);
    if (connected !== null) return connected.engine;
    // A destroyed lab can have snapshots.
    for (const { engine } of targets.inUse.filter(({ isReady }) => isReady))
      if ((await engine.snapshots.list(lab)).length > 0) return engine;
    return targets.preferred.engine;
  };

  const findNode = async (id: string): Promise<ConnectedEngine> => {
    const { inUse, preferred } = targets;
    if (inUse.length === 1) return preferred;
    if (known.ofNode(id) === undefined) await listAll();
    return known.ofNode(id) ?? preferred;
  };

  const events = async (
    onEvent: (event: EngineEvent) => void,
    onEnd: () => void,
    signal: AbortSignal,
  ): Promise<void> => {
    await targets.whenReady(signal);
    const following = new AbortController();
    const end = () => {
      if (following.signal.aborted) return;
      stop();
      onEnd();
    };
    const undo = targets.onMore(end);
    let retry: NodeJS.Timeout | undefined;
    const stop = () => {
      clearTimeout(retry);
      undo();
      signal.removeEventListener('abort', stop);
      following.abort();
    };
    signal.addEventListener('abort', stop, { once: true });
    const follow = targets.inUse
      .filter(({ isReady }) => isReady)
      .map((connected) => {
        const send = (event: EngineEvent) => {
          if (known.keepEvent(connected, event)) onEvent(event);
        };
        return connected.engine.events(send, end, following.signal);
      });
    const failures = (await Promise.allSettled(follow)).filter((result) => result.status === 'rejected');
    if (failures.length === 0) return;
    if (failures.length < follow.length) {
      retry = setTimeout(end, retryAfter).unref();
      return;
    }
    stop();
    throw failures[0]?.reason;
  };

  const everywhere = async <T>(ask: (engine: Engine) => Promise<readonly T[]>): Promise<readonly T[]> => {
    const ready = targets.inUse.filter(({ isReady }) => isReady);
    const asked = ready.length === 0 ? [targets.preferred] : ready;
    return (await Promise.all(asked.map(({ engine }) => ask(engine)))).flat();
  };

  return {
    at: async (target) => (target === undefined ? targets.preferred : await targets.at(target)).engine,
    alternatives: () => targets.alternatives(),
    of,
    health: () => targets.look(),
    list: async (lab) => {
      if (lab === undefined) return listAll();
      const connected = await findLab(lab);
      const askedAt = Date.now();
      return connected === null ? nothing : known.keepLab(connected, lab, await connected.engine.list(lab), askedAt);
    },
    look: async (id) => {
      const connected = await findNode(id);
      const askedAt = Date.now();
      const node = await connected.engine.look(id);
      return node === null ? null : known.keepNode(connected, node, askedAt);
    },
    events,
    ...accessThrough(async (id) => (await findNode(id)).engine),
    networks: {
      subnets: () => everywhere(({ networks }) => networks.subnets()),
      list: () => everywhere(({ networks }) => networks.list()),
    },
    snapshots: {
      list: async (lab, options) =>
        lab === undefined
          ? everywhere(({ snapshots }) => snapshots.list(lab, options))
          : (await of(lab)).snapshots.list(lab, options),
    },
  };
}
