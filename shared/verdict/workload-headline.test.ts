import { expect, test } from 'vitest';
import { buildVerdictInput } from '../../test/fakes/shared/judged.ts';
import { cluster, type VoterCondition } from '../../test/fakes/shared/replicas.ts';
import { gateway, instance, workloads } from '../../test/fakes/shared/workloads.ts';
import { listIncidentRisks } from '../incident/risks.ts';
import type { WorkloadsView } from '../model/workloads.ts';
import type { VerdictInput } from './verdict-types.ts';
import { computeVerdict } from './verdict.ts';

function cloud(running: WorkloadsView, voters: readonly VoterCondition[] = ['up', 'up', 'up']): VerdictInput {
  const dead = voters.flatMap((one, index) => (one === 'silent' ? `node-${index + 1}` : []));
  const lab = buildVerdictInput([cluster(voters)], dead);
  const nodes = [...lab.nodes, { name: 'outside', state: 'running', auxiliary: 'uplink' } as const];
  return { ...lab, nodes, workloads: running };
}

const judge = (lab: VerdictInput) => computeVerdict(lab, 0);
const failing = (isBroken: (from: string, to: string) => boolean) =>
  workloads({ judge: (from, to) => (isBroken(from, to) ? 'fails' : 'arrives') });

test('a healthy lab says that instances stop with their node, and where they and the gateway are', () => {
  const instances = [instance('a', 1), instance('b', 2), instance('c', 2), instance('d', 3, 'stopped')];
  expect(judge(cloud(workloads({ instances })))).toMatchObject({
    text: 'Can lose any 1 node; its instances stop',
    clause: 'can lose any 1 node',
    detail: '3 instances run on 2 nodes. The gateway is on node-2',
    mark: 'ok',
    healthy: true,
    expendable: ['node-1', 'node-2', 'node-3'],
  });
});

test('without instances there is no caveat, and several gateways are named together', () => {
  const gateways = [gateway(3, []), gateway(1, [], 'web')];
  expect(judge(cloud(workloads({ instances: [], gateways })))).toMatchObject({
    text: 'Can lose any 1 node',
    detail: 'No instance runs. The gateways are on node-1 and node-3',
  });
});

test('the caveat stands before a zone that cannot be lost', () => {
  const lab = cloud(workloads());
  const nodes = lab.nodes.map((node, index) => (index < 3 ? { ...node, zone: index < 2 ? 'east' : 'west' } : node));
  expect(judge({ ...lab, nodes }).text).toBe('Can lose any 1 node (its instances stop), but not east');
});

test("the uplink's host is no second node", () => {
  expect(judge(cloud(workloads({ instances: [] }), ['up'])).text).toBe('Single node, no redundancy');
});

test.each([
  ['No packets arrive', 'danger', 'c1, c2 and c3 cannot reach outside, and 6 more paths fail', failing(() => true)],
  [
    'Instances cannot reach outside',
    'warn',
    'c1, c2 and c3 cannot reach outside',
    failing((_, to) => to === 'outside'),
  ],
  ['Some packets do not arrive', 'warn', 'c1 cannot reach c2', failing((from, to) => from === 'c1' && to === 'c2')],
])('"%s" leads although the databases are fine', (text, mark, detail, running) => {
  const expected = { text, detail, mark, background: mark, healthy: false, margin: 1 };
  expect(judge(cloud(running))).toMatchObject(expected);
  expect(judge({ ...cloud(running), unsettled: true })).toMatchObject(expected);
});

test('filtered traffic is no fault, nor is the last result of an instance that has stopped', () => {
  const instances = [instance('c1', 1), instance('c2', 2, 'stopped')];
  const running = workloads({ instances, judge: (from, to) => ([from, to].includes('c2') ? 'fails' : 'filtered') });
  expect(judge(cloud(running))).toMatchObject({ mark: 'ok', healthy: true });
});

test('the outage of a database says what becomes of the packets', () => {
  const during = (running: WorkloadsView) => judge(cloud(running, ['cut', 'cut', 'cut']));
  const { text, detail } = judge(buildVerdictInput([cluster(['cut', 'cut', 'cut'])]));
  expect([workloads(), failing((_, to) => to === 'outside'), failing(() => true)].map(during)).toMatchObject([
    { mark: 'danger', text, detail: `${detail} · Instances still reach each other` },
    { mark: 'danger', text, detail: `${detail} · c1, c2 and c3 cannot reach outside` },
    { mark: 'danger', text: 'No packets arrive', detail: `${text} · ${detail}` },
  ]);
});

test('an incident names the instances of a dead node, and does not claim that writes need the host', () => {
  const lab = cloud(workloads(), ['up', 'silent', 'up']);
  expect(listIncidentRisks(lab, judge(lab))).toEqual([
    'c2 cannot run without node-2.',
    'Writes can stop if node-1 or node-3 fails.',
  ]);
});
