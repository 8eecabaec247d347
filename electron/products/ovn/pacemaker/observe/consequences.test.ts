import { expect, test } from 'vitest';
import { foldWarnings, type Warning } from '../../../../../shared/model/warning.ts';
import { withRootCauses } from '../../../../../shared/verdict/root-causes.ts';
import { summariseVerdict } from '../../../../../shared/verdict/summary.ts';
import { buildPacemakerReports } from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import {
  buildPacemakerWarningFacts,
  listDebouncedPacemakerWarnings,
} from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';
import { buildVerdictInput } from '../../../../../test/fakes/shared/judged.ts';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import { withAddressConsequences } from './consequences.ts';
import type { NodeReport } from './node-reports.ts';

/** Adds to a report that the virtual IP address could not be started on p1. */
function withFailedAddress(report: NodeReport): NodeReport {
  const { clusterView } = report;
  if (clusterView?.pacemaker == null) return report;
  const start = { operationKey: 'VirtualIP_start_0', actionName: 'start', result: 'not configured' };
  const pacemaker = {
    ...clusterView.pacemaker,
    failedActions: [{ ...start, node: 'p1', callId: '9', reason: '[findif] failed', at: '' }],
    failureHistories: [
      { node: 'p1', resource: 'VirtualIP', failCount: 1_000_000, hasReachedThreshold: true, lastFailure: null },
    ],
  };
  return { ...report, clusterView: { ...clusterView, pacemaker } };
}

test('everything that needs the address is folded under the failure of its resource', () => {
  const databases = [activeBackup(['active', 'backup'], 1, { outage: { why: 'VirtualIP is on no node' } })];
  const facts = buildPacemakerWarningFacts(buildPacemakerReports().map(withFailedAddress), { databases });
  const addressResources = facts.addressResources.map((address) => ({ ...address, on: [] }));
  const symptoms: readonly Warning[] = [
    { code: 'replica/not-in-sync', message: 'It is not in sync.', node: 'node-2', database: 'nb' },
    { code: 'chassis/not-working', message: 'It is not connected.', node: 'node-1', peers: [] },
  ];
  const lab = withRootCauses({
    ...buildVerdictInput(databases),
    warnings: withAddressConsequences([...listDebouncedPacemakerWarnings({ ...facts, addressResources }), ...symptoms]),
  });
  expect(
    foldWarnings(lab.warnings).map(({ warning, consequences }) => [warning.code, consequences.map(({ code }) => code)]),
  ).toEqual([['resource/failed', ['address/nowhere', 'replica/not-in-sync', 'chassis/not-working']]]);
  expect(summariseVerdict(lab).detail).toMatch(/^VirtualIP is blocked on p1 .* · VirtualIP is on no node$/);
});

test('an address that has gone with the network of the active server follows from the disconnection', () => {
  const databases = [activeBackup(['cut', 'backup'], 1)];
  const facts = buildPacemakerWarningFacts(buildPacemakerReports(), { databases });
  const addressResources = facts.addressResources.map((address) => ({ ...address, on: [] }));
  const warnings = listDebouncedPacemakerWarnings({ ...facts, addressResources });
  expect(warnings.find(({ code }) => code === 'address/nowhere')?.followsFrom).toEqual({
    code: 'node/away',
    node: 'node-1',
  });
});
