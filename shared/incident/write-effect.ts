import { writeEffects, type WriteEffect } from '../model/incident.ts';
import { needsOf } from '../verdict/can-write.ts';
import type { Judged } from '../verdict/judged.ts';
import { obstaclesOf, type Cause } from '../verdict/needs.ts';

const effectByCause: Partial<Record<Cause, WriteEffect>> = {
  split: 'split',
  part: 'no-effect',
  electing: 'election',
  unknown: 'unknown',
};

/** Returns the most serious of these effects, and `unknown` only if nothing else is known. */
export const worstEffect = (effects: readonly (WriteEffect | undefined)[]): WriteEffect =>
  writeEffects.find((one) => effects.includes(one)) ?? 'unknown';

/** Classifies what the state of a lab means for writes, from the same requirements as the headline. */
export function writeEffectOf(lab: Judged): WriteEffect {
  const effects = obstaclesOf(needsOf(lab), []).map(({ cause, database }) => {
    const isPartly = cause === 'outage' && lab.databases.find(({ id }) => id === database)?.outage?.partly === true;
    return isPartly ? 'some' : (effectByCause[cause] ?? 'stopped');
  });
  return effects.length === 0 ? 'possible' : worstEffect(effects);
}
