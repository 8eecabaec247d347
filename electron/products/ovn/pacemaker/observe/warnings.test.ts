import { describe, expect, it } from 'vitest';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import {
  readHealthyCrmMon,
  buildIsolatedOpinion,
  buildPacemakerOpinion,
  buildPacemakerReports,
} from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import type { SelfReportedRole } from './self-reported-roles.ts';
import {
  buildPacemakerWarningFacts,
  listImmediatePacemakerWarnings,
  listDebouncedPacemakerWarnings,
} from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';
import { evaluateAfterDebounce } from '../../../../../test/fakes/products/after-lasting.ts';
import { listPacemakerWarnings } from './warnings.ts';

const codesOf = (warnings: readonly { readonly code: string }[]) => warnings.map(({ code }) => code);

it('shows no warning for a healthy cluster', () => {
  expect(listDebouncedPacemakerWarnings(buildPacemakerWarningFacts(buildPacemakerReports()))).toEqual([]);
});

it('warns if Pacemaker runs but responds nowhere for 5 s', () => {
  const silent = (node: string) => ({
    clusterView: buildPacemakerOpinion(node, { pacemaker: null, unresponsiveDaemons: ['pacemaker'] }),
  });
  const reports = buildPacemakerReports({ p1: silent('p1'), p2: silent('p2'), p3: null });
  const after = (ms: number) =>
    evaluateAfterDebounce(ms, (lasts) => listPacemakerWarnings(buildPacemakerWarningFacts(reports), lasts));
  expect(after(4999)).toEqual([]);
  expect(after(5000)).toEqual([
    {
      code: 'cluster/silent',
      message: 'Pacemaker runs on p1 and p2 but has not responded for 5 s, so the state of the cluster is unknown.',
      fix: 'On p1: crm_mon -1',
      subjects: ['p1', 'p2'],
      node: 'p1',
    },
  ]);
  // One node is enough to know the cluster.
  expect(
    listDebouncedPacemakerWarnings(buildPacemakerWarningFacts(buildPacemakerReports({ p1: silent('p1') }))),
  ).toEqual([]);
});

it('does not take a DC that is slow to respond for an election, and warns if it stays silent', () => {
  const facts = buildPacemakerWarningFacts(
    buildPacemakerReports({
      p2: { clusterView: buildPacemakerOpinion('p2', { pacemaker: null, unresponsiveDaemons: ['pacemaker'] }) },
    }),
  );
  expect(facts.corosync.replicas.find(({ node }) => node === 'p2')?.asking).toBe(true);
  expect(listDebouncedPacemakerWarnings(facts)).toMatchObject([{ code: 'cluster/silent', node: 'p2' }]);
});

it('warns about two promoted nodes, and about two nodes with the same address', () => {
  const mon = readHealthyCrmMon();
  const moved = {
    ...mon,
    instances: mon.instances.map((one) => {
      if (one.id === 'VirtualIP') return { ...one, nodes: ['p2'] };
      if (one.nodes.includes('p2')) return { ...one, role: 'Promoted' };
      return one.nodes.includes('p1') ? { ...one, role: 'Stopped', nodes: [] } : one;
    }),
  };
  const other = (node: string, addresses: readonly string[] = []) => ({
    clusterView: buildPacemakerOpinion(node, { pacemaker: moved, addresses }),
  });
  const warned = (...addresses: readonly string[]) =>
    listImmediatePacemakerWarnings(
      buildPacemakerWarningFacts(
        buildPacemakerReports({
          p1: { cut: true, clusterView: buildIsolatedOpinion('p1') },
          p2: other('p2', addresses),
          p3: other('p3'),
        }),
      ),
    );
  const warnings = warned('10.233.0.22', '10.233.0.100');
  expect(warnings.find(({ code }) => code === 'resource/two-promoted')?.message).toContain(
    'ovndb_servers is promoted on p1 and p2 at the same time',
  );
  expect(warnings.find(({ code }) => code === 'address/twice')?.message).toContain(
    'p1 and p2 both have the address of VirtualIP.',
  );
  // Pacemaker is starting it there, but the node does not have it yet.
  expect(codesOf(warned('10.233.0.22'))).not.toContain('address/twice');
});

describe('a database server whose role differs from what Pacemaker says', () => {
  const role = (node: string, state: SelfReportedRole['state'], line: string | null): SelfReportedRole => ({
    database: 'nb',
    databaseShortName: 'OVN NB',
    node,
    state,
    sourceStatusLine: line,
  });

  it('has a warning once this lasts', () => {
    const idle = buildPacemakerWarningFacts(buildPacemakerReports(), {
      selfReportedRoles: [
        role('p1', 'active', null),
        role('p2', 'backup', 'connecting: tcp:192.0.2.254:6641'),
        role('p3', 'backup', 'replicating: tcp:10.233.0.100:6641'),
      ],
    });
    expect(listImmediatePacemakerWarnings(idle)).toEqual([]);
    expect(listDebouncedPacemakerWarnings(idle)).toEqual([
      {
        code: 'resource/role-differs',
        message:
          'OVN NB on p2 replicates nothing, and Pacemaker does not notice. Its status is `connecting: tcp:192.0.2.254:6641`.',
        fix: 'Restart the backup: `quorate do lab restart-backup p2`',
        remedies: [{ do: 'action', action: 'restart-backup', node: 'p2' }],
        node: 'p2',
        subjects: ['ovndb_servers'],
        peers: [],
        database: 'nb',
      },
    ]);
    const active = listDebouncedPacemakerWarnings(
      buildPacemakerWarningFacts(buildPacemakerReports(), { selfReportedRoles: [role('p3', 'active', null)] }),
    );
    expect(active[0]?.message).toBe('OVN NB on p3 is active, but Pacemaker lists ovndb_servers there as Unpromoted.');
    expect(active[0]?.remedies).toEqual([{ do: 'action', action: 'restart-backup', node: 'p3' }]);
  });

  it('has no repair on the promoted node', () => {
    const facts = buildPacemakerWarningFacts(buildPacemakerReports(), {
      selfReportedRoles: [role('p1', 'backup', null)],
    });
    expect(listDebouncedPacemakerWarnings(facts).map(({ code, remedies }) => [code, remedies])).toEqual([
      ['resource/role-differs', undefined],
    ]);
  });
});

it('warns if no node has the address of the databases', () => {
  const databases = [activeBackup(['active', 'backup', 'backup'])];
  const withAddresses = (...addresses: string[]) =>
    buildPacemakerWarningFacts(
      buildPacemakerReports({ p1: { clusterView: buildPacemakerOpinion('p1', { addresses }) } }),
      {
        databases,
      },
    );
  expect(listDebouncedPacemakerWarnings(withAddresses('10.233.0.100'))).toEqual([]);
  expect(listImmediatePacemakerWarnings(withAddresses())).toEqual([]);
  expect(listDebouncedPacemakerWarnings(withAddresses())).toEqual([
    {
      code: 'address/nowhere',
      message:
        'No node has the address of VirtualIP, so clients cannot reach the databases. Pacemaker believes that it is on p1.',
      subjects: ['VirtualIP', 'p1'],
      fix: 'pcs resource refresh VirtualIP',
      remedies: [{ do: 'type', command: 'pcs resource refresh VirtualIP' }],
    },
  ]);
});

it('warns about a lost quorum with the effect of the policy, and about a node outside the cluster', () => {
  const reports = buildPacemakerReports({
    p1: { clusterView: buildIsolatedOpinion('p1') },
    p2: { answers: false },
    p3: { answers: false },
  });
  const lost = listImmediatePacemakerWarnings(buildPacemakerWarningFacts(reports)).find(
    ({ code }) => code === 'database/no-quorum',
  );
  expect(lost?.message).toBe(
    'The cluster has no quorum: 1 of 3 nodes responds, 2 are needed. Pacemaker continues anyway (no-quorum-policy=ignore).',
  );
  expect(
    listDebouncedPacemakerWarnings(
      buildPacemakerWarningFacts(buildPacemakerReports(), { respondingNodes: ['p1', 'p9'] }),
    ),
  ).toMatchObject([{ code: 'node/not-a-member', node: 'p9' }]);
});
