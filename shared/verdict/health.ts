import { listWriteRequirements } from './can-write.ts';
import type { VerdictInput } from './verdict-types.ts';
import { hasTrait, findRootCause, type Warning } from '../model/warning.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { listObstacles, type WriteObstacle } from './write-requirements.ts';
import { buildStripCell, isCellHealthy, type StripCell } from './strip-cell.ts';
import { findInterruptionHeadline } from './interruption.ts';
import { listTraffic } from '../model/workloads.ts';
import { plural } from '../text/sentences.ts';
import { listSilentNodes } from './unobserved.ts';
import { formatInstances } from './workload-forecast.ts';

/** Whether a warning is only informational, and reports no additional fault. */
export const isInformationalWarning = (warning: Pick<Warning, 'code' | 'traits' | 'informational'>): boolean =>
  warning.informational === true || hasTrait(warning, 'informational');

/**
 * Returns the first sentence about the root cause of the first warning that reports a fault, without its full stop.
 * Null if there is none.
 * @param isRelevant selects the warnings to consider. Their root cause can be any warning
 */
export function describeFirstFault(
  { warnings = [] }: VerdictInput,
  isRelevant: (warning: Warning) => boolean = () => true,
): string | null {
  const faultWarning = warnings.find((warning) => !isInformationalWarning(warning) && isRelevant(warning));
  if (faultWarning === undefined) return null;
  const { message } = findRootCause(faultWarning, warnings) ?? faultWarning;
  return message.split(/\.(?: |$)/)[0]?.replaceAll('`', '') ?? null;
}

/** Like {@link describeFirstFault}, but only for the link warnings with this code. Empty if there is none. */
export const describeLinkFault = (lab: VerdictInput, linkCode: WarningCode): string =>
  describeFirstFault(lab, ({ code }) => code === linkCode) ?? '';

/**
 * Names tested paths whose packets do not arrive, e.g. `c1 and c2 cannot reach outside, and 1 more path fails`. It
 * starts with the destination that most instances miss. Null if there are none.
 */
export function describeFailingTraffic({ workloads }: VerdictInput): string | null {
  const failures = listTraffic(workloads, 'fails');
  const listSenders = (destination: string) => failures.filter(({ to }) => to === destination).map(({ from }) => from);
  const [worst] = failures.toSorted((a, b) => listSenders(b.to).length - listSenders(a.to).length);
  if (worst === undefined) return null;
  const senders = listSenders(worst.to);
  const otherCount = failures.length - senders.length;
  const rest = otherCount === 0 ? '' : `, and ${otherCount} more ${plural(otherCount, 'path fails', 'paths fail')}`;
  return `${formatInstances(senders)} cannot reach ${worst.to}${rest}`;
}

/** The reason for each state of a lab other than `complete`. */
const unfinishedReasons = {
  forming: 'a run is changing the lab',
  incomplete: 'the lab is incomplete',
  unknown: 'its members are not known',
} as const;

/**
 * Returns the first reason why a lab is not healthy, without a full stop, or null if it is healthy. A healthy lab can
 * still be too small to lose a node. The most basic reasons come first: the status is hidden, a node is down, writes
 * fail, the lab is unfinished, a database is degraded, a member does not respond, a warning reports a fault,
 * packets of instances do not arrive.
 *
 * The last two parameters only save work for a caller that has already computed them.
 * @param databaseSummaries for each database, the summary that the strip shows as a cell
 * @param obstacles the reasons why clients cannot write now
 */
export function explainUnhealthy(
  lab: VerdictInput,
  databaseSummaries: readonly StripCell[] = lab.databases.map((database) =>
    buildStripCell(database, /* now */ 0, /* isUnformed */ false, lab.databases),
  ),
  obstacles: readonly WriteObstacle[] = listObstacles(listWriteRequirements(lab), /* lostNodes */ []),
): string | null {
  if (lab.concealed === true) return 'a challenge hides its status';
  if (lab.saving !== undefined) return 'a snapshot is being taken';
  return (
    findInterruptionHeadline(lab)?.detail ??
    describeDownNode(lab) ??
    listSilentNodes(lab).map((node) => `${node} is silent`)[0] ??
    obstacles[0]?.why ??
    (lab.state === 'complete' ? null : unfinishedReasons[lab.state]) ??
    describeDegradedDatabase(databaseSummaries) ??
    describeUnresponsiveMember(lab) ??
    describeFirstFault(lab) ??
    describeFailingTraffic(lab) ??
    describePendingChecks(lab)
  );
}

/** Describes the first node that is not running, or is cut from its networks. */
function describeDownNode({ nodes }: VerdictInput): string | null {
  const downNode = nodes.find(({ state, cut }) => state !== 'running' || cut === true);
  if (downNode === undefined) return null;
  return `${downNode.name} is ${downNode.state === 'running' ? 'disconnected' : downNode.state}`;
}

/**
 * Describes the first database in which not every server works. The sentence about an impaired server, e.g. `node-2
 * cannot write: disk full`, is preferred to the database's general status.
 */
function describeDegradedDatabase(databaseSummaries: readonly StripCell[]): string | null {
  const summary = databaseSummaries.find((one) => !isCellHealthy(one));
  if (summary === undefined) return null;
  const [impairmentSentence] = summary.quorum.impaired;
  return impairmentSentence ?? `${summary.short}: ${summary.statusText}`;
}

/** Describes the first member that does not respond. A node that is `outside` has not joined yet, or was removed. */
function describeUnresponsiveMember({ nodes }: VerdictInput): string | null {
  const members = nodes.filter(({ outside }) => outside !== true);
  // A node's `answers` is the result of its last poll, and is missing if there is none.
  const unresponsiveMember = members.find(({ answers: lastPoll }) => lastPoll?.answers === false);
  return unresponsiveMember === undefined ? null : `${unresponsiveMember.name} does not respond`;
}

/** A lab is `unsettled` while checks that could still find a fault are running, so it cannot be called healthy yet. */
function describePendingChecks({ unsettled }: VerdictInput): string | null {
  return unsettled === true ? 'some checks have not ended' : null;
}
