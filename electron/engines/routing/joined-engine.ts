import { LabError } from '../../../shared/errors.ts';
import type { Engine, EngineEvent, Found, JoinedEngine } from '../engine.ts';
import type { EnginePlaces } from './engine-places.ts';
import { LabPlaces } from './lab-places.ts';
import type { Member } from './connected-engine.ts';

/** Milliseconds until events are followed again after that failed for one of several engines. */
const retryAfter = 1000;

/**
 * The engines in use, as one. While there is only one, every call goes straight to it. Without an engine, calls throw `engine/unreachable` or
 * `engine/denied`, `list` says so in `missing`, and `events` waits for one. `events` also end when there is another engine, so a caller whose
 * events ended (`onEnd`) calls `events` again and then lists everything.
 */
export function joinEngines(places: EnginePlaces): JoinedEngine {
  const known = new LabPlaces(() => places.members.length > 1);
  const nothing: Found = { nodes: [], networks: [], missing: [] };

  const listAll = async (): Promise<Found> => {
    const askedAt = Date.now();
    const answers = await Promise.all(
      places.members.map(async (member) => ({ member, found: await member.engine.list() })),
    );
    if (answers.every(({ found }) => found.missing.length > 0))
      return { ...nothing, missing: answers.flatMap(({ found }) => found.missing) };
    // One after the other: the first engine with a lab of that name keeps it.
    const kept = answers.map(({ member, found }) => known.keepAll(member, found, askedAt));
    return {
      ...nothing,
      nodes: kept.flatMap(({ nodes }) => nodes),
      networks: kept.flatMap(({ networks }) => networks),
    };
  };

  /** The engine that has a lab; null if none has. */
  const findLab = async (lab: string): Promise<Member | null> => {
    if (known.ofLab(lab) === undefined) await places.opened();
    const { members, preferred } = places;
    if (members.length === 1) return preferred;
    if (known.ofLab(lab) === undefined) await listAll();
    const member = known.ofLab(lab) ?? null;
    // Its engine may still be starting, e.g. Podman's service.
    if (member?.watch.current().state === 'looking') await member.watch.look();
    return member;
  };

  const of = async (lab: string): Promise<Engine> => {
    const member = await findLab(lab);
    if (member !== null) return member.engine;
    // A destroyed lab can have snapshots.
    for (const { engine } of places.members.filter(({ isReady }) => isReady))
      if ((await engine.listSnapshots(lab)).length > 0) return engine;
    return places.preferred.engine;
  };

  const findNode = async (id: string): Promise<Member> => {
    const { members, preferred } = places;
    if (members.length === 1) return preferred;
    if (known.ofNode(id) === undefined) await listAll();
    return known.ofNode(id) ?? preferred;
  };
  const onNode = async (id: string): Promise<Engine> => (await findNode(id)).engine;

  const events = async (
    onEvent: (event: EngineEvent) => void,
    onEnd: () => void,
    signal: AbortSignal,
  ): Promise<void> => {
    await places.whenReady(signal);
    const following = new AbortController();
    const end = () => {
      if (following.signal.aborted) return;
      stop();
      onEnd();
    };
    const undo = places.onMore(end);
    let retry: NodeJS.Timeout | undefined;
    const stop = () => {
      clearTimeout(retry);
      undo();
      signal.removeEventListener('abort', stop);
      following.abort();
    };
    signal.addEventListener('abort', stop, { once: true });
    const follow = places.members
      .filter(({ isReady }) => isReady)
      .map((member) => {
        const send = (event: EngineEvent) => {
          if (known.keepEvent(member, event)) onEvent(event);
        };
        return member.engine.events(send, end, following.signal);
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
    const ready = places.members.filter(({ isReady }) => isReady);
    const asked = ready.length === 0 ? [places.preferred] : ready;
    return (await Promise.all(asked.map(({ engine }) => ask(engine)))).flat();
  };

  const preferred = () => places.preferred.engine;
  return {
    at: async (place) => (place === undefined ? preferred() : (await places.at(place)).engine),
    of,
    get traits() {
      return preferred().traits;
    },
    health: () => places.look(),

    hasImage: (tag) => preferred().hasImage(tag),
    pullImage: (tag, onLine, signal) => preferred().pullImage(tag, onLine, signal),
    importImage: (source, signal) => preferred().importImage(source, signal),
    buildImage: (source, onLine, signal) => preferred().buildImage(source, onLine, signal),
    removeImage: (tag) => preferred().removeImage(tag),
    listImages: () => preferred().listImages(),

    createNetwork: async (spec, signal) => (await of(spec.lab)).createNetwork(spec, signal),
    removeNetwork: async (name) => onlyEngine(places).removeNetwork(name),
    subnets: () => everywhere((engine) => engine.subnets()),

    createNode: async (spec, signal) => (await of(spec.lab)).createNode(spec, signal),
    start: async (id) => (await onNode(id)).start(id),
    stop: async (id, graceSeconds) => (await onNode(id)).stop(id, graceSeconds),
    kill: async (id) => (await onNode(id)).kill(id),
    pause: async (id) => (await onNode(id)).pause(id),
    unpause: async (id) => (await onNode(id)).unpause(id),
    removeNode: async (id, options) => (await onNode(id)).removeNode(id, options),
    connect: async (id, network, address) => (await onNode(id)).connect(id, network, address),
    disconnect: async (id, network) => (await onNode(id)).disconnect(id, network),
    setLink: async (network, link) => (await of(network.lab)).setLink?.(network, link),

    exec: async (id, command, options) => (await onNode(id)).exec(id, command, options),
    attach: async (id, command, options) => (await onNode(id)).attach(id, command, options),
    copyInto: async (id, files) => (await onNode(id)).copyInto(id, files),
    copyFrom: async (id, path) => (await onNode(id)).copyFrom(id, path),

    list: async (lab) => {
      if (lab === undefined) return listAll();
      const member = await findLab(lab);
      const askedAt = Date.now();
      return member === null ? nothing : known.keepLab(member, lab, await member.engine.list(lab), askedAt);
    },
    look: async (id) => {
      const member = await findNode(id);
      const askedAt = Date.now();
      const node = await member.engine.look(id);
      return node === null ? null : known.keepNode(member, node, askedAt);
    },
    events,
    stats: async (id) => (await onNode(id)).stats(id),
    volumes: async (lab) => (await of(lab)).volumes(lab),
    removeVolume: async (name) => onlyEngine(places).removeVolume(name),

    beginSnapshot: async (snapshot, record) => (await of(snapshot.lab)).beginSnapshot(snapshot, record),
    saveNode: async (id, snapshot, signal) => (await onNode(id)).saveNode(id, snapshot, signal),
    listSnapshots: async (lab, options) =>
      lab === undefined
        ? everywhere((engine) => engine.listSnapshots(lab, options))
        : (await of(lab)).listSnapshots(lab, options),
    removeSnapshot: async (snapshot) => (await of(snapshot.lab)).removeSnapshot(snapshot),
    noteSnapshot: async (snapshot, work) => (await of(snapshot.lab)).noteSnapshot(snapshot, work),
    close: () => void places.close(),
  };
}

/** For calls that name no lab. @throws LabError 'internal' with several engines: use `of(lab)` */
function onlyEngine({ members, preferred }: EnginePlaces): Engine {
  if (members.length === 1) return preferred.engine;
  throw new LabError('internal', 'This call needs the engine of a lab.');
}
