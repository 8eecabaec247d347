import { expect, it } from 'vitest';
import { place, primary, standby } from '../../../../test/fakes/products/postgres-servers.ts';
import { readCommits } from './commits.ts';

it('counts no confirmation from a standby beyond a cut, although the primary still lists it', () => {
  const servers = [primary('node-1', [2, 3], { synchronous: 'ANY 1 (*)' }), standby('node-2', 1), standby('node-3', 1)];
  const cutFrom = (...far: readonly string[]) =>
    readCommits(servers, { ...place, isCut: (a, b) => far.includes(a) !== far.includes(b) });
  expect(cutFrom()).toEqual({ needsFollowers: { count: 1, among: ['node-2', 'node-3'] } });
  expect(cutFrom('node-2')).toEqual({ needsFollowers: { count: 1, among: ['node-3'] }, commitsNeed: ['node-3'] });
  expect(cutFrom('node-2', 'node-3').outage?.why).toBe('Commits wait for a synchronous standby: 0 connected');
});
