import type { NewLogLine } from '../../../../shared/model/evidence.ts';
import type { LogLine } from '../../../../shared/model/logs.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { maskSecrets } from '../../../lib/secrets/mask-secrets.ts';
import { simplifyJsonLine } from '../../recipes/log-file.ts';
import type { KindTally } from './kind-tally.ts';
import { minCauseWeight } from './line-kind.ts';

/** The most lines that are shown of one node. */
const maxLines = 5;
const maxTextLength = 500;
/** A failure is over once it has not recurred for this long, and its log has since reported that something works. */
const overAfterMs = 120_000;
/** Before it counts as over, such a failure ranks lower from this time on. */
const fadesAfterMs = 20_000;
/** A failure can have started the trouble if it began this much earlier than the most telling one. */
const headStartMs = { min: 1000, max: 60_000 };

/** What is known about a node, beside its logs. */
export interface Circumstances {
  readonly now: Millis;
  /** Lines from before this time belong to earlier incidents. */
  readonly since: Millis;
  readonly isNew: (kind: KindTally) => boolean;
  /** Whether the kind is also logged where or when nothing is wrong. */
  readonly isCommon: (kind: KindTally) => boolean;
}

/** Returns the text of a line as it may be shown. */
export function formatLineText({ text }: Pick<LogLine, 'text'>): string {
  const masked = maskSecrets(simplifyJsonLine(text)).trim();
  return masked.length > maxTextLength ? `${masked.slice(0, maxTextLength)}…` : masked;
}

/**
 * Chooses the new kinds of line that say most about a node's present trouble. A kind counts by its level and words, by
 * how often it is repeated, and by how recent it is.
 */
export function chooseTellingLines(kinds: readonly KindTally[], circumstances: Circumstances): readonly NewLogLine[] {
  const { now, since, isNew, isCommon } = circumstances;
  const recoveries = kinds.filter(({ isRecovery }) => isRecovery).map(({ latestLine }) => latestLine);
  const hasRecovered = ({ latestLine: { at, file } }: KindTally, silenceMs: number) =>
    now - at > silenceMs && recoveries.some((line) => line.file === file && line.at > at + 1000);
  const isOver = (kind: KindTally) => kind.latestLine.at < since || hasRecovered(kind, overAfterMs);
  const isRoutine = (kind: KindTally) => kind.isStatistic || (kind.weight === 0 && isCommon(kind));
  const candidates = kinds.filter((kind) => isNew(kind) && !isOver(kind) && !isRoutine(kind));
  const getScore = (kind: KindTally) => {
    const repetition = Math.min(1.5, Math.log2(kind.count) / 3);
    const age = Math.min(3, Math.log2(1 + Math.max(0, now - kind.latestLine.at) / 60_000));
    return kind.weight + repetition - age - (isCommon(kind) ? 1 : 0) - (hasRecovered(kind, fadesAfterMs) ? 2 : 0);
  };
  const ranked = candidates
    .map((kind) => ({ kind, score: Math.round(getScore(kind) * 4) }))
    // Of several failures in a row, the first tends to cause the others.
    .toSorted((a, b) => b.score - a.score || a.kind.firstAt - b.kind.firstAt)
    .map(({ kind }) => kind);
  const origin = findOrigin(ranked.filter((kind) => !hasRecovered(kind, fadesAfterMs)));
  return [...new Set([...(origin === undefined ? [] : [origin]), ...ranked])]
    .slice(0, maxLines)
    .map((kind): NewLogLine => {
      const { latestLine, count, firstAt } = kind;
      const { file, level, at: lastAt } = latestLine;
      const meanGapMs = (lastAt - firstAt) / Math.max(1, kind.times.length - 1);
      const hasEnded = hasRecovered(kind, 2 * meanGapMs);
      return { file, text: formatLineText(latestLine), level, count, firstAt, lastAt, ...(hasEnded && { hasEnded }) };
    });
}

/**
 * Finds the failure from which the most telling one follows: the earliest that began shortly before it. Its effects
 * often rank higher, because they are retried and logged again and again.
 */
function findOrigin([mostTelling, ...others]: readonly KindTally[]): KindTally | undefined {
  const isEarlier = ({ firstAt }: KindTally) => {
    const leadMs = (mostTelling?.firstAt ?? 0) - firstAt;
    return leadMs >= headStartMs.min && leadMs <= headStartMs.max;
  };
  return others
    .filter((kind) => kind.isFailure && kind.weight >= minCauseWeight && !kind.isHangUp && isEarlier(kind))
    .toSorted((a, b) => a.firstAt - b.firstAt)[0];
}
