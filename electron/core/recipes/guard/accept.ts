import { LabError } from '../../../../shared/errors.ts';
import type { Consent } from '../losses.ts';
import type { Loss } from './copies.ts';

/**
 * The one rule for all recipes: acknowledged writes are only erased with `force`, and never without saying how many.
 * @param instead a sentence that says how to keep the writes, in place of those of the losses
 * @returns the sentences about what is lost, or null if nothing is
 * @throws LabError 'input/invalid' if something is lost without consent
 */
export function acceptLosses(
  losses: readonly Loss[],
  { force, howToForce }: Consent,
  instead: string | null,
): string | null {
  if (losses.length === 0) return null;
  const sentences = [...new Set(losses.map(({ what }) => `${what}.`))].join(' ');
  if (force) return `Lost by force: ${sentences}`;
  const ways = instead ?? [...new Set(losses.map((loss) => loss.instead))].join(' ');
  throw new LabError('input/invalid', `Data would be lost. ${sentences}`, {
    reason: 'loses-data',
    fix: howToForce === null ? ways : `${ways} To accept the loss: ${howToForce}`,
  });
}
