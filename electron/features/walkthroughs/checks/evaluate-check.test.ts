import { expect, it } from 'vitest';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import { evaluateCommandResult, evaluateViewCondition } from './evaluate-check.ts';
import { conditionFields, type ConditionFields } from './view-facts.ts';
import { parseCheckCondition } from './conditions.ts';
import { getFakeReplication } from '../../../../test/fakes/shared/traits.ts';

const observed = { source: 'test', observedAt: 1, answers: true };
const node = (name: string, facts: Partial<NodeView> = {}) => ({
  name,
  state: 'running',
  exitCode: null,
  ended: null,
  cut: false,
  services: [],
  answers: observed,
  ...facts,
});
const member = (name: string, facts: Partial<MemberView> = {}) => ({
  name,
  status: 'ONLINE',
  role: 'voter',
  ...observed,
  ...facts,
});

const view = {
  observed: true,
  nodes: [
    node('node-1'),
    node('node-2'),
    node('node-3', { state: 'stopped', answers: { ...observed, answers: false } }),
  ],
  members: [
    member('node-1', { facts: [{ label: 'Failure domain', value: 'rack-1' }] }),
    member('node-2', { status: 'PENDING', role: 'spare' }),
  ],
  databases: [cluster(['up', 'up', 'silent'])],
  tunnels: [{ from: 'node-1', to: 'node-2', type: 'geneve', state: 'up' }],
  warnings: [{ code: 'balancer/away', message: 'The balancer is down.' }],
  state: 'complete',
  request: { nodes: 3, memoryMiB: 256, settings: {} },
  logical: {
    switches: ['web', 'my-swtich', 'try-5'].map((name) => ({ name, ports: 2 })),
    routers: [],
    ports: [{ name: 'vm1', parent: 'web', type: '', node: null, up: false }],
    chassis: [{ name: 'node-1', hostname: 'node-1', encapType: 'geneve', encapIp: '10.0.0.1' }],
    nb: observed,
    sb: observed,
  },
  entities: {
    ...observed,
    entities: [
      {
        kind: 'volume',
        name: 'data/web',
        state: null,
        pending: false,
        on: [{ node: 'node-1', state: null }],
        facts: [],
      },
    ],
  },
  config: { 'cluster.max_voters': '3' },
  networks: [{ role: 'mgmt', links: [{ from: 'node-1', to: 'node-2', delayMs: 0, loss: 100 }] }],
} as unknown as LabView;

function ask(condition: string, of: LabView = view): string {
  const read = parseCheckCondition(condition);
  if (typeof read === 'string' || read.kind !== 'view') throw new Error(`${condition}: ${JSON.stringify(read)}`);
  const { state, message } = evaluateViewCondition(read, of);
  return `${state}: ${message}`;
}

it('does not count the servers of a quorum before each has had its first chance to respond', () => {
  const database = cluster(['up', 'up', 'silent']);
  const replicas = database.replicas.map((one) => (one.answers ? one : { ...one, asking: true }));
  const opening = { ...view, databases: [{ ...database, replicas }] } as LabView;
  expect(ask('databases.nb.quorum.answering = 2')).toBe('done: ');
  expect(ask('databases.nb.quorum.answering = 2', opening)).toBe('unknown: OVN NB has not responded yet.');
});

it.each([
  ['members.node-2.status = ONLINE', 'node-2 is PENDING.'],
  [
    'members.node-1.facts."Failure domain".value = rack1',
    'The failure domain of node-1 is rack-1, which is not quite rack1.',
  ],
  ['members.node-3.status = ONLINE', 'node-3 is not a member; 2 of 3 nodes are.'],
  ['not members.node-2', 'node-2 is still a member.'],
  ['members = 3', 'There are 2 members.'],
  ['members[role=voter] = 2', '1 of 2 members votes.'],
  ['members[status=ONLINE][role=spare] >= 1', '0 of 2 members are ONLINE and have the role spare.'],
  ['members[role=voter].node-2', 'node-2 is not among the members that vote.'],
  ['members[role=stand-by]', '0 of 2 members have the role stand-by.'],
  ['members.*.status = GONE', 'node-1 is ONLINE, and 1 more is not done.'],
  ['members.node-1.facts."Failure domain".value = rack-2', 'The failure domain of node-1 is rack-1.'],
  ['nodes.node-1.state = stopped', 'node-1 is running.'],
  ['databases.nb.replicas.node-3.answers = true', 'OVN NB on node-3 does not respond.'],
  ['databases.nb.replicas.node-2.votes = false', 'OVN NB on node-2 still votes.'],
  ['databases.nb.replicas[answers=true] = 3', '2 of 3 servers of OVN NB respond.'],
  ['databases.nb.replicas.node-1.leads = false', 'node-1 still leads OVN NB.'],
  ['databases.nb.quorum.leader != node-1', 'node-1 still leads OVN NB.'],
  ['databases.nb.quorum.canLose = 1', 'OVN NB cannot lose a node.'],
  ['databases.nb.quorum.state = lost', 'OVN NB has quorum: 2 of 3 voters respond.'],
  ['logical.switches.web.ports > 2', 'The logical switch web has 2 ports.'],
  ['config."cluster.max_voters" = 5', 'cluster.max_voters is 3.'],
  ['config."cluster.max_standby" = 5', 'cluster.max_standby is not set.'],
  ['logical.switches.db', 'There is no logical switch db.'],
  ['logical.switches.my-switch', 'There is no logical switch my-switch. Is my-swtich a typo?'],
  ['logical.switches.try-6', 'There is no logical switch try-6.'],
  ['entities.data/web.on.node-2', 'The volume data/web is only on node-1.'],
  ['entities.data/wbe', 'data/wbe does not exist. Is data/web a typo?'],
  ['links = 0', 'There is 1 bad link.'],
  ['links[from=node-2] >= 1', '0 of 1 bad link lead from node-2.'],
  ['not warnings.balancer/away', 'The balancer is down.'],
])('says what it sees while "%s" is open', (condition, message) => {
  expect(ask(condition)).toBe(`open: ${message}`);
});

it.each([
  'members.node-1.status = ONLINE',
  'members.node-1.status = online',
  'members[status=online] = 1',
  'not members.node-3',
  'members[status=ONLINE] >= 1',
  'not members[role=stand-by]',
  'nodes.node-3.state = stopped',
  'databases.nb.replicas.node-3.answers = false',
  'databases.nb.quorum.canLose = 0',
])('says nothing once "%s" is done', (condition) => {
  expect(ask(condition)).toBe('done: ');
});

it.each([
  ['postgres-stream', 'quorum.leader != node-1', 'node-1 is still the primary.'],
  ['postgres-stream', 'replicas.node-2.kind = active', 'PostgreSQL on node-2 is a standby.'],
  ['postgres-stream', 'replicas.node-2.sync.lag.bytes = 0', 'PostgreSQL on node-2 is 512 bytes behind.'],
  ['postgres-stream', 'replicas.node-1.sync.lag.bytes = 0', 'node-1 is the primary.'],
  ['postgres-stream', 'replicas.node-1.term = 2', 'PostgreSQL on node-1 is on timeline 1.'],
  ['ovsdb-sync', 'quorum.state = split', 'node-1 has the active server of OVN NB.'],
  ['ovsdb-sync', 'replicas.node-2.kind != standby', 'OVN NB on node-2 is still a backup.'],
])('uses the words of %s for "%s"', (protocol, condition, message) => {
  const sync = { from: 'x', node: 'node-1', connected: true, behind: null, lag: { bytes: 512, seconds: 1 } };
  const replicas = [
    { node: 'node-1', kind: 'active', leads: true, term: 1, ...observed },
    { node: 'node-2', kind: 'standby', leads: false, term: 1, sync, ...observed },
  ];
  const short = protocol === 'ovsdb-sync' ? 'OVN NB' : 'PostgreSQL';
  const of = {
    ...view,
    databases: [{ id: 'db', title: short, short, ...getFakeReplication(protocol), replicas }],
  } as unknown as LabView;
  expect(ask(`databases.db.${condition}`, of)).toBe(`open: ${message}`);
});

it.each([
  ['verdict.expendable.node-3', 'done: '],
  ['not verdict.expendable.node-3', 'open: node-3 is still among the expendable nodes.'],
  ['verdict.expendable.node-9', 'open: The lab cannot lose node-9.'],
  ['databases.nb.replicas.node-1.index > 100', 'open: The index of OVN NB on node-1 is 7.'],
  ['databases.nb.replicas.node-1.cutFrom = 0', 'done: '],
  ['nodes[outside=none] = 3', 'done: '],
  ['nodes.node-1.usage.memoryMiB < 100', 'open: "usage.memoryMiB" of node-1 has no value.'],
])('answers "%s" from the keys of inspect', (condition, answer) => {
  const database = cluster(['up', 'up', 'up']);
  const replicas = database.replicas.map((replica) => ({ ...replica, index: 7 }));
  const nodes = ['node-1', 'node-2', 'node-3'].map((name) => node(name));
  const healthy = { ...view, nodes, networks: [], warnings: [], databases: [{ ...database, replicas }] };
  expect(ask(condition, healthy as unknown as LabView)).toBe(answer);
});

it('does not see a field of the model that is not public', () => {
  expect(ask('internal', { ...view, internal: true } as LabView)).toBe('open: "internal" of the lab has no value.');
});

/** Every field that a condition can name, with `*` for the items of lists. */
function pathsOf(fields: ConditionFields): readonly string[] {
  return Object.entries(fields).flatMap(([key, field]) => {
    if (typeof field !== 'object') return [field === 'any' ? `${key}.x` : key];
    if ('items' in field) return [key, ...pathsOf(field.items).map((path) => `${key}.*.${path}`)];
    return 'fields' in field ? pathsOf(field.fields).map((path) => `${key}.${path}`) : [];
  });
}

it('has a sentence for every field', () => {
  const whole = { ...view, databases: [cluster(['up', 'up', 'up'])], nodes: view.nodes.slice(0, 2) };
  const answers = pathsOf(conditionFields).map((path) => [path, ask(`${path} = 77`, whole)] as const);
  const clumsy = /undefined|null|(?<!" of .* is )(?:true|false)|object Object|expected|\bitems?\b| {2}/;
  expect(answers.length).toBeGreaterThan(70);
  expect(answers.filter(([, answer]) => !/^open: .{8,}\.$/.test(answer) || clumsy.test(answer))).toEqual([]);
});

it('shows the last line of a command that fails, and nothing of one that succeeds', () => {
  expect([
    evaluateCommandResult('node-1', 1, 'a\nb\n'),
    evaluateCommandResult('node-1', 1, '\n'),
    evaluateCommandResult('node-1', 0, 'a'),
  ]).toEqual([
    { state: 'open', message: 'b' },
    { state: 'open', message: 'Not yet, according to node-1.' },
    { state: 'done', message: '' },
  ]);
});

it('does not know what a silent server said earlier', () => {
  expect(ask('databases.nb.replicas.node-3.leads = false')).toBe('unknown: OVN NB on node-3 does not respond.');
});

it('knows nothing about members if no node responds, and still knows the nodes', () => {
  const silent = { ...view, nodes: view.nodes.map((one) => ({ ...one, answers: { ...observed, answers: false } })) };
  expect(ask('members.node-3', silent)).toBe('unknown: No node responds.');
  expect(ask('nodes.node-3.state = stopped', silent)).toBe('done: ');
});

it('does not take a missing leader for another one', () => {
  const leaderless = { ...view, databases: [cluster(['up', 'up', 'silent'], false)] };
  expect(ask('databases.nb.quorum.leader != node-1', leaderless)).toMatch(/^open/);
});

it.each([
  ['', 'A condition begins with a field of `quorate inspect --json`, e.g. `members.node-2`.'],
  ['members is 3', '"is 3" is not an operator. Available: != <= >= = < >'],
  ['members >= many', '`>=` needs a number, not "many".'],
  ['members =', 'A value is missing after `=`.'],
  ['not members = 3', '`not` cannot be combined with a comparison. Use `!=`.'],
])('refuses "%s"', (condition, reason) => {
  expect(parseCheckCondition(condition)).toBe(reason);
});
