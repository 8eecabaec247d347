import { parseAmount } from '../../../shared/amounts/parse-amount.ts';
import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { filterLogs, type LogBatch, type LogLevel, type LogLine } from '../../../shared/model/logs.ts';
import { requireEngine, printNote, type CliContext } from '../cli.ts';
import { formatJsonOutput } from '../json/outputs.ts';
import { resolveNodeArgument } from './find-node.ts';

/** The options of `quorate logs`. */
export interface LogsOptions {
  readonly follow?: true;
  readonly since?: string;
  readonly file?: string;
  readonly level?: LogLevel;
}

/**
 * Runs `quorate logs`: prints the logs of a lab or of one node, merged by time. With `--follow` it continues until
 * Ctrl-C, or until the lab is gone.
 * @returns the exit code: 1 if a log could not be read and `--follow` is not set, otherwise 0
 * @throws LabError 'input/*' | 'engine/*'
 */
export async function runLogsCommand(
  cli: CliContext,
  lab: string,
  nodeArg: string | undefined,
  options: LogsOptions,
): Promise<number> {
  // Reject a malformed value even if there is no engine.
  if (options.since !== undefined) parseSinceOption(options.since, Date.now());
  const { file = null, level = null } = options;
  await requireEngine(cli);
  const node = await resolveNodeArgument(cli, lab, nodeArg, { acceptsClients: true });
  const since = options.since === undefined ? null : parseSinceOption(options.since, await readEngineTime(cli, lab));
  let previousNotes: readonly string[] = [];
  // Prints the lines of a batch to stdout, and its new notes (such as "a log cannot be read") to stderr.
  const printBatch = ({ lines, files, notes, completeFrom }: LogBatch) => {
    if (file !== null && !files.includes(file))
      throw new LabError('input/unknown', `${lab} has no log "${file}".`, {
        field: 'file',
        fix: `Available logs: ${files.join(', ')}.`,
      });
    // `completeFrom` is the time from which no line is missing, or null if the logs are complete.
    const isTruncated = completeFrom !== null && completeFrom > (since ?? 0);
    const truncationNotes = isTruncated
      ? [`A log is too long, so lines before ${new Date(completeFrom).toISOString()} are missing.`]
      : [];
    const noteTexts = [...notes.map(({ text }) => text), ...truncationNotes];
    for (const text of noteTexts) if (!previousNotes.includes(text)) printNote(cli, text);
    previousNotes = noteTexts;
    const fileColumnWidth = file === null ? Math.max(...files.map(({ length }) => length)) : 0;
    const matchingLines = filterLogs(lines, { file, level, since });
    cli.write(
      matchingLines
        .map((line) => `${cli.json ? formatJsonOutput('log', line) : formatLine(line, fileColumnWidth)}\n`)
        .join(''),
    );
  };
  let unsubscribe = () => {};
  try {
    return await new Promise<number>((resolve, reject) => {
      const onInterrupt = () => (options.follow ? resolve(0) : reject(new LabError('cancelled', 'Cancelled.')));
      if (cli.signal.aborted) return onInterrupt();
      cli.signal.addEventListener('abort', onInterrupt);
      const onBatch = (batch: LogBatch) => {
        try {
          printBatch(batch);
          if (options.follow === true) return;
          const hasUnreadableLog = batch.notes.some(({ failed }) => failed);
          resolve(hasUnreadableLog ? 1 : 0);
        } catch (error) {
          reject(error as Error);
        }
      };
      // With `long`, the first batch reaches further back.
      const input = { lab, long: true, ...(node === undefined ? {} : { node }) };
      unsubscribe = cli.client.subscribe('logs', input, onBatch, (error) =>
        error === null ? resolve(0) : reject(fromWireError(error)),
      );
    });
  } finally {
    unsubscribe();
  }
}

/**
 * Returns the time on the clock of a lab's engine, which stamps the log lines. In a virtual machine, it can be far off.
 */
async function readEngineTime(cli: CliContext, lab: string): Promise<Millis> {
  const { clockOffsetMs = 0 } = await (await cli.engine.getForLab(lab)).health();
  return Date.now() + clockOffsetMs;
}

/** Formats a log line. An `untimed` line has no timestamp of its own, so its time column is blank. */
function formatLine({ at, untimed, node, file, text }: LogLine, fileColumnWidth: number): string {
  const time = new Date(at).toISOString();
  return `${untimed ? ' '.repeat(time.length) : time} ${node} ${file.padEnd(fileColumnWidth)}  ${text}`;
}

const ageRange = { unit: 'ms', min: 0, max: Infinity, allowsFractions: true, needsUnit: true } as const;

/**
 * Parses `--since` into a timestamp. It is an age such as `10m`, or a time in ISO 8601, which is local if it has no
 * zone.
 * @throws LabError 'input/invalid'
 */
export function parseSinceOption(text: string, now: Millis): Millis {
  const parsedAge = parseAmount(text, ageRange);
  // Matches `2026-01-31`, `2026-01-31T14:05…` and `2026-01-31 14:05…`.
  const looksLikeTime = /^\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d|$)/.test(text);
  // Add a time of day, because `Date.parse` takes a date alone as midnight in UTC rather than local time.
  const isoTime = text.length === 'YYYY-MM-DD'.length ? `${text}T00:00` : text.replace(' ', 'T');
  if (looksLikeTime) {
    const timestamp = Date.parse(isoTime);
    if (!Number.isNaN(timestamp)) return timestamp;
  } else if ('value' in parsedAge) return now - parsedAge.value;
  throw new LabError('input/invalid', `\`--since\` must be an age or a time, not "${text}".`, {
    field: 'since',
    fix: 'An age is a number with its unit: ms, s, min, h or d. A time looks like 2026-01-31T14:05:00Z.',
  });
}
