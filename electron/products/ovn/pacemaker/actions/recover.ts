import { commandsStep, nodeCommand } from '../../../../core/recipes/commands.ts';
import { recoverQuorumAction } from '../../../../core/recipes/recover-quorum.ts';
import { toOvnSubnets } from '../../info.ts';
import { createOvsdbFileComparer } from '../../recovery/file-comparer.ts';
import { editHaproxyServersStep } from '../balancer.ts';
import { buildForgetNodeCommand, pcs } from '../commands.ts';
import { describeMissingPromotion } from '../health.ts';
import { getObservedSettings } from '../observed-settings.ts';
import { getDemoPortName } from '../../workloads/demo-ports.ts';

/**
 * The action that recovers a Pacemaker lab from a lost quorum on one surviving node. Corosync is told to expect one
 * vote (corosync-quorumtool(8)), and pcs removes the lost nodes from its configuration.
 */
export const pacemakerRecoverAction = recoverQuorumAction({
  databasesComparedByFiles: ['nb'],
  disposableDatabaseIds: ['corosync', 'sb'],
  createComparer: () => createOvsdbFileComparer((id) => `/var/lib/ovn/ovn${id}_db.db`),
  planSteps: ({ node, view, request, subnets, resources }, lostNodes) => {
    const settings = getObservedSettings({ request, view });
    // Only nodes that are still members can be removed with pcs. Without a view, all count as members.
    const isMember = (lostNode: string) => view?.members.some(({ name }) => name === lostNode) ?? true;
    const lostMembers = lostNodes.filter(isMember);
    const removeMembersCommand = pcs(node, 'cluster node remove', ...lostMembers, '--force', '--skip-offline');
    return [
      commandsStep('votes', 'Expect one vote', [[nodeCommand(node, 'corosync-quorumtool', '-e', '1')]], {
        timeout: 60_000,
        // The command is retried, because Corosync still counts the lost nodes until its token has timed out.
        isTemporaryRefusal: (output) => output.includes('CS_ERR_INVALID_PARAM'),
      }),
      commandsStep(
        'remove',
        'Remove the lost nodes from the cluster',
        [
          [
            ...(lostMembers.length === 0 ? [] : [removeMembersCommand]),
            ...lostNodes.map((lostNode) => buildForgetNodeCommand(node, lostNode)),
          ],
        ],
        { timeout: 180_000 },
      ),
      ...(settings.hasLoadBalancer
        ? [editHaproxyServersStep('Remove them from HAProxy', [node], { subnets: toOvnSubnets(subnets), resources })]
        : []),
      {
        kind: 'wait',
        id: 'promoted',
        title: `Wait until Pacemaker has promoted ${node}`,
        node,
        timeout: 120_000,
        unmet: describeMissingPromotion,
        exportedCommands: [],
      },
      commandsStep('forget', 'Remove the lost chassis', [
        lostNodes.flatMap((lostNode) => [
          nodeCommand(node, 'ovn-sbctl', '--timeout=20', '--if-exists', 'chassis-del', lostNode),
          ...(settings.demo
            ? [nodeCommand(node, 'ovn-nbctl', '--timeout=20', '--if-exists', 'lsp-del', getDemoPortName(lostNode))]
            : []),
        ]),
      ]),
    ];
  },
});
