import { LabError } from '../../../shared/errors.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Step } from '../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import { getClusterAddress, type LxdNode } from './nodes.ts';
import { apiPort, buildRemoveRaftServerCommand, waitReadyCommand } from './commands.ts';
import type { LxdLabDialect } from './daemon-commands.ts';
import { createLxdErrorExplainer } from './explain.ts';
import { killDaemon, startLxdDaemon } from './actions/daemon.ts';
import { getMemberName, listNodesServingApi, withMembersNamedByNode } from './members.ts';

/**
 * Returns the nodes that are upgraded and wait for the upgrade of the other members. An upgraded daemon serves no
 * requests until all members have its version. So if the API responds on any node other than `excludedNode`, there are
 * none.
 */
export function listNodesAwaitingUpgrade(view: LabView, excludedNode: string): readonly string[] {
  if (listNodesServingApi(view).some((node) => node !== excludedNode)) return [];
  // The observer marks a server that waits for an upgrade as impaired, with the cause `blocked`.
  const isWaiting = ({ answers, impaired }: Replica) => answers && impaired?.cause === 'blocked';
  return view.databases
    .flatMap(({ replicas }) => replicas)
    .filter((replica) => replica.node !== excludedNode && isWaiting(replica))
    .map(({ node }) => node);
}

/**
 * Plans the removal of the last member with the older version. All other members wait for its upgrade, so they cannot
 * run `cluster remove`. The steps are instead:
 * 1. Delete the member's rows through the file `patch.global.sql` on one upgraded node. A daemon runs the queries in
 *    that file when it opens the database, before it compares versions (lxd/db/cluster/open.go).
 * 2. Wait until the upgraded nodes have noticed that no outdated member is left.
 * 3. Remove the member's Raft server. Only the leader can, and it is not known in advance. So all upgraded nodes try,
 *    and the refusals of the others are ignored.
 * @throws LabError 'input/invalid' if the node is running, unless `force` is set
 */
export function planLastOutdatedRemoval(
  dialect: LxdLabDialect,
  view: LabView,
  {
    nodeToRemove,
    upgradedNodes,
    force,
  }: { readonly nodeToRemove: LxdNode; readonly upgradedNodes: readonly string[]; readonly force: boolean },
): readonly Step[] {
  const { node } = nodeToRemove;
  const [patchingNode = node] = upgradedNodes;
  const isRunning = view.nodes.some(({ name, state }) => name === node && state === 'running');
  if (isRunning && !force)
    throw new LabError('input/invalid', `${node} has the older version, and the other members wait for its upgrade.`, {
      field: 'node',
      fix: `\`quorate do ${view.name} upgrade ${node}\`, or remove it by force.`,
    });
  const sqlEscapedName = getMemberName(view, node).replaceAll("'", "''");
  // Type 2 marks the certificate of a member.
  const patch = `DELETE FROM certificates WHERE type = 2 AND name = '${sqlEscapedName}';\nDELETE FROM nodes WHERE name = '${sqlEscapedName}';`;
  const member = withMembersNamedByNode(view).members.find(({ name }) => name === node);
  const address = member?.address ?? `${getClusterAddress(nodeToRemove)}:${apiPort}`;
  const explainFailure = createLxdErrorExplainer(dialect);
  return [
    commandsStep(
      `leave:${node}`,
      `Remove ${node} from the database as ${patchingNode} opens it`,
      [
        [
          { ...nodeCommand(patchingNode, 'tee', `${dialect.dataFolder}/database/patch.global.sql`), stdin: [patch] },
          // A daemon that waits for an upgrade ignores SIGTERM.
          ...killDaemon(dialect, patchingNode),
          ...startLxdDaemon(dialect, patchingNode),
        ],
      ],
      { explainFailure },
    ),
    commandsStep(
      'ready',
      'Wait until the remaining members serve requests',
      upgradedNodes.map((upgradedNode) => [waitReadyCommand(dialect, upgradedNode, /* timeout in seconds */ 140)]),
      // The other daemons compare the versions again after at most a minute.
      { timeout: 150_000, explainFailure },
    ),
    commandsStep(
      `raft:${node}`,
      `Remove ${node} from Raft on the leader`,
      upgradedNodes.map((upgradedNode) => [buildRemoveRaftServerCommand(dialect, upgradedNode, address)]),
      { explainFailure },
    ),
  ];
}
