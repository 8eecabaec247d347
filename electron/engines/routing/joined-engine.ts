import type { Engine, Engines } from '../engine.ts';
import type { EngineEvent, FoundResources } from '../found-resources.ts';
import type { EngineTargets } from './engine-targets.ts';
import { createRoutedNodeAccess } from './forward.ts';
import { LabEngineIndex } from './lab-engine-index.ts';
import type { ConnectedEngine } from './connected-engine.ts';

/** The delay before a new subscription to events, after subscribing failed on some of the engines. */
const resubscribeDelayMs = 1000;

/**
 * Combines all engines in use into one `Engines`, which merges their listings and events, and routes each call to the
 * engine that has the lab or node. The *preferred* engine is the default for new labs, and gets the calls that fit no
 * other.
 * Without an engine, most calls throw `engine/unreachable` or `engine/denied`. `list` reports the problem in its result
 * instead, and `events` waits for an engine.
 */
export function joinEngines(targets: EngineTargets): Engines {
  // While several engines are in use, each listed node and network is annotated with its engine target.
  const shouldAnnotate = () => targets.inUse.length > 1;
  const labIndex = new LabEngineIndex(shouldAnnotate);
  const routing: Routing = { targets, labIndex };
  return {
    getByTarget: async (target) =>
      (target === undefined ? targets.preferred : await targets.getByTarget(target)).engine,
    findAlternatives: () => targets.findAlternatives(),
    getForLab: (lab) => getEngineForLab(routing, lab),
    health: () => targets.checkAll(),
    list: async (lab) => {
      if (lab === undefined) return listAll(routing);
      const connectedEngine = await findEngineOfLab(routing, lab);
      const requestedAt = Date.now();
      return connectedEngine === null
        ? emptyListing
        : labIndex.recordLab(connectedEngine, lab, await connectedEngine.engine.list(lab), requestedAt);
    },
    inspectNode: async (nodeId) => {
      const connectedEngine = await findEngineOfNode(routing, nodeId);
      const requestedAt = Date.now();
      const node = await connectedEngine.engine.inspectNode(nodeId);
      return node === null ? null : labIndex.recordNode(connectedEngine, node, requestedAt);
    },
    events: (onEvent, onEnd, signal) => subscribeToEvents(routing, onEvent, onEnd, signal),
    ...createRoutedNodeAccess(async (nodeId) => (await findEngineOfNode(routing, nodeId)).engine),
    networks: {
      listSubnets: () => queryAllEngines(targets, ({ networks }) => networks.listSubnets()),
      list: () => queryAllEngines(targets, ({ networks }) => networks.list()),
    },
    snapshots: {
      list: async (lab, options) =>
        lab === undefined
          ? queryAllEngines(targets, ({ snapshots }) => snapshots.list(lab, options))
          : (await getEngineForLab(routing, lab)).snapshots.list(lab, options),
    },
  };
}

interface Routing {
  readonly targets: EngineTargets;
  /**
   * Remembers which engine has each lab and node. Its `record…` methods take what an engine reported, and return the
   * visible part: a lab is hidden if an earlier engine has one of the same name. They also store listings for later
   * processes, together with the time of the request.
   */
  readonly labIndex: LabEngineIndex;
}

const emptyListing: FoundResources = { nodes: [], networks: [], listingErrors: [] };

/** Merges the listings of all engines, and updates the index. It only reports errors if every listing has failed. */
async function listAll({ targets, labIndex }: Routing): Promise<FoundResources> {
  const requestedAt = Date.now();
  const responses = await Promise.all(
    targets.inUse.map(async (connected) => ({ connected, listing: await connected.engine.list() })),
  );
  const haveAllFailed = responses.every(({ listing }) => listing.listingErrors.length > 0);
  if (haveAllFailed)
    return { ...emptyListing, listingErrors: responses.flatMap(({ listing }) => listing.listingErrors) };
  // Order matters: if two engines have a lab of the same name, the first one wins.
  const listings = responses.map(({ connected, listing }) => labIndex.recordAll(connected, listing, requestedAt));
  return {
    ...emptyListing,
    nodes: listings.flatMap(({ nodes }) => nodes),
    networks: listings.flatMap(({ networks }) => networks),
  };
}

/** Finds the engine that has a lab, or returns null if none has. */
async function findEngineOfLab(routing: Routing, lab: string): Promise<ConnectedEngine | null> {
  const { targets, labIndex } = routing;
  // Just after the start, Quorate is still connecting to the engines on which earlier processes have seen labs.
  if (labIndex.findByLab(lab) === undefined) await targets.waitForStoredEngines();
  const { inUse, preferred } = targets;
  // A sole engine is returned without checking that it has the lab.
  if (inUse.length === 1) return preferred;
  if (labIndex.findByLab(lab) === undefined) await listAll(routing);
  const connectedEngine = labIndex.findByLab(lab) ?? null;
  // If the lab's engine is still starting, e.g. Podman's service, wait for its health check.
  const isStarting = connectedEngine?.watch.getHealth().state === 'looking';
  if (isStarting) await connectedEngine.watch.check();
  return connectedEngine;
}

/** Returns the engine that has a lab or its snapshots, or else the preferred engine. */
async function getEngineForLab(routing: Routing, lab: string): Promise<Engine> {
  const { targets } = routing;
  const connectedEngine = await findEngineOfLab(routing, lab);
  if (connectedEngine !== null) return connectedEngine.engine;
  // A destroyed lab can still have snapshots.
  for (const { engine } of targets.inUse.filter(({ isReady }) => isReady))
    if ((await engine.snapshots.list(lab)).length > 0) return engine;
  return targets.preferred.engine;
}

/** Returns the engine that has a node, or else the preferred engine. */
async function findEngineOfNode(routing: Routing, nodeId: string): Promise<ConnectedEngine> {
  const { targets, labIndex } = routing;
  const { inUse, preferred } = targets;
  if (inUse.length === 1) return preferred;
  if (labIndex.findByNode(nodeId) === undefined) await listAll(routing);
  return labIndex.findByNode(nodeId) ?? preferred;
}

/**
 * Subscribes to the events of all ready engines. The whole subscription ends with `onEnd` when that of any engine ends,
 * or when another engine becomes available. The caller should then subscribe again, and list everything. Aborting
 * `signal` ends it without `onEnd`.
 * @throws the first error, if subscribing fails on every engine
 */
async function subscribeToEvents(
  { targets, labIndex }: Routing,
  onEvent: (event: EngineEvent) => void,
  onEnd: () => void,
  signal: AbortSignal,
): Promise<void> {
  await targets.whenReady(signal);
  const subscriptionAbort = new AbortController();
  const stopAndNotify = () => {
    if (subscriptionAbort.signal.aborted) return;
    stop();
    onEnd();
  };
  const stopWatchingForEngines = targets.onEngineAvailable(stopAndNotify);
  let retryTimer: NodeJS.Timeout | undefined;
  const stop = () => {
    clearTimeout(retryTimer);
    stopWatchingForEngines();
    signal.removeEventListener('abort', stop);
    subscriptionAbort.abort();
  };
  signal.addEventListener('abort', stop, { once: true });
  const subscriptions = targets.inUse
    .filter(({ isReady }) => isReady)
    .map((connectedEngine) => {
      const forwardEvent = (event: EngineEvent) => {
        const isVisible = labIndex.recordEvent(connectedEngine, event);
        if (isVisible) onEvent(event);
      };
      return connectedEngine.engine.events(forwardEvent, stopAndNotify, subscriptionAbort.signal);
    });
  const failures = (await Promise.allSettled(subscriptions)).filter((result) => result.status === 'rejected');
  if (failures.length === 0) return;
  // If only some engines failed, end the subscription shortly, so that the caller subscribes again.
  if (failures.length < subscriptions.length) {
    retryTimer = setTimeout(stopAndNotify, resubscribeDelayMs).unref();
    return;
  }
  stop();
  throw failures[0]?.reason;
}

/**
 * Merges the responses of all ready engines. If none is ready, queries the preferred one, which throws the reason.
 */
async function queryAllEngines<T>(
  targets: EngineTargets,
  query: (engine: Engine) => Promise<readonly T[]>,
): Promise<readonly T[]> {
  const readyEngines = targets.inUse.filter(({ isReady }) => isReady);
  const enginesToQuery = readyEngines.length === 0 ? [targets.preferred] : readyEngines;
  return (await Promise.all(enginesToQuery.map(({ engine }) => query(engine)))).flat();
}
