import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { WriteHistory } from '../write-history.ts';
import type { ObservedWrites } from './writing/watch-writes.ts';

/** A client's writes during a period (`since` to `now`) in which the lab showed the same state. */
export interface WriteWindow {
  readonly history: WriteHistory;
  readonly since: Millis;
  readonly now: Millis;
  /** The output of the last failed write. */
  readonly lastFailure: readonly string[];
}

/**
 * A view that a case of a recipe test has judged, with the phase of the case as its `kind`. Some phases add what the
 * test client experienced. The recording of a trouble is a list of these moments, so that it can be judged again
 * without a lab.
 */
export type JudgedMoment = { readonly view: LabView } & (
  | { readonly kind: 'healthy'; readonly leader: string | null; readonly followers: readonly string[] }
  // The trouble has been caused.
  | { readonly kind: 'staged'; readonly writes: WriteWindow }
  // `initial poll`: the first view of a new observer, which did not see the trouble begin.
  | { readonly kind: 'initial poll' | 'repaired' }
  // `command` is the remedy that is about to run.
  | { readonly kind: 'before repair'; readonly command: string }
  | { readonly kind: 'before kill'; readonly nodes: readonly string[]; readonly hasSurvived: boolean }
  | { readonly kind: 'after kill'; readonly writes: ObservedWrites['writeOutcome'] }
);
