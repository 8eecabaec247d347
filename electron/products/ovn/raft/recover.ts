import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import { recoverQuorumAction } from '../../../core/recipes/recover-quorum.ts';
import { hasNoLeader } from '../health.ts';
import type { OvnSubnets } from '../info.ts';
import { createOvsdbFileComparer } from '../recovery/file-comparer.ts';
import { buildNewClusterCommands, buildStopServicesCommands } from '../recovery/new-cluster.ts';
import { getRaftDatabaseFile, raftDatabases, raftServices } from './commands.ts';
import { readOvnRaftSettings } from './deploy.ts';
import { buildChassisCleanupCommands, buildSetRemotesCommand } from './resize.ts';

/**
 * The action that recovers an `ovn-raft` lab from a lost quorum. Each database becomes a new single-server cluster with
 * the contents of the surviving node's log. Then the clients are pointed at it, and the lost chassis are deleted.
 */
export const ovnRaftRecoverAction = recoverQuorumAction({
  comparedByFiles: [],
  disposableDatabases: [],
  createComparer: () => createOvsdbFileComparer((id) => `/var/lib/ovn/ovn${id}_db.db`),
  steps: ({ node, view, found, request, subnets }, lostNodes) => {
    const { transport, demo } = readOvnRaftSettings(request);
    const getAddresses = (name: string) => getNodeAddresses(name, subnets as OvnSubnets);
    // These nodes remain in the lab. Only `node` keeps its databases, and the daemons of all of them are pointed at it.
    const remainingNodes = found.nodes.filter((one) => one.state === 'running' && !lostNodes.includes(one.node));
    return [
      commandsStep('stop', `Stop the servers of ${node}`, [buildStopServicesCommands(node, raftServices.servers)], {
        undo: [on(node, 'sv', 'up', ...raftServices.servers)],
        undoAtOnce: true,
      }),
      commandsStep(
        'recover',
        'Make a new cluster of each database',
        raftDatabases.map((database) =>
          buildNewClusterCommands(view, node, database.id, getRaftDatabaseFile(database)),
        ),
      ),
      commandsStep('start', `Start the servers of ${node}`, [[on(node, 'sv', 'up', ...raftServices.servers)]]),
      commandsStep(
        'clients',
        'Connect the daemons to the new clusters',
        remainingNodes.map(({ node: name }) => [
          buildSetRemotesCommand(getAddresses(name), [getAddresses(node)], transport),
          on(name, 'sv', 'kill', ...(name === node ? raftServices.clients : ['ovn-controller'])),
        ]),
        { note: 'They remember the id of the old cluster. A killed ovn-controller leaves its flows in place.' },
      ),
      commandsStep(
        'forget',
        'Remove the lost chassis',
        [lostNodes.flatMap((one) => buildChassisCleanupCommands(node, one, demo))],
        {
          isTemporaryRefusal: hasNoLeader,
        },
      ),
    ];
  },
});
