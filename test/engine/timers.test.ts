import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { Drill, ExperimentReport, Proof } from '../../shared/public/index.ts';
import { buildCli, quorate, quorateJson } from './quorate.ts';
import { createTestFolder } from './run-lab.ts';

const long = { timeout: 600_000 };
const schedule = createTestFolder().write('wait.experiment.yaml', 'experiment: Wait\nsteps:\n  - wait: 1s\n');

interface TimerCase {
  readonly recipe: string;
  readonly options: readonly string[];
  /** A command for node-1 that changes a timer after the deploy. */
  readonly change?: string;
  /** Each as `NAME VALUE/DEFAULT`, in ms. */
  readonly expected: readonly string[];
}

const oneNode = ['--nodes', '1'];
const changeSenderTimeout = `psql -c "ALTER SYSTEM SET wal_sender_timeout = '9s'" -c 'SELECT pg_reload_conf()'`;
const pacemakerTimers = ['token of Corosync 1000/3000', 'dc-deadtime 2000/20000'];
const listElectionTimers = (values: string) => ['NB', 'SB'].map((name) => `election-timer of OVN ${name} ${values}`);

const cases: readonly TimerCase[] = [
  {
    recipe: 'valkey',
    options: ['--nodes', '2'],
    change: 'valkey-cli -p 26379 SENTINEL SET lab down-after-milliseconds 5000',
    expected: [
      'down-after-milliseconds 5000/30000',
      'down-after-milliseconds 3000/30000',
      'failover-timeout 4000/180000',
      'repl-diskless-sync-delay 0/5000',
    ],
  },
  {
    recipe: 'patroni',
    options: oneNode,
    expected: ['ttl 20000/30000', 'loop_wait 2000/10000', 'retry_timeout 6000/10000'],
  },
  { recipe: 'etcd', options: [...oneNode, '--set', 'electionTimeout=1500'], expected: ['election-timeout 1500/1000'] },
  { recipe: 'postgres', options: oneNode, change: changeSenderTimeout, expected: ['wal_sender_timeout 9000/60000'] },
  { recipe: 'openattic', options: oneNode, change: changeSenderTimeout, expected: ['wal_sender_timeout 9000/60000'] },
  ...Object.entries({ lxd: 'lxc', incus: 'incus' }).map(([recipe, client]) => ({
    recipe,
    options: oneNode,
    change: `${client} config set cluster.offline_threshold=12`,
    expected: ['cluster.offline_threshold 12000/20000'],
  })),
  { recipe: 'ovn-raft', options: [...oneNode, '--set', 'electionTimer=500'], expected: listElectionTimers('500/1000') },
  {
    recipe: 'microovn',
    options: [...oneNode, '--set', 'electionTimer=2000'],
    expected: listElectionTimers('2000/16000'),
  },
  { recipe: 'ovn-active-backup', options: ['--nodes', '2'], expected: [] },
  {
    recipe: 'ovn-pacemaker',
    options: ['--nodes', '2', '--set', 'monitorPromoted=5'],
    expected: [...pacemakerTimers, 'monitor interval of the promoted ovndb_servers 5000/15000'],
  },
  {
    recipe: 'ovn-pacemaker',
    options: ['--nodes', '2', '--set', 'address=haproxy'],
    expected: [
      ...pacemakerTimers,
      'inter of HAProxy 1000/2000',
      'fastinter of HAProxy 300/2000',
      'downinter of HAProxy 300/2000',
    ],
  },
];

async function succeed(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...args);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

async function deploy(recipe: string, options: readonly string[]): Promise<string> {
  const lab = `timers-${process.pid}`;
  onTestFinished(async () => void (await quorate('destroy', lab, '--yes')), 120_000);
  await succeed('deploy', recipe, '--name', lab, ...options);
  return lab;
}

beforeAll(buildCli, 300_000);

test.for(cases.map((one) => [one.recipe, one.options.join(' '), one] as const))(
  'a report of %s with %s names the changed timers, and their commands restore them',
  long,
  async ([, , { recipe, options, change, expected }]) => {
    const lab = await deploy(recipe, options);
    const runOn = (node: string, line: string) => succeed('exec', '-n', lab, node, '--', 'bash', '-ec', line);
    const runExperiment = () => quorateJson<ExperimentReport>('experiment', lab, schedule, '--yes');
    if (change !== undefined) await runOn('node-1', change);
    const { timers = [], clients } = await runExperiment();
    expect(timers.map(({ name, valueMs, defaultMs }) => `${name} ${valueMs}/${defaultMs}`)).toEqual(expected);
    expect(timers.filter(({ isObserved }) => !isObserved)).toEqual([]);

    const commands = new Map(timers.flatMap(({ command }) => (command ? [[command.line, command.on] as const] : [])));
    const nodesByPlace: Record<string, string[]> = {
      'each node': clients.map(({ node }) => node),
      'one node': ['node-1'],
    };
    for (const [line, on] of commands) for (const node of nodesByPlace[on] ?? [on]) await runOn(node, line);
    await succeed('wait', lab, '--for', 'healthy');
    expect((await runExperiment()).timers).toEqual(timers.filter(({ command }) => command === undefined));
  },
);

test('drills and proofs name the changed timers too', long, async () => {
  const lab = await deploy('etcd', ['--set', 'electionTimeout=1500']);
  const timers = [{ name: 'election-timeout', setting: 'electionTimeout=1000' }];
  const text = 'The timer election-timeout is 1.5 s instead of 1 s';
  const [drill, prove] = [
    ['drill', lab, '--fault', 'kill', '--restore'],
    ['prove', lab, 'node-3', '--yes'],
  ] as const;
  expect(await quorateJson<Drill>(...drill)).toMatchObject({ timers });
  expect(await succeed(...drill)).toContain(text);
  expect(await quorateJson<Proof>(...prove)).toMatchObject({ timers });
  expect(await succeed(...prove)).toContain(text);
});
