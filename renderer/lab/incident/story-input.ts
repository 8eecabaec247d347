import type { UserAct } from '../../../shared/incident/acts.ts';
import type { StoryFault } from '../../../shared/incident/story-faults.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { ObservationGap } from '../../../shared/model/gap.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { WritePause } from '../../../shared/model/writing.ts';

/** The observations from which the incident card's timeline is built. */
export interface StoryInput {
  readonly lab: Pick<LabView, 'nodes' | 'networks' | 'databases' | 'at'>;
  /** Including those that have ended. */
  readonly faults: readonly StoryFault[];
  readonly acts: readonly UserAct[];
  /** Oldest first, up to the displayed moment. */
  readonly events: readonly LabEvent[];
  /** The id of the database that clients write to, if the recipe names one. */
  readonly writtenDatabase: string | undefined;
  /** The outages that Keep writing has measured in this incident, oldest first. */
  readonly writePauses: readonly WritePause[];
  /** The periods of this incident in which the lab was not fully observed, if any. */
  readonly gaps?: readonly ObservationGap[];
}
