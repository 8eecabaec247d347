import { randomInt } from 'node:crypto';
import type { Engine } from '../../electron/engines/engine.ts';
import { createForwardingProxy } from '../../electron/engines/routing/forward.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { until } from './until.ts';

/** Runs a command in a node, and does not throw if it fails. */
export type NodeExec = (
  node: string,
  ...command: string[]
) => Promise<{ exitCode: number; stdout: string; stderr: string }>;

/**
 * The timeout for one port to reach another. An `ovn-controller` that found no server at the Southbound address waits 8
 * s, and then tries again for 8 s (OVN 23.03). If that address had to move first, its node has no actions for that
 * long.
 */
const pingTimeoutMs = 60_000;

/** One end of a connection between workloads. */
export interface WorkloadEndpoint {
  readonly node: string;
  /** The workload's network interface. */
  readonly device: string;
  readonly address: string;
}

/** Returns the demo workload that a deploy creates on a node. */
export const getDemoWorkload = (node: string): WorkloadEndpoint => ({
  node,
  device: node.replace('node-', 'vm'),
  address: node.replace('node-', '10.0.0.'),
});

/**
 * Checks that one workload can download from another over TCP. Unlike a ping, this fails if full packets do not fit the
 * tunnel, or have wrong checksums.
 */
export async function expectDownload(
  exec: NodeExec,
  client: WorkloadEndpoint,
  server: WorkloadEndpoint,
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

/** Checks that each node's workload can ping all others, and download from the next one. */
export async function expectWorkloads(nodes: readonly string[], exec: NodeExec): Promise<void> {
  await pingAll(nodes, exec);
  if (nodes.length < 2) return;
  const next = (index: number) => getDemoWorkload(nodes[(index + 1) % nodes.length] ?? '');
  await Promise.all(nodes.map((node, index) => expectDownload(exec, getDemoWorkload(node), next(index))));
}

/**
 * Pings between all pairs of workloads. It retries, because the first packet to a peer may be lost during address
 * resolution.
 */
async function pingAll(nodes: readonly string[], exec: NodeExec): Promise<void> {
  const reachesOthers = async (from: string) => {
    for (const to of nodes.filter((name) => name !== from)) {
      const [port, address] = [getDemoWorkload(from).device, getDemoWorkload(to).address];
      let last = '';
      await until(
        async () => {
          const { exitCode, stdout, stderr } = await exec(from, 'ping', '-c', '1', '-W', '1', '-I', port, address);
          last = stdout + stderr;
          return exitCode === 0 ? true : null;
        },
        () => `no packet through the tunnel from ${from} to ${to}: ${last}`,
        pingTimeoutMs,
      );
    }
  };
  await Promise.all(nodes.map(reachesOthers));
}

/**
 * Pings and downloads between all nodes that run and are connected, if the lab was deployed with workloads on tunnels.
 */
export function expectTunnels({ request, networks, nodes }: LabView, exec: NodeExec): Promise<void> {
  const { demo, form } = request.settings;
  // The demo of a lab with an uplink is made of instances, whose packets are part of its health.
  const hasDemoPorts = demo === true && nodes.every(({ auxiliary }) => auxiliary !== 'uplink');
  const hasWorkloads = hasDemoPorts && form !== false && networks.some(({ role }) => role === 'underlay');
  const up = nodes.filter(({ state, cut, auxiliary }) => state === 'running' && !cut && auxiliary === undefined);
  return expectWorkloads(hasWorkloads ? up.map(({ name }) => name) : [], exec);
}

/**
 * The pending tunnel checks by lab name, for the labs in which the current test has brought a node back. `openLab` and
 * `quorate` add them, and `tunnels-after-each.ts` runs them.
 */
export const pendingTunnelChecks = new Map<string, () => Promise<void>>();

/**
 * Wraps an engine so that it calls `onReturn` when a node is restarted, resumed, reconnected or restored from a
 * snapshot.
 */
export function watchNodeReturns(engine: Engine, onReturn: () => void): Engine {
  /** The IDs of new nodes that have not been started yet. Their first start is not a return. */
  const fresh = new Set<string>();
  const nodes = createForwardingProxy(() => engine.nodes, {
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
    connect: (...args) => engine.nodes.connect(...args).then(onReturn),
  });
  // A spread would read `traits`, which throws while no engine has been found yet.
  const copy = Object.defineProperties({}, Object.getOwnPropertyDescriptors(engine)) as Engine;
  return Object.assign(copy, { nodes });
}
