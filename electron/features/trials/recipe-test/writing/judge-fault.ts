import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { Writability } from '../../../../../shared/verdict/can-write.ts';
import type { ObstacleCause } from '../../../../../shared/verdict/write-requirements.ts';
import type { CaseCheck } from '../report.ts';
import type { ObservedWrites } from './watch-writes.ts';

/**
 * Everything that a recipe test observed around one fault. `writes` says whether writes continued, resumed late or
 * stopped, and `pause` is their interruption in seconds.
 */
export interface FaultEvidence extends Pick<ObservedWrites, 'writes' | 'pause'> {
  /**
   * What the headline predicted for the loss of these nodes. Null for a fault for which it makes no prediction, e.g. a
   * stopped service.
   */
  readonly before: Writability | null;
  /** What the headline says about writes after the fault. */
  readonly now: Writability;
  /** If writes work: what happened to their rows. */
  readonly rows?: RowsAfterFault;
}

/** The state of the test rows after a fault. */
export interface RowsAfterFault {
  /** Whether any node has the last acknowledged write. */
  readonly stored: boolean;
  /**
   * The nodes that are missing that write although the headline counts on them. In a split brain: the leaders that are
   * missing it.
   */
  readonly lacking: readonly string[];
  /** How many writes from before the fault are lost. Null if they cannot be listed. */
  readonly lost: number | null;
}

type Outcome = Pick<CaseCheck, 'happened' | 'result'>;

/**
 * Compares the headline with what clients observed after a fault. A headline that promised too much fails the check,
 * and one that promised too little gets a warning.
 */
export function judgeFault(evidence: FaultEvidence): Omit<CaseCheck, 'what'> {
  const { before, now } = evidence;
  let claimed: string;
  if (before === null) claimed = describeCurrentClaim(now);
  else claimed = before.can ? 'writes go on' : describePredictedStop(before);
  return { claimed, ...(evidence.writes === 'stop' ? judgeStoppedWrites(evidence) : judgeWorkingWrites(evidence)) };
}

const causeTexts: Partial<Record<ObstacleCause, string>> = { split: 'split', unknown: 'it is not known' };
const describeCurrentClaim = (now: Writability) => (now.can ? 'writes work' : (causeTexts[now.cause] ?? 'no writes'));
const describePredictedStop = ({ maybe }: Extract<Writability, { can: false }>) =>
  maybe ? 'writes may stop' : 'writes stop';

function judgeStoppedWrites({ before, now, pause }: FaultEvidence): Outcome {
  const happened = `no write for ${pause.toFixed(0)} s`;
  const wereWritesPromised = before === null ? now.can : before.can;
  if (wereWritesPromised) return { happened, result: 'failed' };
  if (now.can) return { happened: `${happened}, but the verdict now says that they work`, result: 'failed' };
  return { happened, result: 'passed' };
}

function judgeWorkingWrites(evidence: FaultEvidence): Outcome {
  const { before, now, writes, pause, rows } = evidence;
  const isPromised = before?.can === true;
  const failure = rows === undefined ? null : findRowFailure(rows, evidence);
  if (failure !== null) return { happened: failure, result: 'failed' };
  const worksText = Math.round(pause) === 0 ? 'writes work' : `writes work after ${pause.toFixed(0)} s`;
  if (writes === 'late' && isPromised)
    return { happened: `${worksText}, later than canary.failover`, result: 'failed' };
  // Writes were lost, but the headline had not promised to survive this fault, so it was right.
  if (rows !== undefined && (rows.lost ?? 0) > 0)
    return { happened: describeLostWriteCount(rows.lost ?? 0), result: before === null ? 'warning' : 'passed' };
  if (!now.can && now.cause === 'split') return judgeSplitBrain(worksText, rows?.lacking ?? []);
  const wereWritesRuledOut = before?.can === false && before.maybe !== true;
  if (wereWritesRuledOut) return { happened: worksText, result: 'warning' };
  if (now.can || now.maybe === true) return { happened: worksText, result: 'passed' };
  return {
    happened: isPromised ? `${worksText}, but the verdict now says that they do not` : worksText,
    result: 'warning',
  };
}

function findRowFailure({ stored, lacking, lost }: RowsAfterFault, { before, now }: FaultEvidence): string | null {
  if (!stored) return 'a write was acknowledged, but no node has it';
  if (before?.can === true && lost !== null && lost > 0) return describeLostWriteCount(lost);
  if (!now.can) return null;
  if (lost === null) return 'writes work, but no node can list them';
  return lacking.length === 0
    ? null
    : `${describeNodesMissingWrite(lacking)}, although the verdict counts on every copy`;
}

function judgeSplitBrain(worksText: string, lacking: readonly string[]): Outcome {
  if (lacking.length > 0)
    return { happened: `${worksText}; split: ${describeNodesMissingWrite(lacking)}`, result: 'passed' };
  return { happened: `${worksText}, and reach all sides of the split`, result: 'warning' };
}

/** Describes the nodes that are missing a write, e.g. `node-3 lacks a write`. */
export const describeNodesMissingWrite = (nodes: readonly string[]): string =>
  `${formatList(nodes)} ${plural(nodes.length, 'lacks', 'lack')} a write`;

/** Describes a number of lost writes, e.g. `2 earlier writes are gone`. */
export const describeLostWriteCount = (count: number): string =>
  `${count} earlier ${plural(count, 'write is', 'writes are')} gone`;
