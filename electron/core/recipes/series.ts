import { createHash, randomBytes } from 'node:crypto';

/**
 * Computes the checksum that forms the second half of a series name. It distinguishes Quorate's test rows from the rows
 * of users.
 */
const computeChecksum = (randomHalf: string) =>
  createHash('sha256').update(`series ${randomHalf}`).digest('hex').slice(0, 6);

/**
 * Creates a name for the rows that one drill, experiment, proof or test writes: 12 hexadecimal digits. Each of its
 * clients appends a dot and a suffix to name its own series of writes.
 */
export function createSeriesName(): string {
  const randomHalf = randomBytes(3).toString('hex');
  return `${randomHalf}${computeChecksum(randomHalf)}`;
}

/** Returns the part of a series name before the dot, which {@link createSeriesName} created. */
export const getSeriesOwner = (series: string): string => series.split('.')[0] ?? series;

/**
 * Whether a series name comes from {@link createSeriesName}. Quorate leaves all other rows alone, unless it has a
 * record of them.
 */
export function isOwnSeries(series: string): boolean {
  const owner = getSeriesOwner(series);
  return owner.slice(6) === computeChecksum(owner.slice(0, 6));
}
