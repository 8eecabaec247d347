import type { LabView } from '../../../../../shared/model/lab.ts';
import { explainUnhealthy } from '../../../../../shared/verdict/health.ts';

/** Names the databases of a healthy lab that no client could try, since their status alone makes the lab green. */
export function withUncheckedClients(view: LabView): LabView {
  const unchecked = view.databases.flatMap(({ short, clientCheck, whyNoClientCheck: reason }) =>
    clientCheck === undefined && reason !== undefined ? [{ subject: `clients of ${short}`, reason }] : [],
  );
  if (unchecked.length === 0 || explainUnhealthy(view) !== null) return view;
  return { ...view, unchecked: [...(view.unchecked ?? []), ...unchecked] };
}
