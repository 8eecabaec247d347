import { listed, plural } from '../../../../../shared/text/sentences.ts';
import type { Writability } from '../../../../../shared/verdict/can-write.ts';
import type { Cause } from '../../../../../shared/verdict/needs.ts';
import type { Check } from '../report.ts';
import type { Watched } from './watch-writes.ts';

/** All that is known about a fault. */
export interface Evidence extends Pick<Watched, 'writes' | 'pause'> {
  /**
   * What the verdict said about the loss of these nodes. Null for a fault that it does not predict, e.g. a stopped
   * service.
   */
  readonly before: Writability | null;
  /** What it says about writes now. */
  readonly now: Writability;
  /** If writes work: what became of them. */
  readonly rows?: Rows;
}

export interface Rows {
  /** Whether any node has the last acknowledged write. */
  readonly stored: boolean;
  /** The nodes that lack it although the verdict counts on them. In a split: the leaders that lack it. */
  readonly lacking: readonly string[];
  /** How many writes from before the fault are gone. Null if they cannot be listed. */
  readonly lost: number | null;
}

type Outcome = Pick<Check, 'happened' | 'result'>;

/** Compares the verdict with what clients saw. Promising too much fails, and promising too little is a warning. */
export function judgeFault(evidence: Evidence): Omit<Check, 'what'> {
  const { before, now } = evidence;
  const claimed = before === null ? stateWords(now) : before.can ? 'writes go on' : stopWords(before);
  return { claimed, ...(evidence.writes === 'stop' ? withoutWrites(evidence) : withWrites(evidence)) };
}

const causeWords: Partial<Record<Cause, string>> = { split: 'split', unknown: 'it is not known' };
const stateWords = (now: Writability) => (now.can ? 'writes work' : (causeWords[now.cause] ?? 'no writes'));
const stopWords = ({ maybe }: Extract<Writability, { can: false }>) => (maybe ? 'writes may stop' : 'writes stop');

function withoutWrites({ before, now, pause }: Evidence): Outcome {
  const happened = `no write for ${pause.toFixed(0)} s`;
  if (before?.can === true || (before === null && now.can)) return { happened, result: 'failed' };
  if (now.can) return { happened: `${happened}, but the verdict now says that they work`, result: 'failed' };
  return { happened, result: 'passed' };
}

function withWrites(evidence: Evidence): Outcome {
  const { before, now, writes, pause, rows } = evidence;
  const isPromised = before?.can === true;
  const failure = rows === undefined ? null : failureIn(rows, evidence);
  if (failure !== null) return { happened: failure, result: 'failed' };
  const works = Math.round(pause) === 0 ? 'writes work' : `writes work after ${pause.toFixed(0)} s`;
  if (writes === 'late' && isPromised) return { happened: `${works}, later than canary.failover`, result: 'failed' };
  // The verdict was right not to promise this loss.
  if (rows !== undefined && (rows.lost ?? 0) > 0)
    return { happened: lostWords(rows.lost ?? 0), result: before === null ? 'warning' : 'passed' };
  if (!now.can && now.cause === 'split') return inSplit(works, rows?.lacking ?? []);
  if (before?.can === false && before.maybe !== true) return { happened: works, result: 'warning' };
  if (now.can || now.maybe === true) return { happened: works, result: 'passed' };
  return { happened: isPromised ? `${works}, but the verdict now says that they do not` : works, result: 'warning' };
}

function failureIn({ stored, lacking, lost }: Rows, { before, now }: Evidence): string | null {
  if (!stored) return 'a write was acknowledged, but no node has it';
  if (before?.can === true && lost !== null && lost > 0) return lostWords(lost);
  if (!now.can) return null;
  if (lost === null) return 'writes work, but no node can list them';
  return lacking.length === 0 ? null : `${lackWords(lacking)}, although the verdict counts on every copy`;
}

function inSplit(works: string, lacking: readonly string[]): Outcome {
  if (lacking.length > 0) return { happened: `${works}; split: ${lackWords(lacking)}`, result: 'passed' };
  return { happened: `${works}, and reach all sides of the split`, result: 'warning' };
}

/** E.g. `node-3 lacks a write`. */
export const lackWords = (nodes: readonly string[]): string =>
  `${listed(nodes)} ${plural(nodes.length, 'lacks', 'lack')} a write`;

/** E.g. `2 earlier writes are gone`. */
export const lostWords = (count: number): string => `${count} earlier ${plural(count, 'write is', 'writes are')} gone`;
