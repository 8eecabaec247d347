import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { Writability } from '../../../../../shared/verdict/can-write.ts';
import type { ObstacleCause } from '../../../../../shared/verdict/write-requirements.ts';
import { toWriteLoss } from '../../scripted/canary-client.ts';
import type { CaseCheck } from '../report.ts';
import type { ObservedWrites } from './watch-writes.ts';

/**
 * Everything that a recipe test observed around one fault. `writeOutcome` says whether writes `work`, `stop`, or are
 * `late`: they only resumed after the recipe's failover time (`canary.failover`).
 * The headline is judged twice: by its `prediction` before the fault, and by its `currentClaim` after it. Each says
 * whether clients can write. A "no" with `isUncertain` means "maybe", as it depends on which replica takes over.
 */
export interface FaultEvidence extends Pick<ObservedWrites, 'writeOutcome' | 'pauseSeconds'> {
  /**
   * What the headline predicted for the loss of these nodes. Null for a fault for which it makes no prediction, e.g. a
   * stopped service.
   */
  readonly prediction: Writability | null;
  /** What the headline says about writes after the fault. */
  readonly currentClaim: Writability;
  /** If writes work: what happened to their rows. */
  readonly rows?: RowsAfterFault;
}

/** The state of the test rows after a fault. */
export interface RowsAfterFault {
  /** Whether any node has the last acknowledged write. */
  readonly isLastWriteStored: boolean;
  /**
   * The nodes that are missing that write although the headline counts on them. In a split brain: the leaders that are
   * missing it.
   */
  readonly nodesMissingWrite: readonly string[];
  /** How many writes from before the fault are lost. Null if they cannot be listed. */
  readonly lostCount: number | null;
}

type Outcome = Pick<CaseCheck, 'happened' | 'result' | 'violation'>;

/**
 * Compares the headline with what clients observed after a fault. A headline that promised too much fails the check,
 * and one that promised too little gets a warning.
 */
export function judgeFault(evidence: FaultEvidence): Omit<CaseCheck, 'what'> {
  const { prediction, currentClaim } = evidence;
  let claimed: string;
  if (prediction === null) claimed = describeCurrentClaim(currentClaim);
  else claimed = prediction.canWrite ? 'writes go on' : describePredictedStop(prediction);
  return {
    claimed,
    ...(evidence.writeOutcome === 'stop' ? judgeStoppedWrites(evidence) : judgeWorkingWrites(evidence)),
  };
}

const causeTexts: Partial<Record<ObstacleCause, string>> = { split: 'split', unknown: 'it is not known' };
const describeCurrentClaim = (claim: Writability) =>
  claim.canWrite ? 'writes work' : (causeTexts[claim.cause] ?? 'no writes');
const describePredictedStop = ({ isUncertain }: Extract<Writability, { canWrite: false }>) =>
  isUncertain ? 'writes may stop' : 'writes stop';

/**
 * Judges writes that have stopped. The check fails if the headline predicted that they go on, or claims now that they
 * work.
 */
function judgeStoppedWrites({ prediction, currentClaim, pauseSeconds }: FaultEvidence): Outcome {
  const happened = `no write for ${pauseSeconds.toFixed(0)} s`;
  // Without a prediction, the current claim stands in for it.
  const { canWrite: wereWritesExpected } = prediction ?? currentClaim;
  if (wereWritesExpected) return { happened, result: 'failed' };
  if (currentClaim.canWrite)
    return { happened: `${happened}, but the headline now says that they work`, result: 'failed' };
  return { happened, result: 'passed' };
}

/**
 * Judges writes that work. The first case that applies decides:
 * 1. Rows are wrongly missing (see {@link findRowFailure}): failed.
 * 2. Writes were predicted to go on, but resumed late: failed.
 * 3. Earlier writes are lost: passed if the headline had predicted a stop, and a warning if it made no prediction.
 * 4. The headline reports a split brain: see {@link judgeSplitBrain}.
 * 5. Otherwise see {@link judgeCaution}.
 */
function judgeWorkingWrites(evidence: FaultEvidence): Outcome {
  const { prediction, currentClaim, writeOutcome, pauseSeconds, rows } = evidence;
  const wereWritesPromised = prediction?.canWrite === true;
  const failure = rows === undefined ? null : findRowFailure(rows, evidence);
  if (failure !== null) return { ...failure, result: 'failed' };
  const worksText = Math.round(pauseSeconds) === 0 ? 'writes work' : `writes work after ${pauseSeconds.toFixed(0)} s`;
  if (writeOutcome === 'late' && wereWritesPromised)
    return { happened: `${worksText}, later than canary.failover`, result: 'failed' };
  // If writes were predicted to go on, a loss has already failed in `findRowFailure`.
  const lostCount = rows?.lostCount ?? 0;
  if (lostCount > 0)
    return { happened: describeLostWriteCount(lostCount), result: prediction === null ? 'warning' : 'passed' };
  if (!currentClaim.canWrite && currentClaim.cause === 'split')
    return judgeSplitBrain(worksText, rows?.nodesMissingWrite ?? []);
  return judgeCaution(worksText, evidence);
}

/** Given that writes work, warns if the headline was too cautious: it had ruled them out, or rules them out now. */
function judgeCaution(worksText: string, { prediction, currentClaim }: FaultEvidence): Outcome {
  if (prediction !== null && rulesOutWrites(prediction)) return { happened: worksText, result: 'warning' };
  if (!rulesOutWrites(currentClaim)) return { happened: worksText, result: 'passed' };
  return {
    happened: prediction?.canWrite === true ? `${worksText}, but the headline now says that they do not` : worksText,
    result: 'warning',
  };
}

const rulesOutWrites = (claim: Writability): boolean => !claim.canWrite && claim.isUncertain !== true;

/** Returns how the state of the rows contradicts an acknowledgement or the headline, or null if it does not. */
function findRowFailure(
  { isLastWriteStored, nodesMissingWrite, lostCount }: RowsAfterFault,
  { prediction, currentClaim }: FaultEvidence,
): Omit<Outcome, 'result'> | null {
  if (!isLastWriteStored) return toWriteLoss('a write was acknowledged, but no node has it');
  if (prediction?.canWrite === true && lostCount !== null && lostCount > 0)
    return toWriteLoss(describeLostWriteCount(lostCount));
  // The remaining tests only contradict a headline that says that writes work.
  if (!currentClaim.canWrite) return null;
  if (lostCount === null) return { happened: 'writes work, but no node can list them' };
  return nodesMissingWrite.length === 0
    ? null
    : { happened: `${describeNodesMissingWrite(nodesMissingWrite)}, although the headline counts on every replica` };
}

/**
 * A reported split brain is confirmed if some leader is missing the last write. If all have it, the report gets a
 * warning.
 */
function judgeSplitBrain(worksText: string, leadersMissingWrite: readonly string[]): Outcome {
  if (leadersMissingWrite.length > 0)
    return { happened: `${worksText}; split: ${describeNodesMissingWrite(leadersMissingWrite)}`, result: 'passed' };
  return { happened: `${worksText}, and reach all sides of the split`, result: 'warning' };
}

/** Describes the nodes that are missing a write, e.g. `node-3 lacks a write`. */
export const describeNodesMissingWrite = (nodes: readonly string[]): string =>
  `${formatList(nodes)} ${plural(nodes.length, 'lacks', 'lack')} a write`;

/** Describes a number of lost writes, e.g. `2 earlier writes are gone`. */
export const describeLostWriteCount = (count: number): string =>
  `${count} earlier ${plural(count, 'write is', 'writes are')} gone`;
