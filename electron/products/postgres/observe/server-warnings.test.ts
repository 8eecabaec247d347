import { expect, it } from 'vitest';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresServerFacts,
  postgresStandbyFacts,
} from '../../../../test/fakes/products/postgres-servers.ts';
import { streamingReplication } from '../traits.ts';
import { buildPostgresReplicas } from './database-view.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { buildPostgresWarnings } from './warnings.ts';

function fixes(...servers: readonly PostgresServerFacts[]) {
  const database = {
    id: 'postgres',
    title: '',
    short: 'PostgreSQL',
    ...streamingReplication,
    electionTimer: null,
    replicas: buildPostgresReplicas(servers, postgresAddressBook),
  };
  return buildPostgresWarnings({ lab: 'a', database, servers }, () => true).map(({ fix }) => fix);
}

const stoppedPrimary = (name: string, text = 'LOG:  received fast shutdown request') =>
  postgresServerFacts(
    name,
    {},
    {
      answers: false,
      absenceReason: 'stopped',
      startMode: 'primary',
      stopReason: { quote: { node: name, text }, neverRan: false },
    },
  );

it('does not advise starting a primary that was replaced', () => {
  expect(fixes(stoppedPrimary('node-1'), postgresPrimaryFacts('node-2', []))).toEqual([
    'It would start as a second primary. Let it follow node-2: `quorate do a rejoin node-1`',
  ]);
});

it('does not choose between two stopped primaries whose timelines are not known', () => {
  const both = ['node-1', 'node-2'].map((name) => ({ ...stoppedPrimary(name), report: null }));
  expect(fixes(...both).join()).not.toContain('start-server');
});

it('does not advise starting a primary that has failed for an unknown reason', () => {
  expect(fixes(stoppedPrimary('node-1', 'PANIC:  something new'))).toEqual([undefined, 'The cause is not known.']);
});

it('names the start as the second step after an error that no known cause matches', () => {
  const failed = stoppedPrimary('node-1', 'FATAL:  could not load server certificate file "/a.crt"');
  expect(fixes(failed).at(-1)).toMatch(/Correct the error first.* Then: `quorate do a start-server node-1`$/);
});

it('advises resuming the replay of a standby that does not connect because it is paused', () => {
  const paused = postgresStandbyFacts('node-2', 1, { paused: true, receiver: null });
  expect(fixes(postgresPrimaryFacts('node-1', []), paused).join()).toContain('pg_wal_replay_resume()');
});
