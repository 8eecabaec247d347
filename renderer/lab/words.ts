import { formatTimeAgo } from '../lib/format.ts';
import { breakWords } from './words/breaking.ts';
import { drillWords } from './words/drill.ts';
import { entityWords } from './words/entities.ts';
import { experimentWords } from './words/experiment.ts';
import { firstWords } from './words/first.ts';
import { actionWords } from './words/actions.ts';
import { incidentWords } from './words/incident.ts';
import { linkWords } from './words/links.ts';
import { creationWords } from './words/creation.ts';
import { measuredWords } from './words/measured.ts';
import { proofWords } from './words/proof.ts';
import { replicationWords } from './words/replication.ts';
import { screenWords } from './words/screen.ts';
import { sideWords } from './words/side.ts';
import { testWords } from './words/test.ts';
import { uploadWords } from './words/upload.ts';
import { workloadWords } from './words/workloads.ts';

/**
 * Formats the age of a timestamp, e.g. `0.3 s ago`. Returns an empty string for null and for ages below 0.2 s, which
 * count as the present. Both times are in milliseconds by the same clock.
 */
export function formatObservationAge(at: number | null, now: number): string {
  return at === null || now - at < 200 ? '' : formatTimeAgo(now - at);
}

/**
 * All texts of the lab's screen. Those of the other screens are in `lib/words.ts`. Times are in milliseconds since
 * 1970.
 */
export const labWords = {
  ...screenWords,
  ...sideWords,
  ...breakWords,
  ...firstWords,
  ...actionWords,
  ...drillWords,
  ...experimentWords,
  ...entityWords,
  ...replicationWords,
  ...incidentWords,
  ...linkWords,
  ...creationWords,
  ...measuredWords,
  ...proofWords,
  ...testWords,
  ...uploadWords,
  ...workloadWords,
} as const;
