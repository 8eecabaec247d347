import { createHash, randomBytes } from 'node:crypto';

/**
 * Computes the checksum that forms the second half of a series prefix. It distinguishes Quorate's test rows from the
 * rows of users.
 */
const computeChecksum = (randomHalf: string) =>
  createHash('sha256').update(`series ${randomHalf}`).digest('hex').slice(0, 6);

/**
 * Creates the prefix that all series of one trial share: 12 hexadecimal digits. Each client of the trial names its
 * series `PREFIX.SUFFIX`.
 */
export function createSeriesPrefix(): string {
  const randomHalf = randomBytes(3).toString('hex');
  return `${randomHalf}${computeChecksum(randomHalf)}`;
}

/** Returns the part of a series name before the dot. */
export const getSeriesPrefix = (series: string): string => series.split('.')[0] ?? series;

/** Whether the prefix of a series comes from {@link createSeriesPrefix}. */
export function isQuorateSeries(series: string): boolean {
  const prefix = getSeriesPrefix(series);
  return prefix.slice(6) === computeChecksum(prefix.slice(0, 6));
}
