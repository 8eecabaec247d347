import { listForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import type { Step } from '../../steps/step.ts';
import { getRemovalConsent } from '../losses.ts';
import type { LabContext } from '../lab.ts';
import { guardSteps } from './guard.ts';
import type { RemovalRequest } from '../lab.ts';

/**
 * Builds the guard step that runs before a node is removed or reset, for the quorum-based databases of any recipe. Only
 * a server that belongs to another cluster can have writes that the majority lacks. Recipes guard their other databases
 * themselves, because they can compare those replicas.
 */
export function foreignVoterGuardSteps(lab: Pick<LabContext, 'request' | 'view'> & RemovalRequest): readonly Step[] {
  const { view, node } = lab;
  const changes = (view?.databases ?? [])
    .filter((database) => listForeignReplicas(database).some((one) => one.node === node))
    .map((database) => ({ does: 'erase', database, node }) as const);
  return guardSteps(`foreign:${node}`, {
    changes,
    comparer: undefined,
    consent: getRemovalConsent(lab),
  });
}
