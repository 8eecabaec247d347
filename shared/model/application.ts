import * as v from 'valibot';

const list = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.readonly());
const text = (maxLength: number) => v.pipe(v.string(), v.maxLength(maxLength));

/** How long an application has to get ready, and to exit after the faults, in seconds. */
export const applicationTimeoutSeconds = { default: 60, min: 1, max: 86_400 } as const;

/** The same as the amount that a user can write. */
export const applicationTimeoutRange = { unit: 's', ...applicationTimeoutSeconds, allowsFractions: true } as const;

/** The signals that can ask an application to exit, with their numbers on Linux. After SIGKILL it has no verdict. */
export const stopSignalNumbers = {
  SIGTERM: 15,
  SIGINT: 2,
  SIGQUIT: 3,
  SIGHUP: 1,
  SIGUSR1: 10,
  SIGUSR2: 12,
  SIGWINCH: 28,
} as const;
export type StopSignal = keyof typeof stopSignalNumbers;
/** The names in {@link stopSignalNumbers}. */
export const stopSignals = Object.keys(stopSignalNumbers) as StopSignal[];

/** Parses a stop signal as `kill` takes it, e.g. `SIGTERM`, `term` or `15`. Returns null for any other text. */
export function parseStopSignal(typed: string): StopSignal | null {
  const word = typed.trim().toUpperCase();
  return stopSignals.find((name) => [name, name.slice(3), String(stopSignalNumbers[name])].includes(word)) ?? null;
}

/** The request to run the user's application in a client node. */
export const applicationRequest = v.strictObject({
  image: text(1000),
  /** Empty for the image's own command. */
  command: list(v.string()),
  name: v.exactOptional(text(200)),
  zone: v.exactOptional(text(200)),
  /** Each as `FOLDER[:PATH][:OPTION,…]`. */
  mounts: v.exactOptional(list(text(8192))),
  /** Each as `NAME=VALUE`. */
  variables: v.exactOptional(list(v.string())),
  /** The text or regular expression of the line by which it says that it is ready. Without it, it is ready at once. */
  ready: v.exactOptional(text(1000)),
  timeoutSeconds: v.exactOptional(
    v.pipe(v.number(), v.minValue(applicationTimeoutSeconds.min), v.maxValue(applicationTimeoutSeconds.max)),
  ),
  /** Set if it passes although it has exited before a later fault of the experiment. It must still meet the first. */
  allowsMissedFaults: v.exactOptional(v.literal(true)),
  /** Sent when its input is closed after the faults. */
  stopSignal: v.exactOptional(v.picklist(stopSignals)),
});
export type ApplicationRequest = v.InferOutput<typeof applicationRequest>;

/**
 * How an application has ended.
 * - `passed`, `failed`: it has exited by itself, with 0 or with another code.
 * - `hung`: it was still running at its time limit.
 * - `not-ready`: it never said that it is ready.
 * - `ended-early`: it exited before the first fault of an experiment, or with 0 before another that it had to meet.
 * - `interrupted`: it was removed before it had a verdict, e.g. after Ctrl-C.
 */
export const applicationOutcomes = ['passed', 'failed', 'hung', 'not-ready', 'ended-early', 'interrupted'] as const;
export type ApplicationOutcome = (typeof applicationOutcomes)[number];

const outputLine = v.object({
  ms: v.number(),
  stream: v.picklist(['stdout', 'stderr']),
  text: v.string(),
  /** The number of lines before this one that were not stored. Missing if all were. */
  omittedBefore: v.exactOptional(v.number()),
});
export type ApplicationLine = v.InferOutput<typeof outputLine>;

/** A pause in an application's output that outlasted faults: it only resumed after Quorate had ended them. */
const stall = v.object({
  from: v.number(),
  to: v.number(),
  /** The titles of those faults. */
  faults: list(v.string()),
  /** Whether only stdout paused, while it kept printing to stderr. */
  hasErrors: v.boolean(),
});
export type ApplicationStall = v.InferOutput<typeof stall>;

/** A shorter pause in an application's output is not worth a finding, since many print a line every second. */
export const minSilenceMs = 2000;

/**
 * What an application has done. Times are milliseconds on the time axis of its experiment, and negative before the
 * schedule. Without an experiment, they count from its start. Secrets are masked in all texts.
 */
export const applicationReport = v.object({
  name: v.string(),
  image: v.string(),
  /** As a line for a shell. Empty for the image's own command. */
  command: v.string(),
  /** Null while it runs. */
  outcome: v.nullable(v.picklist(applicationOutcomes)),
  /** The outcome in a sentence. Null while it runs. */
  summary: v.nullable(v.string()),
  /** Null unless it has exited by itself. */
  exitCode: v.nullable(v.number()),
  startedAt: v.number(),
  readyAt: v.nullable(v.number()),
  endedAt: v.nullable(v.number()),
  /** The titles of the faults that it has not met, because it had exited. Missing if there were none. */
  missedFaults: v.exactOptional(list(v.string())),
  /** Missing if there were none. */
  stalls: v.exactOptional(list(stall)),
  /** The longest period without output since it was ready. Null before that. */
  longestSilence: v.nullable(v.object({ from: v.number(), to: v.number() })),
  /** The number of lines that it has printed, including those that were not stored. */
  lineCount: v.number(),
  lines: list(outputLine),
});
export type ApplicationReport = v.InferOutput<typeof applicationReport>;
