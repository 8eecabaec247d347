import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Impairment } from '../../../../../shared/model/replica.ts';
import { adviseCommand, actionRemedy } from '../../../../../shared/verdict/remedy.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { describeDaemonCrash } from './crashing-daemons.ts';
import { chooseBestReport, type NodeReport } from './node-reports.ts';

/**
 * Marks the replicas of a database as impaired on nodes that respond, but that Pacemaker does not count as online.
 * Stopped or disconnected nodes are left alone, because the engine's state explains them better. Two kinds of replica
 * still work on an offline node, and are not marked:
 * - Corosync's membership is modelled as a database too. A node has a vote in it as long as it is a member, even
 *   without Pacemaker (votequorum(5)).
 * - In the Northbound and the Southbound, an active server still accepts writes.
 * @param reports what each node says about the cluster, in its `clusterView`
 */
export function markOfflineReplicas(database: DatabaseView, reports: readonly NodeReport[]): DatabaseView {
  // Nodes can disagree, so one view stands for the cluster, preferably that of a node on the side with a quorum.
  const trustedView = chooseBestReport(reports)?.clusterView;
  const replicas = database.replicas.map((replica) => {
    const report = reports.find(({ node }) => node === replica.node);
    const status = trustedView?.pacemaker?.nodes.find(({ name }) => name === replica.node)?.status ?? 'online';
    const isOffline = /^(?:OFFLINE|UNCLEAN|pending)/.test(status);
    if (report?.answers !== true || report.cut || !isOffline) return replica;
    const hasVote = trustedView?.corosync?.members.some(({ name }) => name === replica.node) === true;
    const stillWorks = database.protocol === 'corosync' ? hasVote : replica.leads === true;
    return stillWorks ? replica : { ...replica, impaired: explainOffline(report, status, hasVote) };
  });
  return { ...database, replicas };
}

/**
 * Explains why a responding node is not online: a daemon keeps exiting or is stopped, it is still joining, or its
 * Corosync has a problem.
 * @param status the node's status in Pacemaker, according to the trusted view
 * @param hasVote whether the node is a member of Corosync, according to the trusted view
 */
function explainOffline({ node, clusterView, crash }: NodeReport, status: string, hasVote: boolean): Impairment {
  const cause = 'offline';
  if (crash != null) return { cause, ...describeDaemonCrash(node, crash) };
  if (clusterView !== null && clusterView.stoppedDaemons.length > 0) {
    const isOnlyPacemakerStopped = hasVote && !clusterView.stoppedDaemons.includes('corosync');
    const stoppedMessage = isOnlyPacemakerStopped
      ? `${node} still votes, but Pacemaker is stopped there`
      : `${node} responds, but the cluster is stopped there`;
    const advice = adviseCommand(`pcs cluster start ${node}`, actionRemedy('start-cluster', node));
    return { cause, message: stoppedMessage, ...advice };
  }
  if (status === 'pending') return { cause, message: `${node} is still joining the cluster` };
  const message = `${node} responds, but its status in Pacemaker is ${status}`;
  if (hasVote) return { cause, message, ...adviseUnknownCause() };
  const isOwnCorosyncSilent = clusterView?.corosync == null;
  if (isOwnCorosyncSilent)
    return {
      cause,
      message,
      fix: `Its Corosync does not respond. Restart ${node}.`,
      remedies: [{ do: 'restart', nodes: [node] }],
    };
  return { cause, message, fix: `Its Corosync does not reach the others. See its links: \`corosync-cfgtool -s\`` };
}
