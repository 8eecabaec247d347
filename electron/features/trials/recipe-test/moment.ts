import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { History } from '../history.ts';
import type { Watched } from './writing/watch-writes.ts';

/** What a client has got while a lab showed the same. */
export interface WriteWindow {
  readonly history: History;
  readonly since: Millis;
  readonly now: Millis;
  /** What the last write that failed has printed. */
  readonly lastFailure: readonly string[];
}

/** A view that a case has judged, with what the real client got. Recordings of troubles consist of these. */
export type Moment = { readonly view: LabView } & (
  | { readonly is: 'healthy'; readonly leader: string | null; readonly followers: readonly string[] }
  | { readonly is: 'staged'; readonly writes: WriteWindow }
  | { readonly is: 'first look' | 'repaired' }
  | { readonly is: 'before repair'; readonly command: string }
  | { readonly is: 'before kill'; readonly nodes: readonly string[]; readonly hasSurvived: boolean }
  | { readonly is: 'after kill'; readonly writes: Watched['writes'] }
);
