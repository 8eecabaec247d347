import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { openEngine } from './open-engine.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import type { FoundResources } from '../../electron/engines/found-resources.ts';
import { chooseSubnets, listHostSubnets, deriveLabSubnets } from '../../electron/engines/subnets.ts';
import { quorateJson, inspectWithCli, quorate } from './quorate.ts';

/** Tests labs that independent processes deploy at the same time. */
const [one, other] = ['rel-one', 'rel-other'] as const;
const foreign = 'rel-foreign';

/**
 * Two labs with two nodes each, and commands to query them. They run on `node-1`, except for `join`, which runs on
 * `node-2`.
 */
interface Apart {
  readonly recipe: string;
  /** Roles of the lab's networks. */
  readonly roles: readonly string[];
  /** Prints the addresses of both nodes. */
  readonly list: readonly string[];
  /**
   * Prints the secret shared by the members of a cluster, or a hash of it. Not set if servers accept every connection.
   */
  readonly secret?: readonly string[];
  /** Prints a token for a node of this name in its last line. */
  readonly token: (node: string) => readonly string[];
  /** Tries to join with a token of the first lab: at this node of the other lab, or at the addresses in the token. */
  readonly join: (node: string, address: string, token: string) => readonly string[];
  /** `join` is only a query: with a token of its own lab it succeeds without changing anything. */
  readonly asks?: true;
}

/** Sends pcsd a request with the token stored by pcs. This also starts pcsd. */
const askPcsd = `import ssl, sys, urllib.request as web
asked = web.Request(f'https://{sys.argv[1]}:2224/remote/check_auth', headers={'Cookie': f'token={sys.argv[2]}'})
web.urlopen(asked, context=ssl._create_unverified_context(), timeout=60)`;

/** The token that this node uses for the second one. */
const tokenOfSecond = `import json, sys
print(json.load(open(sys.argv[1]))['known_hosts']['node-2']['token'])`;

const pairs: readonly Apart[] = [
  {
    recipe: 'microovn',
    roles: ['mgmt', 'underlay'],
    list: ['microovn', 'cluster', 'list'],
    secret: ['cat', '/var/snap/microovn/common/data/pki/cacert.pem'],
    token: (node) => ['microovn', 'cluster', 'add', node],
    join: (_node, _address, token) => ['microovn', 'cluster', 'join', token],
  },
  {
    recipe: 'lxd',
    roles: ['mgmt'],
    list: ['lxc', 'cluster', 'list', '--format', 'csv'],
    secret: ['cat', '/var/lib/lxd/cluster.crt'],
    token: (node) => ['lxc', 'cluster', 'add', '-q', node],
    join: (node, address, token) => [
      ...['sh', '-c', 'printf %s "$1" | timeout 6 lxd init --preseed', 'sh'],
      `cluster: { enabled: true, server_name: ${node}, server_address: '${address}:8443', cluster_token: ${token} }`,
    ],
  },
  {
    // These servers have no authentication. They are only protected because other labs cannot reach them.
    recipe: 'ovn-active-backup',
    roles: ['mgmt'],
    list: ['ss', '--tcp', '--numeric', '--no-header'],
    token: () => ['hostname', '--ip-address'],
    join: (_node, _address, token) => ['timeout', '3', 'ovsdb-client', 'list-dbs', `tcp:${token}:6641`],
    asks: true,
  },
  {
    recipe: 'ovn-pacemaker',
    roles: ['mgmt', 'underlay'],
    list: ['cat', '/etc/corosync/corosync.conf'],
    secret: ['sha256sum', '/etc/corosync/authkey'],
    token: () => ['python3', '-c', tokenOfSecond, '/var/lib/pcsd/known-hosts'],
    join: (_node, address, token) => ['python3', '-c', askPcsd, address, token],
    asks: true,
  },
];
const run = promisify(execFile);
let engine: Engine;

const left = async (lab: string) => {
  const { nodes, networks } = await engine.list(lab);
  return [
    ...nodes.map(({ name }) => name),
    ...networks.map(({ name }) => name),
    ...(await engine.volumes.list(lab)),
  ].toSorted();
};

async function removeAll(): Promise<void> {
  for (const lab of [one, other]) if ((await left(lab)).length > 0) await quorate('destroy', lab, '--yes');
  await engine.networks.remove(foreign);
}

/** Names and ids of all objects. They stay the same unless an object is removed and created again. */
const identity = ({ nodes, networks }: FoundResources) => ({
  nodes: nodes.map(({ id, name, state, since }) => ({ id, name, state, since })),
  networks: networks.map(({ id, name }) => ({ id, name })),
});

beforeAll(async () => {
  engine = await openEngine();
  await removeAll();
});
afterEach(removeAll);
afterAll(() => engine.close());

async function health(lab: string) {
  const { state, warnings, databases } = await inspectWithCli(lab);
  const replicas = databases.map((one) => one.replicas.map(({ node, role, answers }) => ({ node, role, answers })));
  return { state, warnings, replicas };
}

async function inNode(lab: string, ...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate('exec', lab, 'node-1', '--', ...words);
  expect({ words, exitCode, stderr }).toMatchObject({ words, exitCode: 0 });
  return stdout;
}

it.each(pairs)(
  'two labs of $recipe that are deployed at the same time, next to an existing network, do not affect each other',
  { timeout: 240_000 },
  async ({ recipe, roles, list, secret, token, join, asks }) => {
    const used = [...(await listHostSubnets()), ...(await engine.networks.listSubnets())];
    // Occupy the last of the subnets that would be chosen next, so that a recipe with two must skip the whole pair.
    const next = chooseSubnets(used, roles);
    await run('docker', ['network', 'create', '--subnet', `${next[roles.at(-1) ?? '']}.0/24`, foreign]);

    const deploy = (lab: string) => quorate('deploy', recipe, '--name', lab, '--nodes', '2');
    const deployed = await Promise.all([deploy(one), deploy(other)]);
    for (const { exitCode, stderr } of deployed) if (exitCode !== 0) throw new Error(stderr);

    const found = await Promise.all([one, other].map((lab) => engine.list(lab)));
    const subnets = found.map((each) => Object.values(deriveLabSubnets(each, roles) ?? {}));
    expect(new Set([...subnets.flat(), ...Object.values(next)]).size).toBe(3 * roles.length);

    const lists = await Promise.all([one, other].map((lab) => inNode(lab, ...list)));
    for (const [at, list] of lists.entries()) {
      expect(list).toContain(`${subnets[at]?.[0]}.11`);
      expect(list).toContain(`${subnets[at]?.[0]}.12`);
      expect(list).not.toContain(`${subnets[1 - at]?.[0]}.1`);
    }
    if (secret !== undefined) {
      const secrets = await Promise.all([one, other].map((lab) => inNode(lab, ...secret)));
      expect(secrets[0]).toMatch(/BEGIN CERTIFICATE|^[0-9a-f]{64} /);
      expect(secrets[0]).not.toBe(secrets[1]);
    }

    // A token is only valid for its own lab.
    const tokenOf = async (lab: string) => (await inNode(lab, ...token('node-9'))).trim().split('\n').at(-1) ?? '';
    const joining = async (letsIn: string) => {
      const words = join('node-9', `${subnets[1]?.[0]}.12`, letsIn);
      return (await quorate('exec', other, 'node-2', '--', ...words)).exitCode;
    };
    expect(await joining(await tokenOf(one))).not.toBe(0);
    if (asks) expect(await joining(await tokenOf(other))).toBe(0);
    expect(await inNode(other, ...list)).not.toContain('node-9');

    const before = { found: identity(await engine.list(other)), health: await health(other) };
    expect(before.health).toMatchObject({ state: 'complete' });
    await quorateJson('destroy', one, '--yes');
    expect(await left(one)).toEqual([]);
    expect({ found: identity(await engine.list(other)), health: await health(other) }).toEqual(before);
    expect((await engine.networks.listSubnets()).filter(({ name }) => name === foreign)).toHaveLength(1);
  },
);

it.each([
  ['ovn-raft', 3, ['mgmt', 'node-1', 'node-2', 'underlay']],
  ['lxd', 2, ['mgmt', 'node-1', 'node-1-data', 'node-2', 'node-2-data']],
  ['ovn-active-backup', 2, ['mgmt', 'node-1', 'node-2']],
] as const)(
  'only one of two processes can deploy a lab of %s with the same name at the same time',
  { timeout: 240_000 },
  async (recipe, rounds, parts) => {
    for (let round = 1; round <= rounds; round++) {
      const deploy = () => quorate('deploy', recipe, '--name', one, '--nodes', '2');
      const [won, lost] = (await Promise.all([deploy(), deploy()])).toSorted((a, b) => a.exitCode - b.exitCode);
      if (won?.exitCode !== 0) throw new Error(`Round ${round}: nobody won.\n${won?.stderr}\n${lost?.stderr}`);
      expect(lost?.exitCode).toBe(2);
      expect(lost?.stderr).toContain(`A lab named ${one} already exists`);
      expect(await left(one)).toEqual(parts.map((part) => `${one}-${part}`));
      expect((await inspectWithCli(one)).state).toBe('complete');
      await quorateJson('destroy', one, '--yes');
      expect(await left(one)).toEqual([]);
    }
  },
);
