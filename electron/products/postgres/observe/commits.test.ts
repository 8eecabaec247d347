import { expect, it } from 'vitest';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresStandbyFacts,
} from '../../../../test/fakes/products/postgres-servers.ts';
import { assessCommits } from './commits.ts';

it('counts no confirmation from a standby beyond a cut, although the primary still lists it', () => {
  const servers = [
    postgresPrimaryFacts('node-1', [2, 3], { synchronous: 'ANY 1 (*)' }),
    postgresStandbyFacts('node-2', 1),
    postgresStandbyFacts('node-3', 1),
  ];
  const cutFrom = (...far: readonly string[]) =>
    assessCommits(servers, { ...postgresAddressBook, isCut: (a, b) => far.includes(a) !== far.includes(b) });
  expect(cutFrom()).toEqual({ needsFollowers: { count: 1, among: ['node-2', 'node-3'] } });
  expect(cutFrom('node-2')).toEqual({ needsFollowers: { count: 1, among: ['node-3'] }, commitsNeed: ['node-3'] });
  expect(cutFrom('node-2', 'node-3').outage?.why).toBe('Commits wait for a synchronous standby: 0 connected');
});
