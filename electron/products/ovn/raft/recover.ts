import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { placeOf } from '../../../core/recipes/lab-objects.ts';
import { recoverQuorum } from '../../../core/recipes/recover-quorum.ts';
import { hasNoLeader } from '../health.ts';
import type { OvnSubnets } from '../info.ts';
import { fileCopies } from '../recovery/file-copies.ts';
import { newCluster, stopServers } from '../recovery/new-cluster.ts';
import { databaseFile, databases, services } from './commands.ts';
import { readSettings } from './deploy.ts';
import { forget, setRemotes } from './resize.ts';

/**
 * The action that recovers an `ovn-raft` lab from a lost quorum. Each database becomes a new single-server cluster with
 * the contents of the surviving node's log. Then the clients are pointed at it, and the lost chassis are deleted.
 */
export const recover = recoverQuorum({
  byFiles: [],
  madeAgain: [],
  copies: () => fileCopies((id) => `/var/lib/ovn/ovn${id}_db.db`),
  steps: ({ node, view, found, request, subnets }, lost) => {
    const { transport, demo } = readSettings(request);
    const getAddresses = (name: string) => placeOf(name, subnets as OvnSubnets);
    const survivors = found.nodes.filter((one) => one.state === 'running' && !lost.includes(one.node));
    return [
      commandsStep('stop', `Stop the servers of ${node}`, [stopServers(node, services.servers)], {
        undo: [on(node, 'sv', 'up', ...services.servers)],
        undoAtOnce: true,
      }),
      commandsStep(
        'recover',
        'Make a new cluster of each database',
        databases.map((database) => newCluster(view, node, database.id, databaseFile(database))),
      ),
      commandsStep('start', `Start the servers of ${node}`, [[on(node, 'sv', 'up', ...services.servers)]]),
      commandsStep(
        'clients',
        'Connect the daemons to the new clusters',
        survivors.map(({ node: name }) => [
          setRemotes(getAddresses(name), [getAddresses(node)], transport),
          on(name, 'sv', 'kill', ...(name === node ? services.clients : ['ovn-controller'])),
        ]),
        { note: 'They remember the id of the old cluster. A killed ovn-controller leaves its flows in place.' },
      ),
      commandsStep('forget', 'Remove the lost chassis', [lost.flatMap((one) => forget(node, one, demo))], {
        busy: hasNoLeader,
      }),
    ];
  },
});
