import { writeEffects, type WriteEffect } from '../model/incident.ts';
import { listWriteRequirements } from '../verdict/can-write.ts';
import type { VerdictInput } from '../verdict/verdict-types.ts';
import { listObstacles, type ObstacleCause } from '../verdict/write-requirements.ts';

/** What each obstacle to writes means. `part`: a program that applies writes is missing, such as northd. */
const effectByCause: Partial<Record<ObstacleCause, WriteEffect>> = {
  split: 'split',
  part: 'no-effect',
  electing: 'election',
  unknown: 'unknown',
};

/**
 * Returns the most serious of these effects; `writeEffects` lists all effects in that order. Returns `unknown` only if
 * nothing else is known.
 */
export const findWorstWriteEffect = (effects: readonly (WriteEffect | undefined)[]): WriteEffect =>
  writeEffects.find((one) => effects.includes(one)) ?? 'unknown';

/** Classifies what the state of a lab means for writes, from the same requirements as the headline. */
export function getWriteEffect(lab: VerdictInput): WriteEffect {
  const effects = listObstacles(listWriteRequirements(lab), []).map(({ cause, database }) => {
    const isPartly = cause === 'outage' && lab.databases.find(({ id }) => id === database)?.outage?.partly === true;
    return isPartly ? 'some' : (effectByCause[cause] ?? 'stopped');
  });
  return effects.length === 0 ? 'possible' : findWorstWriteEffect(effects);
}
