import { LabError } from '../../../shared/errors.ts';
import { sanitiseInput } from '../../../shared/text/printable.ts';
import { isNodeRemoval } from '../../../shared/verdict/remedy.ts';
import { describeRepair, type NumberedRepair } from '../labs/headline.ts';

/** Parses the argument NUMBER of `quorate repair`. @throws LabError 'input/invalid' */
export function parseRepairNumber(lab: string, text: string): number {
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw new LabError('input/invalid', `"${sanitiseInput(text)}" is not the number of a repair.`, {
    field: 'number',
    fix: `\`quorate inspect ${lab}\` numbers the repairs from 1.`,
  });
}

/**
 * Selects the repair with this number. Without a number, it selects the recommended repair, or returns null if there is
 * no repair at all.
 * @throws LabError 'input/unknown' if no repair has this number; 'input/invalid' if there is no number and the first
 *   repair can destroy something, which the user must choose explicitly
 */
export function chooseRepair(
  lab: string,
  repairs: readonly NumberedRepair[],
  number: number | undefined,
): NumberedRepair | null {
  const repair = repairs[(number ?? 1) - 1];
  const detail = repairs
    .flatMap((one) => [`${one.number}: ${describeRepair(one)}`, ...(one.risk === undefined ? [] : [`   ${one.risk}`])])
    .join('\n');
  const choices = { field: 'number', detail, fix: `Choose one: \`quorate repair ${lab} NUMBER\`` };
  if (repair === undefined) {
    if (number === undefined) return null;
    throw new LabError(
      'input/unknown',
      `${lab} has no repair ${number} now, so nothing was changed.`,
      repairs.length > 0 ? choices : { field: 'number', fix: `See its state: \`quorate inspect ${lab}\`` },
    );
  }
  if (number === undefined && canDestroy(repair))
    throw new LabError(
      'input/invalid',
      `The first repair of ${lab} can lose or delete data, so it only runs if you give its number.`,
      choices,
    );
  return repair;
}

/** Whether a repair can lose or delete data. */
export const canDestroy = ({ risk, remedy }: NumberedRepair): boolean =>
  risk !== undefined || isNodeRemoval(remedy) || (remedy.do === 'snapshots' && remedy.remove !== undefined);
