import { escapeControlCharacters } from '../../../../shared/text/printable.ts';
import { createConfigurationMasker } from '../../../lib/secrets/mask-configuration.ts';
import type { DiffLine, FileDifference, FileState } from './file-difference.ts';

/** Some lines of a file and those that have replaced them, masked. Null on a side without lines. */
export interface ChangedLines {
  readonly before: string | null;
  readonly after: string | null;
}

interface MaskedLine extends DiffLine {
  /** Masking is slow, so it is only done for the lines that are shown. */
  readonly mask: () => string;
}

const maxLinesPerSide = 8;
const maxLineLength = 400;
/** A file with more changed places gets a single entry. */
const maxPlacesPerFile = 3;

/** Whether a mode such as `0640` keeps other users from reading. */
const isPrivate = (state: FileState | null): boolean => state !== null && (Number.parseInt(state.mode, 8) & 0o4) === 0;

/** Gives each line the means to mask it as a part of its own file, the old or the new one. */
function maskLines({ path, lines, before, after }: FileDifference): readonly MaskedLine[] {
  const createMasker = (otherSign: string) => {
    const side = lines.filter(({ sign }) => sign !== otherSign);
    const indexByLine = new Map(side.map((line, index) => [line, index]));
    const texts = side.map(({ text }) => text);
    const mask = createConfigurationMasker(path, texts, isPrivate(before) || isPrivate(after));
    return (line: DiffLine) => mask(indexByLine.get(line) ?? -1);
  };
  const [maskOld, maskNew] = [createMasker('+'), createMasker('-')];
  return lines.map((line) => ({ ...line, mask: () => (line.sign === '-' ? maskOld : maskNew)(line) }));
}

/** Escapes control characters, with the usual `\r` for the end of a CRLF line. */
const escapeControls = (line: string): string => escapeControlCharacters(line.replaceAll('\r', String.raw`\r`));

function formatSide(lines: readonly MaskedLine[], sign: DiffLine['sign']): string | null {
  const side = lines.filter((line) => line.sign === sign && line.text !== '');
  const texts: string[] = [];
  for (const [index, line] of side.entries()) {
    const masked = line.mask();
    const text = escapeControls(masked.length > maxLineLength ? `${masked.slice(0, maxLineLength)}…` : masked);
    // All lines of a key have the same mask.
    if (text === texts.at(-1) && /^\s*\$[A-Z_]+$/.test(text)) continue;
    const remainingCount = side.length - index;
    if (texts.length >= maxLinesPerSide && remainingCount > 1)
      return [...texts, `… and ${remainingCount} more lines`].join('\n');
    texts.push(text);
  }
  return texts.length === 0 ? null : texts.join('\n');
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
  const filledPlaces = places.filter((place) => place.length > 0);
  return filledPlaces.length <= maxPlacesPerFile ? filledPlaces.flatMap(formatPlace) : formatPlace(places.flat());
}

/**
 * Returns at most one entry for a file that a program rewrites. It leaves out comments, the lines that have only moved
 * or got other quotes, and those that match `stateLines`.
 */
export function listRewrittenLines(difference: FileDifference, stateLines?: RegExp): readonly ChangedLines[] {
  const normalise = (text: string) => text.replaceAll(/["']/g, '').replaceAll(/[ \t]+/g, ' ');
  const collectTexts = (otherSign: string) =>
    new Set(difference.lines.filter(({ sign }) => sign !== otherSign).map(({ text }) => normalise(text)));
  const [oldTexts, newTexts] = [collectTexts('+'), collectTexts('-')];
  const isKept = (text: string) => oldTexts.has(normalise(text)) && newTexts.has(normalise(text));
  const isTelling = ({ text }: DiffLine) => !isKept(text) && !/^\s*#/.test(text) && stateLines?.test(text) !== true;
  return formatPlace(maskLines(difference).filter(isTelling));
}
