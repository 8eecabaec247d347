import { expect, it } from 'vitest';
import { postgresStandbyFacts } from '../../../../test/fakes/products/postgres-servers.ts';
import type { ClientFailure } from '../../../core/observers/client-probe.ts';
import { adviseOnClientError } from './client-causes.ts';
import type { PostgresClientProfile } from './clients.ts';
import type { ServerReport } from './report.ts';

it.each([
  [['app'], 'Copy everything from node-1'],
  [[], 'The role or the database app does not exist.'],
])('tells lost files from a dropped database if the catalog lists %j', (names, fix) => {
  const { report } = postgresStandbyFacts('node-2', 1, {
    databases: names.map((name) => ({ name })) as unknown as ServerReport['databases'],
  });
  const quote = { node: 'node-3', text: 'database "app" does not exist' };
  const failure = { node: 'node-2', address: '', quote, error: {} } as ClientFailure;
  const clients = { name: 'app' } as PostgresClientProfile;
  expect(adviseOnClientError(failure, { clients, report, primary: 'node-1' }, 'a').fix).toContain(fix);
});
