import { expect, it } from 'vitest';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import {
  readHealthyCrmMon,
  buildIsolatedOpinion,
  buildPacemakerOpinion,
  buildPacemakerReports,
} from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import { buildPacemakerWarningFacts } from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';
import { database, replica } from '../../../../../test/fakes/shared/replicas.ts';
import { markOfflineReplicas } from './offline-replicas.ts';
import type { NodeClusterView } from './node-cluster-view.ts';

/** The votes, and what is said about the backup on p3, which Pacemaker lists as offline. */
function seen(own: NodeClusterView, isMember: boolean) {
  const mon = readHealthyCrmMon();
  const nodes = mon.nodes.map((one) => (one.name === 'p3' ? { ...one, online: false, status: 'OFFLINE' } : one));
  const other = (node: string) => {
    const { corosync } = buildPacemakerOpinion(node);
    const members = corosync?.members.filter(({ name }) => isMember || name !== 'p3') ?? [];
    return {
      clusterView: buildPacemakerOpinion(node, {
        pacemaker: { ...mon, nodes },
        corosync: corosync && { ...corosync, members },
      }),
    };
  };
  const reports = buildPacemakerReports({ p1: other('p1'), p2: other('p2'), p3: { clusterView: own } });
  const nb = database([replica(3, { node: 'p3' })], { protocol: 'ovsdb-sync' });
  const { message, remedies } = markOfflineReplicas(nb, reports).replicas[0]?.impaired ?? {};
  return [
    getQuorum(markOfflineReplicas(buildPacemakerWarningFacts(reports).corosync, reports)).voting,
    message,
    remedies,
  ];
}

it('a node keeps its vote if only Pacemaker is stopped there', () => {
  expect(seen(buildPacemakerOpinion('p3', { pacemaker: null, stoppedDaemons: ['pacemaker'] }), true)).toEqual([
    ['p1', 'p2', 'p3'],
    'p3 still votes, but Pacemaker is stopped there',
    [{ do: 'action', action: 'start-cluster', node: 'p3' }],
  ]);
});

it('a node whose Corosync runs alone has no vote, and starting it would not help', () => {
  expect(seen(buildIsolatedOpinion('p3'), false)).toEqual([
    ['p1', 'p2'],
    'p3 responds, but its status in Pacemaker is OFFLINE',
    undefined,
  ]);
});
