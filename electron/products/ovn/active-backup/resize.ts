import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { Step } from '../../../core/steps/step.ts';
import { nodesStep } from '../../../core/recipes/lab-objects.ts';
import type { LabSubnets } from '../../../engines/subnets.ts';
import type { LabContext } from '../../../core/recipes/lab.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { buildGuardSteps } from '../../../core/recipes/guard/guard.ts';
import { getRemovalConsent } from '../../../core/recipes/losses.ts';
import { activeBackupDatabases } from './commands.ts';
import { buildServerStartChain, activeBackupNodeKind, type ActiveNodeByDatabase } from './deploy.ts';
import { activeBackupReplicaComparer } from './replica-comparer.ts';
import { copyOptionsFileCommands } from './saved-options.ts';
import { assertPlainTcp } from './server-ports.ts';
import { activeBackupHealthStep } from './health-step.ts';
import { listActiveNodes, getActiveNode, getActiveBackupNodes, requireActiveBackupView } from './server-state.ts';
import type { RemovalRequest } from '../../../core/recipes/lab.ts';

/** Plans the addition of a node to an active-backup lab. Its servers start as backups of the active ones. */
export function planActiveBackupAddNode(lab: LabContext & { readonly node: string }): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const activeNodes = getActiveNodeAddresses(requireActiveBackupView(lab), subnets);
  assertPlainTcp(requireActiveBackupView(lab), node);
  const addedNodes = getActiveBackupNodes([node], subnets, lab.view);
  return [
    nodesStep(request, addedNodes, activeBackupNodeKind(image)),
    commandsStep(
      `join:${node}`,
      `Start the servers of ${node} as backups`,
      addedNodes.map((labNode) => [
        ...copyOptionsFileCommands(activeNodes.nb, labNode),
        ...buildServerStartChain(lab.resources.nodes, labNode, activeNodes),
      ]),
    ),
    // Wait only for the new node, so that another, broken backup does not make the join fail.
    activeBackupHealthStep(addedNodes),
  ];
}

type Removal = LabContext & RemovalRequest;

/**
 * Plans the removal of a node. A backup has no vote and no other server lists it, so the only preparation is a check
 * that no write is lost.
 * @throws LabError 'input/invalid' with field `node` for the last node, and for the only active server of a database
 */
export function planActiveBackupRemoveNode(lab: Removal): readonly Step[] {
  const { node } = lab;
  const view = requireActiveBackupView(lab);
  if (view.nodes.length <= 1) {
    throw new LabError('input/invalid', `${node} is the only node.`, {
      field: 'node',
      fix: `Destroy ${view.name} instead.`,
    });
  }
  const activeDatabases = activeBackupDatabases.filter((database) => listActiveNodes(view, database).includes(node));
  const solelyActiveDatabases = activeDatabases.filter((database) => listActiveNodes(view, database).length === 1);
  if (solelyActiveDatabases.length > 0) {
    throw new LabError(
      'input/invalid',
      `${node} is active for ${formatList(solelyActiveDatabases.map(({ short }) => short))}.`,
      {
        field: 'node',
        fix: 'Promote another node first.',
      },
    );
  }
  return [
    ...planWriteLossGuard(lab, view),
    { kind: 'remove-nodes', id: `remove:${node}`, title: `Remove ${node}`, timeout: 60_000, nodes: [node] },
  ];
}

/** Returns the guard steps that check that another node has every write of the node to remove. */
function planWriteLossGuard(lab: Removal, view: LabView): readonly Step[] {
  const { node, resources } = lab;
  const hasNeverRun = resources.nodes.some((one) => one.node === node && one.state === 'created');
  if (hasNeverRun) return [];
  const changes = view.databases.map((database) => ({ kind: 'erase', database, node }) as const);
  return buildGuardSteps('compare', {
    changes,
    comparer: activeBackupReplicaComparer,
    consent: getRemovalConsent(lab),
  });
}

/**
 * Returns the addresses of the node that is active for each database.
 * @throws LabError 'input/invalid' if a database has no active server, or more than one
 */
export function getActiveNodeAddresses(view: LabView, subnets: LabSubnets): ActiveNodeByDatabase {
  const [nb, sb] = getActiveBackupNodes(
    activeBackupDatabases.map((database) => getActiveNode(view, database)),
    subnets,
    view,
  );
  if (nb === undefined || sb === undefined) throw new LabError('internal', 'The database has no address.');
  return { nb, sb };
}
