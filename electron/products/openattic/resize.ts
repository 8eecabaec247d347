import { LabError } from '../../../shared/errors.ts';
import type { Step } from '../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import { nodesStep } from '../../core/recipes/lab-objects.ts';
import { guardNodeLocalEntities } from '../../core/recipes/guard/node-local-entities.ts';
import { getRemovalConsent } from '../../core/recipes/losses.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { requirePostgresDatabase, getPostgresNodeAddresses, requirePrimaryNode } from '../postgres/server-state.ts';
import { planPostgresNodeRemoval } from '../postgres/resize.ts';
import { openatticHealthStep, joinHostsSteps } from './deploy.ts';
import { getOpenatticHostName, openatticNodeKind, listRegisteredHosts } from './hosts.ts';
import type { RemovalRequest } from '../../core/recipes/lab.ts';

/** Plans adding a host to an openATTIC lab: creates the node, and connects it to the shared PostgreSQL database. */
export function planOpenatticHostAddition(lab: LabContext & { readonly node: string }): readonly Step[] {
  const { request, image, node } = lab;
  return [
    nodesStep(request, [getPostgresNodeAddresses(lab, node)], openatticNodeKind(image)),
    ...joinHostsSteps(lab, requirePrimaryNode(requirePostgresDatabase(lab)), [node]),
    openatticHealthStep([node]),
  ];
}

/**
 * Plans removing a host with its storage, and its entry in the shared list of hosts.
 * @throws LabError 'input/invalid' with field `node` for the host with the database, and for one with volumes unless
 *   `force` is set
 */
export function planOpenatticHostRemoval(lab: LabContext & RemovalRequest): readonly Step[] {
  const { node, view } = lab;
  const serverRemovalSteps = planPostgresNodeRemoval(lab);
  if (!listRegisteredHosts(view).includes(node)) return serverRemovalSteps;
  const primary = requirePrimaryNode(requirePostgresDatabase(lab));
  // This cannot happen, because planning the removal of the PostgreSQL node has already refused the primary.
  if (primary === node) throw new LabError('internal', 'The host with the database would remove itself.');
  const containerRemovalIndex = serverRemovalSteps.findIndex(({ kind }) => kind === 'remove-nodes');
  return [
    ...guardNodeLocalEntities(lab, ['volume'], getRemovalConsent(lab), 'Copy what you need, and delete them.'),
    ...serverRemovalSteps.slice(0, containerRemovalIndex),
    commandsStep('forget', `Remove ${getOpenatticHostName(node)} from the list of hosts`, [
      [nodeCommand(primary, 'oaconfig', 'hosts', 'delete', getOpenatticHostName(node))],
    ]),
    ...serverRemovalSteps.slice(containerRemovalIndex),
  ];
}
