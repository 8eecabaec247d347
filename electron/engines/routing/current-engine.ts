import pLimit from 'p-limit';
import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../engine.ts';
import type { EngineWatch } from './engine-watch.ts';

/** Nodes that are created, started, stopped or removed at the same time. With fifty at once, each call would miss its time limit. */
const nodesAtOnce = 10;

/**
 * An Engine that passes each call to the engine found at that moment, so that everything else can be set up before one is found. Without an
 * engine, calls throw `engine/unreachable` or `engine/denied`, `list` says so in `missing`, and `events` waits for one. So a caller whose
 * events ended (`onEnd`) can simply call `events` again.
 * @param beforeLab runs before a network is created, which is the first part of every lab
 */
export function currentEngine(watch: EngineWatch, beforeLab?: () => Promise<void>): Engine {
  const now = () => watch.engine();
  const inTurn = pLimit(nodesAtOnce);
  return {
    get traits() {
      return now().traits;
    },
    health: () => watch.look(),

    hasImage: async (tag) => now().hasImage(tag),
    pullImage: async (tag, onLine, signal) => now().pullImage(tag, onLine, signal),
    importImage: async (source, signal) => now().importImage(source, signal),
    buildImage: async (source, onLine, signal) => now().buildImage(source, onLine, signal),
    removeImage: async (tag) => now().removeImage(tag),
    listImages: async () => now().listImages(),
    imageFiles: async (tag) => {
      const found = await now().imageFiles?.(tag);
      if (found !== undefined) return found;
      throw new LabError('image/unavailable', 'Only container engines have images.');
    },
    checkMachines: async () => now().checkMachines?.(),
    prepareDisk: async (tag, onLine, signal) => now().prepareDisk?.(tag, onLine, signal),

    createNetwork: async (spec, signal) => {
      await beforeLab?.();
      return now().createNetwork(spec, signal);
    },
    removeNetwork: async (name) => now().removeNetwork(name),
    subnets: async () => now().subnets(),

    createNode: (spec, signal) => inTurn(() => now().createNode(spec, signal)),
    start: (id) => inTurn(() => now().start(id)),
    stop: (id, graceSeconds) => inTurn(() => now().stop(id, graceSeconds)),
    kill: async (id) => now().kill(id),
    pause: async (id) => now().pause(id),
    unpause: async (id) => now().unpause(id),
    removeNode: (id, options) => inTurn(() => now().removeNode(id, options)),
    connect: async (id, network, address) => now().connect(id, network, address),
    disconnect: async (id, network) => now().disconnect(id, network),
    setLink: async (network, link) => {
      const engine = now();
      if (engine.setLink !== undefined) return engine.setLink(network, link);
      throw new LabError('input/invalid', 'Only links between virtual machines can be changed.', {
        field: 'lab',
        fix: 'Deploy the lab with `--on vm`',
      });
    },

    exec: async (id, command, options) => now().exec(id, command, options),
    attach: async (id, command, options) => now().attach(id, command, options),
    copyInto: async (id, files) => now().copyInto(id, files),
    copyFrom: async (id, path) => now().copyFrom(id, path),

    list: async (lab) => {
      const health = watch.current();
      if (health.state !== 'ready') return { nodes: [], networks: [], missing: [health.message] };
      return now().list(lab);
    },
    look: async (id) => now().look(id),
    events: async (onEvent, onEnd, signal) => {
      const engine = await watch.whenReady(signal);
      return engine.events(onEvent, onEnd, signal);
    },
    stats: async (id) => now().stats(id),
    volumes: async (lab) => now().volumes(lab),
    removeVolume: async (name) => now().removeVolume(name),

    beginSnapshot: async (snapshot, record) => now().beginSnapshot(snapshot, record),
    saveNode: async (id, snapshot, signal) => now().saveNode(id, snapshot, signal),
    listSnapshots: async (lab, options) => now().listSnapshots(lab, options),
    removeSnapshot: async (snapshot) => now().removeSnapshot(snapshot),
    noteSnapshot: async (snapshot, work) => now().noteSnapshot(snapshot, work),
    close: () => void watch.close(),
  };
}
