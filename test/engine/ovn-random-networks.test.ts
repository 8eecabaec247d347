import fc from 'fast-check';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Networks, recipes } from '../../electron/products/index.ts';
import { ovnRaft } from '../../electron/products/ovn/raft/ovn-raft.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';

/**
 * Gives the example network random rules, routes and translations, and compares each verdict of a trace with a real
 * ping or TCP connection. `NETWORK_SEED` and `NETWORK_COUNT` choose other networks.
 */
const { NETWORK_SEED = '1', NETWORK_COUNT = '12' } = process.env;
const name = `random-${process.pid}`;
let lab: ManualFailoverLab;
let networks: Networks;

const workloads = {
  'web-1': { node: 'node-1', on: 'web', address: '10.1.0.11' },
  'web-2': { node: 'node-2', on: 'web', address: '10.1.0.12' },
  'db-1': { node: 'node-3', on: 'db', address: '10.2.0.11' },
  outside: { node: 'node-3', on: 'public', address: '203.0.113.10' },
} as const;
type Workload = keyof typeof workloads;

/** Between two workloads of one node, a packet would never reach OVN. */
const ways: readonly (readonly [Workload, string])[] = [
  ['web-1', '10.1.0.12'],
  ['web-1', '10.2.0.11'],
  ['db-1', '10.1.0.11'],
  ['web-1', '203.0.113.10'],
  ['web-2', '203.0.113.10'],
  ['outside', '203.0.113.21'],
  ['outside', '203.0.113.30'],
  ['web-1', '203.0.113.21'],
  ['web-1', '10.96.0.10'],
  ['web-1', '10.2.0.1'],
];

const port = fc.constantFrom(...(Object.keys(workloads) as Workload[]));
const match = fc.oneof(
  fc.constantFrom('ip4', 'icmp4', 'tcp', 'tcp.dst == 80', 'tcp.src == 80', 'icmp4.type == 0'),
  fc.tuple(fc.constantFrom('src', 'dst'), port).map(([end, one]) => `ip4.${end} == ${workloads[one].address}`),
);
const action = fc.constantFrom('allow', 'allow-related', 'allow-stateless', 'drop', 'drop', 'reject');
const acl = fc.tuple(port, fc.boolean(), match, action).map(([one, isIn, what, does]) => (priority: number) => [
  ...['acl-add', workloads[one].on, isIn ? 'to-lport' : 'from-lport', String(priority)],
  ...[`${isIn ? 'outport' : 'inport'} == "${one}" && ${what}`, does],
]);
const policy = match.map((what) => (priority: number) => ['lr-policy-add', 'edge', String(priority), what, 'drop']);
const mistake = port.chain((one) => {
  const { address } = workloads[one];
  return fc
    .constantFrom(
      ['--may-exist', 'lr-route-add', 'edge', `${address}/32`, 'discard'],
      ['lsp-set-port-security', one, '02:00:00:00:00:99'],
      ['lsp-set-enabled', one, 'disabled'],
    )
    .map((words) => () => words);
});
const rules = fc.array(fc.oneof({ arbitrary: acl, weight: 8 }, policy, mistake), { minLength: 1, maxLength: 6 });
const packets = fc.array(fc.tuple(fc.constantFrom(...ways), fc.boolean()), { minLength: 6, maxLength: 6 });
const drawn = fc.sample(fc.tuple(rules, packets), { seed: Number(NETWORK_SEED), numRuns: Number(NETWORK_COUNT) });

const nbctl = (commands: readonly (readonly string[])[]) =>
  lab.on('node-1', 'ovn-nbctl', '--timeout=60', '--wait=hv', ...commands.flatMap((words) => ['--', ...words]));
const lines = (...all: readonly string[]) => all.map((line) => line.split(' '));

const withoutRules = lines(
  ...['acl-del web', 'acl-del db', 'acl-del public', 'lr-policy-del edge', 'lr-route-del edge'],
  ...Object.keys(workloads).flatMap((one) => [`lsp-set-port-security ${one}`, `lsp-set-enabled ${one} enabled`]),
);

beforeAll(async () => {
  lab = await openManualFailoverLab(name, ovnRaft);
  networks = new Networks({ ...lab.open, recipes });
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-raft', name, settings: { example: true } }));
  await nbctl(
    lines(
      'lr-nat-add edge dnat_and_snat 203.0.113.21 10.1.0.12',
      ...['lb-add outer 203.0.113.30:80 10.1.0.11:80', 'lr-lb-add edge outer'],
      ...['lb-add inner 10.96.0.10:80 10.2.0.11:80', 'ls-lb-add web inner'],
    ),
  );
  for (const { node, address } of Object.values(workloads))
    await lab.on(node, 'sh', '-c', `setsid socat TCP-LISTEN:80,bind=${address},fork SYSTEM:true >/dev/null 2>&1 &`);
}, 300_000);

afterAll(() => lab.open.close());

/** @param seconds what should work gets long enough for a busy machine */
async function works(from: Workload, to: string, isTcp: boolean, seconds: number): Promise<boolean> {
  const { node, address } = workloads[from];
  const words = isTcp
    ? ['socat', '-u', '/dev/null', `TCP:${to}:80,bind=${address},so-bindtodevice=${from},connect-timeout=${seconds}`]
    : ['ping', '-c', '1', '-i', '0.2', '-w', String(seconds), '-I', from, to];
  return (await lab.open.exec(node, ...words)).exitCode === 0;
}

const verdicts = { works: 0, fails: 0, unknown: 0 };

it.each(drawn.map(([makers, sent], index) => [index, makers.map((make, at) => make(100 + at)), sent] as const))(
  'network %i',
  async (_index, commands, sent) => {
    await nbctl(withoutRules);
    await nbctl(commands);
    const compared = sent.map(async ([[from, to], isTcp]) => {
      const asked = {
        from,
        to,
        ...(isTcp ? ({ protocol: 'tcp', port: 80 } as const) : ({ protocol: 'icmp' } as const)),
      };
      const { verdict, hops, answer } = await networks.trace(name, asked, new AbortController().signal);
      verdicts[verdict] += 1;
      if (
        verdict === 'unknown' ||
        (await works(from, to, isTcp, verdict === 'works' ? 15 : 2)) === (verdict === 'works')
      )
        return [];
      return [
        `${from} to ${to}, ${asked.protocol}, ${verdict}: ${[...hops, ...answer].map((hop) => `${hop.name}: ${hop.text}`).join(' | ')}`,
      ];
    });
    expect((await Promise.all(compared)).flat(), commands.map((words) => words.join(' ')).join('\n')).toEqual([]);
  },
  120_000,
);

it('has given both verdicts often, and seldom none', () => {
  console.info(verdicts);
  expect(Math.min(verdicts.works, verdicts.fails)).toBeGreaterThan(verdicts.unknown);
});
