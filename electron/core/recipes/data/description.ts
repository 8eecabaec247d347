import type { DataCount, DataError, DataPreview } from '../../../../shared/model/data.ts';
import { sanitiseAndTruncate } from '../../../../shared/text/printable.ts';

/** What a recipe's script has found out about a data file that the user wants to load into a lab. */
export interface DataDescription extends Omit<DataPreview, 'database'> {
  /** The free disk space that each node needs for the load; 0 if it is not known. */
  readonly diskMiB: number;
}

const maxValueLength = 600;

/**
 * Parses the output of a data script. Lines of any other form than these are ignored:
 * - `format RDB 11`: the file's format.
 * - `has 12 keys`: what the file contains.
 * - `replaces 3 keys`: what the lab has now, and loses in the load.
 * - `left-out WHAT: WHY`: something in the file that is not loaded.
 * - `note SENTENCE`: a remark for the user.
 * - `error FILE:LINE: MESSAGE`: an error in the file.
 * - `loss FILE:LINE: MESSAGE`: an error that loses data.
 * - `fix SENTENCE`: advice on the errors.
 * - `memory MIB`, `disk MIB`: what each node needs for the load.
 */
export function parseDataDescription(output: string): DataDescription {
  const lines = output.split('\n').flatMap((line) => {
    // E.g. `has 12 keys` has the key `has` and the value `12 keys`.
    const [, key, value = ''] = /^([a-z-]+) (.*)/s.exec(line) ?? [];
    return key === undefined ? [] : [{ key, value: sanitiseAndTruncate(value.trim(), maxValueLength) }];
  });
  const getValues = (wantedKey: string) => lines.flatMap(({ key, value }) => (key === wantedKey ? [value] : []));
  const getNumber = (key: string) => Number.parseInt(getValues(key)[0] ?? '0') || 0;
  return {
    format: getValues('format')[0] ?? 'file',
    has: getValues('has').flatMap(parseCount),
    replaces: getValues('replaces').flatMap(parseCount),
    // Split `WHAT: WHY` at the first colon.
    leftOut: getValues('left-out').map((text) => ({
      what: text.split(': ', 1)[0] ?? '',
      why: text.replace(/^.*?: /, ''),
    })),
    notes: getValues('note'),
    errors: lines.flatMap(({ key, value }) => (key === 'error' || key === 'loss' ? parseError(value, key) : [])),
    fix: getValues('fix').join(' ') || null,
    memoryMiB: getNumber('memory'),
    diskMiB: getNumber('disk'),
  };
}

/** Returns the description, extended by the findings (omissions, notes and errors) of a script that ran later. */
export const withFindings = <T extends Omit<DataPreview, 'database'>>(
  description: T,
  laterDescription: DataDescription,
): T => ({
  ...description,
  leftOut: [...description.leftOut, ...laterDescription.leftOut],
  notes: [...description.notes, ...laterDescription.notes],
  errors: [...description.errors, ...laterDescription.errors],
});

/** Returns a listener for the output of a script, which passes on the text of each line `progress TEXT`. */
export function createProgressListener(onProgress: (text: string) => void): (output: string) => void {
  let partialLine = '';
  return (output) => {
    const lines = (partialLine + output).split('\n');
    partialLine = lines.pop()?.slice(0, maxValueLength) ?? '';
    const lastProgress = lines.findLast((line) => line.startsWith('progress '));
    if (lastProgress !== undefined)
      onProgress(sanitiseAndTruncate(lastProgress.slice('progress '.length), maxValueLength));
  };
}

/**
 * Parses e.g. `12 keys` into a list with one count, or an empty list if the count is 0 or the text has another form.
 * The text `1 keys` becomes `1 key`.
 */
function parseCount(text: string): readonly DataCount[] {
  const [, count, kind] = /^(\d+) (.+)$/.exec(text) ?? [];
  if (kind === undefined || count === '0') return [];
  return [{ kind, count: Number(count), text: text.replace(/^(1 \w+)s$/, '$1') }];
}

/** Parses `FILE:LINE: MESSAGE`. Text of any other form is taken as the message, with an empty file name and no line. */
function parseError(text: string, key: 'error' | 'loss'): DataError {
  const [, file = '', line = '0', message = text] = /^(.*?):(\d+): (.*)$/.exec(text) ?? [];
  return { file, line: Number(line) || null, message, losesData: key === 'loss' };
}
