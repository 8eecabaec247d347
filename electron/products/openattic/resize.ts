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

/** Steps 2 to 4 of the installation for a new host. */
export function addSteps(lab: Lab & { readonly node: string }): readonly Step[] {
  const { request, image, node } = lab;
  return [
    nodesStep(request, [placeAt(lab, node)], nodeKind(image)),
    ...joinSteps(lab, primaryOf(databaseOf(lab)), [node]),
    healthStep([node]),
  ];
}

/**
 * Removes a host with its storage, also from the shared list.
 * @throws LabError 'input/invalid' with field `node` for the host with the database, and for one with volumes without
 *   `force`
 */
export function removeSteps(lab: Lab & Leaving): readonly Step[] {
  const { node, view } = lab;
  const remove = removeServer(lab);
  if (!registered(view).includes(node)) return remove;
  const by = primaryOf(databaseOf(lab));
  if (by === node) throw new LabError('internal', 'The host with the database would remove itself.');
  return [
    ...giveUpStored(lab, ['volume'], consentToRemove(lab), 'Copy what you need, and delete them.'),
    ...remove.slice(0, -1),
    commandsStep('forget', `Remove ${hostNameOf(node)} from the list of hosts`, [
      [on(by, 'oaconfig', 'hosts', 'delete', hostNameOf(node))],
    ]),
    ...remove.slice(-1),
  ];
}
