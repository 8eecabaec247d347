import { LabError } from '../../../shared/errors.ts';

/** The seconds of `--limit`. @throws LabError 'input/invalid' */
export function readLimit(text: string, { least, most }: { readonly least: number; readonly most: number }): number {
  const limit = Number(text);
  if (Number.isInteger(limit) && limit >= least && limit <= most) return limit;
  throw new LabError('input/invalid', `"${text}" is not a valid limit.`, {
    field: 'limit',
    fix: `Use whole seconds from ${least} to ${most}.`,
  });
}
