import { listForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import type { Step } from '../../steps/step.ts';
import { getRemovalConsent } from '../losses.ts';
import type { LabContext } from '../lab.ts';
import { buildGuardSteps } from './guard.ts';
import type { RemovalRequest } from '../lab.ts';

/**
 * Builds the guard step that runs before a node is removed or reset, for the quorum-based databases of any recipe. In
 * such a database, a majority has every committed write. So erasing a replica only loses data if it is *foreign*, i.e.
 * belongs to another cluster. Recipes guard their other databases themselves.
 */
export function foreignVoterGuardSteps(lab: Pick<LabContext, 'request' | 'view'> & RemovalRequest): readonly Step[] {
  const { view, node } = lab;
  const changes = (view?.databases ?? [])
    .filter((database) => listForeignReplicas(database).some((replica) => replica.node === node))
    .map((database) => ({ kind: 'erase', database, node }) as const);
  return buildGuardSteps(`foreign:${node}`, {
    changes,
    comparer: undefined,
    consent: getRemovalConsent(lab),
  });
}
