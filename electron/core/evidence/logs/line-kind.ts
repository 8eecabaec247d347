import type { LogLine } from '../../../../shared/model/logs.ts';
import { simplifyJsonLine } from '../../recipes/log-file.ts';

// Reads log lines without knowing their product: by their form, and by the English words that all programs use.

/** Lines that agree in this many characters are of one kind. */
const maxKindLength = 200;

/**
 * Matches a value: a word with a digit (a number, address, time, id or node name), a hexadecimal id that happens to
 * have none, or the name of a day or month.
 */
const valuePattern =
  /[\w.+-]*\d[\w.+-]*|\b[a-f]{4,}\b|\b[A-F]{2,}\b|\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;

/** Returns a line's *kind*: its message without values. A list of values counts as one, whatever its length. */
export const getLineKind = (text: string): string =>
  simplifyJsonLine(text)
    .slice(0, 2 * maxKindLength)
    .replaceAll(valuePattern, '#')
    .replaceAll(/#(?:[\s,:/=#-]*#)+/g, '#')
    .replaceAll(/\s+/g, ' ')
    .slice(0, maxKindLength);

/** Matches a word for a failure, unless it is a part of a name such as `fail-count`. */
const failurePattern =
  /(?<!\w-)\b(?:fail(?:s|ed|ing|ure)?|err(?:or)?|cannot|can't|could ?n[o']t|unable|denied|refus(?:ed|ing)|reject(?:ed|ing)|invalid|fatal|panic|corrupt(?:ed)?|timed out|not permitted)\b(?!-\w)/i;
/** Matches a report that nothing has failed, e.g. `0 failed` or `error=<nil>`. */
const noFailurePattern =
  /\b(?:0|no|without) (?:errors?|fail\w+)|\b(?:err(?:or)?|fail\w*)"?[=:] ?"?(?:0\b|<nil>|null|none|false|")/gi;
/** Matches the line of a stack trace that names the exception, e.g. `FileNotFoundError: …` in Python or Java. */
const exceptionPattern = /\b[A-Z]\w+(?:Error|Exception): /;
const fatalPattern = /\b(?:fatal|panic|emer|crit(?:ical)?|abort(?:ed|ing)?|exiting)\b/i;
const reasonPattern =
  /permi(?:ssion|tted)|denied|no such|no space|read-only|not found|not exist|invalid|corrupt|mismatch|does not match|differ|expired|syntax|unrecogni[sz]ed|unknown|exceed|too many|in use|checksum|removed|missing|authentication|certificate/i;
const networkPattern =
  /connect|\bdial|\bpeer|reach|heartbeat|time(?:d )?out|deadline|broken pipe|\broute|\bleader|quorum|\belection|\bEOF\b/i;
const hangUpPattern = /reset by peer|broken pipe|\bEOF\b|end of file|connection (?:was )?(?:closed|dropped)/i;
const accessPattern = /authenticat|password|certificate|replica|no space|read-only|input\/output|i\/o error/i;
const recoveryPattern =
  /(?<!not |n't |be )\b(?:(?:re)?connected|established|(?:re)?started|ready|elected|became|joined|resumed|recovered|restored|solved|reload(?:ed|ing)|listening|succe(?:ss|ssful|ssfully|eded)|online|is up)\b/i;

/** Matches a counter or a measurement, e.g. `cells:4321`, `total=0.03` or `13824 kB`. */
const measurementPattern = /[A-Za-z][:=] ?\d+(?:\.\d+)?(?![.:]?\w)|\d ?(?:[kKMG]i?B|bytes|ms|%)(?!\w)/g;
const housekeepingPattern = /\b(?:resident set|memory usage|cpu usage|checkpoint|compact\w+|statistics|coverage)\b/i;
const minMeasurements = 3;

/** What a line's level and words say. */
export interface LineTraits {
  /** It reports that something has failed, at whatever level. */
  readonly isFailure: boolean;
  /** It reports that something has started or works again. */
  readonly isRecovery: boolean;
  /** It is about something that Quorate's probes test too: the network, a login, replication or the disk. */
  readonly isProbed: boolean;
  /** It is about a connection that the other side has dropped, as health checks and probes do all the time. */
  readonly isHangUp: boolean;
  /** It only reports figures or housekeeping, at a level that marks it as normal. */
  readonly isStatistic: boolean;
  /** How likely it is to name the cause of a fault, from 0 for routine to about 6. */
  readonly weight: number;
}

/** The weight of a failure that is more than a complaint about a connection. */
export const minCauseWeight = 2.5;

/** Judges a line. The level of a line without a timestamp is only inherited, and does not count. */
export function getLineTraits({ text, level, untimed }: LogLine): LineTraits {
  const words = simplifyJsonLine(text).replaceAll(noFailurePattern, '');
  const ownLevel = untimed === true ? 'info' : level;
  const hasFailureWord = failurePattern.test(words) || exceptionPattern.test(words);
  const isFailure = ownLevel === 'error' || hasFailureWord;
  const isNotable = isFailure || ownLevel === 'warning';
  const [hasReason, isAboutNetwork] = [reasonPattern.test(words), networkPattern.test(words)];
  const weights = [
    isNotable ? 2 : 0,
    ownLevel === 'error' ? 0.5 : 0,
    hasFailureWord ? 0.5 : 0,
    isFailure && fatalPattern.test(words) ? 1 : 0,
    hasReason ? 2 : 0,
    // Whatever stops one program makes all others complain about their connections.
    isNotable && isAboutNetwork && !hasReason ? -1 : 0,
  ];
  const isRecovery = !isFailure && recoveryPattern.test(words);
  const hasFigures =
    housekeepingPattern.test(words) || (words.match(measurementPattern) ?? []).length >= minMeasurements;
  return {
    isFailure,
    isRecovery,
    isStatistic: hasFigures && !isNotable && !hasReason && !isRecovery && !isAboutNetwork,
    isProbed: isAboutNetwork || accessPattern.test(words),
    isHangUp: hangUpPattern.test(words),
    weight: weights.reduce((sum, weight) => sum + weight),
  };
}
