import { expect, it } from 'vitest';
import {
  buildPacemakerOpinion,
  buildPacemakerReports,
  readHealthyCrmMon,
  readPacemakerFixture,
} from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import {
  buildPacemakerWarningFacts,
  listDebouncedPacemakerWarnings,
  listImmediatePacemakerWarnings,
} from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';
import { parseCrmMon, type CrmMon, type ResourceInstance } from './crm-mon.ts';
import type { NodeClusterView } from './node-cluster-view.ts';

const healthy = readHealthyCrmMon();
const nodes = ['p1', 'p2', 'p3'];

function buildFacts(change: (node: string) => Partial<NodeClusterView>) {
  const entries = nodes.map((node) => [node, { clusterView: buildPacemakerOpinion(node, change(node)) }] as const);
  return buildPacemakerWarningFacts(buildPacemakerReports(Object.fromEntries(entries)));
}
const diagnose = (change: Partial<CrmMon>) =>
  listDebouncedPacemakerWarnings(buildFacts(() => ({ pacemaker: { ...healthy, ...change } })));

it('names the node that a second link of Corosync does not reach', () => {
  const buildLink = (id: string, isDown: (peer: string) => boolean) => ({
    id,
    address: '',
    nodes: nodes.map((peer) => ({ id: peer.slice(1), state: isDown(peer) ? 'disconnected' : 'connected' })),
  });
  const facts = buildFacts((node) => ({
    corosyncLinks: {
      transport: 'knet',
      links: [buildLink('0', () => false), buildLink('1', (peer) => (peer === 'p3') !== (node === 'p3'))],
    },
  }));
  expect(listImmediatePacemakerWarnings(facts)).toEqual([]);
  expect(listDebouncedPacemakerWarnings(facts)).toMatchObject([
    {
      code: 'product/diagnosis',
      message: 'Corosync calls link 1 disconnected between p1 and p3, and p2 and p3.',
      node: 'p3',
    },
  ]);
});

it('passes on the health of a node', () => {
  const status = parseCrmMon(readPacemakerFixture('crm-mon.xml').replace('health="green"', 'health="yellow"'));
  expect(diagnose(status)).toMatchObject([{ message: 'Pacemaker says that the health of p1 is YELLOW.' }]);
});

it('passes on a fail count, unless its failed action is reported', () => {
  const failureHistories = [
    { node: 'p3', resource: 'ovndb_servers', failCount: 2, hasReachedThreshold: false, lastFailure: null },
  ];
  expect(diagnose({ failureHistories })).toMatchObject([
    { message: 'Pacemaker has the fail count 2 for ovndb_servers on p3.', informational: true },
  ]);
  const action = { node: 'p3', operationKey: 'ovndb_servers_monitor_0', actionName: 'monitor' };
  const failedActions = [{ ...action, callId: '1', result: 'error', reason: '', at: '' }];
  expect(diagnose({ failureHistories, failedActions })).toMatchObject([{ code: 'resource/failed' }]);
});

it('passes on a failed fencing of an online node, unless a later one has worked', () => {
  const event = { target: 'p3', origin: 'p1', delegate: '', isConfirmedByHand: false, reason: '', completedAt: 1 };
  const failed = { ...event, status: 'failed' };
  expect(diagnose({ fencingEvents: [failed] })).toMatchObject([
    { message: 'Pacemaker lists a failed fencing action: p1 failed to fence p3.', node: 'p3' },
  ]);
  expect(diagnose({ fencingEvents: [{ ...event, status: 'success' }, failed] })).toEqual([]);
});

it.for<[Partial<ResourceInstance>, string]>([
  [{ role: 'Stopped', nodes: [] }, 'Pacemaker lists Web as Stopped.'],
  [{ managed: false }, 'Pacemaker lists Web as unmanaged.'],
  [{ managed: false, blocked: true }, 'Pacemaker lists Web as blocked.'],
  [{ role: 'Stopped', targetRole: 'Stopped', nodes: [] }, 'Web is disabled, so it runs on no node.'],
])('gives one warning for another resource with %j', ([state, sentence]) => {
  const web = healthy.instances.filter(({ id }) => id === 'VirtualIP').map((one) => ({ ...one, id: 'Web', ...state }));
  expect(diagnose({ instances: [...healthy.instances, ...web.map((one) => ({ ...one, agent: 'ocf:a:b' }))] })).toEqual([
    expect.objectContaining({ message: `${sentence} OVN does not depend on Web.`, informational: true }),
  ]);
});
