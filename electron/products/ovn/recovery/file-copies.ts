import * as v from 'valibot';
import { plural } from '../../../../shared/text/sentences.ts';
import type { Copies } from '../../../core/recipes/guard/copies.ts';
import { fileIfReadable } from '../../../core/recipes/losses.ts';
import { raftLog, readDatabase } from '../data/read-database.ts';
import { isClustered, recordsOf, UnreadableFile } from '../data/records.ts';

/**
 * Compares OVSDB copies by their files, which the engine also reads on a node that has ended.
 * @param fileOf by the id of a database
 */
export const fileCopies = (fileOf: (id: string) => string): Copies => ({
  lacks: async (operator, { database: { id, short }, source, keeper }) => {
    const [theirs, own] = await Promise.all([source, keeper].map((node) => fileIfReadable(operator, node, fileOf(id))));
    if (theirs === null) return null;
    const missing = theirs === undefined || own == null ? null : missingIn(Buffer.from(own), Buffer.from(theirs));
    if (missing === null) return `The files of ${short} on ${source} and ${keeper} cannot be compared`;
    return missing === '' ? null : `${source} has ${missing} of ${short} that ${keeper} lacks`;
  },
});

/** What only the second file has, e.g. `3 transactions`. Empty if nothing; null if one is damaged. */
export function missingIn(own: Buffer, theirs: Buffer): string | null {
  try {
    const [missing, noun] = isClustered(theirs) ? [entries(own, theirs), 'transaction'] : [rows(own, theirs), 'row'];
    return missing === 0 ? '' : `${missing} ${plural(missing, noun, `${noun}s`)}`;
  } catch (error) {
    if (error instanceof UnreadableFile || v.isValiError(error)) return null;
    throw error;
  }
}

/**
 * An entry with the same index and term is the same one. One that a later leader has overwritten was never
 * acknowledged.
 */
function entries(own: Buffer, theirs: Buffer): number {
  const [log, other] = [raftLog(own), raftLog(theirs)];
  const start = log[0]?.index ?? 0;
  const last = log.at(-1)?.index ?? 0;
  const inSnapshot = Math.max(0, (other[0]?.index ?? 0) - last);
  const later = other.slice(1).filter(({ index, term, data }) => {
    return data !== undefined && index > start && term > (log[index - start]?.term ?? -1);
  });
  return inSnapshot + later.length;
}

/** A standalone file has no positions. A row that differs only counts if it was written later. */
function rows(own: Buffer, theirs: Buffer): number {
  const [kept, other] = [readDatabase(own), readDatabase(theirs)];
  const isLater = lastWrite(theirs) > lastWrite(own);
  return other.tables.flatMap((table) =>
    [...other.rows(table)].filter(([uuid, row]) => {
      const same = kept.rows(table).get(uuid);
      const differs = ([column, value]: [string, unknown]) => JSON.stringify(same?.[column]) !== JSON.stringify(value);
      return same === undefined || (isLater && Object.entries(row).some(differs));
    }),
  ).length;
}

const dated = v.object({ _date: v.number() });

const lastWrite = (file: Buffer): number => [...recordsOf(file)].findLast((one) => v.is(dated, one))?._date ?? 0;
