import { randomInt } from 'node:crypto';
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
 * Milliseconds for one port to reach another. An `ovn-controller` that found nobody at the Southbound's address tries
 * again after 8 s, for 8 s (OVN 23.03): where that address had to move first, its node has no actions for as long.
 */
const limit = 60_000;

/** One end of a connection between workloads. */
export interface WorkloadAt {
  readonly node: string;
  /** Its interface. */
  readonly device: string;
  readonly address: string;
}

/** The workload that a deploy gives a node. */
export const workloadOf = (node: string): WorkloadAt => ({
  node,
  device: node.replace('node-', 'vm'),
  address: node.replace('node-', '10.0.0.'),
});

/**
 * One workload downloads from another over TCP. Unlike a ping, this fails if full packets do not fit the tunnel, or
 * have wrong checksums.
 */
export async function expectDownload(
  exec: Exec,
  client: WorkloadAt,
  server: WorkloadAt,
  { bytes = 1_000_000, port = randomInt(20_000, 30_000) } = {},
): Promise<void> {
  const listen = `TCP-LISTEN:${port},bind=${server.address},reuseaddr,accept-timeout=40`;
  const connect = `TCP:${server.address}:${port},bind=${client.address},so-bindtodevice=${client.device}`;
  const [served, got] = await Promise.all([
    exec(server.node, 'socat', '-T20', '-u', `OPEN:/dev/zero,readbytes=${bytes}`, listen),
    exec(
      client.node,
      'sh',
      '-c',
      'socat -T20 -u "$0" - | wc -c',
      `${connect},connect-timeout=20,retry=400,interval=0.05`,
    ),
  ]);
  if (Number(got.stdout) === bytes) return;
  const what = `${client.device} got ${got.stdout.trim()} of ${bytes} bytes from ${server.device} over TCP`;
  throw new Error(`${what}. ${got.stderr}${served.stderr}`);
}

/** The workload of each node pings all others, and downloads from the next one. */
export async function expectWorkloads(nodes: readonly string[], exec: Exec): Promise<void> {
  await pingAll(nodes, exec);
  if (nodes.length < 2) return;
  const next = (index: number) => workloadOf(nodes[(index + 1) % nodes.length] ?? '');
  await Promise.all(nodes.map((node, index) => expectDownload(exec, workloadOf(node), next(index))));
}

/** The first packet to a peer may be lost while its address is asked for. */
async function pingAll(nodes: readonly string[], exec: Exec): Promise<void> {
  const reachesOthers = async (from: string) => {
    for (const to of nodes.filter((name) => name !== from)) {
      const [port, address] = [workloadOf(from).device, workloadOf(to).address];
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

/**
 * Pings and downloads between all nodes that run and are connected, if the lab was deployed with workloads on tunnels.
 */
export function expectTunnels({ request, networks, nodes }: LabView, exec: Exec): Promise<void> {
  const { demo, form } = request.settings;
  const hasWorkloads = demo === true && form !== false && networks.some(({ role }) => role === 'underlay');
  const up = nodes.filter(({ state, cut, auxiliary }) => state === 'running' && !cut && auxiliary === undefined);
  return expectWorkloads(hasWorkloads ? up.map(({ name }) => name) : [], exec);
}

/**
 * The labs in which the current test has brought a node back, with the check of their tunnels. `openLab` and `quorate`
 * add them, and `tunnels-after-each.ts` runs the checks.
 */
export const broughtBack = new Map<string, () => Promise<void>>();

/**
 * The same engine, which calls `onReturn` when a node is started again, resumed, reconnected or restored from a
 * snapshot.
 */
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
