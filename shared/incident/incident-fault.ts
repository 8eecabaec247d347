import type { LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';

/**
 * A root cause of an incident: something that is wrong with a lab, and does not follow from anything else that is
 * known. Quorate may have caused it, or anybody else.
 */
export interface IncidentFault {
  /** Identifies the fault for as long as it lasts. */
  readonly key: string;
  readonly kind: 'node' | 'links' | 'warning';
  /** The affected nodes. Empty for links, and for a whole database. */
  readonly nodes: readonly string[];
  /** What is wrong now, e.g. `node-1 is down`. */
  readonly stateText: string;
  /**
   * What happened, e.g. `node-1 was killed`. For a fault that only a warning shows, this is usually the same as
   * `stateText`.
   */
  readonly eventText: string;
  /** For links: what was wrong, once that has ended, e.g. `node-1 was cut off`. */
  readonly pastText?: string;
  /** For a partition into two: its sides, the smaller first. */
  readonly sides?: readonly (readonly string[])[];
  /** Null if its beginning was not observed. */
  readonly at: Millis | null;
  /** The warnings that report the fault itself. */
  readonly warnings: readonly Warning[];
  /** The node that has turned the fault's node off by fencing it. */
  readonly fencer?: string;
}

/** The parts of a lab's view from which its faults are derived. */
export type FaultInput = Pick<LabView, 'nodes' | 'networks' | 'databases' | 'warnings' | 'saving' | 'at'>;
