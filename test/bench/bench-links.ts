import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { compare, limit, roundsOr, type Result } from './measure.ts';
import { openSubject, type Subject } from './subject.ts';

const rounds = roundsOr(8);
const lab = 'bench-links';
const partition = { shape: 'groups' as const, groups: [['node-1']] };
const delayMs = 50;

/**
 * Setting and healing a partition of `ovn-raft`, compared with the engine's own command: for each node at the same
 * time, a container beside it that loads one rule of nftables, and its removal. And the round trip over a link with 50
 * ms in one direction.
 */
export async function benchLinks(): Promise<Result[]> {
  const subject = await openSubject();
  const { client } = subject;
  try {
    await subject.deploy({ recipe: 'ovn-raft', name: lab });
    const split = async () => {
      await client.call('links.partition', { lab, partition });
      await client.call('links.heal', { lab });
    };
    // The first, untimed partition builds the sidecar image.
    await split();
    const reference = await byHand(subject);
    const contest = { name: 'partition and heal', unit: 'ms', rounds, bar: 1.5 };
    const splitting = await compare({ ...contest, subject: () => timed(split), reference: () => timed(reference) });
    return [splitting, ...(await measureLinkDelay(subject))];
  } finally {
    await subject.cleanUp(lab);
    await subject.close();
  }
}

async function timed(work: () => Promise<void>): Promise<number> {
  const begun = performance.now();
  await work();
  return performance.now() - begun;
}

async function byHand({ client, workbench }: Subject): Promise<() => Promise<void>> {
  const { traits } = await workbench.engine.getForLab(lab);
  const engine = (...words: readonly string[]) =>
    promisify(execFile)('sh', ['-c', `${traits.cli} "$@"`, 'sh', ...words]);
  const { lines } = await client.call('links.preview', { lab, partition });
  const [image = ''] = /quorate\/net:\w+/.exec(lines.join(' ')) ?? [];
  const { nodes } = await workbench.engine.list(lab);
  const rules = nodes.map(({ name }, at) => {
    const peers = (at === 0 ? nodes.slice(1) : nodes.slice(0, 1)).flatMap(({ attachedNetworks }) =>
      attachedNetworks.map(({ address }) => address),
    );
    const chain = `type filter hook prerouting priority -300; ip saddr { ${peers.join(', ')} } drop;`;
    return { name, table: `table inet bench { flags owner; chain in { ${chain} }; }` };
  });
  const program = ['sh', '-c', '{ echo "$0"; sleep 600; } | nft -i'];
  return async () => {
    const options = (name: string) => [
      '--name',
      `${name}-by-hand`,
      '--network',
      `container:${name}`,
      '--cap-add',
      'NET_ADMIN',
    ];
    await Promise.all(
      rules.map(({ name, table }) => engine('run', '--detach', '--init', ...options(name), image, ...program, table)),
    );
    await Promise.all(rules.map(({ name }) => engine('rm', '--force', `${name}-by-hand`)));
  };
}

async function measureLinkDelay({ client, workbench: { engine } }: Subject): Promise<Result[]> {
  await client.call('links.set', { lab, links: [{ from: 'node-1', to: 'node-2', delayMs, loss: 0 }] });
  const [from, to] = (await engine.list(lab)).nodes;
  const address = to?.attachedNetworks.find(({ network }) => network === `${lab}-mgmt`)?.address ?? '';
  const ping = ['ping', '-c', String(rounds * 25), '-i', '0.06', address];
  const { stdout } = await engine.exec(from?.id ?? '', ping, { timeoutMs: 120_000 });
  const samples = [...stdout.matchAll(/time=([\d.]+) ms/g)].map(([, ms]) => Number(ms));
  const early = samples.map((ms) => Math.max(0, delayMs - ms));
  return [
    limit({ name: 'round trip with 50 ms of delay', unit: 'ms', judged: 'median', bar: 53, samples }),
    limit({ name: 'a packet is too early by', unit: 'ms', judged: 'worst', bar: 0, samples: early }),
  ];
}
