import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { LabSummary } from '../../shared/model/lab.ts';
import { buildCli, inspectWithCli, quorate, quorateJson } from './quorate.ts';

const lab = `cf-${process.pid}`;
const secret = String.raw`s3$cr#et\word`;
const text = `a "b" 'c' $HOME #d`;

interface ConfigCase {
  readonly recipe: string;
  readonly settings?: readonly string[];
  readonly config: Readonly<Record<string, string>>;
  /** Prints what the servers of a node really use. */
  readonly read: string;
  readonly expected: string;
  /** A parameter that only the product can refuse, and a part of the message. */
  readonly wrong: readonly [string, string];
}

const lxdCase = (recipe: string, client: string, secretKey: string): ConfigCase => ({
  recipe,
  config: {
    'cluster.max_standby': '1',
    'images.auto_update_interval': '3',
    'core.metrics_address': ':9100',
    'core.proxy_ignore_hosts': text,
    [secretKey]: secret,
  },
  read: `for key in cluster.max_standby images.auto_update_interval core.proxy_ignore_hosts; do ${client} config get $key; done; ss -Hltn sport = 9100 | wc -l`,
  expected: `1\n3\n${text}\n1`,
  wrong: ['cluster.max_voters=2', 'must be an odd number'],
});

const ovnCase = (recipe: string): ConfigCase => ({
  recipe,
  config: { 'options:northd_probe_interval': '7000', 'external_ids:ovn-cms-options': text },
  read: `ovn-nbctl get NB_Global . options:northd_probe_interval; ovn-sbctl get Chassis $(hostname) other_config:ovn-cms-options`,
  expected: `"7000"\n${JSON.stringify(text)}`,
  wrong: ['external_ids:ovn-monitor-al=true', 'has no external_ids:ovn-monitor-al'],
});

const cases: readonly ConfigCase[] = [
  {
    recipe: 'etcd',
    config: { 'snapshot-count': '5000', 'auto-compaction-retention': '1', 'experimental-corrupt-check-time': '1h30m' },
    read: `grep -hoP '"(snapshot-count|auto-compaction-retention|corrupt-check-time-interval)":[^,]+' /var/log/services/etcd/current | sort -u`,
    expected: '"auto-compaction-retention":"1h0m0s"\n"corrupt-check-time-interval":"1h30m0s"\n"snapshot-count":5000',
    wrong: ['snapshot-cout=1', 'flag provided but not defined: -snapshot-cout'],
  },
  {
    recipe: 'valkey',
    config: { requirepass: secret, databases: '4', save: '900 1', 'syslog-ident': text },
    read: `for key in databases save syslog-ident; do valkey-cli CONFIG GET $key | tail -n 1; done; env -u REDISCLI_AUTH valkey-cli PING`,
    expected: `4\n900 1\n${text}\nNOAUTH Authentication required.`,
    wrong: ['lua-replicate-commands=yes', 'accepts lua-replicate-commands, but ignores it'],
  },
  lxdCase('lxd', 'lxc', 'core.trust_password'),
  lxdCase('incus', 'incus', 'loki.auth.password'),
  ovnCase('ovn-raft'),
  ovnCase('microovn'),
  ovnCase('ovn-pacemaker'),
  {
    recipe: 'ovn-active-backup',
    config: { 'options:northd_probe_interval': '7000' },
    read: 'ovn-nbctl get NB_Global . options:northd_probe_interval',
    expected: '"7000"',
    wrong: ['options:ic-route-adv=true', 'neither ovn-northd nor ovn-controller'],
  },
  {
    recipe: 'incus-ovn',
    settings: ['--set', 'demo=false', '--allow', 'containers'],
    config: { ...ovnCase('').config, 'cluster.max_standby': '1' },
    read: `${ovnCase('').read}; incus config get cluster.max_standby`,
    expected: `${ovnCase('').expected}\n1`,
    wrong: ['cluster.max_standbys=1', 'unknown key'],
  },
];

beforeAll(buildCli);

/** Runs a command that must succeed, and must not show the secret in any form. */
async function succeed(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...args);
  expect(exitCode, stderr).toBe(0);
  expect(stdout + stderr).not.toContain(secret.slice(0, 8));
  return stdout;
}

describe.each(cases)('$recipe', { timeout: 480_000 }, ({ recipe, settings = [], config, read, expected, wrong }) => {
  const deploy = (...options: readonly string[]) => {
    onTestFinished(async () => void (await quorate('destroy', lab, '--yes')));
    return ['deploy', recipe, '--name', lab, '--nodes', '2', '--yes', ...settings, ...options];
  };
  const options = Object.entries(config).flatMap((entry) => ['--config', entry.join('=')]);

  async function expectParameters(...nodes: readonly string[]): Promise<void> {
    for (const node of nodes)
      expect((await succeed('exec', lab, node, '--', 'bash', '-c', read)).trim(), node).toBe(expected);
  }

  test('gives the parameters to all members, to a new one, and to a replacement', async () => {
    await succeed(...deploy(...options));
    await succeed('member', 'add', lab, '--json');
    await expectParameters('node-1', 'node-2', 'node-3');
    await succeed('member', 'replace', lab, 'node-3', '--yes');
    await expectParameters('node-3');
    if (recipe === 'valkey') await succeed('do', lab, 'failover');
    expect(Object.keys((await inspectWithCli(lab)).request.config ?? {})).toEqual(Object.keys(config));
    for (const verb of ['inspect', 'script', 'export']) await succeed(verb, lab, '--json');
  });

  test('keeps them in a lab that is formed step by step', async () => {
    await succeed(...deploy(...options, '--set', 'form=false'));
    await succeed('finish', lab, '--form');
    await expectParameters('node-1', 'node-2');
  });

  test('refuses a wrong one, and leaves nothing behind', async () => {
    const { exitCode, stderr } = await quorate(...deploy('--config', wrong[0]));
    expect(exitCode).not.toBe(0);
    expect(stderr.slice(stderr.indexOf('quorate: '))).toContain(wrong[1]);
    expect((await quorateJson<readonly LabSummary[]>('list')).map(({ name }) => name)).not.toContain(lab);
  });
});
