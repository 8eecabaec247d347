import { expect, test } from 'vitest';
import { buildLxdEvidence } from '../../../../test/fakes/products/lxd-evidence.ts';
import { dqlite, type DqliteCondition } from '../../../../test/fakes/shared/replicas.ts';
import type { ClusterMember } from './cluster-members.ts';
import { listLxdDiagnoses } from './diagnoses.ts';
import { buildLxdEntities, groupResultsByTable } from './entities.ts';
import { readWarningTypes, selectListedWarnings, withUnavailableObjects } from './listed-warnings.ts';
import { incusSources } from './sources.ts';
import type { SqlResultRow } from './sql-results.ts';
import type { LxdWarningFacts } from './warning-facts.ts';

// The row and the entry of the API in one, with the values of Incus 6.0.4.
const unavailable = {
  uuid: '7236bb57',
  message: 'Failed starting: Parent interface "uplink0" not found',
  node: 'host-3',
  object: 'UPLINK',
  project: 'default',
  severity: 'high',
  type: 'Network unavailable',
};
const noKvm = { ...unavailable, object: null, severity: 'low', type: 'Instance type not operational' };
const readListedWarnings = (newWarnings: readonly SqlResultRow[]) =>
  selectListedWarnings({ newWarnings }, readWarningTypes(newWarnings));

interface Situation {
  readonly listed?: readonly SqlResultRow[];
  readonly statuses?: readonly string[];
  readonly conditions?: readonly DqliteCondition[];
  readonly ageMs?: number;
}

function diagnose({ listed = [], statuses = [], conditions = ['up', 'up', 'up'], ageMs = 0 }: Situation) {
  const members = [1, 2, 3].map((n) => ({
    name: `host-${n}`,
    address: `node-${n}`,
    status: statuses[n - 1] ?? 'Online',
    message: 'its message',
  })) as ClusterMember[];
  const facts: Partial<LxdWarningFacts> = {
    lab: 'a',
    sources: incusSources,
    database: dqlite(conditions),
    impairments: new Map(),
    evidence: buildLxdEvidence(),
    members,
    findNodeByAddress: (address) => address,
    reports: {
      listedWarnings: readListedWarnings(listed),
      offlineThresholdSeconds: 20,
    },
  };
  return listLxdDiagnoses(facts as LxdWarningFacts, (_key, durationMs) => ageMs >= durationMs);
}

test("passes on a warning in the product's words, for the node of its member", () => {
  expect(diagnose({ listed: [unavailable] })).toEqual([
    {
      code: 'product/diagnosis',
      message: 'Incus warns about UPLINK on node-3: Network unavailable.',
      fix: 'Correct what it reports. If that is intended: `incus warning acknowledge 7236bb57`',
      quote: { node: 'node-3', text: unavailable.message },
      node: 'node-3',
      subjects: ['UPLINK'],
    },
  ]);
  const autostart = { ...unavailable, severity: 'low', object: 'c1' };
  expect(diagnose({ listed: [autostart] })).toMatchObject([{ subjects: ['c1'], informational: true }]);
});

test.for<[string, Situation]>([
  ['what every container lacks', { listed: [noKvm] }],
  ['a member that is down', { listed: [unavailable], conditions: ['up', 'up', 'gone'] }],
  ['an Offline follower', { statuses: ['Online', 'Offline'], ageMs: 60_000 }],
  ['a new leader that is still Offline', { statuses: ['Offline', 'Offline'], ageMs: 30_000 }],
])('leaves out %s', ([, situation]) => {
  expect(diagnose(situation)).toEqual([]);
});

test('reports a leader that stays Offline, and any unusual status', () => {
  expect(diagnose({ statuses: ['Offline', 'Offline', 'Evacuated'], ageMs: 40_000 })).toMatchObject([
    { message: expect.stringContaining('calls node-1 and node-2 Offline, although node-1 leads'), node: 'node-1' },
    { message: 'Incus calls node-3 Evacuated: its message.', informational: true },
  ]);
});

test('attributes stalled heartbeats to a member that is down', () => {
  const situation = { statuses: ['Offline'], conditions: ['up', 'up', 'gone'], ageMs: 40_000 } as const;
  expect(diagnose(situation)).toMatchObject([{ node: 'node-1', waitsFor: ['node-3'] }]);
});

test('shows a network as Unavailable on the member that could not start it', () => {
  const networks = ['host-2', 'host-3'].map((node) => ({ name: 'UPLINK', project: 'default', node, node_state: 1 }));
  const rows = withUnavailableObjects({ ...groupResultsByTable([]), networks }, readListedWarnings([unavailable]));
  expect(buildLxdEntities(rows, {}, 'incus')[0]?.on.map(({ state }) => state)).toEqual(['Created', 'Unavailable']);
});
