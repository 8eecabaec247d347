import { foreignIn } from '../../../../shared/verdict/foreign.ts';
import type { Step } from '../../steps/step.ts';
import { consentToRemove } from '../losses.ts';
import type { Lab } from '../lab.ts';
import { guardSteps } from './guard.ts';
import type { Leaving } from '../lab.ts';

/**
 * The guard in front of removing or resetting a node, for the databases with votes of any recipe. Only a server of
 * another cluster has writes that a majority lacks. Recipes guard their other databases, whose copies they can compare.
 */
export function foreignVoterGuard(lab: Pick<Lab, 'request' | 'view'> & Leaving): readonly Step[] {
  const { view, node } = lab;
  const changes = (view?.databases ?? [])
    .filter((database) => foreignIn(database).some((one) => one.node === node))
    .map((database) => ({ does: 'erase', database, node }) as const);
  return guardSteps(`foreign:${node}`, {
    changes,
    copies: undefined,
    consent: consentToRemove(lab),
  });
}
