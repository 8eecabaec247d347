import { expect, test } from 'vitest';
import { dqlite } from '../../../../test/fakes/shared/replicas.ts';
import type { ClusterMember } from './cluster-members.ts';
import { buildFailureDomainWarnings } from './failure-domains.ts';

const nodeAt = (address: string) => `node-${Number(/\.1(\d):/.exec(address)?.[1])}`;

/** Six members, of which the first three vote, each in one of these domains. */
const warned = (...domains: readonly string[]) => {
  const roles = ['voter', 'voter', 'voter', 'stand-by', 'stand-by', 'spare'];
  const database = dqlite(['up', 'up', 'up', 'up', 'up', 'up'], true, roles);
  const members = domains.map(
    (failureDomain, i) => ({ failureDomain, address: `172.28.31.1${i + 1}:8443` }) as ClusterMember,
  );
  return buildFailureDomainWarnings({ lab: 'a', database, members, findNodeByAddress: nodeAt });
};
const three =
  'Two zones are not enough: one always has at least half of the votes. To survive the loss of any zone, use three zones with 1 vote each.';

test('with all votes in one of two racks, warns that its loss ends the cluster, and advises a third', () => {
  expect(warned('rack-1', 'rack-1', 'rack-1', 'rack-2', 'rack-2', 'rack-2')).toEqual([
    {
      code: 'database/one-domain',
      message: 'Losing rack-1 ends the cluster: 3 of 3 votes are in rack-1.',
      fix: three,
      database: 'dqlite',
    },
  ]);
});

test('with two of three votes in one rack, a vote can only move if there are three racks', () => {
  expect(warned('rack-1', 'rack-1', 'rack-2', 'rack-2', 'rack-2', 'rack-2')).toMatchObject([{ fix: three }]);
  expect(warned('rack-1', 'rack-1', 'rack-2', 'rack-2', 'rack-2', 'rack-3')).toMatchObject([
    {
      fix: 'To survive the loss of any zone, move 1 vote from rack-1 to rack-3. To move a vote: `quorate do a move-role node-2`, then `quorate do a start-daemon node-2`.',
    },
  ]);
});

test('does not warn if the votes are spread, or if the members have no failure domain', () => {
  expect(warned('rack-1', 'rack-2', 'rack-3', 'rack-1', 'rack-2', 'rack-3')).toEqual([]);
  expect(warned('default', 'default', 'default', 'rack-2', 'default', 'default')).toEqual([]);
  expect(warned('rack-1', 'rack-1', 'rack-1', 'rack-1', 'rack-1', 'rack-1')).toEqual([]);
});

test('does not advise moving a vote to a rack that is down', () => {
  const database = dqlite(['up', 'up', 'up', 'gone'], true, ['voter', 'voter', 'voter', 'spare']);
  const members = ['rack-1', 'rack-1', 'rack-2', 'rack-3'].map(
    (failureDomain, i) => ({ failureDomain, address: `172.28.31.1${i + 1}:8443` }) as ClusterMember,
  );
  expect(buildFailureDomainWarnings({ lab: 'a', database, members, findNodeByAddress: nodeAt })).toEqual([]);
});
