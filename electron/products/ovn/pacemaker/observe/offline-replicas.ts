import type { DatabaseView, Impairment } from '../../../../../shared/model/database.ts';
import { adviseCommand, actionRemedy } from '../../../../../shared/verdict/remedy.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { chooseBestReport, type NodeReport } from './node-reports.ts';

/**
 * Marks a replica as impaired if its node responds, but Pacemaker does not count that node as online. Such a node keeps
 * its vote as long as it is a member of Corosync (votequorum(5)). Stopped or disconnected nodes are left alone, because
 * the engine's state explains them better.
 */
export function markOfflineReplicas(database: DatabaseView, reports: readonly NodeReport[]): DatabaseView {
  const clusterState = chooseBestReport(reports)?.clusterView;
  const replicas = database.replicas.map((replica) => {
    const report = reports.find(({ node }) => node === replica.node);
    const status = clusterState?.pacemaker?.nodes.find(({ name }) => name === replica.node)?.status ?? 'online';
    const isOffline = /^(?:OFFLINE|UNCLEAN|pending)/.test(status);
    if (report?.answers !== true || report.cut || !isOffline) return replica;
    const hasVote = clusterState?.corosync?.members.some(({ name }) => name === replica.node) === true;
    // Corosync's membership is modelled as a database too, whose replica works as long as the node votes. In the other
    // databases, an active server still accepts writes.
    const stillWorks = database.protocol === 'corosync' ? hasVote : replica.leads === true;
    return stillWorks ? replica : { ...replica, impaired: explainOffline(report, status, hasVote) };
  });
  return { ...database, replicas };
}

/**
 * Explains why a responding node is not online: a daemon is stopped, it is still joining, or its Corosync has a
 * problem.
 */
function explainOffline({ node, clusterView }: NodeReport, status: string, hasVote: boolean): Impairment {
  const cause = 'offline';
  if (clusterView !== null && clusterView.stoppedDaemons.length > 0) {
    const situation =
      hasVote && !clusterView.stoppedDaemons.includes('corosync')
        ? 'still votes, but Pacemaker'
        : 'responds, but the cluster';
    const advice = adviseCommand(`pcs cluster start ${node}`, actionRemedy('start-cluster', node));
    return { cause, message: `${node} ${situation} is stopped there`, ...advice };
  }
  if (status === 'pending') return { cause, message: `${node} is still joining the cluster` };
  const message = `${node} responds, but its status in Pacemaker is ${status}`;
  if (hasVote) return { cause, message, ...adviseUnknownCause() };
  if (clusterView?.corosync == null)
    return {
      cause,
      message,
      fix: `Its Corosync does not respond. Restart ${node}.`,
      remedies: [{ do: 'restart', nodes: [node] }],
    };
  return { cause, message, fix: `Its Corosync does not reach the others. See its links: \`corosync-cfgtool -s\`` };
}
