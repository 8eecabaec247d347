import { expect, it, vi } from 'vitest';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { cluster, database, replica } from '../../../test/fakes/shared/replicas.ts';
import { recipes } from '../../products/index.ts';
import type { CliContext } from '../cli.ts';
import { runInspectCommand } from './inspect.ts';

async function printed(entities: readonly EntityView[], more: Partial<LabView> = {}): Promise<string> {
  let out = '';
  const view = {
    name: 'a',
    recipeTitle: 'OVN on Pacemaker',
    state: 'complete',
    nodes: [],
    networks: [],
    databases: [],
    members: [],
    warnings: [],
    request: { recipe: 'ovn-raft' },
    entities: { source: 'crm_mon on node-1', observedAt: 1, answers: true, entities },
    ...more,
  };
  const cli = {
    json: false,
    recipes,
    write: (text: string) => (out += text),
    client: { call: (call: string) => Promise.resolve(call === 'engine.look' ? { state: 'ready' } : view) },
  } as unknown as CliContext;
  await runInspectCommand(cli, 'a');
  return out;
}

const entity = (change: Partial<EntityView>): EntityView => ({
  kind: 'resource',
  name: 'ovndb_servers',
  state: 'Promoted',
  pending: false,
  on: [],
  facts: [],
  ...change,
});

it('lists the objects of the product with their nodes and the reason, and does not repeat a shared state', async () => {
  const on = [
    { node: 'node-1', state: 'Promoted' },
    { node: 'node-2', state: 'Unpromoted' },
  ];
  const facts = [
    { label: 'Agent', value: 'ocf:ovn:ovndb-servers' },
    { label: 'Why here', value: 'node-1 has the highest promotion score, 10.', explains: true as const },
  ];
  const address = entity({
    kind: 'address',
    name: 'VirtualIP',
    state: 'Started',
    on: [{ node: 'node-1', state: 'Started' }],
  });
  expect((await printed([entity({ on, facts }), address])).split('\n').slice(-5, -1)).toEqual([
    'KIND      NAME           STATE     ON',
    'resource  ovndb_servers  Promoted  node-1 Promoted, node-2 Unpromoted',
    'address   VirtualIP      Started   node-1',
    'ovndb_servers, why here: node-1 has the highest promotion score, 10.',
  ]);
});

it('prints the settings of the cluster as they are now', async () => {
  expect(await printed([], { config: { 'cluster.max_voters': '5' } })).toContain(
    'SETTING             VALUE\ncluster.max_voters  5\n',
  );
});

it('prints no table of objects if there are none', async () => {
  expect(await printed([])).not.toContain('KIND');
});

it('shows the status of members as the product reports it, and whether each one responds', async () => {
  const answer = { source: 'lxd', observedAt: 1, answers: true };
  const node = (name: string, answers: boolean) => ({
    name,
    state: 'running',
    cut: false,
    addresses: [],
    services: [],
    answers: { ...answer, answers },
  });
  const member = (name: string, status: string, message: string) => ({
    ...answer,
    name,
    address: `${name}:8443`,
    role: 'voter',
    status,
    message,
    failureDomain: 'rack-1',
  });
  const nodes = [node('node-1', true), node('node-2', false)] as unknown as LabView['nodes'];
  const members = [
    member('node-1', 'Offline', 'No heartbeat for 21s'),
    member('node-2', 'Online', 'Fully operational'),
  ];
  expect((await printed([], { nodes, members })).split('\n')).toEqual(
    expect.arrayContaining([
      'MEMBER  ADDRESS      ROLE   STATUS   RESPONDS  FAILURE DOMAIN  MESSAGE',
      'node-1  node-1:8443  voter  Offline  yes       rack-1          No heartbeat for 21s',
      'node-2  node-2:8443  voter  Online   no        rack-1          Fully operational',
    ]),
  );
  const silent = members.map((one) => ({ ...one, failureDomain: '', answers: false, message: '', facts: [] }));
  const old = await printed([], { members: silent });
  expect(old).toMatch(/^MEMBER +ADDRESS +ROLE +STATUS$/m);
  expect(old).toMatch(/^node-1 .* Offline at \d\d:\d\d:\d\d$/m);
});

it('says whether a node that does not respond is a member', async () => {
  const nodes = [1, 4].map((number) => ({
    name: `node-${number}`,
    state: 'running',
    cut: false,
    services: [],
    answers: { answers: false },
    addresses: [{ address: `10.0.0.1${number}` }],
  }));
  const replicas = [1, 4].map((number) => replica(number, { kind: 'unknown', answers: false, observedAt: null }));
  const members = [{ name: 'node-1', address: '10.0.0.11:6686', role: 'voter', status: 'ONLINE', answers: true }];
  const lines = await printed([], { nodes, members, databases: [database(replicas)] } as unknown as Partial<LabView>);
  expect(lines).toMatch(/^ {2}node-1 +no response/m);
  expect(lines).toMatch(/^ {2}node-4 +not a member/m);
});

it('lists degraded links', async () => {
  const network = { name: 'a-mgmt', id: '1', role: 'mgmt', title: 'Management', subnet: '10.0.0.0/24' };
  const ends = { from: 'node-1', to: 'node-2' };
  const links = [
    { ...ends, delayMs: 50, loss: 10 },
    { from: 'node-2', to: 'node-1', delayMs: 0, loss: 100 },
  ];
  const text = await printed([], { networks: [{ ...network, links }] });
  expect(text).toContain('link in mgmt, node-1 to node-2: 50 ms later, 10 % lost\n');
  expect(text).toContain('link in mgmt, node-2 to node-1: everything lost\n');
});

it('prints the headline and what repairs the lab', async () => {
  const nodes = [1, 2, 3].map((number) => ({
    name: `node-${number}`,
    state: number === 3 ? 'stopped' : 'running',
    cut: number === 2,
    addresses: [],
    services: [],
    answers: { answers: number === 1 },
  }));
  const databases = [cluster(['up', 'cut', 'silent'], false)];
  const lines = await printed([], { nodes, databases } as unknown as LabView);
  expect(lines.split('\n').slice(1, 5)).toEqual([
    expect.stringMatching(/^OVN NB has no quorum \(.*2 are needed\)$/),
    '  fix 1: quorate start a node-3',
    '   or 2: quorate reconnect a node-2',
    '  To run one of them: quorate repair a NUMBER',
  ]);
});

it('prints the code of a warning, to look it up', async () => {
  const warnings = [{ code: 'database/no-quorum', message: 'No quorum.', fix: 'Start node-1.' }] as const;
  expect(await printed([], { warnings })).toContain('warning: No quorum. (Start node-1.) [database/no-quorum]\n');
});

it('prints the write of a client, and the error of a warning with the command that shows it', async () => {
  const clientCheck = { from: 'node-2', address: 'tcp:10.0.0.1:6641', works: false };
  const quote = { node: 'node-2', text: 'FATAL: no slot', log: { file: 'postgresql', at: 1500 } };
  const warnings = [{ code: 'replica/not-in-sync', message: 'It is behind.', fix: 'Create it.', quote }] as const;
  const out = await printed([], { databases: [cluster(['up'], true, { clientCheck })], warnings });
  expect(out).toContain('  A client on node-2 cannot write to tcp:10.0.0.1:6641 (tried without a commit).');
  expect(out.split('\n').slice(2, 4)).toEqual([
    'warning: It is behind. node-2 logged: "FATAL: no slot" (Create it.) [replica/not-in-sync]',
    '  log: quorate logs a node-2 --file postgresql --since 1970-01-01T00:00:01.500Z',
  ]);
});

it.each([false, true])('measures the usage of the nodes only if it is printed, which is as JSON (%s)', async (json) => {
  const call = vi.fn(async (name: string) => {
    if (name === 'engine.look') return { state: 'ready' };
    throw new Error('asked');
  });
  await expect(runInspectCommand({ json, client: { call } } as unknown as CliContext, 'a')).rejects.toThrow('asked');
  expect(call).toHaveBeenLastCalledWith('lab.inspect', { lab: 'a', usage: json }, undefined);
});

it.each([
  [{ answers: false, kind: 'stopped', status: 'keeps crashing' }, /node-3 +server is stopped .* keeps crashing\n/],
  [
    { status: null, impaired: { cause: 'behind', message: 'node-3 is behind' } },
    /node-3 +follower .* node-3 is behind\n/,
  ],
] as const)('gives the problem of a server in its row: %j', async (facts, row) => {
  const whole = cluster(['up', 'up', 'up']);
  const replicas = whole.replicas.map((one) => (one.node === 'node-3' ? { ...one, ...facts } : one));
  expect(await printed([], { databases: [{ ...whole, replicas }] })).toMatch(row);
});

it('prints the causes above the tables, and their consequences below', async () => {
  const followsFrom = { code: 'replica/crashing', node: 'node-2' } as const;
  const warnings = [
    { code: 'replica/behind', node: 'node-3', message: 'node-3 is behind.', followsFrom },
    { ...followsFrom, message: 'node-2 keeps crashing.' },
    { code: 'disk/fault', node: 'node-1', message: 'The disk is slow.' },
  ] as const;
  expect((await printed([], { warnings })).split('\n').slice(2, -1)).toEqual([
    'warning: node-2 keeps crashing. [replica/crashing]',
    'warning: The disk is slow. [disk/fault]',
    '',
    'NODE  STATE  ADDRESSES  SERVICES',
    '',
    'What follows from "node-2 keeps crashing."',
    '  warning: node-3 is behind. [replica/behind]',
  ]);
});

it('moves the causes that do not fit one screen below the tables', async () => {
  const warnings = Array.from({ length: 30 }, (_, n) => ({ code: 'disk/fault', message: `Disk ${n}.` }) as const);
  const lines = (await printed([], { warnings })).split('\n');
  expect(lines.slice(23, 25)).toEqual(['9 more warnings follow the tables.', '']);
  expect(lines.filter((line) => line.startsWith('warning: '))).toHaveLength(30);
});

it('says below the headline what is not confirmed or not checked', async () => {
  const unconfirmed = [{ code: 'member/pending', message: 'node-3 is still joining.' }] as const;
  const lines = (await printed([], { unconfirmed, unchecked: [{ subject: 'files', reason: 'No baseline.' }] })).split(
    '\n',
  );
  expect([...lines.slice(2, 4), lines.at(-2)]).toEqual([
    'Not yet confirmed: node-3 is still joining. [member/pending]',
    'Not checked: files, for the reasons at the end.',
    'No baseline.',
  ]);
});
