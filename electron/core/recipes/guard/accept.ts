import { LabError } from '../../../../shared/errors.ts';
import type { LossConsent } from '../losses.ts';
import type { DataLoss } from './replica-comparer.ts';

/**
 * Applies the guard's rule for all recipes: acknowledged writes are only erased with `force`, and never without
 * reporting how many.
 * @param overridingAdvice a sentence that says how to keep the writes. If null, each loss's own advice is used
 * @returns the sentences about what is lost, or null if nothing is
 * @throws LabError 'input/invalid' if something is lost without consent
 */
export function requireConsentForLosses(
  losses: readonly DataLoss[],
  { force, howToForce }: LossConsent,
  overridingAdvice: string | null,
): string | null {
  if (losses.length === 0) return null;
  const lossDescriptions = [...new Set(losses.map(({ description }) => `${description}.`))].join(' ');
  if (force) return `Lost by force: ${lossDescriptions}`;
  const advice = overridingAdvice ?? [...new Set(losses.map((loss) => loss.advice))].join(' ');
  throw new LabError('input/invalid', `Data would be lost. ${lossDescriptions}`, {
    reason: 'loses-data',
    fix: howToForce === null ? advice : `${advice} To accept the loss: ${howToForce}`,
  });
}
