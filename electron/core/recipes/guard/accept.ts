import { LabError } from '../../../../shared/errors.ts';
import type { LossConsent } from '../losses.ts';
import type { DataLoss } from './replica-comparer.ts';

/**
 * Applies the guard's rule for all recipes: acknowledged writes are only erased with `force`, and never without
 * reporting how many.
 * @param instead a sentence that says how to keep the writes, which replaces the advice of the individual losses
 * @returns the sentences about what is lost, or null if nothing is
 * @throws LabError 'input/invalid' if something is lost without consent
 */
export function acceptLosses(
  losses: readonly DataLoss[],
  { force, howToForce }: LossConsent,
  instead: string | null,
): string | null {
  if (losses.length === 0) return null;
  const sentences = [...new Set(losses.map(({ description }) => `${description}.`))].join(' ');
  if (force) return `Lost by force: ${sentences}`;
  const advice = instead ?? [...new Set(losses.map((loss) => loss.advice))].join(' ');
  throw new LabError('input/invalid', `Data would be lost. ${sentences}`, {
    reason: 'loses-data',
    fix: howToForce === null ? advice : `${advice} To accept the loss: ${howToForce}`,
  });
}
