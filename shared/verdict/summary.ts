import type { VerdictInput, StatusMark } from './verdict-types.ts';
import { computeVerdict } from './verdict.ts';

/** The verdict for scripts and conditions. Its comments are the text of `docs/reference/inspect.md`. */
export interface VerdictSummary {
  /** The headline, e.g. `Can lose any 1 node`. Its wording can change. */
  readonly text: string;
  /** Its second line. Can be empty. */
  readonly detail: string;
  /** `ok` is green, `warn` amber and `danger` red. With the others, the lab is starting, stopped or not known. */
  readonly mark: StatusMark;
  /** How many members can fail at once, whichever they are, so that clients can still write. */
  readonly margin: number;
  /** The running members whose loss, one at a time, would not stop writes. */
  readonly expendable: readonly string[];
  /** The zones with a running node whose loss, one at a time, would not stop writes. */
  readonly expendableZones: readonly string[];
  /**
   * Every node and server works, clients can write, and no warning reports a fault. The lab can still be too small to
   * lose a node.
   */
  readonly healthy: boolean;
}

/** Returns the verdict of a lab, without the fields that only the app's status strip shows. */
export function summariseVerdict(lab: VerdictInput): VerdictSummary {
  // The current time only affects fields that are left out here.
  const now = 0;
  const { text, detail, mark, margin, expendable, expendableZones = [], healthy } = computeVerdict(lab, now);
  return { text, detail, mark, margin, expendable, expendableZones, healthy };
}
