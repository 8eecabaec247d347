import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresStandbyFacts,
} from '../../../../test/fakes/products/postgres-servers.ts';
import { streamingReplication } from '../traits.ts';
import { buildPostgresReplicas } from './database-view.ts';
import { diagnosesQuery } from './diagnoses.ts';
import { buildDiagnosisWarnings } from './diagnosis-warnings.ts';
import type { PostgresServerFacts } from './server-facts.ts';

function warn(...servers: readonly PostgresServerFacts[]) {
  const replicas = buildPostgresReplicas(servers, postgresAddressBook);
  const database = {
    id: 'postgres',
    title: '',
    short: 'PostgreSQL',
    ...streamingReplication,
    electionTimer: null,
    replicas,
  };
  return buildDiagnosisWarnings({ lab: 'a', database, servers }, () => true);
}

const primary = postgresPrimaryFacts('node-1', [2]);

it('gives one warning for a diagnosis that several servers have', () => {
  const diagnoses = [{ source: 'datconnlimit', text: 'the database x is invalid', informational: true, slot: null }];
  expect(warn({ ...primary, diagnoses }, { ...postgresStandbyFacts('node-2', 1), diagnoses })).toEqual([
    {
      code: 'product/diagnosis',
      message: 'PostgreSQL on node-1 and node-2 reports: the database x is invalid.',
      fix: 'A DROP DATABASE was interrupted. Run it again.',
      database: 'postgres',
      subjects: ['node-1', 'node-2'],
      informational: true,
    },
  ]);
});

it('leaves a lost slot to the warning about its standby, or lets it wait for one that is down', () => {
  const withSlot = {
    ...primary,
    diagnoses: [{ source: 'pg_replication_slots', text: 'lost', informational: false, slot: 'two' }],
  };
  const standby = postgresStandbyFacts('node-2', 1, { slot: 'two', receiver: null });
  expect(warn(withSlot)).toMatchObject([{ node: 'node-1' }]);
  expect(warn(withSlot, standby)).toEqual([]);
  expect(warn(withSlot, { ...standby, answers: false })).toMatchObject([{ waitsFor: ['node-2'] }]);
});

it('has the same query as the recipe patroni, whose folder must be complete', () => {
  const file = new URL('../../../../resources/recipes/patroni/diagnoses.pl', import.meta.url);
  expect(readFileSync(file, 'utf8')).toContain(`\n${diagnosesQuery}\n`);
});
