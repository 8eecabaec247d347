import type { LabView } from '../model/lab.ts';
import { isUnobserved } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';
import { findInterruption, isSilenceNotice } from '../verdict/interruption.ts';

/** Whether the cluster goes on during an interruption, which is then only a gap in its observation. */
export const isGapInterruption = ({ code }: Warning): boolean =>
  !['computer/waking', 'engine/restarted', 'lab/starting'].includes(code);

/** Returns the interruption that affects a whole lab, or null. Silent nodes leave the others to be observed. */
export function findFullInterruption(view: Pick<LabView, 'warnings'>): Warning | null {
  const interruption = findInterruption(view);
  return interruption !== null && isSilenceNotice(interruption) ? null : interruption;
}

/** Whether a view leaves out a part of a running cluster, so that the absence of a fault proves nothing. */
export function hasObservationGap(view: Pick<LabView, 'databases' | 'warnings'>): boolean {
  const interruption = findInterruption(view);
  if (interruption !== null) return isGapInterruption(interruption);
  return view.databases.some(({ replicas }) => replicas.some(isUnobserved));
}
