import { describe, expect, it } from 'vitest';
import { parseCib } from './cib.ts';
import { parseCrmMon } from './crm-mon.ts';
import { buildPacemakerEntities } from './entities.ts';
import { buildPacemakerMembers } from './members.ts';
import { chooseBestReport, listReportedRoles } from './node-reports.ts';
import { parseNodeClusterView } from './node-cluster-view.ts';
import {
  readHealthyCrmMon,
  buildIsolatedOpinion,
  buildPacemakerOpinion,
  readRecordedReasons,
  readPacemakerFixture,
  buildPacemakerReports,
} from '../../../../../test/fakes/products/pacemaker-opinions.ts';

describe('while Pacemaker responds on no node', () => {
  const stored = parseNodeClusterView(`=== cib-stored\n${readPacemakerFixture('cib.xml')}=== end 0\n`);

  it('shows the resources in the configuration on disk as stopped', () => {
    const all = buildPacemakerReports({
      p1: { clusterView: stored },
      p2: null,
      p3: { clusterView: { ...stored, storedCib: null } },
    });
    const constraint = expect.stringContaining('promote ovndb_servers-master then') as string;
    expect(
      buildPacemakerEntities(all, null).map(({ kind, name, state, on, facts }) => [
        kind,
        name,
        state,
        on.length,
        facts,
      ]),
    ).toEqual([
      [
        ...['resource', 'ovndb_servers', 'Stopped', 0],
        expect.arrayContaining([{ id: 'clone', label: 'Clone', value: 'ovndb_servers-master' }]),
      ],
      [
        ...['address', 'VirtualIP', 'Stopped', 0],
        expect.arrayContaining([
          {
            id: 'constraints',
            label: 'Constraints',
            value: constraint,
            explains: true,
            parts: { afterPromotion: 'ovndb_servers-master', colocated: 'ovndb_servers-master' },
          },
        ]),
      ],
    ]);
  });

  it('does not call them stopped if Pacemaker runs', () => {
    const silent = (node: string) => ({
      clusterView: buildPacemakerOpinion(node, {
        pacemaker: null,
        unresponsiveDaemons: ['pacemaker'],
        storedCib: stored.storedCib,
      }),
    });
    const reports = buildPacemakerReports({ p1: silent('p1'), p2: silent('p2'), p3: null });
    expect(buildPacemakerEntities(reports, null).map(({ state, pending }) => [state, pending])).toEqual([
      ['unknown', false],
      ['unknown', false],
    ]);
  });
});

describe('where resources run', () => {
  it('is read from the report of each node', () => {
    const entities = buildPacemakerEntities(buildPacemakerReports(), readRecordedReasons());
    expect(entities.map(({ kind, name, state, on }) => [kind, name, state, on])).toEqual([
      [
        ...['resource', 'ovndb_servers', 'Promoted'],
        [
          { node: 'p1', state: 'Promoted' },
          { node: 'p2', state: 'Unpromoted' },
          { node: 'p3', state: 'Unpromoted' },
        ],
      ],
      ['address', 'VirtualIP', 'Started', [{ node: 'p1', state: 'Started' }]],
    ]);
    const facts = entities[1]?.facts.map(({ label, value }) => `${label}: ${value}`) ?? [];
    expect(facts).toContain('Address: 10.233.0.100');
    expect(facts).toContain(
      'Constraints: promote ovndb_servers-master then start VirtualIP; VirtualIP with Promoted ovndb_servers-master (score INFINITY)',
    );
    // Screens use the labels as keys.
    for (const { facts: all } of entities) expect(new Set(all.map(({ label }) => label)).size).toBe(all.length);
  });

  it('comes with the reason', () => {
    const mon = parseCrmMon(readPacemakerFixture('crm-mon-standby.xml'));
    const reports = [
      { node: 'node-2', answers: true, cut: false, clusterView: buildPacemakerOpinion('p2', { pacemaker: mon }) },
    ];
    const promotion = [
      { resource: 'ovndb_servers', node: 'node-2', score: '10' },
      { resource: 'ovndb_servers', node: 'node-3', score: '5' },
    ];
    const entities = buildPacemakerEntities(reports, {
      cib: parseCib(readPacemakerFixture('cib-moved.xml')),
      scores: { promotion, allocation: [] },
    });
    expect(entities[0]?.facts.find(({ label }) => label === 'Why here')?.value).toBe(
      'node-2 has the highest promotion score, 10 (node-3 5); Promoted ovndb_servers-master prefers node-1 (score INFINITY); node-1 is standby.',
    );
  });

  it('is taken from the side with quorum after a network failure; the other side only reports itself', () => {
    const reports = buildPacemakerReports({ p1: { cut: true, clusterView: buildIsolatedOpinion('p1') } });
    expect(chooseBestReport(reports)?.node).toBe('p2');
    expect(listReportedRoles(reports).filter(({ role }) => role === 'Promoted')).toMatchObject([
      { node: 'p1', reportedBy: 'p1' },
    ]);
    expect(
      chooseBestReport(buildPacemakerReports({ p1: { clusterView: buildIsolatedOpinion('p1') }, p2: null }))?.node,
    ).toBe('p3');
    expect(chooseBestReport(buildPacemakerReports({ p1: null, p2: null, p3: null }))).toBeNull();
  });

  it('ignores the address that a node had before it stopped responding', () => {
    const mon = readHealthyCrmMon();
    const moved = {
      pacemaker: {
        ...mon,
        instances: mon.instances.map((one) => (one.id === 'VirtualIP' ? { ...one, nodes: ['p2'] } : one)),
      },
    };
    const reports = buildPacemakerReports({
      p1: { answers: false },
      p2: { clusterView: buildPacemakerOpinion('p2', { ...moved, addresses: ['10.233.0.100'] }) },
      p3: { clusterView: buildPacemakerOpinion('p3', moved) },
    });
    expect(buildPacemakerEntities(reports, readRecordedReasons())[1]?.on).toEqual([{ node: 'p2', state: 'Started' }]);
  });

  it('shows that an address is on no interface, although Pacemaker started it', () => {
    const [, address] = buildPacemakerEntities(
      buildPacemakerReports({ p1: { clusterView: buildPacemakerOpinion('p1', { addresses: [] }) } }),
      readRecordedReasons(),
    );
    expect(address?.on).toEqual([{ node: 'p1', state: 'Started, not on an interface', absent: true }]);
  });
});

it('lists members with the status that crm_mon prints', () => {
  const observed = { source: 'test', observedAt: 1, answers: true };
  const members = buildPacemakerMembers(
    parseCrmMon(readPacemakerFixture('crm-mon-failed.xml')),
    observed,
    () => '10.0.0.1',
  );
  expect(members.map(({ name, role, status }) => [name, role, status])).toEqual([
    ['node-1', 'DC', 'online'],
    ['node-2', 'member', 'online'],
    ['node-3', 'member', 'online'],
  ]);
  expect(members[1]?.facts).toContainEqual({ label: 'Fail count', value: 'ovndb_servers: 2' });
});
