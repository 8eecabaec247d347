import { expect, it } from 'vitest';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import { healthy, isolated, opinionOf, reportsOf } from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import { factsOf } from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';
import { database, replica } from '../../../../../test/fakes/shared/replicas.ts';
import { withAbsent } from './absent.ts';
import type { Opinion } from './opinion.ts';

/** The votes, and what is said about the backup on p3, which Pacemaker lists as offline. */
function seen(own: Opinion, isMember: boolean) {
  const mon = healthy();
  const nodes = mon.nodes.map((one) => (one.name === 'p3' ? { ...one, online: false, status: 'OFFLINE' } : one));
  const other = (node: string) => {
    const { corosync } = opinionOf(node);
    const members = corosync?.members.filter(({ name }) => isMember || name !== 'p3') ?? [];
    return {
      opinion: opinionOf(node, { pacemaker: { ...mon, nodes }, corosync: corosync && { ...corosync, members } }),
    };
  };
  const reports = reportsOf({ p1: other('p1'), p2: other('p2'), p3: { opinion: own } });
  const nb = database([replica(3, { node: 'p3' })], { protocol: 'ovsdb-sync' });
  const { message, remedies } = withAbsent(nb, reports).replicas[0]?.impaired ?? {};
  return [quorumOf(withAbsent(factsOf(reports).corosync, reports)).voting, message, remedies];
}

it('a node keeps its vote if only Pacemaker is stopped there', () => {
  expect(seen(opinionOf('p3', { pacemaker: null, stopped: ['pacemaker'] }), true)).toEqual([
    ['p1', 'p2', 'p3'],
    'p3 still votes, but Pacemaker is stopped there',
    [{ do: 'action', action: 'start-cluster', node: 'p3' }],
  ]);
});

it('a node whose Corosync runs alone has no vote, and starting it would not help', () => {
  expect(seen(isolated('p3'), false)).toEqual([
    ['p1', 'p2'],
    'p3 responds, but its status in Pacemaker is OFFLINE',
    undefined,
  ]);
});
