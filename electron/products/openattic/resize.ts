import { LabError } from '../../../shared/errors.ts';
import type { Step } from '../../core/steps/step.ts';
import { commandsStep, on } from '../../core/recipes/commands.ts';
import { nodesStep } from '../../core/recipes/lab-objects.ts';
import { giveUpStored } from '../../core/recipes/guard/stored.ts';
import { consentToRemove } from '../../core/recipes/losses.ts';
import type { Lab } from '../../core/recipes/lab.ts';
import { databaseOf, placeAt, primaryOf } from '../postgres/server-state.ts';
import { removeSteps as removeServer } from '../postgres/resize.ts';
import { healthStep, joinSteps } from './deploy.ts';
import { hostNameOf, nodeKind, registered } from './hosts.ts';
import type { Leaving } from '../../core/recipes/lab.ts';

/**
 * Plans adding a host to an openATTIC lab: creates the node, and runs steps 2 to 4 of the installation guide for it.
 */
export function addSteps(lab: Lab & { readonly node: string }): readonly Step[] {
  const { request, image, node } = lab;
  return [
    nodesStep(request, [placeAt(lab, node)], nodeKind(image)),
    ...joinSteps(lab, primaryOf(databaseOf(lab)), [node]),
    healthStep([node]),
  ];
}

/**
 * Plans removing a host with its storage, and its entry in the shared list of hosts.
 * @throws LabError 'input/invalid' with field `node` for the host with the database, and for one with volumes unless
 *   `force` is set
 */
export function removeSteps(lab: Lab & Leaving): readonly Step[] {
  const { node, view } = lab;
  const serverRemovalSteps = removeServer(lab);
  if (!registered(view).includes(node)) return serverRemovalSteps;
  const primary = primaryOf(databaseOf(lab));
  if (primary === node) throw new LabError('internal', 'The host with the database would remove itself.');
  return [
    ...giveUpStored(lab, ['volume'], consentToRemove(lab), 'Copy what you need, and delete them.'),
    ...serverRemovalSteps.slice(0, -1),
    commandsStep('forget', `Remove ${hostNameOf(node)} from the list of hosts`, [
      [on(primary, 'oaconfig', 'hosts', 'delete', hostNameOf(node))],
    ]),
    ...serverRemovalSteps.slice(-1),
  ];
}
