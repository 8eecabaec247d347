import { escapeControlCharacters } from '../../../../shared/text/printable.ts';
import { maskConfiguration } from '../../../lib/secrets/mask-configuration.ts';
import type { DiffLine, FileDifference, FileState } from './file-difference.ts';

/** Some lines of a file and those that have replaced them, masked. Null on a side without lines. */
export interface ChangedLines {
  readonly before: string | null;
  readonly after: string | null;
}

interface MaskedLine extends DiffLine {
  readonly masked: string;
}

const maxLinesPerSide = 8;
const maxLineLength = 400;
/** A file with more changed places gets a single entry. */
const maxPlacesPerFile = 3;

/** Whether a mode such as `0640` keeps other users from reading. */
const isPrivate = (state: FileState | null): boolean => state !== null && (Number.parseInt(state.mode, 8) & 0o4) === 0;

/** Masks the old and the new file each as a whole, and gives each changed line its masked text. */
function maskLines({ path, lines, before, after }: FileDifference): readonly MaskedLine[] {
  const maskSide = (otherSign: string) => {
    const side = lines.filter(({ sign }) => sign !== otherSign);
    const texts = side.map(({ text }) => text);
    const masked = maskConfiguration(path, texts, isPrivate(before) || isPrivate(after));
    return new Map(side.map((line, index) => [line, masked[index] ?? '']));
  };
  const [oldLines, newLines] = [maskSide('+'), maskSide('-')];
  return lines.map((line) => ({ ...line, masked: (line.sign === '-' ? oldLines : newLines).get(line) ?? '' }));
}

/** Escapes control characters, with the usual `\r` for the end of a CRLF line. */
const escapeControls = (line: string): string => escapeControlCharacters(line.replaceAll('\r', String.raw`\r`));

function formatSide(lines: readonly MaskedLine[], sign: DiffLine['sign']): string | null {
  const texts = lines
    .filter((line) => line.sign === sign && line.text !== '')
    .map(({ masked }) => escapeControls(masked.length > maxLineLength ? `${masked.slice(0, maxLineLength)}…` : masked))
    // All lines of a key have the same mask.
    .filter((text, index, all) => !/^\s*\$[A-Z_]+$/.test(text) || text !== all[index - 1]);
  if (texts.length === 0) return null;
  if (texts.length <= maxLinesPerSide + 1) return texts.join('\n');
  return [...texts.slice(0, maxLinesPerSide), `… and ${texts.length - maxLinesPerSide} more lines`].join('\n');
}

function formatPlace(lines: readonly MaskedLine[]): readonly ChangedLines[] {
  const [before, after] = [formatSide(lines, '-'), formatSide(lines, '+')];
  if (before !== after) return [{ before, after }];
  const joinSide = (sign: string) => lines.flatMap((line) => (line.sign === sign && line.text !== '' ? line.text : []));
  // Either the difference is hidden, e.g. by a mask, or it is only one of empty lines or of the last line break.
  return joinSide('-').join('\n') === joinSide('+').join('\n') ? [] : [{ before, after: `${after} (changed)` }];
}

/** Lists the places where the lines of a file have changed, from its top. */
export function listChangedLines(difference: FileDifference): readonly ChangedLines[] {
  const places: MaskedLine[][] = [[]];
  for (const line of maskLines(difference)) {
    if (line.sign !== ' ') places.at(-1)?.push(line);
    else if (places.at(-1)?.length !== 0) places.push([]);
  }
  const changes = places.flatMap(formatPlace);
  // The masked lines of a key or certificate would give the same entry several times.
  const distinctChanges = [...new Map(changes.map((change) => [JSON.stringify(change), change])).values()];
  return distinctChanges.length <= maxPlacesPerFile ? distinctChanges : formatPlace(places.flat());
}

/**
 * Returns at most one entry for a file that a program rewrites. It leaves out comments, the lines that have only moved,
 * and those that match `stateLines`.
 */
export function listRewrittenLines(difference: FileDifference, stateLines?: RegExp): readonly ChangedLines[] {
  const collectTexts = (otherSign: string) =>
    new Set(difference.lines.filter(({ sign }) => sign !== otherSign).map(({ text }) => text));
  const [oldTexts, newTexts] = [collectTexts('+'), collectTexts('-')];
  const isTelling = ({ text }: DiffLine) =>
    !(oldTexts.has(text) && newTexts.has(text)) && !/^\s*#/.test(text) && stateLines?.test(text) !== true;
  return formatPlace(maskLines(difference).filter(isTelling));
}
