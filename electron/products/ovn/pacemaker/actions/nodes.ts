import { LabError } from '../../../../../shared/errors.ts';
import { actionRemedy, quoted } from '../../../../../shared/verdict/remedy.ts';
import { nodeAction, type RecipeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep } from '../../../../core/recipes/commands.ts';
import { consentTo, forceParameter } from '../../../../core/recipes/losses.ts';
import { pcs } from '../commands.ts';
import { promotedIn, missingPromotion } from '../health.ts';
import { memberOf, nodeWords, settled, statusOf, controlNode } from './members.ts';
import { compareSteps } from '../keep-rows.ts';
import { returnSteps } from '../takeover.ts';

/**
 * Maintenance of a node. In standby it stays a member and votes. If its cluster is stopped, it leaves the membership.
 */
export const nodeActions: readonly RecipeAction[] = [
  nodeAction({
    info: {
      id: 'standby',
      title: 'Put NODE in standby',
      help: 'Moves the resources of the node elsewhere, or stops them. The node remains a member and votes.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    plan: (asked) => {
      const node = memberOf(asked);
      const by = controlNode(asked);
      const { view } = asked;
      if (statusOf(view, node)?.startsWith('standby') === true)
        throw new LabError('input/invalid', `${node} is already in standby.`, {
          field: 'node',
          fix: `To end its standby: ${quoted(asked.request.name, actionRemedy('unstandby', node))}`,
        });
      const others = (view?.members ?? []).filter(({ name, status }) => name !== node && status === 'online');
      return [
        ...compareSteps(view, { from: node }, consentTo('standby', asked)),
        commandsStep('standby', `Put ${node} in standby`, [[pcs(by, 'node standby', node)]]),
        settled(
          by,
          'Wait until it has no resources',
          (now) => {
            if (statusOf(now, node) !== 'standby') return nodeWords(now, node);
            const left = (now.entities?.entities ?? []).filter((one) => one.on.some((place) => place.node === node));
            if (left.length > 0) return `still on ${node}: ${left.map(({ name }) => name).join(', ')}`;
            return others.length === 0 ? null : missingPromotion(now);
          },
          (now) =>
            others.length === 0 ? 'there is no other node to promote' : `${promotedIn(now).join()} is promoted`,
        ),
      ];
    },
  }),
  nodeAction({
    info: {
      id: 'unstandby',
      title: 'End the standby of NODE',
      help: 'Lets the node run resources again. Its servers come back as backups. The promoted role does not move back. Refused if a constraint would move it, because that erases the writes that the node has missed.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    hasNothingToDo: (asked) => statusOf(asked.view, memberOf(asked))?.startsWith('standby') !== true,
    plan: (asked) => {
      const node = memberOf(asked);
      const by = controlNode(asked);
      return [
        ...returnSteps(asked.view, [node], consentTo('unstandby', asked)),
        commandsStep('unstandby', `End the standby of ${node}`, [[pcs(by, 'node unstandby', node)]]),
        settled(
          by,
          `Wait until ${node} is online and one node is promoted`,
          (now) => (statusOf(now, node) === 'online' ? missingPromotion(now) : nodeWords(now, node)),
          (now) => `${promotedIn(now).join()} is promoted`,
        ),
      ];
    },
  }),
  nodeAction({
    info: {
      id: 'stop-cluster',
      title: 'Stop the cluster on NODE',
      help: 'Moves the resources of the node elsewhere, then stops Pacemaker and Corosync. The node leaves the membership and no longer votes.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    hasNothingToDo: (asked) => statusOf(asked.view, memberOf(asked))?.startsWith('OFFLINE') === true,
    plan: (asked) => {
      const node = memberOf(asked);
      const by = controlNode(asked, node);
      return [
        ...compareSteps(asked.view, { from: node }, consentTo('stop-cluster', asked)),
        commandsStep('stop', `Stop the cluster on ${node}`, [[pcs(by, 'cluster stop', node)]], { timeout: 120_000 }),
        settled(
          by,
          `Wait until ${node} has left the membership`,
          (now) => (statusOf(now, node)?.startsWith('OFFLINE') === true ? null : nodeWords(now, node)),
          (now) => `${promotedIn(now).join() || 'No node'} is promoted`,
        ),
      ];
    },
  }),
  nodeAction({
    info: {
      id: 'start-cluster',
      title: 'Start the cluster on NODE',
      repairs: 'server',
      help: 'Starts Corosync and Pacemaker if they were stopped. The node joins again, and its servers replicate from the promoted ones.',
      group: 'Nodes',
      parameters: [forceParameter],
    },
    hasNothingToDo: (asked) => statusOf(asked.view, memberOf(asked)) === 'online',
    plan: (asked) => {
      // The command runs on the node itself, because the cluster may not run anywhere else.
      const node = memberOf(asked);
      return [
        ...returnSteps(asked.view, [node], consentTo('start-cluster', asked)),
        commandsStep('start', `Start the cluster on ${node}`, [[pcs(node, 'cluster start')]]),
        settled(
          node,
          `Wait until ${node} is online`,
          (now) => (statusOf(now, node) === 'online' ? null : nodeWords(now, node)),
          (now) => `${promotedIn(now).join() || 'No node'} is promoted`,
        ),
      ];
    },
  }),
];
