import { setTimeout } from 'node:timers/promises';
import { formatShellLine } from '../../shared/text/shell-line.ts';
import { findMachinePid, readProcessUsage } from '../../electron/engines/vm/owner/machine-process.ts';
import type { NodeCommand } from '../../electron/core/steps/step.ts';
import { ovnRaft } from '../../electron/products/ovn/raft/ovn-raft.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { emptyLab } from '../../electron/core/runs/read-lab.ts';
import { frozenFor } from './bench-snapshots.ts';
import { compare, limit, roundsOr, type Result } from './measure.ts';
import { ended, openSubject, stepTimes, type Subject, type Timed } from './subject.ts';

const rounds = roundsOr(3);
const lab = 'bench-vm';
const input = { recipe: 'ovn-raft', name: lab, on: 'vm' };
/** Milliseconds over which the processor time of idle machines is measured. */
const idleSampleMs = 15_000;

/** Benchmarks `ovn-raft` on three virtual machines: deployment, snapshots and idle CPU use. */
export async function benchMachines(): Promise<Result[]> {
  const subject = await openSubject();
  const destroyed = <T>(work: Promise<T>) => work.finally(() => subject.cleanUp(lab));
  const runs: Timed[] = [];
  try {
    const deploy = await compare({
      name: 'ovn-raft deploy on machines',
      unit: 'ms',
      rounds,
      bar: 1.2,
      subject: async (round) => {
        const timed = await destroyed(subject.deploy(input));
        if (round > 0) runs.push(timed);
        return timed.ms;
      },
      reference: () => destroyed(deployDirectly(subject)),
    });
    await subject.deploy(input);
    return [{ ...deploy, where: stepTimes(runs) }, ...(await destroyed(benchRunning(subject)))];
  } finally {
    await subject.close();
  }
}

/**
 * The same machines and commands without observers: each node starts, runs one script, and waits until it is a member.
 */
async function deployDirectly({ client, workbench }: Subject): Promise<number> {
  const { signal } = new AbortController();
  const engine = await workbench.engine.getByTarget('vm');
  const resources = new URL('../resources/images', import.meta.url).pathname;
  const image = await new Images({ engine, imagesFolder: resources }).ensure('ovn', () => {}, signal);
  const request = await client.call('lab.check', input);
  const plan = ovnRaft.planDeploy({
    ...emptyLab,
    request,
    image,
    subnets: { mgmt: '172.27.104', underlay: '172.27.105' },
  });
  const commands = plan.flatMap((step): readonly NodeCommand[] =>
    step.kind === 'commands' ? step.chains.flat() : step.kind === 'wait' ? step.exportedCommands : [],
  );
  const begun = performance.now();
  for (const network of plan.flatMap((step) => (step.kind === 'networks' ? step.networks : [])))
    await engine.networks.create(network, signal);
  const started = plan
    .flatMap((step) => (step.kind === 'nodes' ? step.nodes : []))
    .map(async (spec) => {
      const id = await engine.nodes.create(spec, signal);
      await engine.nodes.start(id);
      const lines = commands
        .filter(({ node }) => node === spec.node)
        .map(({ words }) => formatShellLine(words.map(String)));
      const { exitCode, stderr } = await engine.exec(id, ['sh', '-ec', lines.join('\n')], { timeoutMs: 300_000 });
      if (exitCode !== 0) throw new Error(`${spec.node}: ${stderr}`);
    });
  await Promise.all(started);
  return performance.now() - begun;
}

async function benchRunning(subject: Subject): Promise<Result[]> {
  const { client } = subject;
  const frozen: number[] = [];
  const restores: Timed[] = [];
  for (let round = 1; round <= rounds; round++) {
    const snapshot = { lab, name: `round-${round}` };
    frozen.push(
      await frozenFor(subject, lab, async () => ended(client, (await client.call('snapshot.take', snapshot)).runId)),
    );
    const begun = performance.now();
    const run = await ended(client, (await client.call('snapshot.restore', snapshot)).runId);
    restores.push({ run, ms: performance.now() - begun });
  }
  const { nodes } = await subject.workbench.engine.list(lab);
  const withOvn = await Promise.all(nodes.map(({ id }) => measureIdleCpuPercent(id)));
  const stop = ['sh', '-c', 'sv force-stop /etc/service/*'];
  await Promise.all(nodes.map(({ id }) => subject.workbench.engine.exec(id, stop, { timeoutMs: 60_000 })));
  const idle = await Promise.all(nodes.map(({ id }) => measureIdleCpuPercent(id)));
  const judged = 'median';
  return [
    limit({ name: 'freeze of a snapshot with memory', unit: 'ms', judged, bar: 1200, samples: frozen }),
    limit({
      name: 'restore until healthy',
      unit: 'ms',
      judged,
      bar: 6000,
      samples: restores.map(({ ms }) => ms),
      where: stepTimes(restores),
    }),
    limit({ name: 'machine whose OVN has no clients', unit: '% of a core', judged, bar: 2, samples: withOvn }),
    limit({ name: 'machine without services', unit: '% of a core', judged, bar: 2, samples: idle }),
  ];
}

/**
 * Returns the CPU use of a node's QEMU process in percent of one core, after a settling period as long as the
 * measurement.
 */
async function measureIdleCpuPercent(id: string): Promise<number> {
  const used = async () => {
    await setTimeout(idleSampleMs);
    return (await readProcessUsage((await findMachinePid(id)) ?? 0))?.cpuNanos ?? Number.NaN;
  };
  const before = await used();
  return (((await used()) - before) / 1e6 / idleSampleMs) * 100;
}
