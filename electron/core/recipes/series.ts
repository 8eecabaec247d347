import { createHash, randomBytes } from 'node:crypto';

/** The last half of a name. It tells Quorate's rows from those of users, whatever these look like. */
const checkOf = (start: string) => createHash('sha256').update(`series ${start}`).digest('hex').slice(0, 6);

/**
 * A name for the rows of one drill, experiment, proof or test: 12 hexadecimal digits. Its clients add a dot and a
 * suffix.
 */
export function newSeries(): string {
  const start = randomBytes(3).toString('hex');
  return `${start}${checkOf(start)}`;
}

/** The name of {@link newSeries} that a series begins with. */
export const ownerOf = (series: string): string => series.split('.')[0] ?? series;

/**
 * Whether {@link newSeries} has made this name. Quorate leaves all other rows alone, unless it has a record of them.
 */
export function isOwnSeries(series: string): boolean {
  const owner = ownerOf(series);
  return owner.slice(6) === checkOf(owner.slice(0, 6));
}
