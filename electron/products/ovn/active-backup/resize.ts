import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { Step } from '../../../core/steps/step.ts';
import { nodesStep } from '../../../core/recipes/lab-objects.ts';
import type { Subnets } from '../../../engines/subnets.ts';
import type { Lab } from '../../../core/recipes/lab.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { guardSteps } from '../../../core/recipes/guard/guard.ts';
import { consentToRemove } from '../../../core/recipes/losses.ts';
import { databases } from './commands.ts';
import { formChain, nodeKind, type Active } from './deploy.ts';
import { activeBackupCopies } from './copies.ts';
import { healthStep } from './health-step.ts';
import { activeNodes, activeOf, places as placesOf, viewOf } from './server-state.ts';
import type { Leaving } from '../../../core/recipes/lab.ts';

/** A new node becomes another backup. */
export function addSteps(lab: Lab & { readonly node: string }): readonly Step[] {
  const { request, subnets, image, node } = lab;
  const active = activePlaces(viewOf(lab), subnets);
  const added = placesOf([node], subnets);
  return [
    nodesStep(request, added, nodeKind(image)),
    commandsStep(
      `join:${node}`,
      `Start the servers of ${node} as backups`,
      added.map((place) => formChain(place, active)),
    ),
    // Another backup that is broken does not make the join fail.
    healthStep(added),
  ];
}

type Removal = Lab & Leaving;

/**
 * Removing a backup needs no preparation, because nothing counts it.
 * @throws LabError 'input/invalid' with field `node` for the last node and for the active one
 */
export function removeSteps(lab: Removal): readonly Step[] {
  const { node } = lab;
  const view = viewOf(lab);
  if (view.nodes.length <= 1) {
    throw new LabError('input/invalid', `${node} is the only node.`, {
      field: 'node',
      fix: `Destroy ${view.name} instead.`,
    });
  }
  const held = databases.filter((database) => activeNodes(view, database).includes(node));
  const alone = held.filter((database) => activeNodes(view, database).length === 1);
  if (alone.length > 0) {
    throw new LabError('input/invalid', `${node} is active for ${listed(alone.map(({ short }) => short))}.`, {
      field: 'node',
      fix: 'Promote another node first.',
    });
  }
  return [
    ...keepWrites(lab, view),
    { kind: 'remove-nodes', id: `remove:${node}`, title: `Remove ${node}`, timeout: 60_000, nodes: [node] },
  ];
}

/** Makes sure that another node has every write of this one. */
function keepWrites(lab: Removal, view: LabView): readonly Step[] {
  const { node, found } = lab;
  if (found.nodes.some((one) => one.node === node && one.state === 'created')) return [];
  const changes = view.databases.map((database) => ({ does: 'erase', database, node }) as const);
  return guardSteps('compare', {
    changes,
    copies: activeBackupCopies,
    consent: consentToRemove(lab),
  });
}

/** @throws LabError 'input/invalid' if a database has no active copy, or more than one */
export function activePlaces(view: LabView, subnets: Subnets): Active {
  const [nb, sb] = placesOf(
    databases.map((database) => activeOf(view, database)),
    subnets,
  );
  if (nb === undefined || sb === undefined) throw new LabError('internal', 'The database has no address.');
  return { nb, sb };
}
