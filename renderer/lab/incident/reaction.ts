import type { Millis } from '../../../shared/model/observed.ts';
import type { WritePause } from '../../../shared/model/writing.ts';
import type { LeadershipReport } from './leadership.ts';

/** The kinds of reaction. If the card has no room for all, it leaves out the last kinds first. */
export const reactionKinds = ['writes', 'gap', 'takeover', 'fencing', 'move', 'loss', 'detail'] as const;

/** Something that the cluster or its client was observed to do during an incident, or a gap in that observation. */
export interface Reaction {
  readonly kind: (typeof reactionKinds)[number];
  readonly text: string;
  readonly at: Millis;
  readonly icon: 'leader' | 'active' | 'ok' | 'danger' | 'dot';
  /** For a takeover: that of each database. */
  readonly takeovers?: readonly LeadershipReport[];
  /** For the stop and the resumption of writes. */
  readonly outage?: WritePause;
}
