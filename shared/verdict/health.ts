import { listWriteRequirements } from './can-write.ts';
import type { VerdictInput } from './verdict-types.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { listObstacles, type WriteObstacle } from './write-requirements.ts';
import { buildStripCell, isCellHealthy, type StripCell } from './strip-cell.ts';

/**
 * The codes of informational warnings, which do not make a lab unhealthy. They describe how the lab was built, nodes
 * outside the cluster, or a fault that the node states or the headline already show.
 */
const informationalCodes: readonly WarningCode[] = [
  'database/even-voters',
  'database/one-domain',
  'lab/at-risk',
  'node/away',
  'node/not-a-member',
  'node/removed',
  'replica/paused',
  'status/ignored',
];

/** Whether a warning is only informational, and reports no additional fault. */
export const isInformationalWarning = ({ code }: { readonly code: WarningCode }): boolean =>
  informationalCodes.includes(code);

/**
 * Returns the first sentence of the first warning that reports a fault, without its full stop. Null if there is none.
 */
export function describeFirstFault({ warnings = [] }: VerdictInput): string | null {
  const faultWarning = warnings.find((warning) => !isInformationalWarning(warning));
  const firstSentence = faultWarning?.message.split(/\.(?: |$)/)[0];
  return firstSentence?.replaceAll('`', '') ?? null;
}

/** Like {@link describeFirstFault}, but only for the link warnings with this code. Empty if there is none. */
export const describeLinkFault = (lab: VerdictInput, linkCode: WarningCode): string =>
  describeFirstFault({ ...lab, warnings: (lab.warnings ?? []).filter(({ code }) => code === linkCode) }) ?? '';

const unfinishedReasons = {
  forming: 'a run is changing the lab',
  incomplete: 'the lab is incomplete',
  unknown: 'its members are not known',
} as const;

/**
 * Returns the first reason why a lab is not healthy, without a full stop, or null if it is healthy. A healthy lab can
 * still be too small to lose a node.
 * @param obstacles the reasons why clients cannot write now
 */
export function explainUnhealthy(
  lab: VerdictInput,
  databaseSummaries: readonly StripCell[] = lab.databases.map((database) =>
    buildStripCell(database, /* now */ 0, /* isUnformed */ false),
  ),
  obstacles: readonly WriteObstacle[] = listObstacles(listWriteRequirements(lab), []),
): string | null {
  if (lab.concealed === true) return 'a challenge hides its status';
  if (lab.saving !== undefined) return 'a snapshot is being taken';
  const downNode = lab.nodes.find(({ state, cut }) => state !== 'running' || cut === true);
  if (downNode !== undefined)
    return `${downNode.name} is ${downNode.state === 'running' ? 'disconnected' : downNode.state}`;
  if (obstacles[0] !== undefined) return obstacles[0].why;
  if (lab.state !== 'complete') return unfinishedReasons[lab.state];
  const degradedSummary = databaseSummaries.find((summary) => !isCellHealthy(summary));
  if (degradedSummary !== undefined) {
    const [impairmentReason] = degradedSummary.quorum.impaired;
    const { short: shortName, statusText } = degradedSummary;
    return impairmentReason ?? `${shortName}: ${statusText}`;
  }
  const unresponsiveMember = lab.nodes.find(({ answers: liveness, outside }) => {
    const isMember = outside !== true;
    return liveness?.answers === false && isMember;
  });
  if (unresponsiveMember !== undefined) return `${unresponsiveMember.name} does not respond`;
  return describeFirstFault(lab) ?? (lab.unsettled === true ? 'some checks have not ended' : null);
}
