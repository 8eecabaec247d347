import type { Engine } from '../../electron/engines/engine.ts';
import { forward } from '../../electron/engines/routing/forward.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { until } from './until.ts';

/** Runs a command in a node, and does not throw if it fails. */
export type Exec = (
  node: string,
  ...command: string[]
) => Promise<{ exitCode: number; stdout: string; stderr: string }>;

/**
 * Milliseconds for one port to reach another. An `ovn-controller` that found nobody at the Southbound's address tries again after 8 s, for 8 s
 * (OVN 23.03): where that address had to move first, its node has no actions for as long.
 */
const limit = 60_000;

/** The workload port of each node reaches all others. The first packet to a peer may be lost while its address is asked for. */
export async function pingAll(nodes: readonly string[], exec: Exec): Promise<void> {
  const reachesOthers = async (from: string) => {
    for (const to of nodes.filter((name) => name !== from)) {
      const [port, address] = [from.replace('node-', 'vm'), to.replace('node-', '10.0.0.')];
      let last = '';
      await until(
        async () => {
          const { exitCode, stdout, stderr } = await exec(from, 'ping', '-c', '1', '-W', '1', '-I', port, address);
          last = stdout + stderr;
          return exitCode === 0 ? true : null;
        },
        () => `no packet through the tunnel from ${from} to ${to}: ${last}`,
        limit,
      );
    }
  };
  await Promise.all(nodes.map(reachesOthers));
}

/** Pings between all nodes that run and are connected, if the lab was deployed with workloads on tunnels. */
export function expectTunnels({ request, networks, nodes }: LabView, exec: Exec): Promise<void> {
  const { demo, form } = request.settings;
  const hasWorkloads = demo === true && form !== false && networks.some(({ role }) => role === 'underlay');
  const up = nodes.filter(({ state, cut, aside }) => state === 'running' && !cut && aside === undefined);
  return pingAll(hasWorkloads ? up.map(({ name }) => name) : [], exec);
}

/**
 * The labs in which the current test has brought a node back, with the check of their tunnels. `openLab` and `quorate` add them, and
 * `tunnels-after-each.ts` runs the checks.
 */
export const broughtBack = new Map<string, () => Promise<void>>();

/** The same engine, which calls `onReturn` when a node is started again, resumed, reconnected or restored from a snapshot. */
export function noticingReturns(engine: Engine, onReturn: () => void): Engine {
  /** Nodes that are yet to run for the first time. */
  const fresh = new Set<string>();
  const nodes = forward(() => engine.nodes, {
    create: async (spec, signal) => {
      const id = await engine.nodes.create(spec, signal);
      if (spec.snapshot === undefined) fresh.add(id);
      return id;
    },
    start: (id) => {
      if (!fresh.delete(id)) onReturn();
      return engine.nodes.start(id);
    },
    unpause: (id) => engine.nodes.unpause(id).then(onReturn),
    connect: (...asked) => engine.nodes.connect(...asked).then(onReturn),
  });
  // A spread would read `traits`, which throws while no engine has been found yet.
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(engine)) as Engine;
  return Object.assign(copy, { nodes });
}
