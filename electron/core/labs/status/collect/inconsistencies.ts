import { listInconsistencies } from '../../../../../shared/model/inconsistencies/list-inconsistencies.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { PassContext } from '../pass.ts';

/** How long an inconsistency must persist. That is longer than any poll's interval, and than products take to warn. */
const debounceMs = 6000;

/** Adds a warning for each lasting inconsistency among a lab's members, their identities and their objects. */
export function withInconsistencies(view: LabView, { hasPersisted }: Pick<PassContext, 'hasPersisted'>): LabView {
  const warnings = listInconsistencies(view).filter(({ message }) => hasPersisted(message, debounceMs));
  return { ...view, warnings: [...view.warnings, ...warnings] };
}
