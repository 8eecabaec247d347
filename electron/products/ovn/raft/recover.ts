import { commandsStep } from '../../../core/recipes/commands.ts';
import { getNodeAddresses } from '../../../core/recipes/lab-objects.ts';
import { recoverQuorumAction } from '../../../core/recipes/recover-quorum.ts';
import { hasNoLeader } from '../health.ts';
import { toOvnSubnets } from '../info.ts';
import { createOvsdbFileComparer } from '../recovery/file-comparer.ts';
import { buildNewClusterCommands, buildStopServicesCommands } from '../recovery/new-cluster.ts';
import { getRaftDatabaseFile, raftDatabases, raftServices } from './commands.ts';
import { readOvnRaftSettings } from './deploy.ts';
import { buildChassisCleanupCommands } from './resize.ts';
import { buildEditRemotesCommand, type ServerChange } from './edit-remotes.ts';
import { ovnServices } from '../services.ts';
import { hasOlderImage, serviceCommand } from '../../../core/recipes/service-commands.ts';
import { withObservedAddresses } from './observed-addresses.ts';

/**
 * The action that recovers an `ovn-raft` lab from a lost quorum. Each database becomes a new single-server cluster on
 * the surviving node, with the contents of that node's Raft log. Then the daemons are connected to the new clusters,
 * and the chassis of the lost nodes are deleted.
 */
export const ovnRaftRecoverAction = recoverQuorumAction({
  databasesComparedByFiles: [],
  disposableDatabaseIds: [],
  createComparer: () => createOvsdbFileComparer((id) => `/var/lib/ovn/ovn${id}_db.db`),
  planSteps: ({ node: survivor, view, resources, request, subnets }, lostNodes) => {
    const { transport, demo: hasDemoWorkloads } = readOvnRaftSettings(request);
    const getAddresses = (nodeName: string) =>
      withObservedAddresses(view, getNodeAddresses(nodeName, toOvnSubnets(subnets)));
    const change: ServerChange = {
      servers: [getAddresses(survivor)],
      removed: lostNodes.map(getAddresses),
      transport,
      isNewCluster: true,
    };
    // These nodes remain in the lab, but only the survivor keeps its databases.
    const remainingNodes = resources.nodes.filter((one) => one.state === 'running' && !lostNodes.includes(one.node));
    const startServers = serviceCommand(resources.nodes, survivor, 'start', ...raftServices.servers);
    const stopServers = hasOlderImage(resources.nodes, survivor)
      ? buildStopServicesCommands(
          survivor,
          raftServices.servers.map(({ runitName }) => runitName),
        )
      : [serviceCommand(resources.nodes, survivor, 'stop', ...raftServices.servers)];
    return [
      commandsStep('stop', `Stop the servers of ${survivor}`, [stopServers], {
        undo: [startServers],
        undoesWithoutAsking: true,
      }),
      commandsStep(
        'recover',
        'Make a new cluster of each database',
        raftDatabases.map((database) =>
          buildNewClusterCommands(view, survivor, database.id, getRaftDatabaseFile(database)),
        ),
      ),
      commandsStep('start', `Start the servers of ${survivor}`, [[startServers]]),
      commandsStep(
        'clients',
        'Connect the daemons to the new clusters',
        remainingNodes.map(({ node: nodeName }) => [
          buildEditRemotesCommand(nodeName, change),
          // The killed daemons are restarted automatically.
          serviceCommand(
            resources.nodes,
            nodeName,
            'kill',
            ...(nodeName === survivor ? raftServices.clients : [ovnServices.controller]),
          ),
        ]),
        { note: 'They remember the id of the old cluster. A killed ovn-controller leaves its flows in place.' },
      ),
      commandsStep(
        'forget',
        'Remove the lost chassis',
        [lostNodes.flatMap((lostNode) => buildChassisCleanupCommands(survivor, lostNode, hasDemoWorkloads, change))],
        {
          isTemporaryRefusal: hasNoLeader,
        },
      ),
    ];
  },
});
