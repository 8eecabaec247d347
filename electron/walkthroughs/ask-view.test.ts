import { expect, it } from 'vitest';
import { cluster } from '../../shared/fakes/replicas.ts';
import type { LabView, MemberView, NodeView } from '../../shared/lab.ts';
import { askView } from './ask-view.ts';
import { readCondition } from './conditions.ts';

const observed = { source: 'test', observedAt: 1, answers: true };
const node = (name: string, facts: Partial<NodeView> = {}) => ({ name, state: 'running', answers: observed, ...facts });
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
  members: [member('node-1'), member('node-2', { status: 'PENDING' })],
  databases: [cluster(['up', 'up', 'silent'])],
  logical: { switches: [{ name: 'web', ports: 2 }], nb: observed, sb: observed },
  entities: null,
  config: { 'cluster.max_voters': '3' },
} as unknown as LabView;

function ask(condition: string, of: LabView = view): string {
  const read = readCondition(condition);
  if (typeof read === 'string' || read.kind !== 'view') throw new Error(`${condition}: ${JSON.stringify(read)}`);
  const { state, message } = askView(read, of);
  return `${state}: ${message}`;
}

it.each([
  ['members.node-1.status = ONLINE', 'done: node-1: status is ONLINE.'],
  ['members.node-2.status = ONLINE', 'open: node-2: status is PENDING, expected ONLINE.'],
  ['members.node-3.status = ONLINE', 'open: node-3 is not a member; 2 of 3 nodes are.'],
  ['members.node-3', 'open: node-3 is not a member; 2 of 3 nodes are.'],
  ['not members.node-3', 'done: node-3 is not a member; 2 of 3 nodes are.'],
  ['members = 3', 'open: The lab: the number of members is 2, expected 3.'],
  ['members[status=ONLINE] >= 1', 'done: The lab: the number of members with status ONLINE is 1.'],
  ['members.*.status = ONLINE', 'open: node-2: status is PENDING, expected ONLINE.'],
  ['nodes.node-3.state = stopped', 'done: node-3: state is stopped.'],
  ['databases.nb.replicas.node-3.answers = false', 'done: node-3 in OVN NB does not respond.'],
  ['databases.nb.replicas.node-1.leads = false', 'open: node-1 in OVN NB leads.'],
  ['databases.nb.quorum.leader != node-1', 'open: OVN NB: leader is node-1, expected something else.'],
  ['databases.nb.quorum.canLose = 0', 'done: OVN NB: the number of nodes it can lose is 0.'],
  ['logical.switches.web.ports > 2', 'open: web: ports is 2, expected more than 2.'],
  ['config."cluster.max_voters" = 5', 'open: The lab: cluster.max_voters is 3, expected 5.'],
  ['logical.switches.db', 'open: There is no logical switch db.'],
])('%s', (condition, expected) => {
  expect(ask(condition)).toBe(expected);
});

it('does not know what a silent server said earlier', () => {
  expect(ask('databases.nb.replicas.node-3.leads = false')).toBe('unknown: node-3 in OVN NB does not respond.');
});

it('knows nothing about members if no node responds, and still knows the nodes', () => {
  const silent = { ...view, nodes: view.nodes.map((one) => ({ ...one, answers: { ...observed, answers: false } })) };
  expect(ask('members.node-3', silent)).toBe('unknown: No node responds.');
  expect(ask('nodes.node-3.state = stopped', silent)).toBe('done: node-3: state is stopped.');
});

it('does not take a missing leader for another one', () => {
  const leaderless = { ...view, databases: [cluster(['up', 'up', 'silent'], false)] };
  expect(ask('databases.nb.quorum.leader != node-1', leaderless)).toMatch(/^open/);
});

it.each([
  ['', 'A condition begins with a field of `quorate inspect --json`, e.g. `members.node-2`.'],
  ['members is 3', '"is 3" was not understood. Available: != <= >= = < >'],
  ['members >= many', '`>=` needs a number, not "many".'],
  ['members =', 'A value is missing after `=`.'],
  ['not members = 3', '`not` cannot be combined with a comparison. Use `!=`.'],
])('refuses "%s"', (condition, reason) => {
  expect(readCondition(condition)).toBe(reason);
});
