import type { Engine } from '../../electron/engines/engine.ts';
import type { NodeSpec } from '../../electron/engines/specs.ts';
import { IncusCluster } from '../engine/incus-cluster.ts';
import { buildSleepingImage } from '../engine/subjects.ts';
import { compare, limit, roundsOr, type Result } from './measure.ts';
import { openSubject, stepTimes, type Timed } from './subject.ts';

const place = 'incus:bench';
const image = 'quorate/bench:hosts';
const stopped = 100;
const { signal } = new AbortController();

/**
 * Part `deploy-hosts` measures the time until a lab on three hosts is healthy, compared with the same lab on this
 * machine. Part `hosts` measures how the time to create, start and list nodes grows with their number. The hosts are
 * containers on this machine, so no real network is measured.
 * @param parts the names of the selected parts
 */
export async function benchHosts(parts: ReadonlySet<string>): Promise<Result[]> {
  const cluster = await IncusCluster.open('10.218.8');
  process.env['XDG_STATE_HOME'] = cluster.stateHome;
  try {
    await cluster.addRemote('bench');
    return [
      ...(parts.has('deploy-hosts') ? await benchSpread() : []),
      ...(parts.has('hosts') ? await benchGrowth(await cluster.engine()) : []),
    ];
  } finally {
    await cluster.close();
  }
}

async function benchSpread(): Promise<Result[]> {
  const subject = await openSubject();
  const runs: Timed[] = [];
  const deployed = (more: { readonly on?: string }) => async (round: number) => {
    const name = `bench-${more.on === undefined ? 'one' : 'hosts'}`;
    try {
      const timed = await subject.deploy({ recipe: 'ovn-raft', name, ...more });
      if (round > 0 && more.on !== undefined) runs.push(timed);
      return timed.ms;
    } finally {
      await subject.cleanUp(name);
    }
  };
  try {
    const result = await compare({
      name: 'ovn-raft on three hosts',
      unit: 'ms',
      rounds: roundsOr(5),
      bar: 1.5,
      subject: deployed({ on: place }),
      reference: deployed({}),
    });
    return [{ ...result, where: stepTimes(runs) }];
  } finally {
    await subject.close();
  }
}

/** Milliseconds for each node, for 3, 10 and 30 nodes that only sleep, and for 100 that do not run. */
async function benchGrowth(engine: Engine): Promise<Result[]> {
  await buildSleepingImage(engine, image);
  const lab = 'bench-many';
  const network = { name: `${lab}-mgmt`, lab, role: 'mgmt', subnet: '10.215.0.0/24', internal: true, labels: {} };
  await engine.networks.create(network, signal);
  const spec = (number: number): NodeSpec => ({
    name: `${lab}-node-${number}`,
    lab,
    node: `node-${number}`,
    image,
    needs: [],
    memoryMiB: 32,
    pids: 50,
    networks: [{ name: network.name, address: `10.215.0.${10 + number}` }],
    environment: {},
    labels: {},
  });
  const starts: number[] = [];
  const lists: number[] = [];
  const where: string[] = [];
  for (const count of [3, 10, 30]) {
    const began = performance.now();
    const specs = Array.from({ length: count }, (_, index) => spec(index + 1));
    const ids = await Promise.all(specs.map((one) => engine.nodes.create(one, new AbortController().signal)));
    await Promise.all(ids.map((id) => engine.nodes.start(id)));
    const started = performance.now();
    await engine.list(lab);
    const listed = performance.now();
    starts.push((started - began) / count);
    lists.push((listed - started) / count);
    where.push(
      `${count} nodes: started in ${Math.round(started - began)} ms, listed in ${Math.round(listed - started)} ms`,
    );
    await Promise.all(ids.map((id) => engine.nodes.remove(id)));
  }
  // These nodes are removed together with the cluster.
  for (let number = 1; number <= stopped; number += 2)
    await Promise.all([number, number + 1].map((one) => engine.nodes.create(spec(one), signal)));
  const asked = performance.now();
  await engine.list(lab);
  const took = performance.now() - asked;
  lists.push(took / stopped);
  where.push(`${stopped} stopped nodes: listed in ${Math.round(took)} ms`);
  engine.close();
  return [
    {
      ...limit({ name: 'start of a node, of up to 30', unit: 'ms', judged: 'worst', bar: 2500, samples: starts }),
      where,
    },
    limit({ name: 'list, for each of up to 100 nodes', unit: 'ms', judged: 'worst', bar: 40, samples: lists }),
  ];
}
