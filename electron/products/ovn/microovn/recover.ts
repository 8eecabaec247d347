import { LabError } from '../../../../shared/errors.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import { recoverQuorumAction } from '../../../core/recipes/recover-quorum.ts';
import { hasNoLeader } from '../health.ts';
import { createOvsdbFileComparer } from '../recovery/file-comparer.ts';
import { buildNewClusterCommands, buildStopServicesCommands } from '../recovery/new-cluster.ts';
import { microovnCommonFolder, microovnOvnDatabases } from './commands.ts';
import { readMicroovnSettings } from './deploy.ts';
import { getDemoPortName } from '../workloads/demo-ports.ts';

/** Returns the path of a database's file. The id `cluster` stands for MicroOVN's own database. */
const getDatabaseFile = (id: string) =>
  id === 'cluster'
    ? `${microovnCommonFolder}/state/database/microovn.db`
    : `${microovnCommonFolder}/data/central/db/ovn${id}_db.db`;

/** The runit services of the database servers: MicroOVN's own, the Northbound and the Southbound. */
const serverServices = ['cluster', ...microovnOvnDatabases.map(({ id }) => `ovn-ovsdb-server-${id}`)];

/**
 * The action that recovers a MicroOVN lab from a lost quorum. On one surviving node, it stops the servers, turns each
 * database into a new single-server cluster, and starts the servers again. It then removes the lost members, restarts
 * northd and ovn-controller on all survivors, and removes the lost chassis.
 */
export const microovnRecoverAction = recoverQuorumAction({
  // This lists the databases that can be compared even on stopped nodes. MicroOVN has none.
  databasesComparedByFiles: [],
  // Only databases without elections have to be listed here. MicroOVN's use Raft, so `createComparer` compares them
  // anyway.
  disposableDatabaseIds: ['cluster'],
  createComparer: () => createOvsdbFileComparer(getDatabaseFile),
  planSteps: ({ node, view, resources, request, abandonedNodes }, lostNodes) => {
    const databaseWithoutVote = view?.databases.find((database) => findReplica(database, node)?.votes === false);
    // `abandonedNodes` is only set if this run continues an interrupted attempt, which has already passed the check
    // below.
    const isResumed = abandonedNodes !== undefined;
    if (databaseWithoutVote !== undefined && !isResumed)
      throw new LabError(
        'input/invalid',
        `${node} has no vote in ${databaseWithoutVote.short}, and so no copy of its own.`,
        {
          field: 'node',
          fix: 'Choose a voter.',
        },
      );
    const survivors = resources.nodes.filter(
      (candidate) => candidate.state === 'running' && !lostNodes.includes(candidate.node),
    );
    const buildDeleteIfExistsCommand = (program: string, ...args: readonly string[]) =>
      nodeCommand(node, `microovn.ovn-${program}`, '--timeout=20', '--if-exists', ...args);
    return [
      commandsStep(
        'stop',
        `Stop the daemon and the servers of ${node}`,
        [buildStopServicesCommands(node, ['daemon', ...serverServices])],
        {
          undo: [nodeCommand(node, 'sv', 'up', ...serverServices, 'daemon')],
          undoesWithoutAsking: true,
        },
      ),
      commandsStep(
        'recover',
        'Make a new cluster of each database',
        ['cluster', 'nb', 'sb'].map((id) => buildNewClusterCommands(view, node, id, getDatabaseFile(id))),
        {
          note: "MicroOVN has no command for this. Its own database is OVSDB only in Quorate's re-creation, and dqlite in the snap.",
        },
      ),
      commandsStep(
        'start',
        `Start the daemon and the servers of ${node}`,
        [
          [
            nodeCommand(node, 'sv', 'up', ...serverServices, 'daemon'),
            nodeCommand(node, 'microovn', 'waitready', '--timeout', '100'),
          ],
        ],
        { timeout: 120_000 },
      ),
      commandsStep(
        'remove',
        'Remove the lost members',
        [
          // Each member is only removed if it is still listed.
          lostNodes.map((lostNode) =>
            nodeCommand(
              node,
              'sh',
              '-c',
              `! microovn cluster list | grep -qw ${lostNode} || microovn cluster remove ${lostNode} --force`,
            ),
          ),
        ],
        { timeout: 180_000 },
      ),
      commandsStep(
        'clients',
        'Connect the daemons to the new clusters',
        // runit restarts the killed services. The service `chassis` runs ovn-controller.
        survivors.map(({ node: name }) => [nodeCommand(name, 'sv', 'kill', 'ovn-northd', 'chassis')]),
        { note: 'They remember the id of the old cluster. A killed ovn-controller leaves its flows in place.' },
      ),
      commandsStep(
        'forget',
        'Remove the lost chassis',
        [
          lostNodes.flatMap((lostNode) => [
            buildDeleteIfExistsCommand('sbctl', 'chassis-del', lostNode),
            // With the setting `demo`, each node has a workload, whose port goes with its chassis.
            ...(readMicroovnSettings(request).demo
              ? [buildDeleteIfExistsCommand('nbctl', 'lsp-del', getDemoPortName(lostNode))]
              : []),
          ]),
        ],
        { timeout: 90_000, isTemporaryRefusal: hasNoLeader },
      ),
    ];
  },
});
