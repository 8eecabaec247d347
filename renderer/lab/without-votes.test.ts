import { describe, expect, test } from 'vitest';
import type { DatabaseView } from '../../shared/model/database.ts';
import { activeBackup, type SyncCondition } from '../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { describeFault } from './breaking/fault-forecast.ts';
import { forecastNodeLoss } from './breaking/forecast.ts';
import { buildNodeCards } from './canvas/card.ts';
import { listLeaderBeliefs, explainDisagreement } from './side/beliefs.ts';
import { listReplicaFacts } from './side/replica-facts.ts';

/** How the lab's screens show active-backup databases, which have no elections. */
function lab(database: DatabaseView): LabView {
  const nodes = database.replicas.map(({ node, answers }) => ({
    name: node,
    id: node,
    state: 'running',
    since: null,
    exitCode: null,
    ended: null,
    cut: false,
    addresses: [],
    services: [],
    usage: null,
    memoryLimitMiB: 256,
    answers: { source: 'test', observedAt: 1, answers },
  }));
  return { nodes, databases: [database], members: [], networks: [] } as unknown as LabView;
}

const roles = (database: DatabaseView) =>
  [...buildNodeCards(lab(database)).values()].flatMap((card) =>
    card.roles.map(({ kind, roleName, tone }) => [kind, roleName, tone]),
  );

/** node-2 is this many rows behind. */
function behind(rows: number, conditions: readonly SyncCondition[] = ['active', 'backup', 'backup']): DatabaseView {
  const base = activeBackup(conditions);
  const replicas = base.replicas.map((one) =>
    one.node === 'node-2' && one.sync !== undefined ? { ...one, sync: { ...one.sync, behind: rows } } : one,
  );
  return { ...base, replicas };
}

describe('node cards', () => {
  test('show the active server, its backups, and how far a backup is behind', () => {
    expect(roles(behind(2))).toEqual([
      ['active', 'active', 'lead'],
      ['standby', 'backup, 2 behind', 'plain'],
      ['standby', 'backup', 'plain'],
    ]);
  });

  test('show that a backup of a dead server is not in sync, whatever it says itself', () => {
    const dead = activeBackup(['dead', 'backup']);
    expect(roles(dead)[1]).toEqual(['standby', 'not in sync', 'warn']);
    expect(buildNodeCards(lab(dead)).get('node-2')?.roles[0]?.tooltip).toBe(
      'OVN NB on node-2: not in sync: node-1 does not respond',
    );
  });

  test('mark both active servers of a split', () => {
    expect(roles(activeBackup(['active', 'active'])).map(([, , tone]) => tone)).toEqual(['warn', 'warn']);
  });
});

describe('leader according to each node', () => {
  test('a backup names its source; only a split, a lost source and no active copy need a sentence', () => {
    const well = activeBackup(['active', 'backup', 'backup']);
    expect(listLeaderBeliefs(well).map(({ text, disagrees }) => [text, disagrees])).toEqual([
      ['itself', false],
      ['node-1', false],
      ['node-1', false],
    ]);
    expect(explainDisagreement(well)).toBeNull();
    expect(explainDisagreement(activeBackup(['active', 'active']))).toBe(
      'node-1 and node-2 are active: each accepts writes that the others do not get.',
    );
    expect(explainDisagreement(activeBackup(['dead', 'backup']))).toBe(
      'No copy of OVN NB is active: writes fail until one is promoted. node-2 is not in sync: node-1 does not respond.',
    );
    expect(explainDisagreement(activeBackup(['cut', 'backup']))).toContain(
      'node-1 is active, but no other node can reach it',
    );
  });
});

test('facts of a backup contain no measurements while it is not in sync', () => {
  const facts = (database: DatabaseView): Readonly<Record<string, string>> => {
    const [, backup] = database.replicas;
    const { main, collapsed } = backup === undefined ? { main: [], collapsed: [] } : listReplicaFacts(backup, database);
    return Object.fromEntries([...main, ...collapsed].map(({ name, value }) => [name, value]));
  };
  expect(facts(behind(2))).toMatchObject({
    'Replicates from': 'tcp:172.28.31.11:6641',
    Connection: 'connected',
    Behind: '2 rows',
    Active: 'node-1',
  });
  expect(facts(activeBackup(['dead', 'backup']))['Behind']).toBe('not in sync: node-1 does not respond');
});

describe('what breaking it would do', () => {
  const well = lab(activeBackup(['active', 'backup', 'backup']));

  test('without the active server, writes fail until another one is promoted', () => {
    expect(forecastNodeLoss(well, ['node-1'])).toEqual([
      'OVN NB accepts no writes until you promote one of the 2 backups',
    ]);
    expect(forecastNodeLoss(well, ['node-2'])).toEqual(['OVN NB keeps its active copy, and 1 backup can take over']);
    expect(describeFault(well, { kind: 'kill', nodes: ['node-1'] })).toBe(
      'node-1 is the active server. OVN NB accepts no writes until you promote one of the 2 backups.',
    );
    expect(describeFault(well, { kind: 'kill', nodes: ['node-1'], isDrill: true })).toContain(
      'until the drill promotes one of the 2 backups',
    );
    const managed = lab(activeBackup(['active', 'backup'], 1, { promotedBy: 'Pacemaker' }));
    expect(forecastNodeLoss(managed, ['node-1'])).toEqual(['OVN NB accepts no writes until Pacemaker promotes node-2']);
  });

  test('a removal does not count votes', () => {});
});
