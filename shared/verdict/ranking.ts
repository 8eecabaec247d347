import { describeNodeWork, findNodeWork } from '../model/node-work.ts';
import { describeSeparateClusters, describeUnformedCluster } from './forming-headline.ts';
import {
  buildFormingVerdict,
  describeInterruptedDeploy,
  describeNonMembers,
  describeUnjoinedNodes,
} from './half-formed.ts';
import { isInformationalWarning } from './health.ts';
import { isChangedByOtherProcess } from './other-process.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';
import { describeLostTraffic, describePlacement, describeTrafficDuringOutage } from './workload-headline.ts';

/** Returns the headline that one concern would give a lab, or null if it has nothing to say. */
type Candidate = (lab: VerdictInput, ofDatabases: Verdict) => Verdict | null;

/** The concerns that can take the headline from the databases, the most important first. */
const candidates: readonly Candidate[] = [
  describeOwnWork,
  describeLostTraffic,
  (_lab, ofDatabases) => (ofDatabases.isUnobserved ? ofDatabases : null),
  describeSeparateClusters,
  describeInterruptedDeploy,
  describeUnjoinedNodes,
];

/**
 * Chooses a lab's headline, and is the only place that does. The first red one wins, so nothing tones an outage down.
 * Otherwise the first of {@link candidates} does, and else that of the databases. A cluster that is not formed yet has
 * no outage, which {@link describeUnformedCluster} decides beforehand.
 */
export function chooseHeadline(lab: VerdictInput, ofDatabases: Verdict): Verdict {
  const fallback = describeUnformedCluster(lab, ofDatabases) ?? ofDatabases;
  const headlines = [...candidates.flatMap((describe) => describe(lab, ofDatabases) ?? []), fallback];
  const headline = headlines.find(({ mark }) => mark === 'danger') ?? headlines[0] ?? fallback;
  const isOwnWork = headline.text === describeOwnWork(lab, ofDatabases)?.text;
  return isOwnWork ? headline : { ...headline, ...addRemarks(lab, headline, headline === fallback) };
}

/** Quorate's work on a node is the headline, unless something else is wrong. */
function describeOwnWork(lab: VerdictInput, ofDatabases: Verdict): Verdict | null {
  const work = findNodeWork(lab);
  if (work === null || hasOtherFault(lab, work.nodes)) return null;
  const { clause, expendable, expendableZones, margin, databaseCells } = ofDatabases;
  const detail = clause === undefined ? '' : `Meanwhile, the lab ${clause}`;
  const verdict = buildFormingVerdict(describeNodeWork(work), detail, databaseCells);
  return { ...verdict, expendable, margin, ...(expendableZones && { expendableZones }) };
}

const hasOtherFault = ({ nodes, warnings = [] }: VerdictInput, workedNodes: readonly string[]): boolean =>
  nodes.some(({ name, state, cut }) => !workedNodes.includes(name) && (state !== 'running' || cut === true)) ||
  warnings.some((warning) => !isInformationalWarning(warning) && !isChangedByOtherProcess({ warnings: [warning] }));

/** Returns the second line of a headline, with what the concerns that have not won still have to say. */
function addRemarks(lab: VerdictInput, headline: Verdict, isOfDatabases: boolean): Pick<Verdict, 'detail' | 'healthy'> {
  const isOutage = headline.mark === 'danger';
  const nonMembers = lab.state === 'forming' || lab.forming !== undefined ? '' : describeNonMembers(lab);
  const detail = headline.detail || nonMembers || (isOutage ? '' : describePlacement(lab));
  const remarks = [detail, isOutage && isOfDatabases ? describeTrafficDuringOutage(lab) : ''];
  const join = (...parts: readonly string[]) => parts.filter((part) => part !== '').join(' · ');
  const work = findNodeWork(lab);
  if (work === null) return { detail: join(...remarks), healthy: headline.healthy };
  // Without another fault, the work is the cause of the outage.
  return { detail: join(...(hasOtherFault(lab, work.nodes) ? remarks : []), describeNodeWork(work)), healthy: false };
}
