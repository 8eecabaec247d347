import type { LabView } from '../../../../../shared/model/lab.ts';
import type { PassContext } from '../pass.ts';

/**
 * Adds the warning about a run that another process has in progress, or that was interrupted. Before the initial poll,
 * the state `complete` is shown as `unknown`, because the poll may find an interrupted proof or change, which
 * makes the lab `incomplete`.
 */
export function withOpenRun(view: LabView, { observers }: Pick<PassContext, 'observers'>): LabView {
  if (observers?.openRunWatch == null) return view;
  const { warning } = observers.openRunWatch;
  if (warning === undefined) return view.state === 'complete' ? { ...view, state: 'unknown' } : view;
  // The change of another process only needs a warning if it explains why the set-up is unfinished.
  if (warning === null || (warning.code === 'change/running' && view.state === 'complete')) return view;
  const isIncomplete = ['proof/interrupted', 'change/interrupted', 'change/replacing'].includes(warning.code);
  const state = isIncomplete ? 'incomplete' : view.state;
  return { ...view, state, warnings: [warning, ...view.warnings] };
}
